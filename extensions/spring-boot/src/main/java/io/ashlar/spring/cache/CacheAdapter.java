package io.ashlar.spring.cache;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ashlar.cache.CacheLoadException;
import io.ashlar.cache.MinimalCache;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.support.AbstractValueAdaptingCache;

/** Handles null values and failed loads for the adapters of both local and shared caches. */
abstract class CacheAdapter extends AbstractValueAdaptingCache {
  CacheAdapter(CacheOptions options) {
    this(options.get(CacheProperties.Settings::cacheNulls, true));
  }

  CacheAdapter(boolean cachesNulls) {
    super(cachesNulls);
  }

  @Override
  public abstract MinimalCache<?, Object> getNativeCache();

  @Override
  public final String getName() {
    return getNativeCache().name();
  }

  /** Returns the form in which a value is stored, or null if the value must not be cached. */
  final @Nullable Object stored(@Nullable Object value) {
    return value == null && !isAllowNullValues() ? null : toStoreValue(value);
  }

  /** Sets the stored value of a key, or removes the entry if {@code stored} is null. */
  abstract void store(Object key, @Nullable Object stored);

  /** Returns the stored value of a key. On a miss, concurrent callers share one load. */
  abstract @Nullable Object load(Object key, Callable<@Nullable Object> loader);

  @Override
  public final void put(Object key, @Nullable Object value) {
    store(key, stored(value));
  }

  @Override
  @SuppressWarnings("unchecked") // Spring's interface leaves the type to the caller
  public final <T> @Nullable T get(Object key, Callable<T> loader) {
    try {
      return (T) fromStoreValue(load(key, () -> storedResult(key, loader)));
    } catch (CacheLoadException e) {
      throw new ValueRetrievalException(key, loader, e.getCause());
    }
  }

  /**
   * Runs the loader and wraps its unchecked exceptions. Spring expects every exception of the
   * loader to be wrapped, whereas the cache's own exceptions must pass through unchanged.
   */
  private @Nullable Object storedResult(Object key, Callable<?> loader) throws Exception {
    try {
      return stored(loader.call());
    } catch (RuntimeException e) {
      throw new CacheLoadException(key, e);
    }
  }

  @Override
  public @Nullable CompletableFuture<?> retrieve(Object key) {
    Object stored = lookup(key);
    return stored == null ? null : completedFuture(retrieved(stored));
  }

  /** Returns a stored value as {@link #retrieve} reports it, where null stands for a miss. */
  final @Nullable Object retrieved(@Nullable Object stored) {
    return isAllowNullValues() ? toValueWrapper(stored) : stored;
  }

  @Override
  public final String toString() {
    return getNativeCache().toString();
  }
}
