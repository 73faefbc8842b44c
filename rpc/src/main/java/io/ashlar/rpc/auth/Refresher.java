package io.ashlar.rpc.auth;

import io.ashlar.resilience.concurrent.Threads;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches and refreshes a value from an identity provider. Loads run one at a time in the
 * background, with a minimum interval, so neither a crowd of callers nor an attacker can flood the
 * provider. A failed load keeps the previous value. It uses a thread only while loading.
 * Thread-safe.
 *
 * @param <T> the type of the value
 */
final class Refresher<T> {
  private static final Logger LOG = LoggerFactory.getLogger(Refresher.class);
  private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** More waiting calls are rejected, so that forged tokens cannot fill the heap. */
  private static final int MAX_WAITERS = 1_000;

  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * A value.
   *
   * @param startNanos when its load began
   */
  record Loaded<T>(T value, long startNanos) {}

  private final String subject;
  private final Callable<? extends T> source;
  private final LongSupplier ticker;
  private final Semaphore waiters = new Semaphore(MAX_WAITERS);
  private volatile @Nullable Loaded<T> latest;

  // Guarded by this object.
  private @Nullable CompletableFuture<Loaded<T>> running;
  private long nextStartNanos;

  /** Confined to the running load. */
  private int failures;

  private volatile boolean isFailing;

  /**
   * Creates an object without a value.
   *
   * @param subject names the value in messages
   */
  Refresher(String subject, Callable<? extends T> source, LongSupplier ticker) {
    this.subject = subject;
    this.source = source;
    this.ticker = ticker;
    this.nextStartNanos = ticker.getAsLong();
  }

  @Nullable Loaded<T> latest() {
    return latest;
  }

  /** Returns whether the last load has failed. */
  boolean isFailing() {
    return isFailing;
  }

  /** Starts a load, unless one is running or scheduled. */
  void refresh() {
    CompletableFuture<?> unused = load();
  }

  private synchronized CompletableFuture<Loaded<T>> load() {
    if (running == null) {
      CompletableFuture<Loaded<T>> result = new CompletableFuture<>();
      long delay = nextStartNanos - ticker.getAsLong();
      Threads.daemon("rpc-auth-refresh", () -> run(delay, result)).start();
      running = result;
    }
    return running;
  }

  private void run(long delayNanos, CompletableFuture<Loaded<T>> result) {
    try {
      TimeUnit.NANOSECONDS.sleep(delayNanos);
      long start = ticker.getAsLong();
      Loaded<T> loaded =
          new Loaded<>(
              Objects.requireNonNull(source.call(), "the source has returned null"), start);
      latest = loaded;
      failures = 0;
      isFailing = false;
      endLoad();
      result.complete(loaded);
    } catch (Throwable e) {
      isFailing = true;
      if (Integer.bitCount(++failures) == 1) {
        LOG.atWarn()
            .addKeyValue("name", subject)
            .addKeyValue("failures", failures)
            .addKeyValue("cause", e.toString())
            .log("cannot load {}, {} times in succession: {}", subject, failures, e.toString());
      }
      endLoad();
      result.completeExceptionally(e);
    }
  }

  private synchronized void endLoad() {
    running = null;
    nextStartNanos = ticker.getAsLong() + MIN_INTERVAL_NANOS;
  }

  /**
   * Returns the running or the next load, without blocking. It fails if the load fails or takes too
   * long.
   */
  CompletableFuture<Loaded<T>> next(long maxNanos) {
    CompletableFuture<Loaded<T>> load = load();
    if (!waiters.tryAcquire()) {
      return CompletableFuture.failedFuture(
          new RejectedExecutionException("too many calls wait for " + subject));
    }
    return load.whenComplete((loaded, failure) -> waiters.release())
        .copy()
        .orTimeout(Math.min(MAX_WAIT_NANOS, maxNanos), TimeUnit.NANOSECONDS);
  }

  /**
   * Waits for the running or the next load.
   *
   * @throws ExecutionException if the load fails or takes too long
   */
  Loaded<T> await(long maxNanos) throws ExecutionException {
    CompletableFuture<Loaded<T>> load = load();
    long nanos = Math.min(MAX_WAIT_NANOS, maxNanos);
    if (!waiters.tryAcquire()) {
      throw new ExecutionException(
          new RejectedExecutionException("too many calls wait for " + subject));
    }
    try {
      return load.get(nanos, TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw new ExecutionException(
          new TimeoutException("the provider has sent nothing within " + nanos / 1_000_000 + " ms")
              .initCause(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ExecutionException(e);
    } finally {
      waiters.release();
    }
  }
}
