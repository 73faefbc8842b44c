package io.ashlar.storage.log;

/** Specifies how recovery handles invalid data in the log. */
public enum RecoveryMode {
  /**
   * Tolerates no corruption, not even a torn last record. Use this mode for a log that was closed
   * or copied cleanly.
   */
  ABSOLUTE,

  /**
   * Truncates the log at the first invalid record, provided that a crash can explain it. If the
   * record is known to have been durable, recovery throws a {@link CorruptionException} instead.
   * This is the default.
   */
  POINT_IN_TIME,

  /**
   * Tolerates a torn record at the very end only. Any part of a record that follows invalid data is
   * treated as corruption. Use this mode only if the store need not survive a power loss, because a
   * power loss can preserve a later record while losing an earlier one.
   */
  TOLERATE_TAIL,

  /**
   * Recovers every valid record, whatever corruption lies in between. Use this mode to salvage
   * data. The records may not be a prefix of those appended, and a corrupt log is left unchanged.
   */
  SKIP_CORRUPT
}
