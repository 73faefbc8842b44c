package io.ashlar.spring.cache;

import io.ashlar.spring.HealthCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.transaction.TransactionAwareCacheDecorator;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * The caches that {@code ashlar.cache} configures. A cache that is not named there is created with
 * the defaults when it is first used, with a warning if a similar name is configured. Thread-safe.
 */
public final class AshlarCacheManager implements CacheManager, HealthCheck, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AshlarCacheManager.class);

  private final CacheProperties properties;
  private final Environment environment;
  private final ListableBeanFactory beans;
  private final SslBundles bundles;
  private final CacheSerializer serializer;
  private final Map<String, CacheAdapter> caches = new ConcurrentHashMap<>();

  /** Held while a cache is created, which may connect to Redis. */
  private final ReentrantLock creationLock = new ReentrantLock();

  /** Guarded by {@link #creationLock}. */
  private final List<Consumer<CacheAdapter>> listeners = new ArrayList<>();

  /** Created with the first shared cache. */
  private volatile @Nullable SharedCaches redis;

  AshlarCacheManager(
      CacheProperties properties,
      Environment environment,
      ListableBeanFactory beans,
      SslBundles bundles,
      CacheSerializer serializer) {
    if (properties.transactionAware()
        && !ClassUtils.isPresent(
            "org.springframework.cache.transaction.TransactionAwareCacheDecorator",
            getClass().getClassLoader())) {
      throw CacheOptions.ROOT.invalid(
          "transaction-aware", true, "needs the dependency spring-boot-starter-cache");
    }
    this.environment = environment;
    this.beans = beans;
    this.bundles = bundles;
    this.properties = properties;
    this.serializer = serializer;
    try {
      // Checks the defaults now, even if no cache uses them yet.
      if (create("defaults") instanceof SharedCacheAdapter unused) {
        unused.close();
      }
      properties.caches().keySet().forEach(this::add);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  @Override
  public Cache getCache(String name) {
    Cache known = caches.get(name);
    return decorated(known != null ? known : add(name));
  }

  /** Returns the non-blocking view of a shared cache, and any other cache unchanged. */
  Cache nonBlocking(Cache cache) {
    Cache target =
        properties.transactionAware() && cache instanceof TransactionAwareCacheDecorator decorator
            ? decorator.getTargetCache()
            : cache;
    return target instanceof SharedCacheAdapter shared ? decorated(shared.nonBlocking()) : cache;
  }

  private Cache decorated(Cache cache) {
    return properties.transactionAware() ? new TransactionAwareCacheDecorator(cache) : cache;
  }

  private CacheAdapter add(String name) {
    creationLock.lock();
    try {
      CacheAdapter cache = caches.get(name);
      if (cache == null) {
        warnIfMisspelt(name);
        cache = create(name);
        caches.put(name, cache);
        for (Consumer<CacheAdapter> listener : listeners) {
          listener.accept(cache);
        }
      }
      return cache;
    } finally {
      creationLock.unlock();
    }
  }

  /**
   * Warns if the name is not configured but resembles a configured name. Every name is valid, so
   * this resemblance is the only sign of a typo.
   */
  private void warnIfMisspelt(String name) {
    Set<String> configured = properties.caches().keySet();
    if (configured.stream()
        .anyMatch(other -> CacheOptions.relaxed(other).equals(CacheOptions.relaxed(name)))) {
      return;
    }
    for (String other : configured) {
      if (areSimilar(normalized(name), normalized(other))) {
        LOG.warn(
            "the cache {} is not configured and uses ashlar.cache.defaults. Is"
                + " ashlar.cache.caches.{} meant for it?",
            name,
            other);
      }
    }
  }

  private static String normalized(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[-_.]", "");
  }

  /** Returns whether two strings differ in at most two adjacent characters of either one. */
  private static boolean areSimilar(String one, String other) {
    int shorter = Math.min(one.length(), other.length());
    int prefix = 0;
    while (prefix < shorter && one.charAt(prefix) == other.charAt(prefix)) {
      prefix++;
    }
    int suffix = 0;
    while (prefix + suffix < shorter
        && one.charAt(one.length() - 1 - suffix) == other.charAt(other.length() - 1 - suffix)) {
      suffix++;
    }
    int commonLength = prefix + suffix;
    int differingLength = Math.max(one.length(), other.length()) - commonLength;
    return differingLength <= 2 && differingLength < commonLength;
  }

  private CacheAdapter create(String name) {
    CacheOptions options = new CacheOptions(name, properties);
    if (!options.get(CacheProperties.Settings::shared, false)) {
      return new LocalCacheAdapter(options);
    }
    if (!ClassUtils.isPresent("io.ashlar.cache.redis.TieredCache", getClass().getClassLoader())) {
      throw options
          .section()
          .invalid("shared", true, "needs the dependency io.ashlar:ashlar-cache-redis");
    }
    if (name.contains("::") || name.endsWith(":")) {
      throw options
          .section()
          .invalid(
              "shared",
              true,
              "the name must not contain :: or end with a colon, because :: separates it from the key");
    }
    CacheProperties.Settings cacheSettings = options.own();
    if (cacheSettings != null && cacheSettings.expireAfterAccess() != null) {
      throw options
          .section()
          .invalid(
              "expire-after-access",
              cacheSettings.expireAfterAccess(),
              "not possible for a shared cache");
    }
    if (cacheSettings != null && cacheSettings.refreshAfterWrite() != null) {
      throw options
          .section()
          .invalid(
              "refresh-after-write",
              cacheSettings.refreshAfterWrite(),
              "not possible for a shared cache");
    }
    SharedCaches shared =
        Objects.requireNonNullElseGet(
            redis, () -> new SharedCaches(properties, environment, beans, bundles));
    redis = shared;
    return shared.create(options, serializer);
  }

  /** Passes all current and future caches to a listener. */
  void follow(Consumer<CacheAdapter> listener) {
    creationLock.lock();
    try {
      listeners.add(listener);
      caches.values().forEach(listener);
    } finally {
      creationLock.unlock();
    }
  }

  @Override
  public Collection<String> getCacheNames() {
    return Collections.unmodifiableSet(caches.keySet());
  }

  @Override
  public String name() {
    return "caches";
  }

  @Override
  public Map<String, ?> healthDetails() {
    Map<String, String> details = new TreeMap<>();
    caches.forEach((name, cache) -> {
      if (cache instanceof SharedCacheAdapter shared) {
        Duration staleness = shared.getNativeCache().staleness();
        details.put(
            name, staleness.isZero() ? "connected to Redis" : "without Redis for " + staleness);
      } else {
        details.put(name, "local");
      }
    });
    return details;
  }

  /** Closes the connections of shared caches. */
  @Override
  public void close() {
    for (CacheAdapter cache : caches.values()) {
      if (cache instanceof SharedCacheAdapter shared) {
        shared.close();
      }
    }
    SharedCaches store = redis;
    if (store != null) {
      store.close();
    }
  }

  @Override
  public String toString() {
    return "AshlarCacheManager" + caches.keySet();
  }
}
