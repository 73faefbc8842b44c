package io.ashlar.cache.jcache;

import javax.cache.processor.MutableEntry;
import org.jspecify.annotations.Nullable;

/**
 * The entry passed to an entry processor. Its changes are collected and take effect at the end, as
 * a single change: the last one counts.
 */
final class ProcessedEntry<K, V> implements MutableEntry<K, V> {
  enum Change {
    NONE,
    READ,
    LOADED,
    SET,
    REMOVED
  }

  private final K key;
  private final LoaderWriterAdapter<K, V> source;
  private final JCacheEntryStore<K, V> store;

  /** Whether the key had a value in the cache or the store, or was removed as if it had one. */
  private boolean existed;

  private @Nullable V value;
  private Change change = Change.NONE;

  ProcessedEntry(
      K key, @Nullable V value, LoaderWriterAdapter<K, V> source, JCacheEntryStore<K, V> store) {
    this.key = key;
    this.value = value;
    this.existed = value != null;
    this.source = source;
    this.store = store;
  }

  Change change() {
    return change;
  }

  @Nullable V value() {
    return value;
  }

  @Override
  public boolean exists() {
    return value != null;
  }

  @Override
  public void remove() {
    // If the processor removes an entry that it has just created, there is no net change.
    change = change == Change.SET && !existed ? Change.NONE : Change.REMOVED;
    existed |= change == Change.REMOVED;
    value = null;
  }

  @Override
  public void setValue(V newValue) {
    if (newValue == null) {
      throw new NullPointerException("value");
    }
    value = newValue;
    change = Change.SET;
  }

  @Override
  public K getKey() {
    return key;
  }

  @Override
  @SuppressWarnings("NullAway") // JSR-107 returns null if there is no value
  public V getValue() {
    if (change == Change.NONE) {
      if (value != null) {
        change = Change.READ;
      } else if (source.readsThrough()) {
        value = store.loadUnderLock(key, source);
        existed = value != null;
        change = existed ? Change.LOADED : Change.NONE;
      }
    }
    return value;
  }

  @Override
  public <T> T unwrap(Class<T> type) {
    return Unwrapping.to(type, this);
  }
}
