package io.ashlar.cache.jcache;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.configuration.Configuration;
import javax.cache.spi.CachingProvider;
import org.jspecify.annotations.Nullable;

/** Manages the named caches that belong to one URI and class loader. */
final class JCacheManager implements CacheManager {

  private final AshlarCachingProvider provider;
  private final URI uri;
  private final ClassLoader classLoader;
  private final Properties properties;
  private final ManagerConfiguration limits;
  private final ConcurrentMap<String, JCache<?, ?>> caches = new ConcurrentHashMap<>();
  private volatile boolean closed;

  JCacheManager(
      AshlarCachingProvider provider, URI uri, ClassLoader classLoader, Properties properties) {
    this.provider = provider;
    this.uri = uri;
    this.classLoader = classLoader;
    this.properties = properties;
    this.limits = new ManagerConfiguration(uri, classLoader, properties);
  }

  @Override
  public <K, V, C extends Configuration<K, V>> Cache<K, V> createCache(
      String name, C configuration) {
    requireOpen();
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(configuration, "configuration");
    JCache<K, V> cache =
        new JCache<>(this, name, new Settings<>(configuration), limits.limitsOf(name));
    if (caches.putIfAbsent(name, cache) != null) {
      cache.discard();
      throw new CacheException("name=" + name + ", a cache with this name already exists");
    }
    cache.registerMBeans();
    return cache;
  }

  @Override
  @SuppressWarnings("unchecked") // compared with the types of the configuration
  public <K, V> @Nullable Cache<K, V> getCache(String name, Class<K> keyType, Class<V> valueType) {
    requireOpen();
    Objects.requireNonNull(keyType, "keyType");
    Objects.requireNonNull(valueType, "valueType");
    JCache<?, ?> cache = caches.get(Objects.requireNonNull(name, "name"));
    if (cache == null) {
      return null;
    }
    requireType("key", cache.settings().getKeyType(), keyType);
    requireType("value", cache.settings().getValueType(), valueType);
    return (Cache<K, V>) cache;
  }

  private static void requireType(String role, Class<?> configured, Class<?> requested) {
    if (!configured.equals(requested)) {
      throw new ClassCastException(
          "%sType=%s, but the configured type is %s"
              .formatted(role, requested.getName(), configured.getName()));
    }
  }

  @Override
  @SuppressWarnings("unchecked") // JSR-107 makes the caller responsible for the types
  public <K, V> @Nullable Cache<K, V> getCache(String name) {
    requireOpen();
    return (Cache<K, V>) caches.get(Objects.requireNonNull(name, "name"));
  }

  @Override
  public Iterable<String> getCacheNames() {
    requireOpen();
    return List.copyOf(caches.keySet());
  }

  @Override
  public void destroyCache(String name) {
    requireOpen();
    JCache<?, ?> cache = caches.get(Objects.requireNonNull(name, "name"));
    if (cache != null) {
      cache.close();
    }
  }

  void forget(JCache<?, ?> cache) {
    caches.remove(cache.getName(), cache);
  }

  @Override
  public void enableManagement(String name, boolean enabled) {
    requireOpen();
    JCache<?, ?> cache = caches.get(Objects.requireNonNull(name, "name"));
    if (cache != null) {
      cache.enableManagement(enabled);
    }
  }

  @Override
  public void enableStatistics(String name, boolean enabled) {
    requireOpen();
    JCache<?, ?> cache = caches.get(Objects.requireNonNull(name, "name"));
    if (cache != null) {
      cache.enableStatistics(enabled);
    }
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      provider.forget(this);
      Map.copyOf(caches).values().forEach(JCache::close);
    }
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("the manager is closed: " + uri);
    }
  }

  @Override
  public CachingProvider getCachingProvider() {
    return provider;
  }

  @Override
  public URI getURI() {
    return uri;
  }

  @Override
  public ClassLoader getClassLoader() {
    return classLoader;
  }

  @Override
  public Properties getProperties() {
    return properties;
  }

  @Override
  public <T> T unwrap(Class<T> type) {
    return Unwrapping.to(type, this);
  }
}
