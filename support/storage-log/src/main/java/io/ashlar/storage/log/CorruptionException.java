package io.ashlar.storage.log;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the bytes on disk differ from the bytes that the store wrote. The store never returns
 * such bytes. To recover the intact data, restore a backup or use {@code LsmStore.repair}, {@code
 * BTreeStore.salvage} or, for a standalone log, {@link RecoveryMode#SKIP_CORRUPT}.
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
