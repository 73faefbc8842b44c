package io.ashlar.cache;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A view for inspecting a cache's eviction order and expiration times, intended for tests and
 * support. It does not affect the entries or the statistics.
 *
 * <p>Thread-safe. {@link #hottest} and {@link #coldest} take O(n log n) time. With the default
 * policy they lock the cache only for small slices of its entries, and with another policy while
 * they collect all of them. The other methods take O(1).
 *
 * @param <K> type of the keys
 */
public final class CacheInspection<K> {
  private final BoundedCache<K, ?> cache;

  CacheInspection(BoundedCache<K, ?> cache) {
    this.cache = cache;
  }

  /**
   * Returns the keys that the policy would evict last, beginning with the very last one. The order
   * is an estimate that assumes no further requests. Entries of weight 0 are omitted because they
   * are never evicted.
   *
   * @param most the maximum number of keys, at least 0
   * @return a new list
   * @throws IllegalArgumentException if {@code most} is negative
   */
  public List<K> hottest(int most) {
    List<K> keys = keys();
    Collections.reverse(keys);
    return first(most, keys);
  }

  /**
   * Returns the keys that the policy would evict first, in that order, as far as the policy can
   * tell. Entries of weight 0 are omitted because they are never evicted.
   *
   * @param most the maximum number of keys, at least 0
   * @return a new list
   * @throws IllegalArgumentException if {@code most} is negative
   */
  public List<K> coldest(int most) {
    return first(most, keys());
  }

  /**
   * Returns the time since the value of a key was put or loaded.
   *
   * @param key the key
   * @return the age; empty if the key is absent or the cache does not track ages, which it does
   *     only if {@link CacheBuilder#expireAfterWrite} or {@link CacheBuilder#refreshAfterWrite} is
   *     set
   */
  public Optional<Duration> age(K key) {
    return cache.age(Objects.requireNonNull(key, "key"));
  }

  /**
   * Returns the time until the value of a key expires if it is neither written nor read again.
   *
   * @param key the key
   * @return the remaining time; empty if the key is absent or does not expire
   */
  public Optional<Duration> remainingTimeToLive(K key) {
    return cache.remainingTimeToLive(Objects.requireNonNull(key, "key"));
  }

  /**
   * {@return whether the cache compares keys by identity, as it does with {@link
   * CacheBuilder#weakKeys}}
   */
  public boolean comparesByIdentity() {
    return cache.comparesByIdentity();
  }

  private List<K> keys() {
    List<K> keys = new ArrayList<>();
    cache
        .coldestFirst()
        .forEach(entry -> {
          K key = entry.reachableKey();
          if (entry.weight() > 0 && key != null) {
            keys.add(key);
          }
        });
    return keys;
  }

  private static <K> List<K> first(int most, List<K> keys) {
    if (most < 0) {
      throw new IllegalArgumentException("most=" + most + ", must be >= 0");
    }
    return new ArrayList<>(keys.subList(0, Math.min(most, keys.size())));
  }
}
