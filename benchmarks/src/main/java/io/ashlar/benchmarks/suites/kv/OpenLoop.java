package io.ashlar.benchmarks.suites.kv;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Requests that come by a schedule, whatever the store does. The latency of each one runs from when
 * it was due. A store that stops for a second makes all requests wait that were due meanwhile; a
 * caller that waits for each response would have seen a single slow one.
 *
 * <p>The thread that starts the requests sleeps between them, because the nodes need both cores. It
 * wakes up some tens of microseconds late, which counts for all systems alike.
 */
final class OpenLoop {
  private static final long PATIENCE_NANOS = Duration.ofSeconds(10).toNanos();
  private static final double NANOS_PER_SECOND = 1e9;

  /** Nanoseconds from when a request was due to its end, whether it succeeded or failed. */
  final Histogram latencies = new ConcurrentHistogram(3);

  private final StoreNode node;
  private final double interval;
  private final AtomicLong open = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private long count;

  private OpenLoop(StoreNode node, double rate) {
    this.node = node;
    this.interval = NANOS_PER_SECOND / rate;
  }

  /**
   * Makes the given requests in turn for some time and waits until they have ended.
   *
   * @param rate requests a second
   */
  static OpenLoop run(StoreNode node, double rate, long nanos, Request... requests) {
    OpenLoop loop = new OpenLoop(node, rate);
    long start = System.nanoTime();
    long due = start;
    while (due - start < nanos) {
      sleepUntil(due);
      loop.begin(requests[(int) (loop.count % requests.length)], due);
      loop.count++;
      due = start + (long) (loop.count * loop.interval);
    }
    loop.awaitEnd();
    return loop;
  }

  private static void sleepUntil(long due) {
    for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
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
