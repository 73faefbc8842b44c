package io.ashlar.benchmarks.harness.statistics;

import java.util.Arrays;

/**
 * The Hodges-Lehmann estimate and its exact interval from the signed-rank distribution.
 *
 * <h2>Why this method</h2>
 *
 * A round gives one ratio of ours to theirs, from two forks that ran minutes apart on a machine
 * whose speed may change by a factor. There are only about seven such ratios, some of them
 * outliers, and their distribution is unknown. The mean and Student's t are misled by a single bad
 * round. The bootstrap of the median of seven claims a confidence of 95 %, but contains the true
 * value in only 86 to 88 of 100 runs. The signed-rank interval only assumes that the rounds are
 * independent and that their log ratios are distributed symmetrically around the true value.
 * Interleaving in random order ensures this symmetry, because exchanging the two names changes the
 * sign of the log ratio. The coverage is exact for every number of rounds.
 *
 * <h2>How it works</h2>
 *
 * The <em>Walsh averages</em> of n numbers are the n(n+1)/2 means of every pair, including each
 * number with itself. Their median is the Hodges-Lehmann estimate. It is nearly as precise as the
 * mean if the noise is normal, and an outlier hardly changes it. The number of positive Walsh
 * averages is Wilcoxon's statistic T, the sum of the ranks of the positive numbers. If the true
 * value is zero, each rank belongs to a positive number with probability 1/2, so T has the
 * distribution of the sum of a random subset of 1..n. The code counts these subsets exactly by
 * adding one rank after another. From the inverted test follows the interval: its ends are the c-th
 * smallest and the c-th largest Walsh average, and it contains the true value with probability 1 -
 * 2 P(T &lt; c). For seven rounds and 95 %, c is 3 and the probability is 0.953.
 *
 * <p>Equal numbers, such as a constant count of bytes, can only increase the coverage.
 *
 * <p>Takes time O(n² log n), for n of a few dozen.
 *
 * <p>F. Wilcoxon, Individual comparisons by ranking methods, Biometrics Bulletin 1 (1945), 80-83.
 * J. L. Hodges and E. L. Lehmann, Estimates of location based on rank tests, Annals of Mathematical
 * Statistics 34 (1963), 598-611. J. W. Tukey named the averages of pairs after J. E. Walsh, Annals
 * of Mathematical Statistics 20 (1949), 64-81.
 */
public final class SignedRank {

  private SignedRank() {}

  /**
   * Returns the estimate of the centre of the given numbers and its interval.
   *
   * @param values at least one finite number; fewer than six are not enough for 95 %, so the
   *     interval is the widest possible one, and its {@link #coverage} is below the requested
   *     confidence
   * @param confidence between 0 and 1, for example 0.95
   * @throws IllegalArgumentException if there is no value, one is not finite, or the confidence is
   *     out of range
   */
  public static Interval interval(double[] values, double confidence) {
    double[] averages = walshAverages(values);
    Arrays.sort(averages);
    int c = depth(values.length, confidence);
    return new Interval(median(averages), averages[c - 1], averages[averages.length - c]);
  }

  /** Returns the probability that {@link #interval} of {@code n} values contains the true value. */
  public static double coverage(int n, double confidence) {
    return 1 - 2 * below(distribution(n), depth(n, confidence));
  }

  /**
   * Returns the probabilities of Wilcoxon's T for {@code n} values without ties: element t is P(T =
   * t), for t from 0 to n(n+1)/2.
   */
  static double[] distribution(int n) {
    double[] probability = new double[n * (n + 1) / 2 + 1];
    probability[0] = 1;
    int reached = 0;
    for (int rank = 1; rank <= n; rank++) {
      reached += rank;
      for (int t = reached; t >= 0; t--) {
        double with = t >= rank ? probability[t - rank] : 0;
        probability[t] = (probability[t] + with) / 2;
      }
    }
    return probability;
  }

  /**
   * Returns the greatest c for which P(T &lt; c) is within half of the permitted error, at least 1.
   */
  static int depth(int n, double confidence) {
    if (!(confidence > 0 && confidence < 1)) {
      throw new IllegalArgumentException("confidence=" + confidence + ", must be in (0, 1)");
    }
    double[] distribution = distribution(n);
    int c = 1;
    while (below(distribution, c + 1) <= (1 - confidence) / 2) {
      c++;
    }
    return c;
  }

  private static double below(double[] distribution, int c) {
    double sum = 0;
    for (int t = 0; t < c; t++) {
      sum += distribution[t];
    }
    return sum;
  }

  private static double[] walshAverages(double[] values) {
    if (values.length == 0) {
      throw new IllegalArgumentException("values=[], must hold at least one");
    }
    double[] averages = new double[values.length * (values.length + 1) / 2];
    int next = 0;
    for (int i = 0; i < values.length; i++) {
      if (!Double.isFinite(values[i])) {
        throw new IllegalArgumentException("values[" + i + "]=" + values[i] + ", must be finite");
      }
      for (int j = i; j < values.length; j++) {
        averages[next++] = values[i] + (values[j] - values[i]) / 2;
      }
    }
    return averages;
  }

  private static double median(double[] sorted) {
    int middle = sorted.length / 2;
    return sorted.length % 2 == 1
        ? sorted[middle]
        : sorted[middle - 1] + (sorted[middle] - sorted[middle - 1]) / 2;
  }
}
