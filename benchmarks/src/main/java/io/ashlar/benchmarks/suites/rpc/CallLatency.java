package io.ashlar.benchmarks.suites.rpc;

import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.loop.ClosedLoop;
import java.time.Duration;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * The latency of calls that are made one after the other: quantiles of all calls within some
 * seconds, after a warm-up of fifteen.
 */
public final class CallLatency implements Counting {
  private static final double MICROSECOND = 1e3;

  private final Duration warmUp;
  private final Duration measuring;

  /** Called by name. */
  public CallLatency() {
    this(Duration.ofSeconds(15), Duration.ofSeconds(4));
  }

  CallLatency(Duration warmUp, Duration measuring) {
    this.warmUp = warmUp;
    this.measuring = measuring;
  }

  @Override
  public Map<String, Double> count(String adapter) {
    try (Calling calling = Calling.named(adapter)) {
      Histogram unused = ClosedLoop.latencies(calling.calls(), warmUp);
      Histogram latencies = ClosedLoop.latencies(calling.calls(), measuring);
      return Map.of(
          "p50",
          latencies.getValueAtPercentile(50) / MICROSECOND,
          "p99",
          latencies.getValueAtPercentile(99) / MICROSECOND);
    }
  }
}
