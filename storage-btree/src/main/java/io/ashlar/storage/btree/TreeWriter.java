package io.ashlar.storage.btree;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.btree.mvcc.TransactionState;
import io.ashlar.storage.log.StorageCodec;
import java.util.Arrays;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Tree} within one {@link Transaction}, as {@link Tree#in} returns it. Valid until the
 * transaction ends, and not thread-safe. Arrays are copied, so the caller can reuse them.
 *
 * <p>A write throws an {@link IllegalArgumentException} if the combined length of the key and the
 * tree name, plus one byte, exceeds a quarter of {@link BTreeOptionsBuilder#pageBytes}, or if the
 * transaction exceeds {@link BTreeOptionsBuilder#maxTransactionBytes}. It throws an {@link
 * IllegalStateException} if it would erase a part of a {@linkplain
 * io.ashlar.storage.log.StorageCodec#recordValues record value} that this release's type lacks.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class TreeWriter<K, V> extends TreeReader<K, V> {
  private final TransactionState transaction;

  /** Protects an encoded value from changes by its caller or codec until the commit. */
  private final UnaryOperator<byte[]> protection;

  TreeWriter(TransactionState transaction, KeySpace<K, V> space, UnaryOperator<byte[]> protection) {
    super(transaction, space);
    this.transaction = transaction;
    this.protection = protection;
  }

  /**
   * Sets the value of a key.
   *
   * @param key the key
   * @param value the value
   */
  public void put(K key, V value) {
    transaction.put(space.codecs, space.storedKey(key), protection.apply(space.encodeValue(value)));
  }

  /**
   * Sets the value of a key if it has none. This is atomic at every isolation level, because the
   * key is read {@linkplain #getForUpdate for update}.
   *
   * @param key the key
   * @param value the value
   * @return whether the value was set
   */
  public boolean putIfAbsent(K key, V value) {
    requireNonNull(value, "value");
    if (transaction.containsForUpdate(space.storedKey(key))) {
      return false;
    }
    put(key, value);
    return true;
  }

  /**
   * Replaces the value of a key if it is the expected one. This is atomic at every isolation level,
   * because the key is read {@linkplain #getForUpdate for update}.
   *
   * @param key the key
   * @param expected the value that the key must have; use {@link #putIfAbsent} for none. Two values
   *     match if they are equal, or if the codec encodes them to the same bytes
   * @param value the new value
   * @return whether the value was replaced
   */
  public boolean compareAndSet(K key, V expected, V value) {
    requireNonNull(expected, "expected");
    requireNonNull(value, "value");
    V found = getForUpdate(key);
    boolean matches =
        found != null
            && (found.equals(expected)
                || Arrays.equals(space.encodeValue(found), space.encodeValue(expected)));
    if (matches) {
      put(key, value);
    }
    return matches;
  }

  /**
   * Computes a new value for a key from its current value. This is atomic at every isolation level,
   * because the key is read {@linkplain #getForUpdate for update}.
   *
   * @param key the key
   * @param function receives the current value or null, and returns the new one, or null to delete
   *     the key. It is called once for each attempt of the transaction
   * @return the new value, or null if the key was deleted
   */
  public @Nullable V update(K key, Function<? super @Nullable V, ? extends @Nullable V> function) {
    V value = function.apply(getForUpdate(key));
    if (value == null) {
      delete(key);
    } else {
      put(key, value);
    }
    return value;
  }

  /**
   * Deletes a key if it exists.
   *
   * @param key the key
   */
  public void delete(K key) {
    transaction.delete(space.storedKey(key));
  }

  /** Deletes all entries, which drops the tree. This counts as one small write. */
  public void clear() {
    deleteRange(null, null);
  }

  /**
   * Deletes all entries in a range. This counts as one small write, regardless of the number of
   * entries.
   *
   * @param from the inclusive lower bound, or null for no lower bound
   * @param to the exclusive upper bound, or null for no upper bound
   */
  public void deleteRange(@Nullable K from, @Nullable K to) {
    transaction.delete(space.range(from, to));
  }

  /**
   * Deletes all entries whose keys begin with some components. Like {@link #deleteRange}, this
   * counts as one small write.
   *
   * @param leading the values of the first components of a {@linkplain StorageCodec#recordKeys
   *     record key}, at least one. They are matched exactly, so "ann" does not match "anna"
   */
  public void deletePrefix(Object... leading) {
    transaction.delete(space.prefixRange(leading));
  }

  /**
   * Returns the value of a key, and validates this read at commit time. If another transaction has
   * changed the value by then, the commit fails with a conflict, unless this transaction wrote
   * nothing. This is a non-blocking counterpart of {@code SELECT ... FOR UPDATE}. It is not needed
   * at {@link Isolation#SERIALIZABLE}, which validates every read.
   *
   * @param key the key
   * @return the value, or null if there is none
   */
  public @Nullable V getForUpdate(K key) {
    return space.decodeValueOrNull(transaction.getForUpdate(space.storedKey(key)));
  }

  /**
   * Counts the entries in a range, and validates the count at commit time. If another transaction
   * has changed the count by then, the commit fails with a conflict, unless this transaction wrote
   * nothing. Use this method to enforce constraints at every isolation level.
   *
   * @param from the inclusive lower bound, or null for no lower bound
   * @param to the exclusive upper bound, or null for no upper bound
   * @return the exact number
   */
  public long countRangeForUpdate(@Nullable K from, @Nullable K to) {
    return transaction.countForUpdate(space.range(from, to));
  }
}
