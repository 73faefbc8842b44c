package io.ashlar.benchmarks.simulators.hitratio;

import io.ashlar.cache.Cache;
import io.ashlar.cache.LocalCache;

/** Our cache with its default policy: clocks, admission by frequency and an adaptive window. */
public final class AshlarPolicy implements Policy {
  private final LocalCache<Long, Long> cache;
  private long hits;

  /** Creates a cache of at most {@code maximumSize} entries. */
  public AshlarPolicy(int maximumSize) {
    cache = Cache.builder().maximumSize(maximumSize).build();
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
