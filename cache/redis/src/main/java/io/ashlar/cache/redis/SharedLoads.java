package io.ashlar.cache.redis;

import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheLoader;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the threads that miss a key share one load. After a change of the key, later callers must
 * not share a load that began before it. Thread-safe.
 *
 * <p>The remote level also reports the write of a load's own lease as a change, and that report
 * looks like any other. Reports can safely be ignored while the lease is being acquired, because
 * the remote level had no value and the loader has not been called yet.
 */
final class SharedLoads<K, V> {
  /** Stores nothing. It shares in-flight loads, and detects cycles of loads. */
  private final Cache<K, @Nullable V> loads;

  private final ConcurrentMap<K, Counts> counts = new ConcurrentHashMap<>();

  /** The number of running loads of a key, and how many of them are acquiring a lease. */
  private record Counts(int running, int acquiring) {}

  SharedLoads(String name) {
    loads = Cache.builder().name(name).maximumSize(0).build();
  }

  @SuppressWarnings("NullAway") // a loader may return null, which is not stored
  @Nullable V get(K key, CacheLoader<K, @Nullable V> loader) {
    return loads.get(
        key,
        same -> {
          addToCounts(key, 1, 0);
          try {
            return loader.load(key);
          } finally {
            addToCounts(key, -1, 0);
          }
        });
  }

  /** Runs the acquisition of a lease inside a load. */
  boolean acquire(K key, BooleanSupplier acquisition) {
    addToCounts(key, 0, 1);
    try {
      return acquisition.getAsBoolean();
    } finally {
      addToCounts(key, 0, -1);
    }
  }

  private void addToCounts(K key, int running, int acquiring) {
    counts.merge(
        key,
        new Counts(running, acquiring),
        (old, added) ->
            old.running + running == 0
                ? null
                : new Counts(old.running + running, old.acquiring + acquiring));
  }

  void invalidate(K key) {
    loads.invalidate(key);
  }

  /** Handles a report of the remote level, which a load's own lease may have caused. */
  void reported(K key) {
    Counts current = counts.get(key);
    if (current == null || current.acquiring < current.running) {
      invalidate(key);
    }
  }

  void invalidateAll() {
    loads.invalidateAll();
  }
}
