package io.ashlar.benchmarks.cache;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Caffeine with its default executor, and with statistics, which the other caches keep too. */
final class CaffeineCache implements MeasuredCache {
  private final LoadingCache<Long, Long> cache;

  /** Without a bulk loader, {@code getAll} would make a single request for each key. */
  private final Function<Set<? extends Long>, Map<Long, Long>> loadAll;

  CaffeineCache(int capacity, Expiration expiration, UnaryOperator<Long> loader) {
    Caffeine<Object, Object> builder = Caffeine.newBuilder().maximumSize(capacity).recordStats();
    if (expiration != Expiration.NONE) {
      builder.expireAfterWrite(TIME_TO_LIVE);
    }
    if (expiration == Expiration.COARSE) {
      builder.ticker(Expiration.newCoarseTicker()::getAsLong);
    }
    cache = builder.build(loader::apply);
    loadAll = keys -> keys.stream().collect(Collectors.toMap(key -> key, loader));
  }

  @Override
  public Long get(Long key) {
    return cache.get(key);
  }

  @Override
  public Map<Long, Long> getAll(List<Long> keys) {
    return cache.getAll(keys, loadAll);
  }

  @Override
  public Map<Long, Long> asMap() {
    return cache.asMap();
  }
}
