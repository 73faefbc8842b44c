package io.ashlar.spring.cache;

import io.ashlar.cache.redis.RedisStore;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.env.Environment;

/**
 * Creates the caches that share one Redis. It keeps the types of {@code ashlar-cache-redis} out of
 * the cache manager, whose fields and methods Spring inspects even if that artifact is missing.
 */
final class SharedCaches implements AutoCloseable {
  private final RedisStore store;

  SharedCaches(CacheProperties properties, Environment environment, SslBundles bundles) {
    store = RedisSettings.connect(properties.redis(), environment, bundles);
  }

  CacheAdapter create(CacheOptions options, CacheSerializer serializer) {
    return new SharedCacheAdapter(options, store, serializer);
  }

  @Override
  public void close() {
    store.close();
  }
}
