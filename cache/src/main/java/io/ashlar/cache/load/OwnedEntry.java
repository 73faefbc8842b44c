package io.ashlar.cache.load;

import io.ashlar.cache.store.EntryStore;
import io.ashlar.cache.store.PreparedValue;
import org.jspecify.annotations.Nullable;

/**
 * The value of a key while a remapping function owns it. The key changes only if {@link #set} is
 * called, and only when the function has returned.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class OwnedEntry<K, V> {
  private final EntryStore<K, V> store;
  private final K key;
  private final @Nullable V value;
  private @Nullable PreparedValue<V> newValue;
  private boolean isSet;

  OwnedEntry(EntryStore<K, V> store, K key, @Nullable V value) {
    this.store = store;
    this.key = key;
    this.value = value;
  }

  /** Returns the value that the key had when it became owned, or null. */
  public @Nullable V value() {
    return value;
  }

  /** Sets the new value, and returns it. Null removes the key. */
  public @Nullable V set(@Nullable V next) {
    newValue = next == null ? null : store.prepare(key, next);
    isSet = true;
    return next;
  }

  boolean isSet() {
    return isSet;
  }

  @Nullable PreparedValue<V> newValue() {
    return newValue;
  }
}
