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
 * Caching.getCachingProvider("io.ashlar.cache.jcache.AshlarCachingProvider")}.
 *
 * <p>JSR-107 has no way to limit a cache's size, so a manager reads limits from a properties file
 * in UTF-8. Its URI names that file if it ends with {@code .properties}, or has the scheme {@code
 * file}, {@code jar} or {@code classpath}. Without a scheme, the file is a resource of the class
 * loader. Any other URI only distinguishes managers.
 *
 * <pre>
 * ashlar.maximumSize=10000
 * ashlar.expireAfterWrite=10m
 * ashlar.cache.users.expireAfterAccess=30s
 * ashlar.cache.countries.expireAfterWrite=none
 * </pre>
 *
 * <p>{@code ashlar.cache.NAME.OPTION} applies to one cache, and {@code ashlar.OPTION} to all others
 * except Hibernate's region of update timestamps. The manager's own properties take the same keys,
 * and override the file. An unreadable file, an unknown key or an invalid value fails {@code
 * getCacheManager} with a {@link javax.cache.CacheException}.
 *
 * <p>If a cache also has an expiry policy, the earlier expiration applies.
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

  private void close(Predicate<JCacheManager> filter) {
    List<JCacheManager> closing;
    lock.lock();
    try {
      closing =
          managers.values().stream()
              .flatMap(managersByUri -> managersByUri.values().stream())
              .toList();
    } finally {
      lock.unlock();
    }
    closing.stream().filter(filter).forEach(JCacheManager::close);
  }

  void forget(JCacheManager manager) {
    lock.lock();
    try {
      Map<URI, JCacheManager> managersByUri = managers.get(manager.getClassLoader());
      if (managersByUri != null) {
        managersByUri.remove(manager.getURI(), manager);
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
