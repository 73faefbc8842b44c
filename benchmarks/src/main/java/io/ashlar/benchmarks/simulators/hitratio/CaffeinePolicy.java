package io.ashlar.benchmarks.simulators.hitratio;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;

/**
 * Caffeine's W-TinyLFU. The caller does its maintenance ({@code executor(Runnable::run)}), so that
 * an eviction is complete before the next request, as in all other policies here.
 */
public final class CaffeinePolicy implements Policy {
  private final Cache<Long, Long> cache;
  private long hits;

  /** Creates a cache of at most {@code maximumSize} entries. */
  public CaffeinePolicy(int maximumSize) {
    cache =
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .initialCapacity(maximumSize)
            .maximumSize(maximumSize)
            .build();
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
