package io.ashlar.cache.load;

import io.ashlar.cache.AsyncCache;
import io.ashlar.cache.AsyncLoader;
import io.ashlar.cache.RecursiveLoadException;
import io.ashlar.cache.statistics.RequestCounts;
import io.ashlar.cache.store.EntryReader;
import io.ashlar.cache.store.EntryStore;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/** The asynchronous view of a {@code BoundedCache}. */
public final class LocalAsyncCache<K, V extends @Nullable Object> implements AsyncCache<K, V> {
  private final EntryReader<K, @NonNull V> reader;
  private final EntryStore<K, @NonNull V> store;
  private final LoadCoordinator<K, V> loads;
  private final RefreshCoordinator<K, V> refreshes;
  private final RequestCounts requests;

  public LocalAsyncCache(
      EntryStore<K, @NonNull V> store,
      LoadCoordinator<K, V> loads,
      RefreshCoordinator<K, V> refreshes,
      RequestCounts requests) {
    this.reader = store.reader();
    this.store = store;
    this.loads = loads;
    this.refreshes = refreshes;
    this.requests = requests;
  }

  @Override
  public CompletableFuture<V> get(K key, AsyncLoader<? super K, ? extends V> loader) {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(loader, "loader");

    return getAt(key, loader, store.now());
  }

  private CompletableFuture<V> getAt(K key, AsyncLoader<? super K, ? extends V> loader, long now) {
    int hash = store.hash(key);
    V value = reader.present(key, hash, now);
    if (value == null) {
      return load(key, hash, now, loader, requests);
    }
    requests.hit();
    refreshes.beginIfStale(key, hash, now, loader);
    return CompletableFuture.completedFuture(value);
  }

  @Override
  public CompletableFuture<Map<K, @NonNull V>> getAll(
      Collection<? extends K> keys,
      Function<? super Set<K>, ? extends CompletionStage<? extends Map<K, V>>> loader) {
    Objects.requireNonNull(loader, "loader");
    AsyncBatch<K, V> batch = new AsyncBatch<>(loader);
    Map<K, CompletableFuture<V>> values = new LinkedHashMap<>();
    long now = store.now();
    // Listeners run before any key is claimed, because they may read the keys of this batch.
    for (K key : keys) {
      loads.removeIfExpired(Objects.requireNonNull(key, "key"), store.hash(key), now);
    }
    try {
      keys.forEach(key -> values.computeIfAbsent(key, first -> getAt(first, batch, now)));
    } finally {
      batch.load(); // also if a key's own methods throw, since other callers may have joined
    }
    return CompletableFuture.allOf(values.values().toArray(new CompletableFuture<?>[0]))
        .thenApply(done -> {
          Map<K, @NonNull V> found = new LinkedHashMap<>();
          values.forEach((key, future) -> {
            V value = future.join();
            if (value != null) {
              found.put(key, value);
            }
          });
          return found;
        });
  }

  private CompletableFuture<V> load(
      K key, int hash, long now, AsyncLoader<? super K, ? extends V> loader, RequestCounts counts) {
    LoadCoordinator.Registration<K, V> registration = loads.register(key, hash, now, counts);
    InFlightLoad<K, V> flight = registration.flight();
    if (flight == null) {
      return CompletableFuture.completedFuture(registration.value());
    }
    if (registration.begins()) {
      loads.begin(flight, loader);
    } else {
      try {
        LoadNode.needLater(flight);
      } catch (RecursiveLoadException e) {
        return CompletableFuture.failedFuture(e);
      }
    }
    return flight
        .completion()
        .thenCompose(completed ->
            flight.serves(registration.begins(), registration.known())
                ? flight.asFuture()
                // The load began before an invalidation that this request came after, so its value
                // may be outdated; or its outcome concerns another caller only.
                : load(key, hash, store.now(), loader, new RequestCounts()));
  }
}
