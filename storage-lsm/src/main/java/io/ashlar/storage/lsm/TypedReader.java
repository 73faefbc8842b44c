package io.ashlar.storage.lsm;

import io.ashlar.storage.log.SortedEntries;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.scan.RangeEntries;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a {@link TypedStore} in a {@link Snapshot}. After the snapshot is closed, the
 * reader and its entries throw an {@link IllegalStateException}. Thread-safe, except for its
 * cursors and iterators.
 *
 * <pre>{@code
 * try (Snapshot snapshot = store.snapshot()) {
 *   for (var entry : messages.at(snapshot).entriesWithPrefix("ann")) {
 *     show(entry.getValue());
 *   }
 * }
 * }</pre>
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class TypedReader<K, V> {
  private final Snapshot snapshot;
  private final KeySpace<K, V> space;

  TypedReader(Snapshot snapshot, KeySpace<K, V> space) {
    this.snapshot = snapshot;
    this.space = space;
  }

  /**
   * Returns the value of a key.
   *
   * @param key the key
   * @return the value, or null if there is none
   */
  public @Nullable V get(K key) {
    return space.valueOrNull(snapshot.get(space.rawKey(key)));
  }

  /**
   * {@return the value of a key, or a default}
   *
   * @param key the key
   * @param absent the result if the key has no value, which may be null
   */
  @NullUnmarked // The result is null only if the default is, which no annotation can express.
  public V getOrDefault(K key, V absent) {
    V value = get(key);
    return value != null ? value : absent;
  }

  /**
   * {@return whether a key has a value}
   *
   * @param key the key
   */
  public boolean containsKey(K key) {
    return LsmStore.contains(snapshot, space.rawKey(key));
  }

  /** {@return whether the view has no entries} This costs as much as a seek to its first key. */
  public boolean isEmpty() {
    return space.firstKey(snapshot) == null;
  }

  /**
   * Returns a cursor over a range. Call one of its seek methods before reading from it.
   *
   * @param from the inclusive lower bound, or null for no lower bound
   * @param to the exclusive upper bound, or null for no upper bound
   * @return the cursor, which must be closed
   */
  public TypedCursor<K, V> cursor(@Nullable K from, @Nullable K to) {
    return new TypedCursor<>(snapshot, space, space.range(from, to));
  }

  /**
   * Returns a cursor over the keys that begin with some components. Call one of its seek methods
   * before reading from it, for example {@link TypedCursor#seekToLast} to scan backward.
   *
   * @param leading the values of the first components of a {@linkplain StorageCodec#recordKeys
   *     record key}, at least one. They are matched exactly, so "ann" does not match "anna"
   * @return the cursor, which must be closed
   * @throws IllegalArgumentException if the values do not match the first components in number or
   *     type
   * @throws UnsupportedOperationException if the view's key codec has no components
   */
  public TypedCursor<K, V> cursorWithPrefix(Object... leading) {
    return new TypedCursor<>(snapshot, space, space.prefixRange(leading));
  }

  /**
   * Calls an action for each entry, in ascending order.
   *
   * @param action receives the key and the value
   */
  public void forEach(BiConsumer<? super K, ? super V> action) {
    entries().forEach(entry -> action.accept(entry.getKey(), entry.getValue()));
  }

  /** {@return all entries in ascending order, as {@link #entries(Object, Object)} reads them} */
  public SortedEntries<K, V> entries() {
    return entries(null, null);
  }

  /**
   * {@return the entries of a range in ascending order} They are read as the iteration proceeds. A
   * loop may end early, because there is nothing to close but the snapshot.
   *
   * @param from the inclusive lower bound, or null for no lower bound
   * @param to the exclusive upper bound, or null for no upper bound
   */
  public SortedEntries<K, V> entries(@Nullable K from, @Nullable K to) {
    KeySpace.Range range = space.range(from, to);
    return new RangeEntries<>(order -> new PagedEntries<>(snapshot, space, range, order));
  }

  /**
   * {@return the entries whose keys begin with some components, in ascending order} They are read
   * as the iteration proceeds.
   *
   * @param leading the values of the first components of a {@linkplain StorageCodec#recordKeys
   *     record key}, at least one. They are matched exactly, so "ann" does not match "anna"
   * @throws IllegalArgumentException if the values do not match the first components in number or
   *     type
   * @throws UnsupportedOperationException if the view's key codec has no components
   */
  public SortedEntries<K, V> entriesWithPrefix(Object... leading) {
    KeySpace.Range range = space.prefixRange(leading);
    return new RangeEntries<>(order -> new PagedEntries<>(snapshot, space, range, order));
  }

  @Override
  public String toString() {
    return "TypedReader[" + space.name + ", " + snapshot + "]";
  }
}
