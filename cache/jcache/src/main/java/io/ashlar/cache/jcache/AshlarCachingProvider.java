package io.ashlar.cache.jcache;

import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.WeakHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import javax.cache.CacheManager;
import javax.cache.configuration.OptionalFeature;
import javax.cache.spi.CachingProvider;
import org.jspecify.annotations.Nullable;

/**
 * The JSR-107 provider, with one cache manager for each class loader and URI.
 *
 * <pre>{@code
 * CacheManager manager = Caching.getCachingProvider().getCacheManager();
 * Cache<Long, User> users = manager.createCache("users", new MutableConfiguration<>());
 * }</pre>
 *
 * <p>{@code Caching} finds this provider by itself. If there are others, select it by name: {@code
 * Caching.getCachingProvider("io.ashlar.cache.jcache.AshlarCachingProvider")}. The URI only
 * distinguishes managers. JSR-107 has no way to limit a cache's size, so set the manager property
 * {@code ashlar.maximumSize}, which applies to each of the manager's caches.
 *
 * <p>Thread-safe.
 */
public final class AshlarCachingProvider implements CachingProvider {
  private static final URI DEFAULT_URI = URI.create("ashlar:default");

  private final ReentrantLock lock = new ReentrantLock();

  /** Guarded by the lock. */
  private final Map<ClassLoader, Map<URI, JCacheManager>> managers = new WeakHashMap<>();

  /** Creates a provider without managers. Called by {@code Caching}. */
  public AshlarCachingProvider() {}

  @Override
  public CacheManager getCacheManager(
      @Nullable URI uri, @Nullable ClassLoader classLoader, @Nullable Properties properties) {
    URI address = uri == null ? DEFAULT_URI : uri;
    ClassLoader loader = classLoader == null ? getDefaultClassLoader() : classLoader;
    Properties options = properties == null ? new Properties() : properties;
    lock.lock();
    try {
      return managers
          .computeIfAbsent(loader, absent -> new HashMap<>())
          .computeIfAbsent(address, absent -> new JCacheManager(this, address, loader, options));
    } finally {
      lock.unlock();
    }
  }

  @Override
  public CacheManager getCacheManager(@Nullable URI uri, @Nullable ClassLoader classLoader) {
    return getCacheManager(uri, classLoader, null);
  }

  @Override
  public CacheManager getCacheManager() {
    return getCacheManager(null, null, null);
  }

  @Override
  public ClassLoader getDefaultClassLoader() {
    return Objects.requireNonNullElse(
        AshlarCachingProvider.class.getClassLoader(), ClassLoader.getSystemClassLoader());
  }

  @Override
  public URI getDefaultURI() {
    return DEFAULT_URI;
  }

  @Override
  public Properties getDefaultProperties() {
    return new Properties();
  }

  @Override
  public void close() {
    close(manager -> true);
  }

  @Override
  public void close(ClassLoader classLoader) {
    close(manager -> classLoader.equals(manager.getClassLoader()));
  }

  @Override
  public void close(URI uri, ClassLoader classLoader) {
    close(manager -> uri.equals(manager.getURI()) && classLoader.equals(manager.getClassLoader()));
  }

  private void close(Predicate<JCacheManager> which) {
    List<JCacheManager> closing;
    lock.lock();
    try {
      closing = managers.values().stream().flatMap(some -> some.values().stream()).toList();
    } finally {
      lock.unlock();
    }
    closing.stream().filter(which).forEach(JCacheManager::close);
  }

  void forget(JCacheManager manager) {
    lock.lock();
    try {
      Map<URI, JCacheManager> some = managers.get(manager.getClassLoader());
      if (some != null) {
        some.remove(manager.getURI(), manager);
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public boolean isSupported(OptionalFeature feature) {
    return feature == OptionalFeature.STORE_BY_REFERENCE;
  }
}
