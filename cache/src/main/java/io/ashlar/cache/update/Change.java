package io.ashlar.cache.update;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A change of one key in the store: either a new value or a deletion.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 * @param key the key
 * @param value its new value, or null if the key is to be deleted
 */
public record Change<K, V>(K key, @Nullable V value) {

  /**
   * Creates a change.
   *
   * @param key the key
   * @param value its new value, or null if the key is to be deleted
   */
  public Change {
    Objects.requireNonNull(key, "key");
  }

  /**
   * {@return a change that sets a value}
   *
   * @param key the key
   * @param value its new value
   * @param <K> type of the keys
   * @param <V> type of the values
   */
  public static <K, V> Change<K, V> put(K key, V value) {
    return new Change<>(key, Objects.requireNonNull(value, "value"));
  }

  /**
   * {@return a change that deletes a key}
   *
   * @param key the key
   * @param <K> type of the keys
   * @param <V> type of the values
   */
  public static <K, V> Change<K, V> delete(K key) {
    return new Change<>(key, null);
  }

  /** {@return whether the key is to be deleted} */
  public boolean isDelete() {
    return value == null;
  }
}
