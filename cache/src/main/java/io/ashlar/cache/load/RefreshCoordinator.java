package io.ashlar.cache.load;

import io.ashlar.cache.AsyncLoader;
import io.ashlar.cache.BulkLoader;
import io.ashlar.cache.CacheLoader;
import io.ashlar.cache.RecursiveLoadException;
import io.ashlar.cache.store.EntryReader;
import io.ashlar.cache.store.EntryStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads values again in the background, while callers get the old ones.
 *
 * <p>A thread that misses the key before its refresh has started does not wait for it but loads the
 * value itself, because the executor may be busy with the very thread that would wait, or may have
 * dropped the task. So a refresh begins only if it can still {@linkplain LoadRegistry#claim claim}
 * its flight.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class RefreshCoordinator<K, V extends @Nullable Object> {
  private static final Logger LOG = LoggerFactory.getLogger("io.ashlar.cache.Cache");

  private final String name;
  private final Executor executor;
  private final EntryStore<K, @NonNull V> store;
  private final EntryReader<K, @NonNull V> reader;
  private final LoadRegistry<K, V> loadRegistry;
  private final LoadCoordinator<K, V> loads;
  private final BulkLoadCoordinator<K, V> bulkLoads;

  public RefreshCoordinator(
      String name,
      Executor executor,
      EntryStore<K, @NonNull V> store,
      LoadRegistry<K, V> loadRegistry,
      LoadCoordinator<K, V> loads,
      BulkLoadCoordinator<K, V> bulkLoads) {
    this.name = name;
    this.executor = executor;
    this.store = store;
    this.reader = store.reader();
    this.loadRegistry = loadRegistry;
    this.loads = loads;
    this.bulkLoads = bulkLoads;
  }

  /** Starts to refresh a value if it is stale and no refresh is in flight. */
  public void refreshIfStale(
      K key, int hash, long now, CacheLoader<? super K, ? extends V> loader) {
    InFlightLoad<K, V> refresh = refreshOrNull(key, hash, now);
    if (refresh != null) {
      submit(List.of(refresh), () -> executor.execute(() -> load(refresh, loader)));
    }
  }

  /** Does the same with an asynchronous loader, which needs no executor. */
  void beginIfStale(K key, int hash, long now, AsyncLoader<? super K, ? extends V> loader) {
    InFlightLoad<K, V> refresh = refreshOrNull(key, hash, now);
    if (refresh != null) {
      submit(List.of(refresh), () -> begin(refresh, loader));
    }
  }

  /** Starts to refresh all stale values among those of the given keys, with one call. */
  public void refreshAllStale(Set<K> keys, BulkLoader<? super K, ? extends V> loader) {
    if (!reader.refreshes()) {
      return;
    }
    List<InFlightLoad<K, V>> stale = new ArrayList<>();
    for (K key : keys) {
      InFlightLoad<K, V> refresh = refreshOrNull(key, store.hash(key), store.now());
      if (refresh != null) {
        stale.add(refresh);
      }
    }
    if (!stale.isEmpty()) {
      submit(stale, () -> executor.execute(() -> loadAll(stale, loader)));
    }
  }

  /** Loads a key in the background, whether it is present or not. */
  public CompletableFuture<V> refresh(K key, int hash, CacheLoader<? super K, ? extends V> loader) {
    long now = loads.time();
    InFlightLoad<K, V> successor = replaceIfOverdue(key, hash, now);
    InFlightLoad<K, V> flight;
    boolean isNew;
    boolean submits;
    long known;
    store.lock.lock();
    try {
      known = loadRegistry.invalidations();
      InFlightLoad<K, V> underWay = loadRegistry.find(key, hash);
      isNew = underWay == null || underWay.equals(successor);
      flight = underWay == null ? loadRegistry.add(InFlightLoad.refresh(key, now), hash) : underWay;
      submits = isNew || flight.wasDropped(now);
    } finally {
      store.lock.unlock();
    }
    if (submits) {
      submit(List.of(flight), () -> executor.execute(() -> load(flight, loader)));
    } else {
      try {
        LoadNode.requireNoCycle(flight);
      } catch (RecursiveLoadException e) {
        return CompletableFuture.failedFuture(e);
      }
    }
    return flight
        .completion()
        .thenCompose(completed ->
            flight.serves(isNew, known) ? flight.asFuture() : refresh(key, hash, loader));
  }

  /** Returns a refresh that the caller has to start, or null if none is needed. */
  private @Nullable InFlightLoad<K, V> refreshOrNull(K key, int hash, long now) {
    if (!reader.isStale(key, hash, now)) {
      return null;
    }
    long time = loads.time();
    store.lock.lock();
    try {
      if (!reader.isStale(key, hash, now)) {
        return null; // another thread has refreshed it
      }
      InFlightLoad<K, V> underWay = loadRegistry.find(key, hash);
      if (underWay == null) {
        return loadRegistry.add(InFlightLoad.refresh(key, time), hash);
      }
      if (!underWay.isOverdue(time)) {
        return underWay.wasDropped(time) ? underWay : null;
      }
    } finally {
      store.lock.unlock();
    }
    return replaceIfOverdue(key, hash, time);
  }

  /**
   * Abandons a refresh that hangs, which would otherwise freeze the value. Returns its successor
   * for the caller to start, or null.
   */
  private @Nullable InFlightLoad<K, V> replaceIfOverdue(K key, int hash, long time) {
    InFlightLoad<K, V> overdue;
    InFlightLoad<K, V> next;
    store.lock.lock();
    try {
      overdue = loadRegistry.find(key, hash);
      if (overdue == null || !overdue.isOverdue(time)) {
        return null;
      }
      loadRegistry.remove(overdue);
      next = loadRegistry.add(overdue.successor(time), hash);
    } finally {
      store.lock.unlock();
    }
    LOG.atWarn()
        .addKeyValue("cache", name)
        .log(
            "cache={}, key={}, a refresh has not ended in time, and another one replaces it",
            name,
            key);
    overdue.abandon();
    return next;
  }

  private void submit(List<InFlightLoad<K, V>> refreshes, Runnable submission) {
    try {
      submission.run();
    } catch (Throwable e) {
      loadRegistry.fail(claimed(refreshes), e); // the next request tries again
      LOG.atWarn()
          .addKeyValue("cache", name)
          .setCause(e)
          .log("cache={}, the executor does not run a refresh", name);
    }
  }

  private List<InFlightLoad<K, V>> claimed(List<InFlightLoad<K, V>> refreshes) {
    return refreshes.stream().filter(loadRegistry::claim).toList();
  }

  private void load(InFlightLoad<K, V> refresh, CacheLoader<? super K, ? extends V> loader) {
    if (!loadRegistry.claim(refresh)) {
      return;
    }
    try {
      loads.load(refresh, loader);
    } catch (Throwable e) {
      // An Error, too, must neither get lost in the executor nor reach a caller whose key is
      // present.
      warn(refresh.key(), e);
    }
  }

  private void loadAll(
      List<InFlightLoad<K, V>> refreshes, BulkLoader<? super K, ? extends V> loader) {
    List<InFlightLoad<K, V>> claimed = claimed(refreshes);
    if (claimed.isEmpty()) {
      return;
    }
    try {
      bulkLoads.load(claimed, loader);
    } catch (Throwable e) {
      warn(claimed.stream().map(InFlightLoad::key).toList(), e);
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the last stage only logs
  private void begin(InFlightLoad<K, V> refresh, AsyncLoader<? super K, ? extends V> loader) {
    if (!loadRegistry.claim(refresh)) {
      return;
    }
    LoadNode.runApart(() -> loads.begin(refresh, loader)); // callers have the old value
    refresh
        .completion()
        .thenRun(() -> {
          if (refresh.failed()) {
            warn(refresh.key(), refresh.failure());
          }
        });
  }

  private void warn(Object key, @Nullable Throwable failure) {
    LOG.atWarn()
        .addKeyValue("cache", name)
        .setCause(failure)
        .log("cache={}, key={}, a refresh failed, the old value stays", name, key);
  }
}
