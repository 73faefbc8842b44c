package io.ashlar.storage.log;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a storage operation fails for a reason other than incorrect use, such as an I/O error
 * or a full disk.
 */
public class StorageException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception.
   *
   * @param message what failed, with the file and the relevant values
   * @param cause the cause, or null
   */
  public StorageException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
