package io.ashlar.benchmarks.suites.btree;

import io.ashlar.benchmarks.harness.fork.Conformance;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that a map of primitive numbers returns the latest value of a key, and 0 for an absent
 * key.
 */
public final class LongIndexConformance implements Conformance {
  private static final int ENTRIES = 3_000;

  @Override
  public void check(String adapter) {
    LongIndex index = LongIndex.named(adapter);
    Map<Long, Long> model = new HashMap<>();
    for (int i = 1; i <= ENTRIES; i++) {
      long key = Numbers.of(i) % ENTRIES;
      index.put(key, i);
      model.put(key, (long) i);
    }
    for (long key = -ENTRIES; key < ENTRIES; key++) {
      long expected = model.getOrDefault(key, 0L);
      if (index.get(key) != expected) {
        throw new AssertionError(
            adapter + ": value of " + key + ": expected " + expected + ", was " + index.get(key));
      }
    }
  }
}
