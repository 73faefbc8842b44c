package io.ashlar.storage.btree;

import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.log.Scan;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.codec.KeyCodecCheck;
import io.ashlar.storage.log.scan.LiveScan;
import io.ashlar.storage.log.scan.ScanOrder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;

/**
 * A named, sorted map in a {@link BTreeStore}. This object is a handle without any entries of its
 * own, so keep it in a field for as long as the store is open. A tree exists while it has entries,
 * and need not be created or closed. Thread-safe.
 *
 * <p><b>Each direct call is a transaction of its own.</b> A read sees all acknowledged commits, and
 * a write has the store's durability when it returns. To make several calls atomic, use {@link #in}
 * with a transaction. To read several entries as of one moment, use {@link #at} with a snapshot.
 * Those views also have cursors.
 *
 * <p>While a thread runs the function of {@link BTreeStore#useTransaction useTransaction}, {@link
 * BTreeStore#inTransaction inTransaction} or {@link #update}, its direct reads and writes of any
 * tree of that store throw an {@link IllegalStateException}, because they would not be part of the
 * transaction.
 *
 * <p>Keys and values are never null, and arrays are copied. Entries are sorted by the unsigned
 * bytes of their encoded keys. A range includes its lower bound and excludes its upper bound, and
 * is empty if its bounds are reversed. Writes have the size limits of {@link TreeWriter}, and fail
 * as {@link Transaction#commit} does, except that they never throw a {@link ConflictException}.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class Tree<K, V> {
  private final BTreeStore store;
  private final KeySpace<K, V> space;
  private final KeyCodecCheck.OfHandle keyCheck;

  Tree(BTreeStore store, KeySpace<K, V> space, KeyCodecCheck keyCodecs) {
    this.store = store;
    this.space = space;
    keyCheck = keyCodecs.ofHandle(space.name, space.keys);
  }

  /** {@return the name of this tree} */
  public String name() {
    return space.name;
  }

  /**
   * Returns this tree as a part of a transaction. The call is cheap, so you can repeat it for each
   * read and write. The first use of the codecs reads the store, to check that they fit.
   *
   * @param tx an open transaction of this tree's store
   * @return a view, which is valid until the transaction ends
   * @throws IllegalArgumentException if the transaction belongs to another store, or other codecs
   *     have written the entries
   * @throws IllegalStateException if the transaction has ended
   * @throws StorageException if the check of the codecs cannot read the data file
   */
  public TreeWriter<K, V> in(Transaction tx) {
    requireUsable(tx);
    return new TreeWriter<>(tx.transaction, space, byte[]::clone);
  }

  /**
   * Returns this tree as of a snapshot. All reads of the result, including its scans, see the same
   * moment. A transaction never validates what you read from a separate snapshot.
   *
   * @param snapshot an open snapshot of this tree's store. Code that only reads can also pass a
   *     transaction, which then validates the reads as it does for {@link #in}
   * @return a view, which is valid until the snapshot is closed
   * @throws IllegalArgumentException if the snapshot belongs to another store, or other codecs have
   *     written the entries
   * @throws IllegalStateException if the snapshot is closed
   * @throws StorageException if the check of the codecs cannot read the data file
   */
  public TreeReader<K, V> at(ReadView snapshot) {
    requireUsable(snapshot);
    return new TreeReader<>(snapshot.state, space);
  }

  /**
   * Returns the value of a key.
   *
   * @param key the key
   * @return the value, or null if there is none
   */
  public @Nullable V get(K key) {
    return this.<@Nullable V>read(reader -> reader.get(key));
  }

  /**
   * {@return the value of a key, or a default}
   *
   * @param key the key
   * @param absent the result if the key has no value, which may be null
   */
  @NullUnmarked // The result is null only if the default is, which no annotation can express.
  public V getOrDefault(K key, V absent) {
    return read(reader -> reader.getOrDefault(key, absent));
  }

  /**
   * {@return whether a key has a value}
   *
   * @param key the key
   */
  public boolean containsKey(K key) {
    return read(reader -> reader.containsKey(key));
  }

  /** {@return whether the tree has no entries} */
  public boolean isEmpty() {
    return read(TreeReader::isEmpty);
  }

  /** {@return the number of entries, in O(log n)} */
  public long size() {
    return read(TreeReader::size);
  }

  /**
   * {@return the number of entries in a range, in O(log n)}
   *
   * @param from the inclusive lower bound, or null for no lower bound
   * @param to the exclusive upper bound, or null for no upper bound
   */
  public long countRange(@Nullable K from, @Nullable K to) {
    return read(reader -> reader.countRange(from, to));
  }

  /**
   * {@return the number of entries whose keys begin with some components, in O(log n)}
   *
   * @param leading the values of the first components of a {@linkplain StorageCodec#recordKeys
   *     record key}, at least one. They are matched exactly, so "ann" does not match "anna"
   */
  public long countPrefix(Object... leading) {
    return read(reader -> reader.countPrefix(leading));
  }

  /** {@return all entries in ascending order, as {@link #entries(Object, Object)} reads them} */
  public Scan<K, V> entries() {
    return entries(null, null);
  }

  /**
   * {@return the entries of a range in ascending order} Each scan sees all commits that were
   * acknowledged before it began, and no later one. For a {@code for} loop, use {@link #at} or
   * {@link #in}.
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
   */
  public Scan<K, V> entriesWithPrefix(Object... leading) {
    return scan(space.prefixRange(leading));
  }

  /**
   * Calls an action for each entry of the tree as it is now, in ascending order.
   *
   * @param action receives the key and the value. It may write to the store, but the scan does not
   *     see those writes
   */
  public void forEach(BiConsumer<? super K, ? super V> action) {
    forEach(null, null, action);
  }

  /**
   * Calls an action for each entry of a range as it is now, in ascending order.
   *
   * @param from the inclusive lower bound, or null for no lower bound
   * @param to the exclusive upper bound, or null for no upper bound
   * @param action receives the key and the value. It may write to the store, but the scan does not
   *     see those writes
   */
  public void forEach(@Nullable K from, @Nullable K to, BiConsumer<? super K, ? super V> action) {
    entries(from, to).forEach(entry -> action.accept(entry.getKey(), entry.getValue()));
  }

  /**
   * Sets the value of a key.
   *
   * @param key the key
   * @param value the value
   */
  public void put(K key, V value) {
    write(writer -> writer.put(key, value));
  }

  /**
   * Atomically sets the value of a key if it has none.
   *
   * @param key the key
   * @param value the value
   * @return whether the value was set
   */
  public boolean putIfAbsent(K key, V value) {
    return writeAndReturn(writer -> writer.putIfAbsent(key, value));
  }

  /**
   * Atomically replaces the value of a key if it is the expected one.
   *
   * @param key the key
   * @param expected the value that the key must have; use {@link #putIfAbsent} for none. Two values
   *     match if they are equal, or if the codec encodes them to the same bytes
   * @param value the new value
   * @return whether the value was replaced
   */
  public boolean compareAndSet(K key, V expected, V value) {
    return writeAndReturn(writer -> writer.compareAndSet(key, expected, value));
  }

  /**
   * Atomically computes a new value for a key from its current value.
   *
   * @param key the key
   * @param function receives the current value or null, and returns the new one, or null to delete
   *     the key. It <b>may run up to four times</b>, and must not use the store. If it needs other
   *     entries, use a transaction
   * @return the new value, or null if the key was deleted
   */
  public @Nullable V update(K key, Function<? super @Nullable V, ? extends @Nullable V> function) {
    return this.<@Nullable V>writeAndReturn(writer -> writer.update(key, function));
  }

  /**
   * Deletes a key if it exists.
   *
   * @param key the key
   */
  public void delete(K key) {
    write(writer -> writer.delete(key));
  }

  /** Atomically deletes all entries, which drops the tree. The handle stays usable. */
  public void clear() {
    write(TreeWriter::clear);
  }

  /**
   * Atomically deletes all entries in a range.
   *
   * @param from the inclusive lower bound, or null for no lower bound
   * @param to the exclusive upper bound, or null for no upper bound
   */
  public void deleteRange(@Nullable K from, @Nullable K to) {
    write(writer -> writer.deleteRange(from, to));
  }

  /**
   * Atomically deletes all entries whose keys begin with some components.
   *
   * @param leading the values of the first components of a {@linkplain StorageCodec#recordKeys
   *     record key}, at least one. They are matched exactly, so "ann" does not match "anna"
   */
  public void deletePrefix(Object... leading) {
    write(writer -> writer.deletePrefix(leading));
  }

  private Scan<K, V> scan(KeyRange range) {
    requireDirectAccess();
    return new LiveScan<>(order -> openScan(range, order));
  }

  private SnapshotScan<K, V> openScan(KeyRange range, ScanOrder order) {
    Snapshot snapshot = openSnapshot();
    try {
      requireUsable(snapshot);
      return new SnapshotScan<>(
          snapshot, new Cursor<>(snapshot.state, space, range).iterator(order));
    } catch (Throwable e) {
      snapshot.close();
      throw e;
    }
  }

  private <R extends @Nullable Object> R read(Function<TreeReader<K, V>, R> reads) {
    try (Snapshot snapshot = openSnapshot()) {
      return reads.apply(at(snapshot));
    }
  }

  private void write(Consumer<TreeWriter<K, V>> change) {
    requireDirectAccess();
    store.useTransaction(tx -> change.accept(forOneCall(tx)));
  }

  private <R extends @Nullable Object> R writeAndReturn(Function<TreeWriter<K, V>, R> change) {
    requireDirectAccess();
    return store.inTransaction(tx -> change.apply(forOneCall(tx)));
  }

  /** Returns a writer that copies no value, because the commit directly follows its only write. */
  private TreeWriter<K, V> forOneCall(Transaction tx) {
    requireUsable(tx);
    return new TreeWriter<>(tx.transaction, space, UnaryOperator.identity());
  }

  private Snapshot openSnapshot() {
    requireDirectAccess();
    return store.snapshot();
  }

  private void requireDirectAccess() {
    store.requireDirectAccess(space.name);
  }

  /**
   * Checks that a view is open, belongs to this store, and has entries that the codecs can read.
   */
  private void requireUsable(ReadView view) {
    if (!view.store.equals(store)) {
      throw new IllegalArgumentException(
          "%s belongs to another store than %s, namely %s; get the tree from that store, also after reopening a directory"
              .formatted(view, this, view.store));
    }
    view.state.requireOpen();
    if (!keyCheck.hasPassed()) {
      keyCheck.run(() -> space.firstKey(view.state.committed()));
    }
    view.state.requireReadable(space.codecs);
  }

  @Override
  public String toString() {
    return "Tree[" + space.name + ", " + store + "]";
  }
}
