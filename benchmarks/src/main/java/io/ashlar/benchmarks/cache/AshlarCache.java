package io.ashlar.benchmarks.cache;

import io.ashlar.cache.BulkLoader;
import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheBuilder;
import io.ashlar.cache.policy.PolicyFactory;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Ashlar's cache, with its default eviction policy, LRU or LFU. It always keeps statistics. */
final class AshlarCache implements MeasuredCache {
  private final Cache<Long, Long> cache;
  private final BulkLoader<Long, Long> loadAll;

  AshlarCache(String library, int capacity, Expiration expiration, UnaryOperator<Long> loader) {
    CacheBuilder<Object, Object> builder = Cache.builder().maximumSize(capacity);
    if (expiration != Expiration.NONE) {
      builder.expireAfterWrite(TIME_TO_LIVE);
    }
    if (expiration == Expiration.COARSE) {
      builder.ticker(Expiration.newCoarseTicker());
    }
    if (!library.equals("ashlar")) {
      builder.policy(library.equals("lru") ? PolicyFactory.LRU : PolicyFactory.LFU);
    }
    cache = builder.build(loader::apply);
    loadAll = keys -> keys.stream().collect(Collectors.toMap(key -> key, loader));
  }

  @Override
  public Long get(Long key) {
    return Objects.requireNonNull(cache.get(key));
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
