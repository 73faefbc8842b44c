package io.ashlar.cache;

import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/**
 * A function that loads the value of a key from its source: a database, a service or a computation.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
@FunctionalInterface
public interface CacheLoader<K, V extends @Nullable Object> {
  /**
   * Loads the value. Called without any lock. May block, and may use the cache for other keys. The
   * cache does not track work that a loader hands to other threads: if that work waits for this
   * load, the deadlock is not detected.
   *
   * @param key the key that is absent
   * @return the value, or null if there is none; null is not stored
   * @throws Exception if the load fails; the failure is passed to every caller waiting for the
   *     value
   */
  V load(K key) throws Exception;

  /**
   * Loads the value again for a refresh of a key that is present. Override this method to reuse the
   * old value, for example in a conditional request. By default, it calls {@link #load}. Bulk and
   * asynchronous loaders do not get the old value.
   *
   * @param key the key
   * @param oldValue the value that the key had when the refresh was requested
   * @return the new value, or null to remove the key. It may be the old one, which is then stored
   *     only if it is still in the cache
   * @throws Exception if the load fails, in which case the old value stays
   */
  default V reload(K key, @NonNull V oldValue) throws Exception {
    return load(key);
  }
}
