package io.ashlar.spring.cache;

import io.ashlar.cache.redis.RedisStore;
import java.util.Objects;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Creates the caches that share one Redis. It keeps the types of {@code ashlar-cache-redis} out of
 * the cache manager, whose fields and methods Spring inspects even if that artifact is missing.
 */
final class SharedCaches implements AutoCloseable {
  /** An application without Spring Data Redis lacks these two types, so they are only named. */
  private static final String DETAILS =
      "org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails";

  private static final String DETAILS_FROM_PROPERTIES =
      "org.springframework.boot.data.redis.autoconfigure.PropertiesDataRedisConnectionDetails";

  private final RedisStore store;

  SharedCaches(
      CacheProperties properties,
      Environment environment,
      ListableBeanFactory beans,
      SslBundles bundles) {
    if (properties.redis().uris().isEmpty()) {
      requireNoServiceConnection(beans);
    }
    store = RedisSettings.connect(properties.redis(), environment, bundles);
  }

  /**
   * Spring Data Redis prefers such a bean to {@code spring.data.redis}, so the caches would use
   * another server than the rest of the application.
   */
  private static void requireNoServiceConnection(ListableBeanFactory beans) {
    for (String name : beans.getBeanNamesForType(ConnectionDetails.class, true, false)) {
      Class<?> declared = Objects.requireNonNullElse(beans.getType(name, false), Object.class);
      boolean isOfRedis =
          ClassUtils.getAllInterfacesForClassAsSet(declared).stream()
              .anyMatch(type -> type.getName().equals(DETAILS));
      if (isOfRedis && !beans.getBean(name).getClass().getName().equals(DETAILS_FROM_PROPERTIES)) {
        throw new IllegalArgumentException(
            "shared caches would ignore the Redis server of the bean "
                + name
                + ", which may come from @ServiceConnection or Docker Compose: name that server in ashlar.cache.redis.uris");
      }
    }
  }

  CacheAdapter create(CacheOptions options, CacheSerializer serializer) {
    return new SharedCacheAdapter(options, store, serializer);
  }

  @Override
  public void close() {
    store.close();
  }
}
