package io.ashlar.storage.lsm.compaction;

import io.ashlar.storage.lsm.version.FileMetadata;

/**
 * The estimated part of a table that compactions could free, and one of its dead entries.
 *
 * @param file the table
 * @param fraction the dead part of its bytes, above 0 and at most 1
 * @param key the key of the dead entry
 * @param cause why that entry is dead
 * @param hiddenAt if it is hidden, the sequence number of the write that hides it
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record DeadData(FileMetadata file, double fraction, byte[] key, Cause cause, long hiddenAt) {
  /** Why an entry is dead, which determines the merge that drops it. */
  public enum Cause {
    /** Any merge of its table drops the value. */
    EXPIRED,
    /** It is overwritten or deleted, and must be merged with the newer write. */
    HIDDEN,
    /** It is a tombstone, and must be merged with everything below it. */
    TOMBSTONE
  }

  /** Returns the number of dead bytes. */
  public double bytes() {
    return fraction * file.sizeBytes();
  }
}
