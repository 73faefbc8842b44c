package io.ashlar.examples.shortener;

import io.ashlar.cache.MinimalCache;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A write-behind cache: a write returns immediately, and reaches the store with the next {@link
 * #flush}. Writes of one key are coalesced. A crash loses the writes that were not flushed.
 *
 * <p>Unwritten values are kept outside of the cache, because the cache may evict an entry at any
 * time. Nothing limits their number, so stop writing while {@code flush} fails. All writers of a
 * key must use the same object. Thread-safe.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
final class WriteBehind<K, V> {
  private final MinimalCache<K, V> cache;
  private final Consumer<Map<K, V>> store;
  private final ConcurrentMap<K, V> dirty = new ConcurrentHashMap<>();

  /**
   * Creates a write-behind cache without unwritten values.
   *
   * @param cache loads values from the store
   * @param store writes a batch; may get a value again after it has failed
   */
  WriteBehind(MinimalCache<K, V> cache, Consumer<Map<K, V>> store) {
    this.cache = cache;
    this.store = store;
  }

  @Nullable V get(K key) {
    V unwritten = dirty.get(key);
    return unwritten != null ? unwritten : cache.get(key);
  }

  void put(K key, V value) {
    dirty.put(key, value);
  }

  /**
   * Writes one batch at a time, so that no value overtakes a newer one. A failure loses nothing.
   */
  synchronized void flush() {
    Map<K, V> batch = new HashMap<>(dirty);
    if (!batch.isEmpty()) {
      store.accept(batch);
    }
    batch.forEach((key, value) -> {
      // Update the cache first, so that no reader sees an older value in between.
      cache.put(key, value);
      dirty.remove(key, value); // A key that has been changed again stays dirty.
    });
  }
}
