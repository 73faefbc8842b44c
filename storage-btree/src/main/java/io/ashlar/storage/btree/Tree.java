package io.ashlar.storage.btree;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.btree.mvcc.TransactionState;
import io.ashlar.storage.log.StorageCodec;
import org.jspecify.annotations.Nullable;

/**
 * A named tree within a {@link Transaction}. Arrays are copied, so the caller can reuse them.
 *
 * <p>A write throws an {@link IllegalArgumentException} if the key, the tree's name and one byte
 * exceed a quarter of {@link BTreeOptionsBuilder#pageBytes}, or if the transaction exceeds {@link
 * BTreeOptionsBuilder#maxTransactionBytes}.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class Tree<K, V> extends TreeReader<K, V> {
  private final TransactionState transaction;

  Tree(TransactionState transaction, String name, StorageCodec<K> keys, StorageCodec<V> values) {
    super(transaction, name, keys, values);
    this.transaction = transaction;
  }

  /**
   * Sets the value of a key.
   *
   * @param key the key
   * @param value the value
   */
  public void put(K key, V value) {
    transaction.write(stored(key), encode(values, requireNonNull(value, "value")).clone());
  }

  /**
   * Deletes a key if it exists.
   *
   * @param key the key
   */
  public void delete(K key) {
    transaction.write(stored(key), null);
  }

  /**
   * Deletes a range, as one small write however many entries it has. {@code deleteRange(null,
   * null)} drops the tree.
   *
   * @param from the first key, or null
   * @param to the key after the range, or null
   */
  public void deleteRange(@Nullable K from, @Nullable K to) {
    transaction.delete(range(from, to));
  }

  /**
   * Returns the value of a key, and makes a commit with writes conflict if that value has changed
   * by then. This is {@code SELECT ... FOR UPDATE} without waiting, for levels below {@link
   * Isolation#SERIALIZABLE}.
   *
   * @param key the key
   * @return the value, or null if there is none
   */
  public @Nullable V getForUpdate(K key) {
    return decode(transaction.getForUpdate(stored(key)));
  }

  /**
   * Counts the entries of a range, and makes a commit with writes conflict if that number has
   * changed by then. Constraints use this to hold at every isolation level.
   *
   * @param from the first key, or null
   * @param to the key after the range, or null
   * @return the exact number
   */
  public long countRangeForUpdate(@Nullable K from, @Nullable K to) {
    return transaction.countForUpdate(range(from, to));
  }
}
