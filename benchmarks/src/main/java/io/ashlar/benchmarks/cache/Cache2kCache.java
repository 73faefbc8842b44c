package io.ashlar.benchmarks.cache;

import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.cache2k.Cache;
import org.cache2k.Cache2kBuilder;

/**
 * cache2k with its defaults. A timer expires its entries, so a hit does not read the clock, and may
 * return a value for about a second after it has expired.
 */
final class Cache2kCache implements MeasuredCache {
  private final Cache<Long, Long> cache;

  Cache2kCache(int capacity, Expiration expiration, UnaryOperator<Long> loader) {
    Cache2kBuilder<Long, Long> builder =
        Cache2kBuilder.of(Long.class, Long.class).entryCapacity(capacity).loader(loader::apply);
    cache =
        (expiration == Expiration.NONE ? builder : builder.expireAfterWrite(TIME_TO_LIVE)).build();
  }

  @Override
  public Long get(Long key) {
    return cache.get(key);
  }

  @Override
  public Map<Long, Long> getAll(List<Long> keys) {
    return cache.getAll(keys);
  }

  @Override
  public Map<Long, Long> asMap() {
    return cache.asMap();
  }
}
