package io.ashlar.cache.store;

import io.ashlar.cache.RemovalCause;
import io.ashlar.cache.table.Entry;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Counts the entries that leave a cache and notifies the listeners.
 *
 * <p>All methods except {@link #report} and {@link #pendingRemovals} are called with the cache's
 * lock held, while the entry still has its value.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class RemovalRecorder<K, V> {
  private final @Nullable RemovalDispatcher<K, V> removals;
  private final @Nullable EvictionDispatcher<K, V> evicted;
  private final boolean weakKeys;
  private long evictions;
  private long evictedWeight;

  public RemovalRecorder(
      @Nullable RemovalDispatcher<K, V> removals,
      @Nullable EvictionDispatcher<K, V> evicted,
      boolean weakKeys) {
    this.removals = removals;
    this.evicted = evicted;
    this.weakKeys = weakKeys;
  }

  /** Records that the cache evicted an entry. */
  void evict(Entry<K, V> entry, RemovalCause cause) {
    K key = key(entry);
    if (key != null) {
      evictions++;
      evictedWeight += entry.weight();
      if (evicted != null) {
        evicted.add(key, Objects.requireNonNull(entry.value()), cause);
      }
    }
    remove(key, entry, cause);
  }

  /** Records that a value was replaced. Does nothing if the new value is the same object. */
  @SuppressWarnings("ReferenceEquality") // the same object has not left the cache
  void replace(Entry<K, V> entry, V by) {
    if (entry.value() != by) {
      remove(entry, RemovalCause.REPLACED);
    }
  }

  /** Records that an entry was removed or its value replaced. */
  void remove(Entry<K, V> entry, RemovalCause cause) {
    remove(key(entry), entry, cause);
  }

  /** Records that a loaded value never got an entry. That is not an eviction. */
  void discard(K key, V value, RemovalCause cause) {
    if (removals != null) {
      removals.add(key, value, cause);
    }
  }

  /**
   * Returns the key. Checks for a {@code WeakKey} only in caches that have them: a victim's key has
   * not been read for long, so reading its class would wait for memory.
   */
  private @Nullable K key(Entry<K, V> entry) {
    return weakKeys ? entry.reachableKey() : entry.key;
  }

  /**
   * Queues a notification. If the key was collected, the cause is always COLLECTED, since the
   * collection came first.
   */
  private void remove(@Nullable K key, Entry<K, V> entry, RemovalCause cause) {
    if (removals != null) {
      V value = Objects.requireNonNull(entry.value());
      removals.add(key, value, key == null ? RemovalCause.COLLECTED : cause);
    }
  }

  /** Notifies the listeners. Called without the lock. */
  void report() {
    if (evicted != null) {
      evicted.report();
    }
    if (removals != null) {
      removals.report();
    }
  }

  long evictions() {
    return evictions;
  }

  long evictedWeight() {
    return evictedWeight;
  }

  long pendingRemovals() {
    return removals == null ? 0 : removals.pending();
  }
}
