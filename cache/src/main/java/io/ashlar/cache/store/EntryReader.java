package io.ashlar.cache.store;

import io.ashlar.cache.table.Entry;
import io.ashlar.cache.table.HashTable;
import io.ashlar.cache.table.Hashing;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Serves hits from an {@link EntryStore} without its lock.
 *
 * <p>An entry leaves the cache at the instant its value becomes null, and is unlinked afterwards. A
 * reader that gets a value was therefore in time. A reader that finds an entry without a value, or
 * an expired one, cannot tell what the key holds: the entry may just have been replaced, or a
 * remapping function may be working on it. It then has to ask again under the lock.
 *
 * <p>The clock is read after the entry was found, so that an entry is never compared with a time
 * that lies before its write.
 *
 * <p>This object is separate from the store and never changes, so that writers do not take its
 * cache line away from the readers.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class EntryReader<K, V> {
  private final ReentrantLock lock;
  private final Hashing hashing;
  private final HashTable<K, V> table;
  private final EvictionOrder<K, V> order;
  private final boolean useNeedsLock;

  /** Null if entries neither expire nor become stale. */
  private final @Nullable ExpirationPolicy<K, V> lifetimes;

  EntryReader(
      ReentrantLock lock,
      Hashing hashing,
      HashTable<K, V> table,
      EvictionOrder<K, V> order,
      @Nullable ExpirationPolicy<K, V> lifetimes) {
    this.lock = lock;
    this.hashing = hashing;
    this.table = table;
    this.order = order;
    this.lifetimes = lifetimes;
    useNeedsLock = order.useNeedsLock();
  }

  public int hash(Object key) {
    return hashing.hash(key);
  }

  /** Returns the nanoseconds since the cache was created, or 0 if entries have no lifetimes. */
  public long now() {
    return lifetimes == null ? 0 : lifetimes.now();
  }

  /** Returns the entry of a key, which may have expired, or null if there is none. */
  public @Nullable Entry<K, V> find(K key, int hash) {
    return table.find(key, hash);
  }

  /** Returns whether the eviction policy needs the lock to count a use. */
  public boolean useNeedsLock() {
    return useNeedsLock;
  }

  /** Returns the value of a key and counts a use, or returns null unless the value is fresh. */
  public @Nullable V useIfFresh(K key, int hash) {
    Entry<K, V> entry = table.find(key, hash);
    return entry == null ? null : useIfFresh(entry, now());
  }

  /** Returns the value of an entry and counts a use, or returns null unless the value is fresh. */
  public @Nullable V useIfFresh(Entry<K, V> entry, long now) {
    return isStale(entry, now) ? null : use(entry, now);
  }

  /** Returns the value of an entry and counts a use; null if it was removed or has expired. */
  public @Nullable V use(Entry<K, V> entry, long now) {
    if (!useNeedsLock) {
      return recordUse(entry, now);
    }
    lock.lock();
    try {
      return recordUse(entry, now);
    } finally {
      lock.unlock();
    }
  }

  private @Nullable V recordUse(Entry<K, V> entry, long now) {
    V value = peek(entry, now);
    if (value != null) {
      if (entry.noticesUse()) {
        order.use(entry);
      }
      if (lifetimes != null) {
        lifetimes.renew(entry, now);
      }
    }
    return value;
  }

  /**
   * Returns the value of an entry without counting a use; null if it was removed or has expired.
   */
  public @Nullable V peek(Entry<K, V> entry, long now) {
    // Reads the expiration before the value, since a writer sets them in the opposite order. This
    // way an old value is never seen with the expiration of a new one.
    return hasExpired(entry, now) ? null : entry.value();
  }

  /** Returns whether the value of an entry should be refreshed. */
  public boolean isStale(Entry<K, V> entry, long now) {
    return lifetimes != null && lifetimes.isStale(entry, now);
  }

  /** Returns whether an entry has expired, even if it has been removed. */
  public boolean hasExpired(Entry<K, V> entry, long now) {
    return lifetimes != null && lifetimes.hasExpired(entry, now);
  }
}
