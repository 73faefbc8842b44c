package io.ashlar.cache;

import java.time.Duration;

/**
 * A function that determines how long an entry lives after it was written.
 *
 * <p>Also used by {@link CacheBuilder#timeToRefresh}, where it determines how long a value stays
 * fresh.
 *
 * <p>Called by the thread that puts or loads, once for each value, before the value is stored and
 * without any lock. An exception it throws reaches the caller of {@code put}, or fails the load.
 * The duration counts from this call, so it can be derived from a deadline in the value. In a cache
 * with such a function or with jitter, all lifetimes count from the start of a write, even if that
 * write then waits for a remapping function.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
@FunctionalInterface
public interface TimeToLive<K, V> {

  /**
   * Returns how long the value may be kept.
   *
   * @param key the key
   * @param value the value
   * @return the duration; zero or less means that the value has already expired, more than 292
   *     years that it never will
   */
  Duration timeToLive(K key, V value);
}
