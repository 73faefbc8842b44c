package io.ashlar.benchmarks.suites.loadbalancer;

import io.ashlar.benchmarks.harness.fork.Conformance;
import java.util.SplittableRandom;
import java.util.function.LongToIntFunction;

/** Checks a placement before it is measured. */
public final class PlacingConformance {
  private static final int NODES = 100;
  private static final int KEYS = 100_000;

  private PlacingConformance() {}

  /** All nodes own similar numbers of keys, and the owner of a key does not change. */
  public static final class Even implements Conformance {
    @Override
    public void check(String adapter) {
      LongToIntFunction one = Placing.named(adapter).on(NODES);
      LongToIntFunction same = Placing.named(adapter).on(NODES);
      int[] owned = new int[NODES];
      for (long hash : new SplittableRandom(1).longs(KEYS).toArray()) {
        int owner = one.applyAsInt(hash);
        owned[owner]++;
        require(adapter, "a key has one owner", owner == same.applyAsInt(hash));
      }
      for (int keys : owned) {
        require(adapter, keys + " keys of " + KEYS, keys > KEYS / NODES / 2);
        require(adapter, keys + " keys of " + KEYS, keys < KEYS / NODES * 2);
      }
    }
  }

  private static void require(String adapter, String rule, boolean kept) {
    if (!kept) {
      throw new AssertionError(adapter + ": " + rule);
    }
  }
}
