package io.ashlar.benchmarks.suites.kv;

import io.ashlar.benchmarks.harness.fork.Counting;
import java.time.Duration;
import java.util.Map;

/** Writes a second with 64 in flight. */
public final class PutRate implements Counting {
  private final long second;

  /** Called by name. */
  public PutRate() {
    this(Duration.ofSeconds(1));
  }

  /** Creates a count with another unit of its durations, for tests. */
  PutRate(Duration second) {
    this.second = second.toNanos();
  }

  @Override
  public Map<String, Double> count(String adapter) {
    try (LocalCluster cluster = StoreConformance.start(adapter)) {
      StoreNode node = cluster.first();
      LoopFigures.fill(node);
      // The compiler shares two cores with a dozen threads, and needs about 15 s for its work.
      return Map.of(
          LoopFigures.PUT_64, LoopFigures.rate(node, Request.PUT, 18 * second, 2 * second));
    }
  }
}
