package io.ashlar.resilience.adaptive;

/**
 * The measurements of the calls that ended in one window of time.
 *
 * @param rttNanos the latency of a call, by mean or median; nanoseconds, at least 1
 * @param minimumRttNanos the latency of the fastest call; nanoseconds, at least 1
 * @param count the number of calls, at least 1
 * @param maxInFlight the highest number of running calls when a call began, including that call
 * @param drops the number of calls that timed out or showed an overload in another way
 * @param durationNanos the length of the window; nanoseconds, at least 1
 */
public record WindowSample(
    long rttNanos,
    long minimumRttNanos,
    int count,
    int maxInFlight,
    int drops,
    long durationNanos) {
  /**
   * Creates a sample. Times below 1 become 1.
   *
   * @param rttNanos the latency of a call
   * @param minimumRttNanos the latency of the fastest call
   * @param count the number of calls
   * @param maxInFlight the highest number of running calls
   * @param drops the number of calls that showed an overload
   * @param durationNanos the length of the window
   */
  public WindowSample {
    rttNanos = Math.max(rttNanos, 1);
    minimumRttNanos = Math.max(minimumRttNanos, 1);
    durationNanos = Math.max(durationNanos, 1);
  }

  /**
   * {@return the sample of a window with one call}
   *
   * @param rttNanos the latency; a value below 1 becomes 1
   * @param inFlight the number of running calls when it began, including the call itself
   * @param dropped whether the call showed an overload
   */
  public static WindowSample ofCall(long rttNanos, int inFlight, boolean dropped) {
    return new WindowSample(rttNanos, rttNanos, 1, inFlight, dropped ? 1 : 0, rttNanos);
  }

  /** {@return whether any call showed an overload} */
  public boolean dropped() {
    return drops > 0;
  }

  /** Returns whether clearly more than a share of the calls were dropped. */
  boolean dropsExceed(double share) {
    // The margin of two standard deviations keeps small windows from exceeding the share by chance.
    double tolerated = share * count;
    return drops > tolerated + 2 * Math.sqrt(tolerated);
  }
}
