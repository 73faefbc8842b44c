package io.ashlar.benchmarks.suites.loadbalancer;

import io.ashlar.benchmarks.harness.fork.Conformance;
import java.util.IdentityHashMap;
import java.util.function.Supplier;

/** Checks that a balancer distributes its choices. */
public final class BalancingConformance {
  private static final int ENDPOINTS = 100;
  private static final int TURNS = 100;

  private BalancingConformance() {}

  /** Requires exact round robin. */
  public static final class Exact implements Conformance {
    @Override
    public void check(String adapter) {
      require(adapter, ENDPOINTS, TURNS);
    }
  }

  /**
   * For a choice by latency, which here is only the noise of the clock. Some endpoints may get no
   * calls for a while, but none gets a tenth of all.
   */
  public static final class Fair implements Conformance {
    @Override
    public void check(String adapter) {
      require(adapter, ENDPOINTS / 2, TURNS * ENDPOINTS / 10);
    }
  }

  private static void require(String adapter, int leastChosen, int most) {
    Supplier<Object> balancer = Balancing.named(adapter).among(ENDPOINTS);
    IdentityHashMap<Object, Integer> chosen = new IdentityHashMap<>();
    for (int i = 0; i < ENDPOINTS * TURNS; i++) {
      chosen.merge(balancer.get(), 1, Integer::sum);
    }
    int busiest = chosen.values().stream().mapToInt(Integer::intValue).max().orElseThrow();
    if (chosen.size() < leastChosen || busiest > most) {
      throw new AssertionError(
          adapter
              + ": chose "
              + chosen.size()
              + " of "
              + ENDPOINTS
              + ", one "
              + busiest
              + " times");
    }
  }
}
