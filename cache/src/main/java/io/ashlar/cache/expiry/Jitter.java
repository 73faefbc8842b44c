package io.ashlar.cache.expiry;

import java.util.random.RandomGenerator;

/**
 * Random deviations from a duration, so that entries that were loaded together do not expire
 * together.
 *
 * <p>Ten thousand entries that are loaded at the start and live for 60 seconds are requested again
 * within one second. With a share of a tenth, they expire evenly over 54 to 66 seconds, about 833
 * per second.
 */
public final class Jitter {
  private final double share;
  private final RandomGenerator random;

  /**
   * Creates a source of deviations.
   *
   * @param share the maximum deviation in either direction, as a fraction of the duration
   * @param random called by every thread that stores a value
   */
  public Jitter(double share, RandomGenerator random) {
    this.share = share;
    this.random = random;
  }

  /**
   * Validates a share.
   *
   * @param share the maximum deviation as a fraction
   * @return the share
   * @throws IllegalArgumentException if it is less than 0, or not less than 1
   */
  public static double checkedShare(double share) {
    if (!(share >= 0 && share < 1)) {
      throw new IllegalArgumentException("jitter=" + share + ", must be >= 0 and < 1");
    }
    return share;
  }

  /**
   * Returns a duration near the given one.
   *
   * @param nanos the mean duration, more than 0
   * @return from 1 nanosecond to 146 years
   */
  public long of(long nanos) {
    if (share == 0) {
      return nanos;
    }
    double factor = 1 + share * (2 * random.nextDouble() - 1);
    return Math.clamp((long) (nanos * factor), 1, DurationOptions.MAX_NANOS);
  }
}
