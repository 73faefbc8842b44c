package io.ashlar.benchmarks.harness;

/**
 * A kind of metric: its name, its unit, and whether higher or lower values are better.
 *
 * @param name key in {@link Measurement#values()}, in goals and in the report, for example {@code
 *     p99}
 * @param unit unit of the value, for example {@code ops/us}
 * @param direction whether higher or lower values are better
 * @param resolution smallest meaningful value in {@code unit}, not negative; a comparison of two
 *     systems replaces smaller values with this one. Otherwise 0.002 and 0.004 bytes per operation,
 *     which both mean none, would have a ratio of two, and an exact zero would have no ratio.
 * @param exact whether a busy machine does not change the value, as with bytes and counts. Times
 *     and rates are not exact, so their goals decide nothing in a noisy suite.
 */
public record Metric(
    String name, String unit, Direction direction, double resolution, boolean exact) {

  public Metric {
    if (name.isBlank()) {
      throw new IllegalArgumentException("name must not be blank");
    }
    if (!(resolution >= 0) || Double.isInfinite(resolution)) {
      throw new IllegalArgumentException(
          "resolution=" + resolution + ", must be finite and not negative");
    }
  }

  /** Returns a metric whose higher values are better, without a resolution and not exact. */
  public static Metric higherIsBetter(String name, String unit) {
    return new Metric(name, unit, Direction.HIGHER_IS_BETTER, 0, false);
  }

  /** Returns a metric whose lower values are better, without a resolution and not exact. */
  public static Metric lowerIsBetter(String name, String unit) {
    return new Metric(name, unit, Direction.LOWER_IS_BETTER, 0, false);
  }

  /**
   * Rounds a value down to a multiple of the resolution. So an object of 32 bytes and the
   * thousandths of a byte that the harness adds are 32 bytes.
   */
  public double meaningful(double value) {
    return resolution == 0 ? value : resolution * Math.floor(value / resolution);
  }

  /** Returns this metric with the given {@link #resolution()}. */
  public Metric withResolution(double smallest) {
    return new Metric(name, unit, direction, smallest, exact);
  }

  /** Returns this metric as an {@link #exact()} one. */
  public Metric asExact() {
    return new Metric(name, unit, direction, resolution, true);
  }

  /**
   * Returns how many times better {@code ours} is than {@code theirs}; above 1, ours is better.
   * Returns NaN if a value is not positive and the metric has no resolution.
   */
  public double ratio(double ours, double theirs) {
    if (Math.abs(ours - theirs) < resolution) {
      return 1;
    }
    double mine = Math.max(meaningful(ours), resolution);
    double other = Math.max(meaningful(theirs), resolution);
    if (!(mine > 0) || !(other > 0)) {
      return Double.NaN;
    }
    return direction == Direction.HIGHER_IS_BETTER ? mine / other : other / mine;
  }
}
