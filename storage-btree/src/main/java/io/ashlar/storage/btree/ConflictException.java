package io.ashlar.storage.btree;

import io.ashlar.storage.log.StorageException;

/**
 * Thrown by {@link Transaction#commit} if another transaction has changed data on which this one
 * depends. Nothing was written, and the transaction can be retried, as {@link
 * BTreeStore#inTransaction} does.
 */
public final class ConflictException extends StorageException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception.
   *
   * @param message a message that names the tree and the conflicting key
   */
  public ConflictException(String message) {
    super(message, null);
  }
}
