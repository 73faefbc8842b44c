package io.ashlar.storage.lsm;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The read operations of an {@link LsmStore}, on its current state or on that of a {@link
 * Snapshot}. All methods are thread-safe and take no lock. They throw {@link IllegalStateException}
 * once the view or its store is closed, and {@link io.ashlar.storage.log.CorruptionException} if
 * they would otherwise return corrupted data.
 *
 * <p>Expiry is checked for each value at the moment when it is read. A value can therefore expire
 * within a snapshot, an iteration or a {@code getAll}.
 */
public interface LsmView {
  /**
   * Returns the value of a key.
   *
   * @param key the key
   * @return a copy of the value, or null if there is none
   */
  byte @Nullable [] get(byte[] key);

  /**
   * Copies the value of a key into an array, without allocating.
   *
   * @param key the key
   * @param target receives the value from index 0. If the value is longer than the array, only its
   *     beginning is copied
   * @return the length of the whole value, or -1 if there is none
   */
  int get(byte[] key, byte[] target);

  /**
   * Passes the value of a key to a reader, without copying it.
   *
   * @param key the key
   * @param reader receives the value, and is not called if there is none. The memory it reads is
   *     retained until it returns, so it should be quick
   * @param <R> the type of the reader's result
   * @return the reader's result, or null if there is no value
   */
  <R> @Nullable R get(byte[] key, ValueReader<R> reader);

  /**
   * Returns the values of several keys as of one moment.
   *
   * @param keys the keys, in any order. Sorted keys are the fastest
   * @return for each key, in the same order, a copy of its value or null
   */
  List<byte @Nullable []> getAll(List<byte[]> keys);

  /**
   * Creates an iterator over the current keys and values. Later writes are not visible to it.
   *
   * @param options which keys to iterate over
   * @return an iterator without a position, which must be closed
   * @throws IllegalArgumentException if the options have a {@linkplain ReadOptions#prefix prefix}
   *     and the store has a custom comparator, or an {@linkplain ReadOptions#exactPrefix exact
   *     prefix} and the store has no prefix extractor
   */
  LsmIterator iterator(ReadOptions options);

  /**
   * Creates an iterator over all current keys and values. Later writes are not visible to it.
   *
   * @return an iterator without a position, which must be closed
   */
  default LsmIterator iterator() {
    return iterator(ReadOptions.ofDefaults());
  }
}
