package io.ashlar.benchmarks.harness.statistics;

/**
 * An estimate with the ends of its confidence interval, all in the same unit.
 *
 * @param estimate the estimate, between the ends
 * @param low low end, inclusive
 * @param high high end, inclusive
 */
public record Interval(double estimate, double low, double high) {

  public Interval {
    if (!(low <= estimate && estimate <= high)) {
      throw new IllegalArgumentException(
          "low=" + low + ", estimate=" + estimate + ", high=" + high + ", must be in order");
    }
  }

  /** Returns whether the interval contains the value. Both ends belong to it. */
  public boolean contains(double value) {
    return low <= value && value <= high;
  }

  /**
   * Returns the ratio of the high to the low end, at least 1; infinite or NaN for an interval
   * around zero.
   */
  public double width() {
    return low == high ? 1 : high / low;
  }
}
