package io.ashlar.cache;

import io.ashlar.cache.expiry.Durations;
import io.ashlar.cache.load.BatchCompletion;
import io.ashlar.cache.load.LoadNode;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A loader that collects the keys requested within a short time and loads them with one call.
 *
 * <p>Intended for {@link AsyncCache#get}. Absent keys are collected until the batch is full or its
 * first key has waited for the maximum delay. With {@link CacheBuilder#refreshAfterWrite}, keys
 * with stale values join the batch too. No thread blocks meanwhile.
 *
 * <pre>{@code
 * BatchingLoader<Long, User> loader =
 *     new BatchingLoader<>(repository::findAll, 100, Duration.ofMillis(5), scheduler, executor);
 * users.async().get(42L, loader);
 * }</pre>
 *
 * <p>Thread-safe. Share one instance among all requests of a kind; otherwise there is nothing to
 * batch.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class BatchingLoader<K, V extends @Nullable Object> implements AsyncLoader<K, V> {
  private final BulkLoader<K, V> loader;
  private final int mostKeys;
  private final long longestDelayNanos;
  private final ScheduledExecutorService scheduler;
  private final Executor executor;
  private final ReentrantLock lock = new ReentrantLock();

  /**
   * The open batch, or null if there is none. Guarded by the lock. A batch that is no longer
   * referenced here is closed.
   */
  private @Nullable Map<K, CompletableFuture<V>> open;

  /**
   * Creates a loader without pending keys.
   *
   * @param loader loads the values of a batch; may block a thread of the executor
   * @param mostKeys the batch size at which the load starts immediately, at least 1
   * @param longestDelay the longest time a key waits for others, at least 0
   * @param scheduler times the delay. The loader does not run in the scheduler's threads unless the
   *     executor runs it directly, so you can share the scheduler with a {@link CoarseTicker}.
   *     Never shut down by this class. If it is stopped while keys are waiting, their futures never
   *     complete
   * @param executor runs the loader, possibly in the calling thread; never shut down by this class.
   *     If it rejects a batch, the keys of the batch fail
   * @throws IllegalArgumentException if the batch size is below 1 or the delay is negative
   */
  public BatchingLoader(
      BulkLoader<K, V> loader,
      int mostKeys,
      Duration longestDelay,
      ScheduledExecutorService scheduler,
      Executor executor) {
    this.loader = Objects.requireNonNull(loader, "loader");
    this.scheduler = Objects.requireNonNull(scheduler, "scheduler");
    this.executor = Objects.requireNonNull(executor, "executor");
    if (mostKeys < 1) {
      throw new IllegalArgumentException("mostKeys=" + mostKeys + ", must be >= 1");
    }
    if (longestDelay.isNegative()) {
      throw new IllegalArgumentException("longestDelay=" + longestDelay + ", must be >= 0");
    }
    this.mostKeys = mostKeys;
    this.longestDelayNanos = Durations.saturatedNanos(longestDelay);
  }

  /**
   * Adds the key to the open batch.
   *
   * @param key the key
   * @return a stage that completes with the value returned by the loader, with null if it returned
   *     none, or with its failure
   * @throws java.util.concurrent.RejectedExecutionException if the scheduler rejects the task
   */
  @Override
  public CompletionStage<V> load(K key) {
    Map<K, CompletableFuture<V>> batch;
    CompletableFuture<V> result;
    boolean full;
    lock.lock();
    try {
      batch = open == null ? gather() : open;
      result = batch.computeIfAbsent(key, first -> new CompletableFuture<>());
      full = batch.size() == mostKeys;
      if (full) {
        open = null;
      }
    } finally {
      lock.unlock();
    }
    if (full) {
      submit(batch);
    }
    return result;
  }

  /** Opens a batch and schedules its load after the longest delay. Called with the lock held. */
  @SuppressWarnings("FutureReturnValueIgnored") // failures reach the callers through their futures
  private Map<K, CompletableFuture<V>> gather() {
    Map<K, CompletableFuture<V>> begun = new LinkedHashMap<>();
    scheduler.schedule(() -> close(begun), longestDelayNanos, TimeUnit.NANOSECONDS);
    open = begun;
    return begun;
  }

  @SuppressWarnings("ReferenceEquality") // compares batches by identity
  private void close(Map<K, CompletableFuture<V>> batch) {
    lock.lock();
    try {
      if (open != batch) {
        return; // the batch filled up earlier
      }
      open = null;
    } finally {
      lock.unlock();
    }
    submit(batch);
  }

  /**
   * Loads a closed batch. Called without the lock, because the executor may run the loader in the
   * calling thread. That thread may be starting the load of one of the keys, which the code that
   * depends on the others may request, too.
   */
  private void submit(Map<K, CompletableFuture<V>> batch) {
    try {
      LoadNode.runApart(() -> executor.execute(() -> ask(batch)));
    } catch (RuntimeException | Error e) {
      BatchCompletion.include(
          () -> batch.values().forEach(result -> result.completeExceptionally(e)));
    }
  }

  private void ask(Map<K, CompletableFuture<V>> batch) {
    try {
      Map<K, V> loaded =
          Objects.requireNonNull(
              BatchCompletion.exclude(
                  () -> loader.loadAll(Collections.unmodifiableSet(batch.keySet()))),
              "what the loader returned");
      BatchCompletion.include(
          () -> batch.forEach((key, result) -> result.complete(loaded.get(key))));
    } catch (Throwable e) {
      if (e instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      BatchCompletion.include(
          () -> batch.values().forEach(result -> result.completeExceptionally(e)));
    }
  }
}
