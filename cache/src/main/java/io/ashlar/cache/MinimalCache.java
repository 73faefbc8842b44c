package io.ashlar.cache;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The operations that all caches share: reading, writing and invalidating a value.
 *
 * <p>This is the type to depend on in code that reads and changes values. It does not matter to
 * that code whether the cache only keeps values ({@link Cache}), protects the store behind it from
 * overload ({@link io.ashlar.cache.protection.GuardedCache}), or has a second level that several
 * processes share ({@code TieredCache} in {@code ashlar-cache-redis}).
 *
 * <pre>{@code
 * MinimalCache<Long, User> users = Cache.builder().maximumSize(10_000).build(repository::find);
 * User user = users.get(42L); // loads the user once
 * }</pre>
 *
 * <p>The {@code get} of one cache can be the loader of another. Implementations are thread-safe.
 * They reject null keys and values. A test can implement this interface with three methods.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public interface MinimalCache<K, V> {
  /**
   * Returns the value of a key. If the value is not in memory and this cache has a source, the
   * value is read from there.
   *
   * @param key the key
   * @return the value, or null if there is none
   * @throws CacheException if the source fails
   */
  @Nullable V get(K key);

  /**
   * Sets the value of a key. The source of the values is not changed.
   *
   * @param key the key
   * @param value the value
   * @throws CacheException if a remote level fails
   */
  void put(K key, V value);

  /**
   * Removes the value of a key from memory, because the store has changed. The store is not
   * changed. After this method has returned, {@code get} does not return a value that was read from
   * the store before this call.
   *
   * @param key the key
   */
  void invalidate(K key);

  /**
   * Returns the values of several keys, as {@link #get(Object)} does for each of them.
   *
   * @param keys the keys; duplicates are ignored
   * @return a new map with the value of each key that has one, in the order of {@code keys}
   * @throws CacheException if the source fails
   */
  default Map<K, V> getAll(Collection<? extends K> keys) {
    Map<K, V> found = new LinkedHashMap<>();
    for (K key : new LinkedHashSet<>(keys)) {
      V value = get(key);
      if (value != null) {
        found.put(key, value);
      }
    }
    return found;
  }

  /**
   * Returns the name of this cache, which appears in metrics and messages.
   *
   * @return the name; {@code "cache"} unless another one was set
   */
  default String name() {
    return "cache";
  }
}
