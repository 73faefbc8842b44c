package io.ashlar.cache.jcache;

import javax.cache.Cache;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.EventType;
import org.jspecify.annotations.Nullable;

/**
 * A JSR-107 cache entry event.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
final class Event<K, V> extends CacheEntryEvent<K, V> {
  private static final long serialVersionUID = 1L;

  @SuppressWarnings("serial") // need not be serializable
  private final K key;

  @SuppressWarnings("serial")
  private final @Nullable V value;

  @SuppressWarnings("serial")
  private final @Nullable V oldValue;

  Event(Cache<K, V> source, EventType type, K key, @Nullable V value, @Nullable V oldValue) {
    super(source, type);
    this.key = key;
    this.value = value;
    this.oldValue = oldValue;
  }

  @Override
  public K getKey() {
    return key;
  }

  @Override
  @SuppressWarnings("NullAway") // JSR-107 returns null if there is no such value
  public V getValue() {
    return value;
  }

  @Override
  @SuppressWarnings("NullAway") // JSR-107 returns null if there is no such value
  public V getOldValue() {
    return oldValue;
  }

  @Override
  public boolean isOldValueAvailable() {
    return oldValue != null;
  }

  @Override
  public <T> T unwrap(Class<T> type) {
    return Unwrapping.to(type, this);
  }
}
