package io.ashlar.benchmarks.suites.kv;

import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.fork.Schedule;
import java.time.Duration;
import java.util.Map;

/**
 * How long writes take that come by a schedule. Without one, returns how many a second the system
 * can bear with 64 in flight.
 */
public final class PutLatency implements Counting {
  static final String P999 = "p99.9";
  static final String P50 = "p50";

  private static final double NANOS_PER_MICRO = 1e3;

  private final double rate;
  private final long second;

  /** Called by name. */
  public PutLatency() {
    this(Schedule.rate(), Duration.ofSeconds(1));
  }

  /** Creates a count with another unit of its durations, for tests. */
  PutLatency(double rate, Duration second) {
    this.rate = rate;
    this.second = second.toNanos();
  }

  @Override
  public Map<String, Double> count(String adapter) {
    try (LocalCluster cluster = StoreConformance.start(adapter)) {
      StoreNode node = cluster.first();
      LoopFigures.fill(node);
      if (rate == 0) {
        return Map.of(
            Schedule.RATE, LoopFigures.rate(node, Request.PUT, 4 * second, 3 * second / 2));
      }
      Callers.rate(node, Request.PUT, LoopFigures.IN_FLIGHT, 3 * second);
      System.gc(); // Promotes what the start has left, as in a process that has run for a while.
      ScheduledRequests.run(node, rate, 4 * second, Request.PUT);
      ScheduledRequests measured = ScheduledRequests.run(node, rate, 6 * second, Request.PUT);
      return Map.of(
          P999,
          measured.latencies.getValueAtPercentile(99.9) / NANOS_PER_MICRO,
          P50,
          measured.latencies.getValueAtPercentile(50) / NANOS_PER_MICRO);
    }
  }
}
