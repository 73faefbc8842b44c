package io.ashlar.benchmarks.cache;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import java.util.function.UnaryOperator;

/** Caffeine with its default executor, and with statistics, which the other caches keep too. */
final class CaffeineCache implements MeasuredCache {
  private final LoadingCache<Long, Long> cache;

  CaffeineCache(int capacity, UnaryOperator<Long> loader) {
    cache =
        Caffeine.newBuilder()
            .maximumSize(capacity)
            .expireAfterWrite(TIME_TO_LIVE)
            .recordStats()
            .build(loader::apply);
  }

  @Override
  public Long get(Long key) {
    return cache.get(key);
  }
}
