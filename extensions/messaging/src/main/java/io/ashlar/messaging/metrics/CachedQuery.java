package io.ashlar.messaging.metrics;

import io.ashlar.messaging.engine.Futures;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.ResilienceException;
import io.ashlar.resilience.concurrent.Threads;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * The result of a query, shared by the gauges of one scrape. The query runs in a thread of its own,
 * so that a scrape still completes when the queried server hangs. Thread-safe.
 */
final class CachedQuery<T> {
  private final Supplier<T> query;
  private final Duration maxWait;
  private final Duration lifetime;

  // Guarded by this.
  private CompletableFuture<T> result = CompletableFuture.failedFuture(new IllegalStateException());
  private Deadline expiry = Waits.passed();
  private Deadline waitDeadline = expiry;

  CachedQuery(Supplier<T> query, Duration maxWait, Duration lifetime) {
    this.query = query;
    this.maxWait = maxWait;
    this.lifetime = lifetime;
  }

  /** Returns a value of the result, or NaN if the query fails or takes too long. */
  double get(ToDoubleFunction<T> value) {
    CompletableFuture<T> current;
    Deadline deadline;
    synchronized (this) {
      if (result.isDone() && expiry.hasPassed()) {
        expiry = Waits.after(lifetime);
        waitDeadline = Waits.after(maxWait);
        result = CompletableFuture.supplyAsync(query, CachedQuery::startThread);
      }
      current = result;
      deadline = waitDeadline;
    }
    try {
      return value.applyAsDouble(Futures.await(current, deadline, "read a gauge"));
    } catch (ResilienceException unavailable) {
      return Double.NaN;
    }
  }

  private static void startThread(Runnable work) {
    Threads.daemon("ashlar messaging meters", work).start();
  }
}
