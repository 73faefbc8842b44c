package io.ashlar.benchmarks.suites.cache;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The map on which caches are built. It evicts nothing, so it shows how fast a lookup can be if the
 * map does not have to decide which entries to keep.
 */
public final class ConcurrentHashMapCache implements CacheSubject {
  private ConcurrentMap<Long, Long> map = new ConcurrentHashMap<>();
  private Function<Long, Long> loader = key -> key;

  @Override
  public void open(int capacity, Function<Long, Long> loader) {
    this.loader = loader;
    map = new ConcurrentHashMap<>(capacity);
  }

  @Override
  public @Nullable Long get(Long key) {
    return map.get(key);
  }

  @Override
  public Long getOrLoad(Long key) {
    return map.computeIfAbsent(key, loader);
  }

  @Override
  public void put(Long key, Long value) {
    map.put(key, value);
  }

  @Override
  public Object cache() {
    return map;
  }
}
