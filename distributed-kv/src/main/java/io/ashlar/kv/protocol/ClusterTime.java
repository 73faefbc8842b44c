package io.ashlar.kv.protocol;

/**
 * Bounds on the wall-clock time that hold even if one clock is wrong, in milliseconds since 1970. A
 * time to live starts at the upper bound and ends by the lower bound, so uncertainty can only
 * extend it.
 *
 * @param earliestMillis this time has certainly passed
 * @param latestMillis the time is certainly not later than this
 * @param hasMajority whether the bounds come from the clocks of a majority of the members
 * @param isOwnClockWrong whether at least as many clocks contradict this process's clock as agree
 *     with it
 */
public record ClusterTime(
    long earliestMillis, long latestMillis, boolean hasMajority, boolean isOwnClockWrong) {
  /** The time of a node that has not compared any clocks yet. */
  public static final ClusterTime UNKNOWN =
      new ClusterTime(Long.MIN_VALUE, 0, /* hasMajority= */ false, /* isOwnClockWrong= */ false);

  /** Returns the time up to which values may be removed for good. Without a majority, none may. */
  public long confirmedMillis() {
    return hasMajority ? earliestMillis : Long.MIN_VALUE;
  }
}
