package io.ashlar.storage.log;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when bytes on the disk are not those that the store wrote. The store never returns such
 * bytes. To recover the intact data, restore a backup or use the {@code repair} command of the
 * command-line tool.
 */
public final class CorruptionException extends StorageException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception.
   *
   * @param message what is corrupted, with the file, the offset, and the expected and actual values
   */
  public CorruptionException(String message) {
    super(message, null);
  }

  /**
   * Creates an exception with a cause.
   *
   * @param message what is corrupted, with the file, the offset, and the expected and actual values
   * @param cause the exception that revealed the corruption, or null
   */
  public CorruptionException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
