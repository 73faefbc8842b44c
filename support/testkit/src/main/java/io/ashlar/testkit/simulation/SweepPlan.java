package io.ashlar.testkit.simulation;

/**
 * The seeds of a sweep, and how many of them run at the same time.
 *
 * @param firstSeed the first of consecutive seeds
 * @param seeds how many seeds, at least 1
 * @param threads how many threads run them, at least 1. The scenario must not share state between
 *     runs if there are several
 */
public record SweepPlan(long firstSeed, int seeds, int threads) {
  /**
   * Checks the ranges.
   *
   * @param firstSeed see the record
   * @param seeds see the record
   * @param threads see the record
   */
  public SweepPlan {
    if (seeds < 1) {
      throw new IllegalArgumentException("seeds=" + seeds + ", must be >= 1");
    }
    if (threads < 1) {
      throw new IllegalArgumentException("threads=" + threads + ", must be >= 1");
    }
  }

  /**
   * {@return a plan that can be extended for soak testing} These system properties override its
   * defaults:
   *
   * <ul>
   *   <li>{@code ashlar.seeds}: how many seeds
   *   <li>{@code ashlar.seeds.skip}: how many seeds to leave out at the beginning, to continue a
   *       run
   *   <li>{@code ashlar.threads}: how many threads, by default one for each processor
   * </ul>
   *
   * @param firstSeed the first seed if none is left out
   * @param seeds how many seeds run by default, usually from {@link io.ashlar.testkit.Tier#select}
   */
  public static SweepPlan ofProperties(long firstSeed, int seeds) {
    return new SweepPlan(
        firstSeed + Long.getLong("ashlar.seeds.skip", 0),
        Integer.getInteger("ashlar.seeds", seeds),
        Integer.getInteger("ashlar.threads", Runtime.getRuntime().availableProcessors()));
  }
}
