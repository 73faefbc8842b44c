package io.ashlar.storage.btree;

import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.btree.cow.PageShapes;
import io.ashlar.storage.btree.mvcc.ReadState;
import io.ashlar.storage.btree.picture.TreeShape;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.SortedEntries;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.scan.RangeEntries;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a {@link Tree} in one snapshot or transaction, as {@link Tree#at} returns them.
 * Valid until its {@link ReadView} is closed. Keys and values are never null, and can be empty.
 * Returned arrays are copies.
 *
 * <p>A range includes its lower bound and excludes its upper bound. A null bound leaves that side
 * unbounded, and a range whose bounds are reversed is empty. A read throws a {@link
 * CorruptionException} rather than return corrupted data.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public sealed class TreeReader<K, V> permits TreeWriter {
  final KeySpace<K, V> space;
  private final ReadState state;

  TreeReader(ReadState state, KeySpace<K, V> space) {
    this.state = state;
    this.space = space;
  }

  /**
   * Returns the value of a key.
   *
   * @param key the key
   * @return the value, or null if there is none
   */
  public final @Nullable V get(K key) {
    return space.decodeValueOrNull(state.get(space.storedKey(key)));
  }

  /**
   * {@return the value of a key, or a default}
   *
   * @param key the key
   * @param absent the result if the key has no value, which may be null
   */
  @NullUnmarked // The result is null only if the default is, which no annotation can express.
  public final V getOrDefault(K key, V absent) {
    V value = get(key);
    return value != null ? value : absent;
  }

  /**
   * {@return whether a key has a value}
   *
   * @param key the key
   */
  public final boolean containsKey(K key) {
    return state.contains(space.storedKey(key));
  }

  /** {@return whether the tree has no entries} */
  public final boolean isEmpty() {
    // Unlike a count, this read does not conflict with changes after the first entry.
    return !entries().iterator().hasNext();
  }

  /** {@return the number of entries, in O(log n)} */
  public final long size() {
    return countRange(null, null);
  }

  /**
   * Counts the entries in a range, in O(log n) time. In a transaction, each write adds O(log n) to
   * the first count that includes it.
   *
   * @param from the inclusive lower bound, or null for no lower bound
   * @param to the exclusive upper bound, or null for no upper bound
   * @return the exact number
   */
  public final long countRange(@Nullable K from, @Nullable K to) {
    return state.count(space.range(from, to));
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
    return state.committed().count(space.range(from, to));
  }

  /**
   * Returns a cursor over a range. Call one of its seek methods before reading from it.
   *
   * @param from the inclusive lower bound, or null for no lower bound
   * @param to the exclusive upper bound, or null for no upper bound
   * @return the cursor, which does not have to be closed
   */
  public final Cursor<K, V> cursor(@Nullable K from, @Nullable K to) {
    return new Cursor<>(state, space, space.range(from, to));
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
  public final SortedEntries<K, V> entries() {
    return entries(null, null);
  }

  /**
   * {@return the entries of a range in ascending order} They are read as the iteration proceeds. A
   * scan never sees the concurrent writes of others, and always sees those of its own transaction.
   *
   * @param from the inclusive lower bound, or null for no lower bound
   * @param to the exclusive upper bound, or null for no upper bound
   */
  public final SortedEntries<K, V> entries(@Nullable K from, @Nullable K to) {
    KeyRange range = space.range(from, to);
    return new RangeEntries<>(order -> new Cursor<>(state, space, range).iterator(order));
  }

  /**
   * Counts the entries whose keys begin with some components, at the cost of {@link #countRange}.
   *
   * @param leading the values of the first components of a {@linkplain StorageCodec#recordKeys
   *     record key}, at least one. They are matched exactly, so "ann" does not match "anna"
   * @return the exact number
   */
  public final long countPrefix(Object... leading) {
    return state.count(space.prefixRange(leading));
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
    return new Cursor<>(state, space, space.prefixRange(leading));
  }

  /**
   * {@return the entries whose keys begin with some components, in ascending order} They are read
   * as the iteration proceeds.
   *
   * @param leading the values of the first components of a {@linkplain StorageCodec#recordKeys
   *     record key}, at least one. They are matched exactly, so "ann" does not match "anna"
   */
  public final SortedEntries<K, V> entriesWithPrefix(Object... leading) {
    KeyRange range = space.prefixRange(leading);
    return new RangeEntries<>(order -> new Cursor<>(state, space, range).iterator(order));
  }

  /**
   * Describes the pages that hold the committed entries, for drawing a small tree.
   *
   * <p>This method is exempt from the compatibility promise, so any release may change it.
   *
   * @param labels formats a key
   * @return the pages with their keys. This reads the whole tree
   */
  public final TreeShape shape(Function<? super K, String> labels) {
    return PageShapes.read(
        state.committed(), space.prefix, key -> labels.apply(space.decodeKey(key)));
  }

  @Override
  public final String toString() {
    return getClass().getSimpleName() + "[" + space.name + "]";
  }
}
