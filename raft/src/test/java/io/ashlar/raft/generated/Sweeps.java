package io.ashlar.raft.generated;

import io.ashlar.testkit.simulation.SweepPlan;

/** The seeds of the generated tests. */
public final class Sweeps {
  /** Fewer fresh seeds would sometimes miss a kind of fault, which fails a sweep. */
  private static final int MIN_FRESH_SEEDS = 12;

  private Sweeps() {}

  /** Returns consecutive seeds, which usually begin at 1. */
  public static SweepPlan seeds(int count) {
    boolean areFresh = "fresh".equals(System.getProperty("ashlar.seed"));
    return SweepPlan.ofProperties(1, areFresh ? Math.max(count, MIN_FRESH_SEEDS) : count);
  }
}
