package io.ashlar.benchmarks.suites.btree;

import io.ashlar.benchmarks.harness.fork.Conformance;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that an index gives the same results as a sorted map, whether it was filled by puts or at
 * once.
 */
public final class IndexConformance implements Conformance {
  private static final int ENTRIES = 3_000;
  private static final long SEED = 8;

  @Override
  public void check(String adapter) {
    SplittableRandom random = new SplittableRandom(SEED);
    TreeMap<Long, Long> model = new TreeMap<>();
    IndexSubject filled = IndexSubject.named(adapter);
    for (int i = 0; i < ENTRIES; i++) {
      Long key = random.nextLong(-ENTRIES, ENTRIES);
      filled.put(key, (long) i);
      model.put(key, (long) i);
    }
    IndexSubject loaded = IndexSubject.named(adapter);
    loaded.load(model);
    IndexSubject listed = IndexSubject.named(adapter);
    listed.load(List.copyOf(model.entrySet()));

    compare(adapter + ", filled", filled, model);
    compare(adapter + ", loaded", loaded, model);
    compare(adapter + ", loaded from a list", listed, model);
  }

  private static void compare(String name, IndexSubject index, NavigableMap<Long, Long> model) {
    require(name, "the sum of all", model.values().stream().mapToLong(v -> v).sum(), index.sum());
    for (long key = -ENTRIES - 1; key < ENTRIES + 1; key += 7) {
      long end = key + 100;
      var part = model.subMap(key, end);
      require(name, "the value of " + key, model.get(key), index.get(key));
      require(name, "the count from " + key, part.size(), index.count(key, end));
      require(
          name,
          "the sum from " + key,
          part.values().stream().mapToLong(v -> v).sum(),
          index.sum(key, end));
    }
  }

  private static void require(
      String name, String rule, @Nullable Object expected, @Nullable Object actual) {
    if (!Objects.equals(expected, actual)) {
      throw new AssertionError(name + ": " + rule + ": expected " + expected + ", was " + actual);
    }
  }
}
