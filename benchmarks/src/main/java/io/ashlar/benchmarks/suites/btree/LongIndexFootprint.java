package io.ashlar.benchmarks.suites.btree;

import io.ashlar.benchmarks.harness.fork.Counting;
import java.util.Map;
import org.openjdk.jol.info.GraphLayout;

/**
 * Measures the bytes per entry of a map with a million primitive numbers, including keys and
 * values.
 */
public final class LongIndexFootprint implements Counting {

  @Override
  public Map<String, Double> count(String adapter) {
    LongIndex index = LongIndex.named(adapter);
    for (int i = 1; i <= Numbers.ENTRIES; i++) {
      index.put(Numbers.of(i), i);
    }
    long bytes = GraphLayout.parseInstance(index.index()).totalSize();
    return Map.of(IndexFootprint.PER_ENTRY, (double) bytes / Numbers.ENTRIES);
  }
}
