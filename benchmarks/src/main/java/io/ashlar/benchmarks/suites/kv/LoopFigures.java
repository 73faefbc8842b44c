package io.ashlar.benchmarks.suites.kv;

import io.ashlar.benchmarks.harness.fork.Counting;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The results of callers that wait for each response: requests a second with 64 in flight, and the
 * median latency with one. One process gives all of them, because each needs a warm cluster.
 */
public final class LoopFigures implements Counting {
  static final String PUT_64 = "put-64";
  static final String GET_64 = "get-64";
  static final String PUT_P50 = "put-p50";
  static final String GET_P50 = "get-p50";
  static final String TCP_P50 = "tcp-p50";

  static final int IN_FLIGHT = 64;

  private final long second;

  /** Called by name. */
  public LoopFigures() {
    this(Duration.ofSeconds(1));
  }

  /** Creates a count with another unit of its durations, for tests. */
  LoopFigures(Duration second) {
    this.second = second.toNanos();
  }

  @Override
  public Map<String, Double> count(String adapter) {
    try (LocalCluster cluster = StoreConformance.start(adapter)) {
      StoreNode node = cluster.first();
      fill(node);
      double puts = rate(node, Request.PUT, 4 * second, 3 * second / 2);
      double gets = rate(node, Request.GET, 3 * second, 5 * second / 2);
      double put = median(() -> Request.PUT.make(node));
      double get = median(() -> Request.GET.make(node));
      try (TcpRoundTrip raw = TcpRoundTrip.open()) {
        return Map.of(
            PUT_64, puts, GET_64, gets, PUT_P50, put, GET_P50, get, TCP_P50, median(raw::make));
      }
    }
  }

  /** Writes all entries. */
  static void fill(StoreNode node) {
    for (int from = 0; from < Entries.COUNT; from += IN_FLIGHT) {
      int to = Math.min(from + IN_FLIGHT, Entries.COUNT);
      CompletableFuture<?>[] puts = new CompletableFuture<?>[to - from];
      for (int number = from; number < to; number++) {
        puts[number - from] = node.put(Entries.key(number), Entries.value(number));
      }
      CompletableFuture.allOf(puts).join();
    }
  }

  /**
   * Returns the requests a second with 64 in flight, after a warm-up. Some systems are faster with
   * asynchronous calls, and others with threads that wait, so the better result counts.
   *
   * @param nanos the time for each of the two
   */
  static double rate(StoreNode node, Request request, long warmUpNanos, long nanos) {
    Callers.rate(node, request, IN_FLIGHT, warmUpNanos / 2);
    Callers.rateOfThreads(node, request, IN_FLIGHT, warmUpNanos / 2);
    return Math.max(
        Callers.rate(node, request, IN_FLIGHT, nanos),
        Callers.rateOfThreads(node, request, IN_FLIGHT, nanos));
  }

  private double median(Runnable request) {
    Callers.median(request, second / 2);
    return Callers.median(request, second);
  }
}
