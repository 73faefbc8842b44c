package io.ashlar.storage.log;

import java.time.Duration;

/**
 * How often an operation has ended, and how long those operations took together. Both numbers only
 * grow, so subtract an earlier reading to get the timing of a period.
 *
 * @param count the number of operations
 * @param totalNanos the sum of their durations. Concurrent operations each add their own
 */
public record Timing(long count, long totalNanos) {
  /** No operation has ended. */
  public static final Timing ZERO = new Timing(0, 0);

  /** {@return the mean duration of an operation, or zero if there was none} */
  public Duration mean() {
    return Duration.ofNanos(count == 0 ? 0 : totalNanos / count);
  }

  /**
   * Returns the timing of the operations that have ended since an earlier reading.
   *
   * @param earlier a reading of the same statistic
   * @return the difference
   */
  public Timing minus(Timing earlier) {
    return new Timing(count - earlier.count, totalNanos - earlier.totalNanos);
  }
}
