package io.ashlar.resilience.collapse;

import io.ashlar.resilience.call.Calls;
import io.ashlar.resilience.call.Context;
import io.ashlar.resilience.call.Unclaimed;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Combines many requests for single keys into few calls for several: requests that arrive within a
 * short window become one batch.
 *
 * <pre>{@code
 * Collapser<Long, Item> items =
 *     Collapser.<Long, Item>builder(ids -> stock.queryAll(ids), scheduler)
 *         .window(Duration.ofMillis(2))
 *         .build();
 * CompletableFuture<Item> item = items.get(42L);
 * }</pre>
 *
 * <p>Requests for the same key in one batch share its result. So the key must contain everything
 * that the result depends on, for example the user if users see different data. For the same
 * reason, the call runs in the context of no caller: without MDC, deadline or registered context.
 *
 * <p>A key can fail alone ({@link BatchResult#failure}). A key without a result fails with a {@link
 * io.ashlar.resilience.ResilienceException}. Only if the batch as a whole fails do all of its
 * requests fail.
 *
 * <p>A caller that cancels its future affects no other. Keys that no caller waits for any more are
 * not requested.
 *
 * <p>Thread-safe. No caller waits; while a lock is held, only the keys' {@code equals} and {@code
 * hashCode} are called.
 *
 * @param <K> the type of the keys, with {@code equals} and {@code hashCode}
 * @param <V> the type of the values
 */
public final class Collapser<K, V extends @Nullable Object> {
  private final BatchCall<K, V> call;
  private final long windowNanos;
  private final int maxBatch;
  private final ScheduledExecutorService scheduler;
  private final Executor executor;
  private final Unclaimed unclaimed;
  private final ReentrantLock lock = new ReentrantLock();

  /** The batch that is being collected, or null. Guarded by the lock. */
  private @Nullable Batch<K, V> gathering;

  /** Requests that are sent together. The map is guarded by the lock until then. */
  private static final class Batch<K, V extends @Nullable Object> {
    private final Map<K, List<CompletableFuture<V>>> requests = new LinkedHashMap<>();

    /** Set by the request that started the batch, perhaps after it was sent. */
    private volatile @Nullable ScheduledFuture<?> timer;
  }

  Collapser(
      BatchCall<K, V> call,
      long windowNanos,
      int maxBatch,
      ScheduledExecutorService scheduler,
      Executor executor,
      @Nullable Consumer<? super @Nullable Object> unclaimed) {
    this.call = call;
    this.windowNanos = windowNanos;
    this.maxBatch = maxBatch;
    this.scheduler = scheduler;
    this.executor = executor;
    this.unclaimed = new Unclaimed("collapser", unclaimed);
  }

  /**
   * {@return a builder} Without further options, a batch is sent after 2 milliseconds or with 100
   * keys.
   *
   * @param call loads several keys in one call
   * @param scheduler times the windows; never shut down here
   * @param <K> the type of the keys
   * @param <V> the type of the values
   */
  public static <K, V extends @Nullable Object> CollapserBuilder<K, V> builder(
      BatchCall<K, V> call, ScheduledExecutorService scheduler) {
    return new CollapserBuilder<>(
        Objects.requireNonNull(call, "call"), Objects.requireNonNull(scheduler, "scheduler"));
  }

  /**
   * Requests the value of a key.
   *
   * @param key the key
   * @return a new future for each request
   */
  public CompletableFuture<V> get(K key) {
    Objects.requireNonNull(key, "key");
    CompletableFuture<V> result = new CompletableFuture<>();
    Batch<K, V> batch;
    boolean begun;
    boolean full;
    lock.lock();
    try {
      begun = gathering == null;
      batch = gathering == null ? new Batch<>() : gathering;
      batch.requests.computeIfAbsent(key, k -> new ArrayList<>(1)).add(result);
      full = batch.requests.size() >= maxBatch;
      gathering = full ? null : batch;
    } catch (RuntimeException failure) {
      result.completeExceptionally(failure); // of the key's own code
      return result;
    } finally {
      lock.unlock();
    }
    if (full) {
      sendNow(batch);
    } else if (begun) {
      time(batch);
    }
    return result;
  }

  private void sendNow(Batch<K, V> batch) {
    ScheduledFuture<?> timer = batch.timer;
    if (timer != null) {
      timer.cancel(false);
    }
    send(batch);
  }

  private void time(Batch<K, V> batch) {
    try {
      batch.timer =
          scheduler.schedule(() -> windowIsOver(batch), windowNanos, TimeUnit.NANOSECONDS);
    } catch (RuntimeException noTimer) {
      if (leaves(batch)) {
        failAll(batch, noTimer);
      }
    }
  }

  private void windowIsOver(Batch<K, V> batch) {
    if (leaves(batch)) {
      send(batch);
    }
  }

  /** Ends the collection of a batch. Returns false if it has ended already. */
  @SuppressWarnings("ReferenceEquality") // this very batch
  private boolean leaves(Batch<K, V> batch) {
    lock.lock();
    try {
      if (gathering != batch) {
        return false;
      }
      gathering = null;
      return true;
    } finally {
      lock.unlock();
    }
  }

  private void send(Batch<K, V> batch) {
    try {
      executor.execute(() -> callFor(batch));
    } catch (RuntimeException rejected) {
      failAll(batch, rejected);
    }
  }

  private void callFor(Batch<K, V> batch) {
    batch.requests.values().removeIf(requests -> requests.stream().allMatch(Future::isDone));
    if (batch.requests.isEmpty()) {
      return;
    }
    List<K> keys = List.copyOf(batch.requests.keySet());
    CompletionStage<Map<K, BatchResult<V>>> stage =
        Calls.begin(() -> Context.none().call(() -> callBatch(keys)));
    stage.handle((results, failure) -> {
      if (failure != null) {
        failAll(batch, Objects.requireNonNullElse(Calls.cause(failure), failure));
      } else {
        handOut(batch, results);
      }
      return true;
    });
  }

  /** Declares fewer exceptions than the call, for the lambda above. */
  private CompletionStage<Map<K, BatchResult<V>>> callBatch(List<K> keys) throws Exception {
    return call.call(keys);
  }

  private void handOut(Batch<K, V> batch, Map<K, BatchResult<V>> results) {
    batch.requests.forEach((key, requests) -> {
      BatchResult<V> result = resultFor(key, results);
      boolean claimed = false;
      for (CompletableFuture<V> request : requests) {
        claimed |= result.completes(request);
      }
      if (!claimed && result.hasValue()) {
        unclaimed.take(result.value());
      }
    });
  }

  /** If the map throws for one key, only that key fails. */
  private BatchResult<V> resultFor(K key, Map<K, BatchResult<V>> results) {
    try {
      BatchResult<V> result = results.get(key);
      return result == null ? BatchResult.failure(new MissingResultException(key)) : result;
    } catch (RuntimeException | Error failure) {
      return BatchResult.failure(failure);
    }
  }

  private static void failAll(Batch<?, ?> batch, Throwable failure) {
    batch
        .requests
        .values()
        .forEach(requests -> requests.forEach(r -> r.completeExceptionally(failure)));
  }
}
