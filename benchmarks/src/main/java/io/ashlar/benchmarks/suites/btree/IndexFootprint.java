package io.ashlar.benchmarks.suites.btree;

import io.ashlar.benchmarks.harness.fork.Counting;
import java.util.Map;
import org.openjdk.jol.info.GraphLayout;

/**
 * Measures the bytes per entry of an index without its keys and values by walking its object graph
 * with JOL. It has a million random keys, each in a box that is also its value.
 */
public final class IndexFootprint implements Counting {
  static final String PER_ENTRY = "bytes-per-entry";

  @Override
  public Map<String, Double> count(String adapter) {
    Long[] keys = Numbers.random();
    IndexSubject index = IndexSubject.named(adapter);
    for (Long key : keys) {
      index.put(key, key);
    }
    long boxes = keys.length * GraphLayout.parseInstance(keys[0]).totalSize();
    long bytes = GraphLayout.parseInstance(index.index()).totalSize() - boxes;
    return Map.of(PER_ENTRY, (double) bytes / keys.length);
  }
}
