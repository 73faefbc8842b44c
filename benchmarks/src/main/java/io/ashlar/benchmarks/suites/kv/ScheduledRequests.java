package io.ashlar.benchmarks.suites.kv;

import io.ashlar.benchmarks.harness.loop.OpenLoop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Requests in an {@link OpenLoop} that may fail or never end, as when a node is killed.
 *
 * <p>The thread that starts the requests sleeps between them, because the nodes need both cores. It
 * wakes up some tens of microseconds late, which counts for all systems alike.
 */
final class ScheduledRequests {
  private static final long PATIENCE_NANOS = Duration.ofSeconds(10).toNanos();
  private static final double NANOS_PER_SECOND = 1e9;

  /** Nanoseconds from when a request was due to its end, whether it succeeded or failed. */
  final Histogram latencies = new ConcurrentHistogram(3);

  private final StoreNode node;
  private final AtomicLong open = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private long count;

  private ScheduledRequests(StoreNode node) {
    this.node = node;
  }

  /**
   * Makes the given requests in turn for some time and waits until they have ended.
   *
   * @param rate requests a second
   */
  static ScheduledRequests run(StoreNode node, double rate, long nanos, Request... requests) {
    ScheduledRequests made = new ScheduledRequests(node);
    new OpenLoop(rate, LockSupport::parkNanos)
        .run(
            count -> count < rate * nanos / NANOS_PER_SECOND,
            due -> made.begin(requests[(int) (made.count++ % requests.length)], due));
    made.awaitEnd();
    return made;
  }

  private void begin(Request request, long due) {
    open.getAndIncrement();
    CompletableFuture<?> unused =
        request
            .begin(node)
            .whenComplete((result, failure) -> {
              latencies.recordValue(System.nanoTime() - due);
              if (failure != null) {
                failed.getAndIncrement();
              }
              open.getAndDecrement();
            });
  }

  /** Requests that do not end at all have failed. */
  private void awaitEnd() {
    long start = System.nanoTime();
    while (open.get() > 0) {
      if (System.nanoTime() - start > PATIENCE_NANOS) {
        failed.getAndAdd(open.get());
        latencies.recordValue(PATIENCE_NANOS);
        return;
      }
      LockSupport.parkNanos(PATIENCE_NANOS / 1_000);
    }
  }

  /** Returns the share of the requests that have failed, in per cent. */
  double failedPercent() {
    return 100.0 * failed.get() / count;
  }
}
