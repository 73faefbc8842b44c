package io.ashlar.raft.core;

/**
 * Divides the heap that a core may use for entries. Each part can be exceeded by one batch.
 *
 * @param bytes the whole limit
 */
record HeapLimit(long bytes) {
  static final HeapLimit NONE = new HeapLimit(Long.MAX_VALUE);

  /**
   * Returns the limit for the newest entries of the log. They are only a cache, so they give way to
   * the entries that are on their way to followers.
   */
  long tailBytes(long replicationBytes) {
    return Math.min(bytes / 2, bytes - applyBytes() - replicationBytes);
  }

  /** Returns the limit for the entries that wait for the state machine. */
  long applyBytes() {
    return bytes / 4;
  }

  /** Returns the limit for one read from the disk, and for one batch of committed entries. */
  long batchBytes() {
    return bytes / 16;
  }
}
