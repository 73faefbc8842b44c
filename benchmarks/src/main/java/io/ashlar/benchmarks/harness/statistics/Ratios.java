package io.ashlar.benchmarks.harness.statistics;

/** Estimates a ratio from one ratio for each round. */
public final class Ratios {

  /** Confidence of all intervals in a report. */
  public static final double CONFIDENCE = 0.95;

  /**
   * Smallest number of rounds for a verdict. Six would barely be enough for 95 %, with the extremes
   * as ends. With seven, the interval tolerates one outlier on each side.
   */
  public static final int ROUNDS_FOR_A_VERDICT = 7;

  /**
   * Smallest number of rounds for an interval. With four, it extends from the lowest to the highest
   * round and contains the true value in 87 of 100 runs; with three, it would in 75.
   */
  public static final int ROUNDS_FOR_AN_INTERVAL = 4;

  private Ratios() {}

  /**
   * Returns the Hodges-Lehmann estimate of the ratio and its interval. Both are computed from
   * logarithms, because twice as fast and half as fast have the same distance from one.
   *
   * @param perRound one positive ratio for each round
   */
  public static Interval estimate(double[] perRound) {
    double[] logs = new double[perRound.length];
    for (int i = 0; i < logs.length; i++) {
      logs[i] = Math.log(perRound[i]);
    }
    Interval interval = SignedRank.interval(logs, CONFIDENCE);
    return new Interval(
        Math.exp(interval.estimate()), Math.exp(interval.low()), Math.exp(interval.high()));
  }

  /** Returns the estimate of a single value and its interval, in the value's own unit. */
  public static Interval value(double[] perRound) {
    return SignedRank.interval(perRound, CONFIDENCE);
  }
}
