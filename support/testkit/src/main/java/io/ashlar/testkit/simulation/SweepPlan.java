package io.ashlar.testkit.simulation;

import io.ashlar.testkit.random.SeedRange;

/**
 * The seeds of a sweep, and how many of them run at the same time.
 *
 * @param firstSeed the first of consecutive seeds
 * @param seeds how many seeds, at least 1
 * @param threads how many threads run them, at least 1. The scenario must not share state between
 *     runs if there are several
 */
public record SweepPlan(long firstSeed, int seeds, int threads) {
  /** Checks the ranges. */
  public SweepPlan {
    if (seeds < 1) {
      throw new IllegalArgumentException("seeds=" + seeds + ", must be >= 1");
    }
    if (threads < 1) {
      throw new IllegalArgumentException("threads=" + threads + ", must be >= 1");
    }
  }

  /**
   * {@return a plan that system properties can change} {@link SeedRange} describes those for the
   * seeds. {@code ashlar.threads} sets the number of threads, which is one for each processor by
   * default.
   *
   * @param firstSeed the usual first seed
   * @param seeds how many seeds run by default, usually from {@link io.ashlar.testkit.Tier#select}
   */
  public static SweepPlan ofProperties(long firstSeed, int seeds) {
    SeedRange range = SeedRange.select(firstSeed, seeds);
    return new SweepPlan(
        range.first(),
        range.count(),
        Integer.getInteger("ashlar.threads", Runtime.getRuntime().availableProcessors()));
  }
}
