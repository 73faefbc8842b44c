package io.ashlar.benchmarks.simulators.hitratio;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;

/**
 * Guava's cache with default settings: an LRU in each of four segments that share the size equally.
 */
public final class GuavaPolicy implements Policy {
  private final Cache<Long, Long> cache;
  private long hits;

  /** Creates a cache of at most {@code maximumSize} entries. */
  public GuavaPolicy(int maximumSize) {
    cache = CacheBuilder.newBuilder().initialCapacity(maximumSize).maximumSize(maximumSize).build();
  }

  @Override
  public void request(Long[] keys, int count) {
    for (int i = 0; i < count; i++) {
      Long key = keys[i];
      if (cache.getIfPresent(key) == null) {
        cache.put(key, key);
      } else {
        hits++;
      }
    }
  }

  @Override
  public long hits() {
    return hits;
  }
}
