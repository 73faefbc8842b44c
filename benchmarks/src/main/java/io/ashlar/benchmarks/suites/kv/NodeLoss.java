package io.ashlar.benchmarks.suites.kv;

import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.testkit.process.ChildJvm;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The effect of the death of one of three processes on callers: the share of failed requests, and
 * the longest time that a request took. Reads and writes come by a schedule, 2,000 a second.
 */
public final class NodeLoss implements Counting {
  static final String FAILED = "failed";
  static final String PAUSE = "pause";

  private static final double RATE = 2_000;
  private static final double NANOS_PER_MILLI = 1e6;

  private final long second;

  /** Called by name. */
  public NodeLoss() {
    this(Duration.ofSeconds(1));
  }

  /** Creates a count with another unit of its durations, for tests. */
  NodeLoss(Duration second) {
    this.second = second.toNanos();
  }

  @Override
  public Map<String, Double> count(String adapter) {
    List<Integer> ports = LocalCluster.freePorts();
    try (StoreNode node = StoreSystem.named(adapter).start(0, ports);
        ChildJvm survivor = NodeMain.start(adapter, 1, ports);
        ChildJvm victim = NodeMain.start(adapter, 2, ports)) {
      node.awaitAll();
      LoopFigures.fill(node);
      StoreConformance.checkFilled(adapter, node);
      ScheduledRequests.run(node, RATE, 3 * second, Request.PUT, Request.GET);

      Executor soon = CompletableFuture.delayedExecutor(second, TimeUnit.NANOSECONDS);
      CompletableFuture<Void> killed = CompletableFuture.runAsync(victim::kill, soon);
      ScheduledRequests measured =
          ScheduledRequests.run(node, RATE, 5 * second, Request.PUT, Request.GET);
      killed.join();
      if (!survivor.isAlive()) {
        throw new IllegalStateException("a node ended that was not killed");
      }
      return Map.of(
          FAILED,
          measured.failedPercent(),
          PAUSE,
          measured.latencies.getMaxValue() / NANOS_PER_MILLI);
    }
  }
}
