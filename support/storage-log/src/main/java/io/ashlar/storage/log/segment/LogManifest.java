package io.ashlar.storage.log.segment;

/** A store's record of its log, which it keeps together with its checkpoint. Thread-safe. */
public interface LogManifest {
  /**
   * Returns the position after the last record of the checkpoint, or 0 if the store has had no log
   * yet. The file of its segment must exist, but a power loss may have removed the content.
   */
  long start();

  /** Returns a position up to which the log is known to have been durable, or 0. */
  long durable();

  /** Returns whether the store has an earlier format, in which its log was a standalone one. */
  boolean isStandalone();

  /**
   * Records that a position is durable, so that recovery detects a log that ends before it. Losing
   * this update is harmless, so it neither waits for an fsync nor reports an I/O error.
   */
  void raiseDurable(long position);

  /**
   * Durably replaces the start, and ends the earlier format.
   *
   * @param start a position from which recovery finds all records after the checkpoint
   */
  void moveStart(long start);
}
