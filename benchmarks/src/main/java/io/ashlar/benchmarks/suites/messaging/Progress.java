package io.ashlar.benchmarks.suites.messaging;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Counts finished operations, and times those after a warm-up. Thread-safe. */
final class Progress {
  private final AtomicLong count = new AtomicLong();

  void add(long operations) {
    count.addAndGet(operations);
  }

  long count() {
    return count.get();
  }

  /** Waits until a number of operations has finished. */
  void await(long operations) throws InterruptedException {
    long start = System.nanoTime();
    while (count() < operations) {
      if (System.nanoTime() - start > TimeUnit.MINUTES.toNanos(1)) {
        throw new IllegalStateException(
            "only " + count() + " of " + operations + " operations finished");
      }
      Thread.sleep(2);
    }
  }

  /** Returns the rate from now until a total is reached, and checks that it is not exceeded. */
  Map<String, Double> rateUpTo(long total) throws InterruptedException {
    long before = count();
    long start = System.nanoTime();
    await(total);
    if (count() != total) {
      throw new IllegalStateException(count() + " operations finished instead of " + total);
    }
    return rateSince(before, start);
  }

  /** Returns the rate in a time after a warm-up. */
  Map<String, Double> rateIn(Duration warmUp, Duration time) throws InterruptedException {
    Thread.sleep(warmUp.toMillis());
    long before = count();
    long start = System.nanoTime();
    Thread.sleep(time.toMillis());
    return rateSince(before, start);
  }

  private Map<String, Double> rateSince(long before, long startNanos) {
    return Map.of(Workload.RATE, (count() - before) * 1e9 / (System.nanoTime() - startNanos));
  }
}
