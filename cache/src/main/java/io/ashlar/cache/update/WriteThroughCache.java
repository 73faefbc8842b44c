package io.ashlar.cache.update;

import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheLoader;
import io.ashlar.cache.LocalCache;
import io.ashlar.cache.task.ChangeTracker;
import io.ashlar.cache.task.KeyLocks;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A write-through cache: a write returns once the store has the value.
 *
 * <p><b>Order.</b> A write goes to the store first and then to the cache, so that no reader gets a
 * value from the cache that the store has rejected. Two writes of one key must reach the cache in
 * the order in which they reached the store; otherwise the cache would keep the older value
 * indefinitely. So each key has a lock that is held during both steps. Writes of other keys do not
 * wait. An in-flight load of the key may have read the old value, but its result is not stored,
 * because in the cache a change takes precedence over an earlier load.
 *
 * <p><b>Failure.</b> If the store fails, it is unknown whether it has the old or the new value. The
 * key is removed from the cache, and the next read loads it from the store.
 *
 * <p>All writers of a key must use the same object, in one process. Changes made by others must be
 * followed by {@link #invalidate}. Thread-safe. A write costs one call of the store; a read costs
 * as much as the cache's {@code get}. The {@link StoreWriter} runs in the caller's thread with the
 * key's lock held. It must not write another key through this object, since two threads that did so
 * in opposite order would deadlock.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class WriteThroughCache<K, V> implements Cache<K, V> {
  private final LocalCache<K, V> cache;
  private final CacheLoader<? super K, ? extends V> loader;
  private final StoreWriter<K, V> writer;
  private final WrittenValues<K, V> values;
  private final KeyLocks<K> locks = new KeyLocks<>();

  private WriteThroughCache(
      LocalCache<K, V> cache,
      CacheLoader<? super K, ? extends V> loader,
      StoreWriter<K, V> writer) {
    this.cache = Objects.requireNonNull(cache, "cache");
    this.loader = Objects.requireNonNull(loader, "loader");
    this.writer = Objects.requireNonNull(writer, "writer");
    values = new WrittenValues<>(cache);
  }

  /**
   * Creates a write-through cache.
   *
   * @param cache stores the values; must be changed only through this object, and must not have
   *     weak keys
   * @param loader reads the store
   * @param writer writes the store; called with one change at a time
   * @param <K> type of the keys
   * @param <V> type of the values
   * @return a new write-through cache
   */
  public static <K, V> WriteThroughCache<K, V> of(
      LocalCache<K, V> cache,
      CacheLoader<? super K, ? extends V> loader,
      StoreWriter<K, V> writer) {
    return new WriteThroughCache<>(cache, loader, writer);
  }

  /**
   * Returns the value of a key, from the cache or else from the store.
   *
   * @param key the key
   * @return its value, or null if the store has none
   * @throws io.ashlar.cache.CacheLoadException if the value had to be loaded and the load failed
   */
  @Override
  public @Nullable V get(K key) {
    return cache.get(key, loader);
  }

  /**
   * Sets the value of a key, in the store and then in the cache.
   *
   * @param key the key
   * @param value its new value
   * @throws StoreWriteException if the store failed; the key has been removed from the cache. If
   *     the writer was interrupted, the thread's interrupt flag is set
   */
  @Override
  public void put(K key, V value) {
    write(Change.put(key, value));
  }

  /**
   * Deletes a key, from the store and then from the cache.
   *
   * @param key the key
   * @throws StoreWriteException if the store failed; the key has been removed from the cache
   */
  @Override
  public void delete(K key) {
    write(Change.delete(key));
  }

  /**
   * Removes a key from the cache, because the store was changed by others.
   *
   * @param key the key
   */
  @Override
  public void invalidate(K key) {
    values.invalidate(key);
  }

  /** Returns the name of the underlying local cache. */
  @Override
  public String name() {
    return cache.name();
  }

  private void write(Change<K, V> change) {
    locks.acquire(change.key());
    try (ChangeTracker<K>.Watch watch = values.beginWrite(change.key())) {
      try {
        writeNow(change);
      } catch (Throwable e) {
        cache.invalidate(change.key()); // The store's value is unknown.
        throw e;
      }
      values.keep(change, watch);
    } finally {
      locks.release(change.key());
    }
  }

  private void writeNow(Change<K, V> change) {
    try {
      writer.write(List.of(change));
    } catch (Exception e) {
      if (e instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      throw new StoreWriteException(change.key(), e);
    }
  }
}
