package io.ashlar.benchmarks.harness;

import java.time.Duration;

/**
 * How much time a run spends on each result.
 *
 * <p>Only the width of the interval decides whether more rounds are run, never the side on which it
 * lies. A run that continued until its result looked good would no longer have 95 % confidence.
 *
 * @param name name for readers
 * @param rounds the smallest number of rounds, at least 1
 * @param maximumRounds the largest number of rounds, however wide the interval is; at least {@code
 *     rounds}
 * @param width the widest acceptable interval, as the ratio of its high to its low end; above 1
 * @param warmUp time that a measurement runs before it counts; a case that needs longer for a
 *     correct result takes longer
 * @param measuring time that a measurement counts
 */
public record Effort(
    String name, int rounds, int maximumRounds, double width, Duration warmUp, Duration measuring) {

  public Effort {
    if (rounds < 1 || maximumRounds < rounds) {
      throw new IllegalArgumentException(
          "rounds=" + rounds + ", maximumRounds=" + maximumRounds + ", must be 1 <= rounds <= max");
    }
    if (!(width > 1)) {
      throw new IllegalArgumentException("width=" + width + ", must be above 1");
    }
    if (warmUp.isNegative() || measuring.isNegative() || measuring.isZero()) {
      throw new IllegalArgumentException("warmUp=" + warmUp + ", measuring=" + measuring);
    }
  }

  /** Returns this effort with exactly the given number of rounds. */
  public Effort withRounds(int exactly) {
    return new Effort(name, exactly, exactly, width, warmUp, measuring);
  }
}
