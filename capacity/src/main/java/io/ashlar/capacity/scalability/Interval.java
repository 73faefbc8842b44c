package io.ashlar.capacity.scalability;

/**
 * A 95% confidence interval.
 *
 * @param low lower end; negative infinity if the measurements allow no interval
 * @param high upper end; infinite if it has no bound
 */
public record Interval(double low, double high) {
  /**
   * Creates an interval.
   *
   * @param low lower end
   * @param high upper end, at least the lower one
   * @throws IllegalArgumentException if an end is NaN, or the ends are in the wrong order
   */
  public Interval {
    if (!(low <= high)) {
      throw new IllegalArgumentException("low=" + low + ", must be at most high=" + high);
    }
  }
}
