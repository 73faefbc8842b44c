package io.ashlar.cache.load;

import io.ashlar.cache.AsyncCache;
import io.ashlar.cache.AsyncLoader;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The loader of one {@link AsyncCache#getAll}. It collects the keys that have to be loaded, until
 * {@link #load()} loads them with one call. A key that is requested later is loaded alone. That
 * happens if another caller's load of the key turns out to be of no use.
 */
final class AsyncBatch<K, V extends @Nullable Object> implements AsyncLoader<K, V> {
  private final Function<? super Set<K>, ? extends CompletionStage<? extends Map<K, V>>> loader;

  /** Other threads request keys when they end a load that this batch has joined. */
  private final Thread collector = Thread.currentThread();

  /** Written only by the collector, until the batch is closed. */
  private final Map<K, CompletableFuture<V>> collected = new LinkedHashMap<>();

  private boolean closed;

  AsyncBatch(Function<? super Set<K>, ? extends CompletionStage<? extends Map<K, V>>> loader) {
    this.loader = loader;
  }

  @Override
  public CompletionStage<V> load(K key) {
    if (!collector.equals(Thread.currentThread()) || closed) {
      return loader.apply(Set.of(key)).thenApply(values -> values.get(key));
    }
    return collected.computeIfAbsent(key, first -> new CompletableFuture<>());
  }

  /** Starts to load the collected keys. */
  void load() {
    closed = true;
    if (collected.isEmpty()) {
      return;
    }
    try {
      loader
          .apply(Collections.unmodifiableSet(collected.keySet()))
          .thenAccept(this::complete)
          .whenComplete((done, failure) -> {
            if (failure != null) {
              fail(failure);
            }
          });
    } catch (Throwable e) {
      fail(e);
    }
  }

  private void complete(Map<K, V> values) {
    Objects.requireNonNull(values, "what the loader returned");
    BatchCompletion.run(() -> collected.forEach((key, value) -> value.complete(values.get(key))));
  }

  private void fail(Throwable failure) {
    BatchCompletion.run(
        () -> collected.values().forEach(value -> value.completeExceptionally(failure)));
  }
}
