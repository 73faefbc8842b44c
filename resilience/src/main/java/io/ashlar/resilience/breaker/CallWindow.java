package io.ashlar.resilience.breaker;

/** The outcomes of the last calls, by number or by time. Thread-safe. */
abstract sealed class CallWindow permits CountWindow, TimeWindow {
  /** The outcome of a call that was neither failed nor slow. Other outcomes are sums of flags. */
  static final int GOOD = 0;

  static final int FAILED = 1;
  static final int SLOW = 2;

  /** The total number of calls, and how many of them failed or were slow. */
  record Counts(long total, long failed, long slow) {
    @Override
    public String toString() {
      return "of " + total + " calls " + failed + " failed and " + slow + " were slow";
    }
  }

  /**
   * Adds the outcome of a call.
   *
   * @param nowNanos the time; ignored by a count-based window
   * @return whether the caller should check the thresholds, because the counts may now reach them
   */
  abstract boolean add(int outcome, long nowNanos);

  /** What is in the window. */
  abstract Counts counts(long nowNanos);
}
