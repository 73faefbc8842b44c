package io.ashlar.spring.cache;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.cache.CacheBuilder;
import io.ashlar.cache.CacheLoadException;
import io.ashlar.cache.redis.CacheCodec;
import io.ashlar.cache.redis.RedisStore;
import io.ashlar.cache.redis.RemoteStoreException;
import io.ashlar.cache.redis.TieredCache;
import io.ashlar.cache.redis.TieredCacheBuilder;
import io.ashlar.resilience.concurrent.Threads;
import io.ashlar.spring.cache.CacheProperties.Settings;
import io.ashlar.spring.config.Keys;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cache.support.NullValue;

/**
 * A cache in Redis with a near cache in this process. While Redis is unavailable, reads count as
 * misses, so the cached method runs. A failed eviction throws, because the old value could be read
 * again later.
 *
 * <p>Puts and evictions wait for Redis. A method that returns a future must not, so the {@link
 * NonBlockingCacheResolver} gives it the {@linkplain #nonBlocking non-blocking view} instead.
 */
@SuppressWarnings("NullAway") // loaders may return null
final class SharedCacheAdapter extends CacheAdapter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SharedCacheAdapter.class);

  /** Continues after a read, because Spring calls the cached method in the completing thread. */
  private static final Executor CONTINUATIONS =
      Executors.newCachedThreadPool(Threads.daemonFactory("ashlar-cache-retrieve"));

  private final TieredCache<String, Object> cache;
  private final StaleKeys stale;
  private final AtomicLong failures = new AtomicLong();

  SharedCacheAdapter(CacheOptions options, RedisStore redis, CacheSerializer serializer) {
    super(options);
    CacheBuilder<Object, Object> local = options.builder();
    RedisStore store = redis.namespace(options.name() + "::");
    try {
      TieredCacheBuilder<String, Object> builder =
          TieredCache.builder(local, store, new Codec(options.name(), serializer));
      builder.remoteTimeToLive(Duration.ofHours(1));
      options.apply("expire-after-write", Settings::expireAfterWrite, builder::remoteTimeToLive);
      options.apply("jitter", Settings::jitter, builder::jitter);
      cache = builder.build();
      stale = new StaleKeys(cache);
    } catch (RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /** Encodes keys as UTF-8, and a cached null as an empty array. */
  private record Codec(String name, CacheSerializer serializer)
      implements CacheCodec<String, Object> {
    @Override
    public byte[] encodeKey(String key) {
      return key.getBytes(UTF_8);
    }

    @Override
    public String decodeKey(byte[] bytes) {
      return new String(bytes, UTF_8);
    }

    @Override
    public byte[] encodeValue(Object value) {
      return value instanceof NullValue ? new byte[0] : serializer.serialize(name, value);
    }

    @Override
    public Object decodeValue(byte[] bytes) {
      return bytes.length == 0 ? NullValue.INSTANCE : serializer.deserialize(name, bytes);
    }
  }

  @Override
  public TieredCache<String, Object> getNativeCache() {
    return cache;
  }

  @Override
  protected @Nullable Object lookup(Object key) {
    try {
      String text = Keys.text(key);
      return stale.contains(text) ? null : cache.get(text);
    } catch (RemoteStoreException e) {
      logFailure(e);
      return null;
    }
  }

  @Override
  @Nullable Object load(Object key, Callable<@Nullable Object> loader) {
    String text = Keys.text(key);
    if (!stale.contains(text)) {
      return cache.get(text, any -> loader.call());
    }
    try {
      return loader.call();
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new CacheLoadException(key, e);
    }
  }

  @Override
  public @Nullable CompletableFuture<?> retrieve(Object key) {
    String text = Keys.text(key);
    if (stale.contains(text)) {
      return null;
    }
    CompletableFuture<Object> read = cache.getAsync(text);
    return read.handleAsync(
        (stored, failure) -> {
          if (failure != null) {
            logFailure(failure);
          }
          return retrieved(stored);
        },
        read.isDone() ? Runnable::run : CONTINUATIONS);
  }

  @Override
  public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
    throw new UnsupportedOperationException(
        "The shared cache %s cannot synchronize asynchronous loads. Remove sync = true from methods that return a future, a Mono or a Flux"
            .formatted(getName()));
  }

  /**
   * Always throws, because the inherited method is not atomic: several concurrent callers could
   * succeed.
   */
  @Override
  public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
    throw new UnsupportedOperationException(
        "The shared cache %s has no atomic putIfAbsent. Use get and put, or a lock"
            .formatted(getName()));
  }

  /**
   * Applies a change, and retries it if an interrupt makes it fail. The change may follow a
   * database commit, so the interrupt from a guard's time limit must not stop it.
   */
  private static void uninterruptibly(Runnable change, Runnable onFailure) {
    boolean wasInterrupted = Thread.interrupted();
    try {
      while (true) {
        try {
          change.run();
          return;
        } catch (RemoteStoreException e) {
          if (!Thread.interrupted()) {
            onFailure.run();
            throw e;
          }
          wasInterrupted = true;
        }
      }
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  void store(Object key, @Nullable Object stored) {
    String text = Keys.text(key);
    try {
      uninterruptibly(
          stored == null ? () -> cache.invalidate(text) : () -> cache.put(text, stored),
          () -> stale.add(text));
    } catch (RemoteStoreException e) {
      logFailure(e);
    }
  }

  /** Logs the 1st, 2nd, 4th, 8th... failure, so that an outage does not flood the log. */
  private void logFailure(Throwable failure) {
    long count = failures.incrementAndGet();
    if (Long.bitCount(count) == 1) {
      LOG.warn("cache {} was bypassed {} times so far: {}", getName(), count, failure.getMessage());
    }
  }

  @Override
  public void evict(Object key) {
    evictIfPresent(key);
  }

  /** Waits for Redis, because Spring demands an immediate effect. The result is always false. */
  @Override
  public boolean evictIfPresent(Object key) {
    String text = Keys.text(key);
    uninterruptibly(() -> cache.invalidate(text), () -> stale.add(text));
    return false;
  }

  @Override
  public void clear() {
    invalidate();
  }

  /** Waits for Redis, like {@link #evictIfPresent}. */
  @Override
  public boolean invalidate() {
    uninterruptibly(cache::invalidateAll, stale::addAll);
    return false;
  }

  @Override
  public void close() {
    stale.close();
    cache.close();
  }

  /** Returns a view that only starts its changes, and repairs a failure in the background. */
  CacheAdapter nonBlocking() {
    return new NonBlockingView();
  }

  private final class NonBlockingView extends CacheAdapter {
    NonBlockingView() {
      super(SharedCacheAdapter.this.isAllowNullValues());
    }

    @Override
    public TieredCache<String, Object> getNativeCache() {
      return cache;
    }

    @Override
    protected @Nullable Object lookup(Object key) {
      return SharedCacheAdapter.this.lookup(key);
    }

    @Override
    @Nullable Object load(Object key, Callable<@Nullable Object> loader) {
      return SharedCacheAdapter.this.load(key, loader);
    }

    @Override
    public @Nullable CompletableFuture<?> retrieve(Object key) {
      return SharedCacheAdapter.this.retrieve(key);
    }

    @Override
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
      return SharedCacheAdapter.this.retrieve(key, loader);
    }

    @Override
    void store(Object key, @Nullable Object stored) {
      String text = Keys.text(key);
      CompletableFuture<Void> change =
          stored == null ? cache.invalidateAsync(text) : cache.putAsync(text, stored);
      Object _ =
          change.whenComplete((done, failure) -> {
            if (failure != null) {
              stale.add(text);
              logFailure(failure);
            }
          });
    }

    @Override
    public void evict(Object key) {
      store(key, null);
    }

    @Override
    public void clear() {
      stale.addAll();
    }
  }
}
