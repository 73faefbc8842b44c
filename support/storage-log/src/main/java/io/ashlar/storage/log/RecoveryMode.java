package io.ashlar.storage.log;

/** Specifies how recovery handles invalid data in the log. */
public enum RecoveryMode {
  /**
   * Truncates the log at the first invalid record, provided that a crash can explain it. If the
   * record is known to have been durable, recovery throws a {@link CorruptionException} instead.
   * This is the default.
   */
  POINT_IN_TIME,

  /**
   * Recovers every valid record, whatever corruption lies in between. Use this mode to salvage
   * data. The records may not be a prefix of those appended, and a corrupt log is left unchanged.
   * This mode treats a torn tail as corruption too, so use it only after the default mode has
   * failed.
   */
  SKIP_CORRUPT
}
