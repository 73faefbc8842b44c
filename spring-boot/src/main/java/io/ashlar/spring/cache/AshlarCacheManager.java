package io.ashlar.spring.cache;

import io.ashlar.spring.HealthCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.util.ClassUtils;

/**
 * The caches that {@code ashlar.cache} configures. A cache that is not named there is created with
 * the defaults when it is first used. Thread-safe.
 */
public final class AshlarCacheManager implements CacheManager, HealthCheck, AutoCloseable {
  private final CacheProperties properties;
  private final CacheSerializer serializer;
  private final Map<String, CacheAdapter> caches = new ConcurrentHashMap<>();

  /** Held while a cache is created, which may connect to Redis. */
  private final ReentrantLock creating = new ReentrantLock();

  /** Guarded by {@link #creating}. */
  private final List<Consumer<CacheAdapter>> listeners = new ArrayList<>();

  AshlarCacheManager(CacheProperties properties, CacheSerializer serializer) {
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
    CacheAdapter cache = caches.get(name);
    return cache != null ? cache : add(name);
  }

  private CacheAdapter add(String name) {
    creating.lock();
    try {
      CacheAdapter cache = caches.get(name);
      if (cache == null) {
        cache = create(name);
        caches.put(name, cache);
        for (Consumer<CacheAdapter> listener : listeners) {
          listener.accept(cache);
        }
      }
      return cache;
    } finally {
      creating.unlock();
    }
  }

  private CacheAdapter create(String name) {
    CacheOptions options = new CacheOptions(name, properties);
    if (!options.get(CacheProperties.Settings::shared, false)) {
      return new LocalCacheAdapter(options);
    }
    if (!ClassUtils.isPresent("io.lettuce.core.RedisClient", getClass().getClassLoader())) {
      throw options
          .section()
          .invalid("shared", true, "needs the dependency io.lettuce:lettuce-core");
    }
    return new SharedCacheAdapter(options, serializer);
  }

  /** Passes all present and future caches to a listener. */
  void follow(Consumer<CacheAdapter> listener) {
    creating.lock();
    try {
      listeners.add(listener);
      caches.values().forEach(listener);
    } finally {
      creating.unlock();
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
        Duration lost = shared.getNativeCache().staleness();
        details.put(name, lost.isZero() ? "connected to Redis" : "without Redis for " + lost);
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
  }

  @Override
  public String toString() {
    return "AshlarCacheManager" + caches.keySet();
  }
}
