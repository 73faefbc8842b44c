package io.ashlar.benchmarks.simulators.hitratio;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The policies that can be simulated. */
enum PolicyKind {
  /** Our cache with exact LRU. */
  LRU(AshlarLruPolicy.class, null),
  /** Our cache with its default policy. */
  ASHLAR(AshlarPolicy.class, null),
  /** Caffeine: W-TinyLFU with an adaptive window. */
  CAFFEINE(CaffeinePolicy.class, "caffeine"),
  /** Guava: LRU by segment. */
  GUAVA(GuavaPolicy.class, "guava"),
  /**
   * Belady's optimum, which no policy can exceed. It keeps the trace in memory, so the length of a
   * trace is limited.
   */
  OPTIMAL(null, null);

  private final @Nullable Class<? extends Policy> adapter;
  private final @Nullable String peer;

  PolicyKind(@Nullable Class<? extends Policy> adapter, @Nullable String peer) {
    this.adapter = adapter;
    this.peer = peer;
  }

  /** Returns the name on the command line and in the table. */
  String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the class that simulates the policy, or null for the optimum, which is computed from
   * the whole trace.
   */
  @Nullable Class<? extends Policy> adapter() {
    return adapter;
  }

  /**
   * Returns the folder of its jars below {@code lib/cache}, or null if the harness itself contains
   * the policy.
   */
  @Nullable String peer() {
    return peer;
  }
}
