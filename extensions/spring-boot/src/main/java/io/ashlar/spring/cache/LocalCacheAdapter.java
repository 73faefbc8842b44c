package io.ashlar.spring.cache;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheBuilder;
import io.ashlar.cache.CacheLoadException;
import io.ashlar.spring.cache.CacheProperties.Settings;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A cache in this process. Concurrent callers share a load, whether it blocks or not. */
@SuppressWarnings("NullAway") // loaders may return null
final class LocalCacheAdapter extends CacheAdapter {
  private final Cache<Object, Object> cache;

  /**
   * The keys that were written within the refresh time, or null without one. A method without
   * {@code sync} passes no loader, so it can be asked for a refresh only through a miss.
   */
  private final @Nullable Cache<Object, Boolean> fresh;

  LocalCacheAdapter(CacheOptions options) {
    super(options);
    CacheBuilder<Object, Object> builder = options.builder();
    options.apply("expire-after-write", Settings::expireAfterWrite, builder::expireAfterWrite);
    options.apply("expire-after-access", Settings::expireAfterAccess, builder::expireAfterAccess);
    // Refresh in the caller's thread, because the cached method may depend on thread-local state
    // such as the locale, the tenant or the user.
    builder.executor(Runnable::run);
    options.apply("refresh-after-write", Settings::refreshAfterWrite, builder::refreshAfterWrite);
    if (options.isSet(Settings::expireAfterWrite)) {
      options.apply("jitter", Settings::jitter, builder::jitter);
    }
    cache = options.section().build(builder::build);
    fresh =
        options.isSet(Settings::refreshAfterWrite)
            ? options
                .builder()
                .expireAfterWrite(options.get(Settings::refreshAfterWrite, Duration.ZERO))
                .build()
            : null;
  }

  @Override
  public Cache<Object, Object> getNativeCache() {
    return cache;
  }

  @Override
  protected @Nullable Object lookup(Object key) {
    Object stored = cache.getIfPresent(key);
    // Only the caller that marks the key reloads it, while the others get the old value.
    boolean mustReload =
        stored != null
            && fresh != null
            && fresh.getIfPresent(key) == null
            && fresh.asMap().putIfAbsent(key, true) == null;
    return mustReload ? null : stored;
  }

  private <T extends @Nullable Object> T written(Object key, T stored) {
    if (fresh != null) {
      fresh.put(key, true);
    }
    return stored;
  }

  @Override
  @Nullable Object load(Object key, Callable<@Nullable Object> loader) {
    return cache.get(key, any -> written(key, loader.call()));
  }

  @Override
  @SuppressWarnings("unchecked") // Spring's interface leaves the type to the caller
  public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
    return cache
        .async()
        .get(key, any -> loader.get().thenApply(value -> written(key, stored(value))))
        .exceptionallyCompose(failure -> failedFuture(withoutWrappers(failure)))
        .thenApply(stored -> (T) fromStoreValue(stored));
  }

  private static Throwable withoutWrappers(Throwable failure) {
    return failure instanceof CompletionException || failure instanceof CacheLoadException
        ? withoutWrappers(failure.getCause())
        : failure;
  }

  @Override
  void store(Object key, @Nullable Object stored) {
    if (stored == null) {
      cache.invalidate(key);
    } else {
      cache.put(key, written(key, stored));
    }
  }

  @Override
  public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
    Object stored = stored(value);
    return stored == null
        ? get(key)
        : toValueWrapper(cache.asMap().putIfAbsent(key, written(key, stored)));
  }

  @Override
  public void evict(Object key) {
    cache.invalidate(key);
  }

  @Override
  public boolean evictIfPresent(Object key) {
    boolean wasPresent = cache.asMap().containsKey(key);
    cache.invalidate(key);
    return wasPresent;
  }

  @Override
  public void clear() {
    cache.invalidateAll();
  }

  @Override
  public boolean invalidate() {
    boolean hadEntries = cache.size() > 0;
    cache.invalidateAll();
    return hadEntries;
  }
}
