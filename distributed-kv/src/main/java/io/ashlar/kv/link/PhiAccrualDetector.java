package io.ashlar.kv.link;

import java.time.Duration;

/**
 * Measures how suspicious the silence of a process is, instead of deciding whether the process is
 * dead.
 *
 * <p>The result is {@code phi}. At 1, the probability that the process works and is only late is
 * one in ten, at 2 one in a hundred, and at 8 one in a hundred million. It is computed from the
 * intervals between past heartbeats, which are assumed to be normally distributed. So an irregular
 * process is suspected later. The caller decides what to do: a balancer sends fewer calls long
 * before it sends none.
 *
 * <p>The probability of a silence of {@code t} is the upper tail of the normal distribution, in the
 * logistic approximation of Bowling and others (2009). It is stored as a logarithm, so it never
 * becomes 0, and phi never becomes infinite.
 *
 * <p>Hayashibara, Défago, Yared and Katayama, The φ Accrual Failure Detector, SRDS 2004.
 *
 * <p>Not thread-safe.
 */
final class PhiAccrualDetector {
  private static final int SAMPLES = 100;

  private static final long NO_HEARTBEAT = Long.MIN_VALUE;

  // The coefficients of Bowling's approximation.
  private static final double LINEAR_COEFFICIENT = 1.5976;
  private static final double CUBIC_COEFFICIENT = 0.070566;

  private final double minDeviation;
  private final double grace;

  /** The latest intervals in nanoseconds, as a ring buffer. */
  private final double[] intervals = new double[SAMPLES];

  private int count;
  private double sum;
  private double sumOfSquares;
  private long lastHeartbeat;

  /**
   * Creates a detector without heartbeats.
   *
   * @param expected the interval between heartbeats, used until enough of them were received; above
   *     0
   * @param grace an additional silence that is not suspicious, for pauses of a garbage collector;
   *     not negative
   */
  PhiAccrualDetector(Duration expected, Duration grace) {
    if (expected.isNegative() || expected.isZero() || grace.isNegative()) {
      throw new IllegalArgumentException("expected=" + expected + ", grace=" + grace);
    }
    this.grace = grace.toNanos();
    this.minDeviation = expected.toNanos() / 10.0;
    // Two intervals around the expected one give an initial mean and deviation.
    add(expected.toNanos() * 0.75);
    add(expected.toNanos() * 1.25);
    this.lastHeartbeat = NO_HEARTBEAT;
  }

  /**
   * Records a heartbeat.
   *
   * @param nowNanos the current monotonic time in nanoseconds
   */
  void heartbeat(long nowNanos) {
    if (lastHeartbeat != NO_HEARTBEAT) {
      add((double) (nowNanos - lastHeartbeat));
    }
    lastHeartbeat = nowNanos;
  }

  /**
   * Records the first heartbeat after an outage. The outage does not count as an interval, because
   * it would raise the deviation so much that the next failure went unnoticed for seconds.
   *
   * @param nowNanos the current monotonic time in nanoseconds
   */
  void resume(long nowNanos) {
    lastHeartbeat = nowNanos;
  }

  private void add(double interval) {
    int slot = count % SAMPLES;
    if (count >= SAMPLES) {
      sum -= intervals[slot];
      sumOfSquares -= intervals[slot] * intervals[slot];
    }
    intervals[slot] = interval;
    sum += interval;
    sumOfSquares += interval * interval;
    count++;
  }

  /**
   * Returns how suspicious the silence is.
   *
   * @param nowNanos the current monotonic time in nanoseconds
   * @return at least 0; 0 before the first heartbeat
   */
  double phi(long nowNanos) {
    if (lastHeartbeat == NO_HEARTBEAT) {
      return 0;
    }
    int samples = Math.min(count, SAMPLES);
    double mean = sum / samples;
    double deviation =
        Math.max(minDeviation, Math.sqrt(Math.max(0, sumOfSquares / samples - mean * mean)));
    double y = (nowNanos - lastHeartbeat - mean - grace) / deviation;
    // The logarithm of the odds that the process is dead.
    double logOdds = y * (LINEAR_COEFFICIENT + CUBIC_COEFFICIENT * y * y);
    // ln(1 + e^logOdds), in a form that cannot overflow.
    return (Math.max(0, logOdds) + Math.log1p(Math.exp(-Math.abs(logOdds)))) / Math.log(10);
  }
}
