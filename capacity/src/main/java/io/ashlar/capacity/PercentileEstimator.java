package io.ashlar.capacity;

import io.ashlar.capacity.internal.Checks;
import java.util.Arrays;

/**
 * Methods for estimating a percentile from a sample. They differ where a sample is small: the 95th
 * percentile of 1..100 is 95, 95.95 or 95.05. Percentiles are therefore comparable only if they use
 * the same estimator.
 *
 * <p>Percentiles of several machines cannot be averaged: merge the samples, or their histograms,
 * and read the percentile from the whole.
 *
 * <p>The names are those of Hyndman and Fan, Sample Quantiles in Statistical Packages
 * (1996).
 */
public enum PercentileEstimator {
  /**
   * The smallest sample value that is greater than or equal to at least the given percentage of the
   * values.
   */
  NEAREST_RANK {
    @Override
    double at(double[] sorted, double share) {
      // A product that is whole except for its rounding error must not be rounded up.
      double rank = Math.ceil(share * sorted.length * (1 - 1e-15));
      return sorted[(int) Math.max(0, rank - 1)];
    }
  },
  /** Interpolates at {@code (n + 1) p}, as PERCENTILE.EXC and Minitab do. */
  R6 {
    @Override
    double at(double[] sorted, double share) {
      return interpolate(sorted, (sorted.length + 1) * share);
    }
  },
  /** Interpolates at {@code (n - 1) p + 1}, as PERCENTILE, R and NumPy do by default. */
  R7 {
    @Override
    double at(double[] sorted, double share) {
      return interpolate(sorted, (sorted.length - 1) * share + 1);
    }
  };

  /**
   * {@return a percentile of a sample}
   *
   * @param sample at least one value, all finite and with finite differences, in any order; not
   *     changed
   * @param percentile at most 100%
   * @throws IllegalArgumentException if an argument is out of range
   */
  public double percentile(double[] sample, Percent percentile) {
    if (sample.length == 0 || percentile.fraction() > 1) {
      throw new IllegalArgumentException(
          "values="
              + sample.length
              + ", percentile="
              + percentile
              + "; a percentile needs a value and is at most 100 %");
    }
    for (double value : sample) {
      Checks.finite("value", value);
    }
    double[] sorted = sample.clone();
    Arrays.sort(sorted);
    return at(sorted, percentile.fraction());
  }

  abstract double at(double[] sorted, double share);

  /** {@return the value at a rank from 1, between two values if the rank is not an integer} */
  private static double interpolate(double[] sorted, double rank) {
    double within = Math.min(Math.max(rank, 1), sorted.length);
    int below = (int) within;
    double value = sorted[below - 1];
    return below == sorted.length ? value : value + (within - below) * (sorted[below] - value);
  }
}
