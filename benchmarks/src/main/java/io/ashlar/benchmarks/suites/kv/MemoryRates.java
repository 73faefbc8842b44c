package io.ashlar.benchmarks.suites.kv;

import io.ashlar.benchmarks.harness.fork.Counting;
import java.time.Duration;
import java.util.Map;

/**
 * Calls a second with 64 in flight, for small and large values, on one warm cluster in this JVM.
 */
public final class MemoryRates implements Counting {
  static final String PUT = "put-linearizable";
  static final String PUT_LAST_WRITE_WINS = "put-last-write-wins";
  static final String PUT_LARGE = "put-16k";
  static final String GET_LARGE = "get-16k";

  private final long second;

  /** Called by name. */
  public MemoryRates() {
    this(Duration.ofSeconds(1));
  }

  /** Creates a count with another unit of its durations, for tests. */
  MemoryRates(Duration second) {
    this.second = second.toNanos();
  }

  @Override
  public Map<String, Double> count(String adapter) {
    try (LocalCluster cluster = StoreConformance.start(adapter)) {
      StoreNode node = cluster.first();
      LoopFigures.fill(node);
      double puts = LoopFigures.rate(node, Request.PUT, 5 * second, second);
      // A system with one kind of write has the same result in both rows.
      double timestamped =
          node.lastWriteWins()
              .map(other -> {
                LoopFigures.fill(other);
                return LoopFigures.rate(other, Request.PUT, second, second);
              })
              .orElse(puts);
      for (int number = 0; number < Entries.LARGE_COUNT; number++) {
        node.putAndWait(Entries.key(number), Entries.LARGE_VALUE);
      }
      return Map.of(
          PUT,
          puts,
          PUT_LAST_WRITE_WINS,
          timestamped,
          PUT_LARGE,
          LoopFigures.rate(node, Request.PUT_LARGE, 4 * second, second),
          GET_LARGE,
          LoopFigures.rate(node, Request.GET_LARGE, 2 * second, second));
    }
  }
}
