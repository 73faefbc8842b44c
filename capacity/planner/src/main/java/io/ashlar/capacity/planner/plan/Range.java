package io.ashlar.capacity.planner.plan;

import java.util.SplittableRandom;

/**
 * The uncertainty of an input, in base units.
 *
 * @param low the 5th percentile; the minimum of a uniform distribution
 * @param high the 95th percentile; the maximum of a uniform distribution
 * @param distribution the probability distribution of the input
 * @param cap the largest value that is sampled: 1 for a share, otherwise infinite
 */
public record Range(double low, double high, Distribution distribution, double cap) {
  /** The 95th percentile of the standard normal distribution. */
  static final double Z_95 = 1.6448536269514722;

  /** The shape of a range. */
  public enum Distribution {
    LOGNORMAL,
    /** Samples below 0 count as 0. */
    NORMAL,
    UNIFORM
  }

  double median() {
    return distribution == Distribution.LOGNORMAL ? Math.sqrt(low * high) : (low + high) / 2;
  }

  double percentile5() {
    return distribution == Distribution.UNIFORM ? low + 0.05 * (high - low) : low;
  }

  double percentile95() {
    return distribution == Distribution.UNIFORM ? low + 0.95 * (high - low) : high;
  }

  /** Fills the start of a column with samples. StrictMath makes them equal on every machine. */
  void sample(SplittableRandom random, double[] column, int size) {
    double median = median();
    double width = distribution == Distribution.LOGNORMAL ? StrictMath.log(high / low) : high - low;
    double deviation = width / (2 * Z_95);
    for (int i = 0; i < size; i++) {
      double value =
          switch (distribution) {
            case LOGNORMAL -> median * StrictMath.exp(deviation * normal(random));
            case NORMAL -> Math.max(0, median + deviation * normal(random));
            case UNIFORM -> low + width * random.nextDouble();
          };
      column[i] = Math.min(cap, value);
    }
  }

  /**
   * Samples the standard normal distribution by Leva's ratio of uniforms (1992). The JDK does not
   * specify its own algorithm, so a seed could give other results in another version.
   */
  private static double normal(SplittableRandom random) {
    while (true) {
      double u = 1 - random.nextDouble();
      double v = 1.7156 * (random.nextDouble() - 0.5);
      double x = u - 0.449871;
      double y = Math.abs(v) + 0.386595;
      double q = x * x + y * (0.19600 * y - 0.25472 * x);
      if (q < 0.27597 || (q <= 0.27846 && v * v <= -4 * u * u * StrictMath.log(u))) {
        return v / u;
      }
    }
  }
}
