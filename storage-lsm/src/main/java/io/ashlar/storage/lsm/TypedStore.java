package io.ashlar.storage.lsm;

import io.ashlar.storage.log.StorageCodec;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A view of an {@link LsmStore} with keys and values of types other than byte arrays. Thread-safe.
 * All methods behave like those of the store.
 *
 * <pre>{@code
 * TypedStore<String, Long> visits = store.typed(StorageCodec.strings(), StorageCodec.longs());
 * visits.update("/index.html", count -> count == null ? 1 : count + 1);
 * }</pre>
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class TypedStore<K, V> {
  private final LsmStore store;
  private final StorageCodec<K> keys;
  private final StorageCodec<V> values;

  TypedStore(LsmStore store, StorageCodec<K> keys, StorageCodec<V> values) {
    this.store = store;
    this.keys = keys;
    this.values = values;
  }

  private @Nullable V decode(byte @Nullable [] value) {
    return value == null ? null : values.decode(value);
  }

  /**
   * Returns the value of a key.
   *
   * @param key the key
   * @return the value, or null if there is none
   */
  public @Nullable V get(K key) {
    return decode(store.get(keys.encode(key)));
  }

  /**
   * Sets the value of a key.
   *
   * @param key the key
   * @param value the value
   */
  public void put(K key, V value) {
    store.put(keys.encode(key), values.encode(value));
  }

  /**
   * Sets the value of a key with a time to live.
   *
   * @param key the key
   * @param value the value
   * @param timeToLive the positive duration after which the value expires
   */
  public void put(K key, V value, Duration timeToLive) {
    store.put(keys.encode(key), values.encode(value), timeToLive);
  }

  /**
   * Sets the value of a key if it has none.
   *
   * @param key the key
   * @param value the value
   * @return whether the value was set
   */
  public boolean putIfAbsent(K key, V value) {
    return store.putIfAbsent(keys.encode(key), values.encode(value));
  }

  /**
   * Atomically computes a new value for a key from its current value.
   *
   * @param key the key
   * @param function receives the present value or null, and returns the new one, or null to delete
   *     the key. It may be called more than once
   * @return the new value, or null if the key was deleted
   */
  public @Nullable V update(K key, Function<@Nullable V, @Nullable V> function) {
    return decode(
        store.update(
            keys.encode(key),
            present -> {
              V next = function.apply(decode(present));
              return next == null
                  ? null
                  : Objects.requireNonNull(values.encode(next), "the codec returned null");
            }));
  }

  /**
   * Removes a key and its value. Does nothing if the key does not exist.
   *
   * @param key the key
   */
  public void delete(K key) {
    store.delete(keys.encode(key));
  }

  /**
   * Calls an action for each key and value, in the order of the keys' bytes.
   *
   * @param action called for each entry of the store as it is now
   */
  public void forEach(BiConsumer<? super K, ? super V> action) {
    forEach(ReadOptions.ofDefaults(), action);
  }

  /**
   * Calls an action for each key and value in a range, in the order of the keys' bytes.
   *
   * @param from the first key, inclusive
   * @param to the end of the range, exclusive
   * @param action called for each entry of the range as it is now
   */
  public void forEach(K from, K to, BiConsumer<? super K, ? super V> action) {
    forEach(ReadOptions.ofDefaults().from(keys.encode(from)).to(keys.encode(to)), action);
  }

  private void forEach(ReadOptions options, BiConsumer<? super K, ? super V> action) {
    try (LsmIterator iterator = store.iterator(options)) {
      for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
        action.accept(keys.decode(iterator.key()), values.decode(iterator.value()));
      }
    }
  }
}
