package io.ashlar.storage.btree;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.btree.cow.Keys;
import io.ashlar.storage.btree.cow.LeafCursor;
import io.ashlar.storage.btree.cow.PageShapes;
import io.ashlar.storage.btree.mvcc.ReadState;
import io.ashlar.storage.btree.picture.TreeShape;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.Entries;
import io.ashlar.storage.log.StorageCodec;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one named tree, sorted by the unsigned bytes of their keys. Valid until its {@link
 * ReadView} is closed. Keys and values are never null, and can be empty. Returned arrays are
 * copies.
 *
 * <p>A range includes its lower bound and excludes its upper bound. A null bound leaves that side
 * unbounded, and a range whose bounds are reversed is empty. A read throws a {@link
 * CorruptionException} rather than return corrupted data.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public sealed class TreeReader<K, V> permits Tree {
  static final StorageCodec<byte[]> BYTES = StorageCodec.bytes();

  private static final StorageCodec<String> NAMES = StorageCodec.strings();

  final ReadState state;
  final byte[] prefix;
  final StorageCodec<K> keys;
  final StorageCodec<V> values;
  private final String name;

  TreeReader(ReadState state, String name, StorageCodec<K> keys, StorageCodec<V> values) {
    byte[] bytes = NAMES.encode(name);
    if (bytes.length == 0 || bytes.length > Keys.MAX_NAME_BYTES) {
      throw new IllegalArgumentException(
          "tree name '" + name + "' must have 1 to " + Keys.MAX_NAME_BYTES + " bytes");
    }
    this.state = state;
    this.name = name;
    this.prefix = Keys.prefix(bytes);
    this.keys = requireNonNull(keys, "keys");
    this.values = requireNonNull(values, "values");
  }

  /**
   * Returns the value of a key.
   *
   * @param key the key
   * @return the value, or null if there is none
   */
  public final @Nullable V get(K key) {
    return decode(state.get(stored(key)));
  }

  /**
   * {@return the value of a key, or a default}
   *
   * @param key the key
   * @param absent the result if the key has no value
   */
  public final V getOrDefault(K key, V absent) {
    return Objects.requireNonNullElse(get(key), absent);
  }

  /**
   * {@return whether a key has a value}
   *
   * @param key the key
   */
  public final boolean containsKey(K key) {
    return state.get(stored(key)) != null;
  }

  /** {@return the number of entries, in O(log n)} */
  public final long size() {
    return countRange(null, null);
  }

  /**
   * Counts the entries in a range. This takes O(log n) time, plus O(log n) for each uncommitted
   * write that this transaction has made in the range.
   *
   * @param from the inclusive lower bound, or null for no lower bound
   * @param to the exclusive upper bound, or null for no upper bound
   * @return the exact number
   */
  public final long countRange(@Nullable K from, @Nullable K to) {
    return state.count(range(from, to));
  }

  /**
   * Counts the committed entries of a range. Unlike {@link #countRange}, this ignores the
   * transaction's own writes, and never causes a conflict.
   *
   * @param from the inclusive lower bound, or null for no lower bound
   * @param to the exclusive upper bound, or null for no upper bound
   * @return the number
   */
  public final long estimate(@Nullable K from, @Nullable K to) {
    return state.committed().count(range(from, to));
  }

  /**
   * Returns a cursor over a range. Call one of its seek methods before reading from it.
   *
   * @param from the inclusive lower bound, or null for no lower bound
   * @param to the exclusive upper bound, or null for no upper bound
   * @return the cursor, which does not have to be closed
   */
  public final Cursor<K, V> cursor(@Nullable K from, @Nullable K to) {
    return new Cursor<>(this, range(from, to));
  }

  /**
   * Calls an action for each entry, in ascending order.
   *
   * @param action receives the key and the value
   */
  public final void forEach(BiConsumer<? super K, ? super V> action) {
    entries().forEach(entry -> action.accept(entry.getKey(), entry.getValue()));
  }

  /** {@return all entries in ascending order, as {@link #entries(Object, Object)} reads them} */
  public final Entries<K, V> entries() {
    return entries(null, null);
  }

  /**
   * {@return the entries of a range in ascending order} They are read as the iteration proceeds. A
   * scan never sees the concurrent writes of others, and always sees those of its own transaction.
   *
   * @param from the inclusive lower bound, or null for no lower bound
   * @param to the exclusive upper bound, or null for no upper bound
   */
  public final Entries<K, V> entries(@Nullable K from, @Nullable K to) {
    KeyRange range = range(from, to);
    return () -> new Cursor<>(this, range).iterator();
  }

  /**
   * Counts the entries whose keys begin with some components, at the cost of {@link #countRange}.
   *
   * @param leading the values of the first components of a {@linkplain StorageCodec#recordKeys
   *     record key}, at least one. They are matched exactly, so "ann" does not match "anna"
   * @return the exact number
   */
  public final long countPrefix(Object... leading) {
    return state.count(prefixRange(leading));
  }

  /**
   * Returns a cursor over the keys that begin with some components. Call one of its seek methods
   * before reading from it, for example {@link Cursor#seekToLast} to scan backward.
   *
   * @param leading the values of the first components of a {@linkplain StorageCodec#recordKeys
   *     record key}, at least one. They are matched exactly, so "ann" does not match "anna"
   * @return the cursor, which does not have to be closed
   */
  public final Cursor<K, V> cursorWithPrefix(Object... leading) {
    return new Cursor<>(this, prefixRange(leading));
  }

  /**
   * {@return the entries whose keys begin with some components, in ascending order} They are read
   * as the iteration proceeds.
   *
   * @param leading the values of the first components of a {@linkplain StorageCodec#recordKeys
   *     record key}, at least one. They are matched exactly, so "ann" does not match "anna"
   */
  public final Entries<K, V> entriesWithPrefix(Object... leading) {
    KeyRange range = prefixRange(leading);
    return () -> new Cursor<>(this, range).iterator();
  }

  /**
   * Describes the pages that hold the committed entries, for drawing a small tree.
   *
   * <p>This method is exempt from the compatibility promise, so any minor release may change it.
   *
   * @param labels formats a key
   * @return the pages with their keys. This reads the whole tree
   */
  public final TreeShape shape(Function<? super K, String> labels) {
    return PageShapes.read(state.committed(), prefix, key -> labels.apply(keys.decode(key)));
  }

  /** Returns the first key as its codec has encoded it, or null. This read causes no conflict. */
  final byte @Nullable [] firstCommittedKey() {
    LeafCursor cursor = new LeafCursor(state.committed(), range(null, null));
    cursor.seek(prefix);
    return cursor.isValid() ? cursor.key(prefix.length) : null;
  }

  final byte[] stored(K key) {
    return Keys.concat(prefix, encode(keys, requireNonNull(key, "key")));
  }

  final KeyRange range(@Nullable K from, @Nullable K to) {
    return new KeyRange(
        from == null ? prefix : stored(from), to == null ? Keys.end(prefix) : stored(to));
  }

  final KeyRange prefixRange(Object[] leading) {
    byte[] first = Keys.concat(prefix, keys.encodePrefix(leading));
    return new KeyRange(first, Keys.end(first));
  }

  final @Nullable V decode(byte @Nullable [] value) {
    return value == null ? null : decode(values, value);
  }

  final <T> byte[] encode(StorageCodec<T> codec, T object) {
    return fromCodec(codec.encode(object));
  }

  final <T> T decode(StorageCodec<T> codec, byte[] bytes) {
    return fromCodec(codec.decode(bytes));
  }

  private <T> T fromCodec(@Nullable T result) {
    if (result == null) {
      throw new NullPointerException("a codec of tree " + name + " has returned null");
    }
    return result;
  }

  @Override
  public final String toString() {
    return "Tree[" + name + "]";
  }
}
