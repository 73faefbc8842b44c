package io.ashlar.storage.lsm;

import io.ashlar.storage.log.Scan;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.scan.LiveScan;
import io.ashlar.storage.lsm.spi.PrefixExtractor;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;

/**
 * A named view of an {@link LsmStore}, with typed keys and values and a key space of its own. Its
 * entries are sorted by the unsigned bytes of their encoded keys. A view exists while it has
 * entries, and need not be closed. Thread-safe.
 *
 * <pre>{@code
 * TypedStore<String, Long> visits = store.typed("visits", strings(), longs());
 * visits.update("/index.html", count -> count == null ? 1 : count + 1);
 * }</pre>
 *
 * <p>Keys and values are never null. A range includes its lower bound and excludes its upper bound.
 * A null bound leaves that side unbounded, and a range whose bounds are reversed is empty.
 * Durability and errors are those of the store. A {@link WriteBatch} changes several views
 * atomically, and {@link #at} reads several views as of one moment.
 *
 * <p>A write throws an {@link IllegalStateException} if it would erase a part of a {@linkplain
 * StorageCodec#recordValues record value} that this release's type lacks. A batch checks that when
 * the write is added to it.
 *
 * <p><b>Raw keys.</b> The entries are ordinary entries of the store, whose keys begin with the byte
 * 0xFF and the view's name: see {@link #rawKey}. The store's iterators and range deletions include
 * them. If you also write raw keys, those must not begin with 0xFF, which no UTF-8 string does.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class TypedStore<K, V> {
  final LsmStore store;
  private final KeySpace<K, V> space;
  private final ViewNotes notes;

  TypedStore(LsmStore store, KeySpace<K, V> space, ViewNotes notes) {
    this.store = store;
    this.space = space;
    this.notes = notes;
  }

  /** Returns the key space, unless other codecs have written the view since it was opened. */
  KeySpace<K, V> checkedSpace() {
    notes.requireReadable(space.codecs, Reads.NOW);
    return space;
  }

  /**
   * {@return the extractor whose prefix is a view's name and the first component of a {@linkplain
   * StorageCodec#recordKeys record key}} If you pass it to {@link
   * LsmOptionsBuilder#prefixExtractor}, the prefix scans of all views skip the memtables and tables
   * that lack their first component. Their results stay the same.
   */
  public static PrefixExtractor firstKeyComponent() {
    return new FirstKeyComponent();
  }

  /** {@return the name of this view} */
  public String name() {
    return space.name;
  }

  /**
   * Returns the value of a key.
   *
   * @param key the key
   * @return the value, or null if there is none
   */
  public @Nullable V get(K key) {
    return space.valueOrNull(store.get(checkedSpace().rawKey(key)));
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
    return LsmStore.contains(store, checkedSpace().rawKey(key));
  }

  /** {@return whether the view has no entries} This costs as much as a seek to its first key. */
  public boolean isEmpty() {
    return space.firstKey(store) == null;
  }

  /** {@return all entries in ascending order, as {@link #entries(Object, Object)} reads them} */
  public Scan<K, V> entries() {
    return entries(null, null);
  }

  /**
   * {@return the entries of a range in ascending order} Each scan sees all writes that returned
   * before it began, and none that begins later. For a {@code for} loop, use {@link #at}.
   *
   * @param from the inclusive lower bound, or null for no lower bound
   * @param to the exclusive upper bound, or null for no upper bound
   */
  public Scan<K, V> entries(@Nullable K from, @Nullable K to) {
    return scan(space.range(from, to));
  }

  /**
   * {@return the entries whose keys begin with some components, in ascending order} Each scan sees
   * one moment, as with {@link #entries(Object, Object)}.
   *
   * @param leading the values of the first components of a {@linkplain StorageCodec#recordKeys
   *     record key}, at least one. They are matched exactly, so "ann" does not match "anna"
   * @throws IllegalArgumentException if the values do not match the first components in number or
   *     type
   * @throws UnsupportedOperationException if the view's key codec has no components
   */
  public Scan<K, V> entriesWithPrefix(Object... leading) {
    return scan(space.prefixRange(leading));
  }

  private Scan<K, V> scan(KeySpace.Range range) {
    return new LiveScan<>(order -> new CursorScan<>(cursor(range), order));
  }

  private TypedCursor<K, V> cursor(KeySpace.Range range) {
    return new TypedCursor<>(store, checkedSpace(), range);
  }

  /**
   * Returns a cursor over a range. Call one of its seek methods before reading from it.
   *
   * @param from the inclusive lower bound, or null for no lower bound
   * @param to the exclusive upper bound, or null for no upper bound
   * @return the cursor, which must be closed
   */
  public TypedCursor<K, V> cursor(@Nullable K from, @Nullable K to) {
    return cursor(space.range(from, to));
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
    return cursor(space.prefixRange(leading));
  }

  /**
   * Calls an action for each entry of the view as it is now, in ascending order.
   *
   * @param action receives the key and the value
   */
  public void forEach(BiConsumer<? super K, ? super V> action) {
    forEach(null, null, action);
  }

  /**
   * Calls an action for each entry of a range as it is now, in ascending order.
   *
   * @param from the inclusive lower bound, or null for no lower bound
   * @param to the exclusive upper bound, or null for no upper bound
   * @param action receives the key and the value
   */
  public void forEach(@Nullable K from, @Nullable K to, BiConsumer<? super K, ? super V> action) {
    entries(from, to).forEach(entry -> action.accept(entry.getKey(), entry.getValue()));
  }

  /**
   * Returns this view as of a snapshot. All reads of the result, including its scans, see the same
   * moment.
   *
   * @param snapshot an open snapshot of this view's store
   * @return a reader, which is valid until the snapshot is closed
   * @throws IllegalArgumentException if the snapshot belongs to another store, or other codecs had
   *     written the entries that it sees
   * @throws IllegalStateException if the snapshot is closed
   */
  public TypedReader<K, V> at(Snapshot snapshot) {
    notes.requireReadable(space.codecs, store.sequenceOf(snapshot));
    return new TypedReader<>(snapshot, space);
  }

  /**
   * Sets the value of a key.
   *
   * @param key the key
   * @param value the value
   * @throws IllegalArgumentException if the encoded key or value is too long
   */
  public void put(K key, V value) {
    store.writeAndRecycle(store.batch().put(this, key, value));
  }

  /**
   * Sets the value of a key with a time to live.
   *
   * @param key the key
   * @param value the value
   * @param timeToLive the positive duration after which the value expires
   * @throws IllegalArgumentException if the time to live is not positive, or the encoded key or
   *     value is too long
   */
  public void put(K key, V value, Duration timeToLive) {
    store.writeAndRecycle(store.batch().put(this, key, value, timeToLive));
  }

  /**
   * Atomically sets the value of a key if it has none.
   *
   * @param key the key
   * @param value the value
   * @return whether the value was set
   * @throws IllegalArgumentException if the encoded key or value is too long
   */
  public boolean putIfAbsent(K key, V value) {
    byte[] rawKey = checkedSpace().rawKey(key);
    return store.writeIfAbsent(batchOf(rawKey, value), rawKey);
  }

  private WriteBatch batchOf(byte[] rawKey, V value) {
    return new WriteBatch().put(rawKey, space.rawValue(value)).writtenWith(space.codecs);
  }

  /**
   * Atomically replaces the value of a key if it is the expected one. Like {@code put}, this
   * replaces the expiry too, so the new value never expires.
   *
   * @param key the key
   * @param expected the value that the key must have; use {@link #putIfAbsent} for none. Two values
   *     match if they are equal, or if the codec encodes them to the same bytes
   * @param value the new value
   * @return whether the value was replaced
   * @throws IllegalArgumentException if the encoded key or value is too long
   */
  public boolean compareAndSet(K key, V expected, V value) {
    byte[] rawKey = checkedSpace().rawKey(key);
    byte[] rawExpected = space.rawValue(expected);
    WriteBatch batch = batchOf(rawKey, value);
    for (byte[] stored; (stored = store.get(rawKey)) != null; ) {
      // The stored bytes can differ from those of a matching value, if an older type wrote them.
      V found = space.value(stored.clone());
      if (!found.equals(expected) && !Arrays.equals(space.rawValue(found), rawExpected)) {
        return false;
      }
      space.codecs.requireReplaceable(stored);
      if (store.writeIfEquals(batch, rawKey, stored)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Atomically computes a new value for a key from its current value. If the current value expires,
   * the new one expires at the same time. In contrast, {@code put} replaces the whole entry,
   * including its expiry.
   *
   * <p>As in {@link LsmStore#update}, a slow function can lose to quicker writes of the same key
   * for as long as those continue.
   *
   * @param key the key
   * @param function receives the current value or null, and returns the new one, or null to delete
   *     the key. It may be called more than once
   * @return the new value, or null if the key was deleted
   * @throws IllegalArgumentException if the encoded key or value is too long
   */
  public @Nullable V update(K key, Function<? super @Nullable V, ? extends @Nullable V> function) {
    return space.valueOrNull(
        store.update(
            checkedSpace().rawKey(key),
            current -> {
              V next = function.apply(space.valueOrNull(current));
              if (next == null) {
                return null;
              }
              space.codecs.requireReplaceable(current);
              return space.rawValue(next);
            },
            space.codecs));
  }

  /**
   * Removes a key and its value. Does nothing if the key does not exist.
   *
   * @param key the key
   * @throws IllegalArgumentException if the encoded key is too long
   */
  public void delete(K key) {
    store.delete(checkedSpace().rawKey(key));
  }

  /** Atomically removes all entries, at a cost that does not depend on their number. */
  public void clear() {
    deleteRange(null, null);
  }

  /**
   * Removes all entries in a range, at a cost that does not depend on their number.
   *
   * @param from the inclusive lower bound, or null for no lower bound
   * @param to the exclusive upper bound, or null for no upper bound
   * @throws IllegalArgumentException if an encoded bound is too long
   */
  public void deleteRange(@Nullable K from, @Nullable K to) {
    KeySpace.Range range = checkedSpace().range(from, to);
    store.deleteRange(range.from(), range.to());
  }

  /**
   * Removes all entries whose keys begin with some components, at a cost that does not depend on
   * their number.
   *
   * @param leading the values of the first components of a {@linkplain StorageCodec#recordKeys
   *     record key}, at least one. They are matched exactly, so "ann" does not match "anna"
   * @throws IllegalArgumentException if the values do not match the first components in number or
   *     type
   * @throws UnsupportedOperationException if the view's key codec has no components
   */
  public void deletePrefix(Object... leading) {
    KeySpace.Range range = checkedSpace().prefixRange(leading);
    store.deleteRange(range.from(), range.to());
  }

  /**
   * Returns the key under which the store keeps an entry of this view. Pass it to the methods that
   * only the store has, such as {@link LsmStore#writeIfUnchanged} and {@link LsmStore#merge}. The
   * store's merge operator is shared by all views, and receives raw keys and encoded values.
   *
   * @param key the key
   * @return the byte 0xFF, the length of the view's name in one byte, the name in UTF-8, and the
   *     encoded key
   */
  public byte[] rawKey(K key) {
    notes.expectRawWrite(space.codecs);
    return checkedSpace().rawKey(key);
  }

  @Override
  public String toString() {
    return "TypedStore[" + space.name + ", " + store + "]";
  }
}
