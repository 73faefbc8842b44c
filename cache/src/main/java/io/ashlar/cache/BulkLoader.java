package io.ashlar.cache;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A function that loads the values of many keys in one call, for sources where one bulk request is
 * cheaper than one request per key.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
@FunctionalInterface
public interface BulkLoader<K, V extends @Nullable Object> {
  /**
   * Loads the values. Called without any lock. May block, and may use the cache for other keys.
   *
   * @param keys the keys that are absent and not being loaded by another thread, at least one;
   *     unmodifiable
   * @return the value of each key that has one; other keys in the map are ignored
   * @throws Exception if the load fails; the failure is passed to every caller waiting for one of
   *     the keys
   */
  Map<K, V> loadAll(Set<K> keys) throws Exception;
}
