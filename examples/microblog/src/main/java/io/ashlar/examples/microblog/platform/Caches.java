package io.ashlar.examples.microblog.platform;

import io.ashlar.cache.CacheLoader;
import io.ashlar.cache.protection.GuardedCache;
import java.time.Duration;

/** The options of the caches in front of the databases. */
public final class Caches {
  /** The maximum time that a value stays stale after a lost notice, unless its store is down. */
  public static final Duration FRESH = Duration.ofMinutes(5);

  private Caches() {}

  /** {@return a cache that serves outdated values for an hour while its store is down} */
  public static <K, V> GuardedCache<K, V> of(String name, long size, CacheLoader<K, V> loader) {
    return GuardedCache.builder()
        .name(name)
        .maximumSize(size)
        // With 20% of jitter added, five sixths of FRESH is at most FRESH.
        .freshFor(FRESH.multipliedBy(5).dividedBy(6))
        .jitter(0.2)
        .staleIfError(Duration.ofHours(1))
        .build(loader);
  }
}
