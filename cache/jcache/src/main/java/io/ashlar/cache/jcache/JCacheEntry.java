package io.ashlar.cache.jcache;

import javax.cache.Cache;

/** An immutable snapshot of a cache entry. */
record JCacheEntry<K, V>(K key, V value) implements Cache.Entry<K, V> {
  @Override
  public K getKey() {
    return key;
  }

  @Override
  public V getValue() {
    return value;
  }

  @Override
  public <T> T unwrap(Class<T> type) {
    return Unwrapping.to(type, this);
  }
}
