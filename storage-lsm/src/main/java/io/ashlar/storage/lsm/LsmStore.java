package io.ashlar.storage.lsm;

import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.codec.CodecUse;
import io.ashlar.storage.log.codec.KeyCodecCheck;
import io.ashlar.storage.log.file.UnfinishedCopy;
import io.ashlar.storage.lsm.cache.ObjectPool;
import io.ashlar.storage.lsm.state.Backup;
import io.ashlar.storage.lsm.state.TableSet;
import io.ashlar.storage.lsm.version.KeyRange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A persistent, ordered map from byte arrays to byte arrays, built as a log-structured merge-tree.
 * It is stored in a directory and survives crashes. Writes and scans are fast, and the map can be
 * as large as the disk.
 *
 * <pre>{@code
 * try (LsmStore store = LsmStore.open(directory)) {
 *   store.put(key, value);
 *   byte[] found = store.get(key);
 * }
 * }</pre>
 *
 * <p><b>How it works.</b> A write is appended to a log and inserted into a sorted table in memory,
 * the memtable. A full memtable is written to disk in order, as a table file that never changes.
 * Background compactions merge these files and drop overwritten and deleted data. Writes therefore
 * never seek on the disk. The cost is borne by reads, which may search several tables, and by
 * compactions. (P. O'Neil, E. Cheng, D. Gawlick and E. O'Neil, <i>The Log-Structured
 * Merge-Tree</i>, Acta Informatica 33, 1996.)
 *
 * <p><b>Threads.</b> All methods are thread-safe. Reads take no lock and never wait for writes.
 *
 * <p><b>Durability.</b> By default, a write survives a power loss once it has returned. Concurrent
 * writes share one fsync, and other threads can read a write while it waits for that. A store or a
 * write can choose a weaker {@link Durability}. After a crash the store returns to its state at one
 * point in time, with all writes up to that point and none after it.
 *
 * <p><b>Errors.</b> Only one store at a time can have a directory open. If an I/O error may have
 * left memory and disk in different states, the store becomes read-only, and writes throw {@link
 * io.ashlar.storage.log.StorageException}. Reopening the store starts from what is actually on the
 * disk. After {@link #close} every method throws {@link IllegalStateException}.
 */
public final class LsmStore implements LsmView, AutoCloseable {
  /** The maximum size of a batch that is kept for reuse. */
  private static final int SPARE_BATCH_BYTES = 4096;

  private static final byte[] NOTHING = {};

  private final Engine engine;
  private final KeyCodecCheck keyCodecs = new KeyCodecCheck();
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
  private final WriteOptions writeOptions;
  private final ObjectPool<WriteBatch> batches = new ObjectPool<>();

  private LsmStore(Engine engine, WriteOptions writeOptions) {
    this.engine = engine;
    this.writeOptions = writeOptions;
  }

  /**
   * Opens a store with the default options, and creates it if it does not exist.
   *
   * @param directory the store's directory, which should contain nothing else
   * @return the store, which must be closed
   * @throws io.ashlar.storage.log.StorageException if the store is already open or cannot be read
   */
  public static LsmStore open(Path directory) {
    return open(directory, LsmOptions.ofDefaults());
  }

  /**
   * Opens a store, and by default creates it if it does not exist.
   *
   * @param directory the store's directory, which should contain nothing else
   * @param options the options
   * @return the store, which must be closed
   * @throws io.ashlar.storage.log.StorageException if the store is already open, was created with
   *     another comparator or merge operator, or cannot be read
   * @throws io.ashlar.storage.log.CorruptionException if the store is corrupted
   */
  public static LsmStore open(Path directory, LsmOptions options) {
    UnfinishedCopy.reject(directory);
    return new LsmStore(new Engine(directory, options), options.writeOptions);
  }

  /**
   * Replaces a closed store with a {@linkplain #backup backup}, which is not changed. The whole
   * backup is read and its checksums are verified first, which needs neither its comparator nor its
   * compression codec. On the same file system, tables are hard-linked instead of copied.
   *
   * <p>A restore deletes only files with the names that a store uses, and only if a valid header
   * shows that the directory holds a store. Otherwise it rejects a directory with such names, so
   * empty the directory of a store that has lost all of its headers.
   *
   * <p>After a failure or a power loss, the directory holds either the old store or the new one,
   * even if it is a mount point or a link. If the restore was interrupted, the next store that
   * opens the directory for writing completes or undoes it.
   *
   * @param backup a directory that {@link #backup} has written, and that no store has open. A
   *     process can run one restore of it at a time
   * @param directory the store's directory, which is created if necessary
   * @throws IllegalArgumentException if the directory lies within the backup
   * @throws io.ashlar.storage.log.StorageException if the backup is missing, unfinished, corrupt or
   *     of another kind of store, or if the directory is in use, holds another kind of store or has
   *     files that must not be deleted. All of these leave its files as they were. Also if a file
   *     cannot be copied
   */
  public static void restore(Path backup, Path directory) {
    Backup.restore(backup, directory);
  }

  /**
   * Saves the readable data of a corrupted store into a new one. The corrupted store is not
   * changed. Neither its manifest nor its indexes are needed.
   *
   * <p>A key whose newest entry is lost returns to an earlier value, even if that entry was a
   * deletion.
   *
   * <p>Without a usable manifest, tables that a crash has left behind cannot be distinguished from
   * current ones. Deleted keys can then reappear, and merge operands can be applied twice. The
   * returned list reports this case.
   *
   * @param corrupt the directory of the corrupted store, which must not be open
   * @param target a directory without a store. If the repair does not finish, it cannot be opened;
   *     delete it
   * @param options the options with which the store was used
   * @return a description of each corruption. Empty if everything could be read
   * @throws io.ashlar.storage.log.StorageException if there is nothing to save, or the new store
   *     cannot be written
   */
  public static List<String> repair(Path corrupt, Path target, LsmOptions options) {
    List<String> corruption = new ArrayList<>();
    new Repair(corrupt, options, corruption::add).into(target);
    return List.copyOf(corruption);
  }

  // Writing

  /**
   * Sets the value of a key.
   *
   * @param key at most {@link WriteBatch#MAX_KEY_BYTES} bytes, may be empty; copied
   * @param value may be empty; copied
   * @throws IllegalArgumentException if the key or the value is too long, or the comparator rejects
   *     the key
   */
  public void put(byte[] key, byte[] value) {
    writeAndRecycle(batch().put(key, value));
  }

  /**
   * Sets the value of a key with a time to live. After it expires, the key has no value. An earlier
   * value does not reappear.
   *
   * @param key at most {@link WriteBatch#MAX_KEY_BYTES} bytes, may be empty; copied
   * @param value may be empty; copied
   * @param timeToLive the positive duration after which the value expires, with a precision of
   *     milliseconds
   * @throws IllegalArgumentException if the time to live is not positive, the key or the value is
   *     too long, or the comparator rejects the key
   */
  public void put(byte[] key, byte[] value, Duration timeToLive) {
    long until = expiryMillisAfter(timeToLive);
    writeAndRecycle(batch().put(key, value, until));
  }

  long expiryMillisAfter(Duration timeToLive) {
    if (timeToLive.isZero() || timeToLive.isNegative()) {
      throw new IllegalArgumentException("timeToLive=" + timeToLive + ", must be > 0");
    }
    return saturatedSum(engine.clock.millis(), timeToLive);
  }

  private static long saturatedSum(long millis, Duration duration) {
    try {
      return Math.addExact(millis, duration.toMillis());
    } catch (ArithmeticException overflow) {
      return Long.MAX_VALUE;
    }
  }

  /**
   * Removes a key and its value. Does nothing if the key does not exist.
   *
   * @param key the key
   * @throws IllegalArgumentException if the key is too long or the comparator rejects it
   */
  public void delete(byte[] key) {
    writeAndRecycle(batch().delete(key));
  }

  /**
   * Removes all keys in a range, at a cost that does not depend on their number.
   *
   * @param from the first key to remove
   * @param to the end of the range, exclusive, or null for all keys from {@code from} on. If it is
   *     not greater than {@code from}, the range is empty
   * @throws IllegalArgumentException if a bound is longer than {@link WriteBatch#MAX_KEY_BYTES}
   */
  public void deleteRange(byte[] from, byte @Nullable [] to) {
    if (to == null) {
      deleteFrom(from.clone());
      return;
    }
    WriteBatch batch = batch();
    if (compare(from, to) < 0) { // An empty range needs no log record.
      batch.deleteRange(from, to);
    }
    writeAndRecycle(batch);
  }

  /**
   * Removes all keys from {@code from} onward. A range tombstone needs an exclusive end, so this
   * deletes the range up to the store's last key, and then that key.
   */
  private void deleteFrom(byte[] from) {
    WriteBatch batch = new WriteBatch().delete(from);
    BooleanSupplier upToTheLastKey =
        () -> {
          byte[] last = engine.reads.greatestKey(); // No write can add a greater one meanwhile.
          if (last == null || compare(last, from) < 0) {
            return false;
          }
          batch.clear();
          batch.deleteRange(from, last).delete(last);
          return true;
        };
    engine.writeSide().write(batch, writeOptions, upToTheLastKey);
  }

  /**
   * Removes all keys with a prefix, at a cost that does not depend on their number. Requires the
   * default comparator, which sorts such keys next to each other.
   *
   * @param prefix the first bytes of the keys. If it is empty, all keys are removed
   * @throws IllegalArgumentException if the store has another comparator, or the prefix is longer
   *     than a key may be
   */
  public void deletePrefix(byte[] prefix) {
    engine.reads.requireBytewiseOrder("a prefix");
    deleteRange(prefix, ReadOptions.ofDefaults().prefix(prefix).upperBound());
  }

  /**
   * Adds an operand to the value of a key, without reading the value. The store's {@link
   * io.ashlar.storage.lsm.spi.MergeOperator} applies it later. Operands do not expire. If the value
   * that an operand applies to expires, the operand remains and is applied as if there had been no
   * value.
   *
   * @param key the key
   * @param operand an operand that the merge operator understands
   * @throws IllegalArgumentException if the store was opened without a merge operator, the key or
   *     the operand is too long, or the comparator rejects the key
   */
  public void merge(byte[] key, byte[] operand) {
    writeAndRecycle(batch().merge(key, operand));
  }

  /** Returns an empty batch for {@link #writeAndRecycle}. */
  WriteBatch batch() {
    WriteBatch spare = batches.take();
    return spare == null ? new WriteBatch() : spare;
  }

  void writeAndRecycle(WriteBatch batch) {
    write(batch);
    if (batch.sizeBytes() <= SPARE_BATCH_BYTES) {
      batch.clear();
      batches.give(batch);
    }
  }

  /**
   * Applies all changes of a batch atomically.
   *
   * @param batch the changes, which must not be modified until this method returns
   * @throws IllegalArgumentException if the batch changes a view of another store, has a key that
   *     the comparator rejects, or has operands although the store has no merge operator
   */
  public void write(WriteBatch batch) {
    write(batch, writeOptions);
  }

  /**
   * Applies all changes of a batch atomically. An empty batch with {@link Durability#SYNC} makes
   * earlier writes survive a power loss.
   *
   * @param batch the changes, which must not be modified until this method returns
   * @param options the options for this write
   * @throws WriteStallException if the write would have to wait longer than its options allow.
   *     Nothing was changed
   * @throws io.ashlar.storage.log.StorageException if the write fails. If it may have been applied
   *     without the requested durability, the store is read-only from then on
   * @throws IllegalArgumentException if the batch changes a view of another store, has a key that
   *     the comparator rejects, or has operands although the store has no merge operator
   */
  public void write(WriteBatch batch, WriteOptions options) {
    WriteSide writeSide = engine.writeSide();
    requireApplicable(batch);
    writeSide.write(batch, options);
  }

  private void requireApplicable(WriteBatch batch) {
    batch.requireViewsOf(this);
    if (batch.merges() && engine.options.mergeOperator == null) {
      throw new IllegalArgumentException("the store was opened without a merge operator");
    }
  }

  // Conditional writes

  /**
   * Applies all changes of a batch atomically, unless one of the given keys has changed since a
   * snapshot. Use this method for optimistic concurrency control: read from a snapshot, compute the
   * changes, and retry with a new snapshot if it returns false. As in any batch, a put replaces the
   * whole entry, including its expiry.
   *
   * @param batch the changes, which must not be modified until this method returns
   * @param since a snapshot of this store
   * @param keys the keys whose values the changes depend on. A key has changed if it was written or
   *     deleted, even if its value is the same again. An expired value does not count as a change,
   *     and a key that was inserted and deleted again since the snapshot may go undetected
   * @return false if a key has changed, and nothing was written
   * @throws IllegalArgumentException if the snapshot belongs to another store, or {@link
   *     #write(WriteBatch)} would reject the batch
   * @throws IllegalStateException if the snapshot is closed
   */
  public boolean writeIfUnchanged(WriteBatch batch, Snapshot since, List<byte[]> keys) {
    long sequence = since.sequence(engine.reads);
    requireApplicable(batch);
    return engine
        .writeSide()
        .write(
            batch,
            writeOptions,
            () -> keys.stream().noneMatch(key -> engine.reads.hasChanged(key, sequence)));
  }

  /**
   * Sets the value of a key if it has none. Either way, the key's value has the store's durability
   * when this method returns.
   *
   * @param key the key
   * @param value the value
   * @return whether the value was set
   * @throws IllegalArgumentException if the key or the value is too long, or the comparator rejects
   *     the key
   */
  public boolean putIfAbsent(byte[] key, byte[] value) {
    return writeIfAbsent(new WriteBatch().put(key, value), key);
  }

  boolean writeIfAbsent(WriteBatch batch, byte[] key) {
    if (!contains(this, key)
        && engine.writeSide().write(batch, writeOptions, () -> !contains(this, key))) {
      return true;
    }
    engine.syncVisibleWrites(); // The caller relies on the value that another thread has written.
    return false;
  }

  /** Returns whether a key has a value, without copying it. */
  static boolean contains(LsmView view, byte[] key) {
    return view.get(key, NOTHING) >= 0;
  }

  /** Atomically writes a batch if a key has exactly the expected bytes. */
  boolean writeIfEquals(WriteBatch batch, byte[] key, byte[] expected) {
    return engine.writeSide().write(batch, writeOptions, () -> Arrays.equals(get(key), expected));
  }

  /**
   * Atomically computes a new value for a key from its current value. If the current value expires,
   * the new one expires at the same time. A value with {@linkplain #merge operands} counts as one
   * that does not expire. In contrast, {@code put} and {@link #writeIfUnchanged} replace the whole
   * entry, including its expiry.
   *
   * <p>The update is optimistic, and takes no lock. A slow function can therefore lose to quicker
   * writes of the same key, and be called again for as long as those continue.
   *
   * @param key the key
   * @param function receives the current value, or null if there is none, and returns the new one,
   *     or null to delete the key. If another thread changes the key at the same time, it is called
   *     again
   * @return the new value, or null if the key was deleted
   * @throws IllegalArgumentException if the key or the new value is too long, or the comparator
   *     rejects the key
   */
  public byte @Nullable [] update(
      byte[] key, Function<byte @Nullable [], byte @Nullable []> function) {
    return update(key, function, /* codecs= */ null);
  }

  /** Updates a raw key, or a key of the view that uses some codecs. */
  byte @Nullable [] update(
      byte[] key,
      Function<byte @Nullable [], byte @Nullable []> function,
      @Nullable CodecUse codecs) {
    while (true) {
      try (Snapshot current = snapshot()) {
        Reads.ExpiringValue old = engine.reads.getWithExpiry(key, current.sequence(engine.reads));
        byte[] value = function.apply(old.value());
        WriteBatch batch = new WriteBatch();
        if (value == null) {
          batch.delete(key);
        } else if (old.expiryMillis() == Long.MAX_VALUE) {
          batch.put(key, value);
        } else {
          batch.put(key, value, old.expiryMillis());
        }
        if (value != null && codecs != null) {
          batch.writtenWith(codecs);
        }
        if (writeIfUnchanged(batch, current, List.of(key))) {
          return value;
        }
      }
    }
  }

  /**
   * Returns a named view with typed keys and values. Views with different names have separate key
   * spaces.
   *
   * @param name 1 to 254 bytes in UTF-8. It is stored with each key, so prefer a short one
   * @param keys converts keys. The unsigned order of its bytes is the order of the view
   * @param values converts values
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @return a view, which need not be closed
   * @throws IllegalArgumentException if the name is empty or too long, if {@linkplain StorageCodec
   *     other codecs} have written the view's entries, if the key codec is {@link
   *     StorageCodec#recordValues}, or if the store has a custom comparator, which would neither
   *     keep the keys of a view together nor sort them as their codec does
   */
  public <K, V> TypedStore<K, V> typed(String name, StorageCodec<K> keys, StorageCodec<V> values) {
    engine.reads.requireBytewiseOrder("a typed view");
    KeySpace<K, V> space =
        new KeySpace<>(name, keys, values, engine.options.prefixRule, engine.notes);
    keyCodecs.require(name, keys, () -> space.firstKey(this));
    engine.notes.requireReadable(space.codecs, Reads.NOW);
    return new TypedStore<>(this, space, engine.notes);
  }

  /** Returns the sequence number of a snapshot, which must be open and belong to this store. */
  long sequenceOf(Snapshot snapshot) {
    return snapshot.sequence(engine.reads);
  }

  // Reading

  @Override
  public byte @Nullable [] get(byte[] key) {
    return engine.reads.get(key, Reads.NOW);
  }

  @Override
  public int get(byte[] key, byte[] target) {
    return engine.reads.get(key, target, Reads.NOW);
  }

  @Override
  public <R> @Nullable R get(byte[] key, ValueReader<R> reader) {
    return engine.reads.get(key, reader, Reads.NOW);
  }

  @Override
  public List<byte @Nullable []> getAll(List<byte[]> keys) {
    return engine.reads.getAll(keys, Reads.NOW);
  }

  @Override
  public LsmIterator iterator(ReadOptions options) {
    return engine.reads.iterator(options, Reads.NOW);
  }

  /**
   * Creates a snapshot: a view of the store as it is now, which later writes do not change.
   *
   * @return the snapshot, which must be closed
   */
  public Snapshot snapshot() {
    engine.tree.requireOpen();
    long sequence = engine.snapshots.add(engine.publication::visible);
    return new Snapshot(engine.reads, engine.snapshots, sequence);
  }

  // Maintenance

  /**
   * Flushes all memtables to a table, and waits until that is done. Writes that go through the log
   * do not need a flush to be durable, but writes with {@link Durability#NONE} are only in memory
   * until they are flushed.
   */
  public void flush() {
    engine.writeSide().flush();
  }

  /**
   * Compacts a key range into the last level, and waits until that is done. Afterwards overwritten,
   * deleted and expired data in the range takes no more space, unless a snapshot needs it. This
   * method also frees the unused files of the log, although its current file can keep its size.
   *
   * @param from the first key, inclusive
   * @param to the last key, inclusive. If it is less than {@code from}, the method does nothing
   * @throws io.ashlar.storage.log.CorruptionException if a table in the range is corrupted. The
   *     table is left as it is, and the store remains usable
   */
  public void compactRange(byte[] from, byte[] to) {
    WriteSide writeSide = engine.writeSide();
    if (compare(from, to) <= 0) {
      writeSide.compact(KeyRange.closed(from.clone(), to.clone()));
    }
  }

  private int compare(byte[] a, byte[] b) {
    return engine.options.comparator.compare(a, 0, a.length, b, 0, b.length);
  }

  /**
   * Compacts the whole store into the last level, and waits until that is done. Temporarily needs
   * as much additional disk space as the store takes. If the disk lacks that space, it compacts a
   * few tables at a time instead, which takes longer.
   *
   * @throws io.ashlar.storage.log.CorruptionException if a table is corrupted. The table is left as
   *     it is, and the store remains usable
   */
  public void compact() {
    engine.writeSide().compact(null);
  }

  /**
   * Creates a copy of the store as it is now, which can be opened as a separate store. On the same
   * file system, tables are hard-linked instead of copied. The backup then takes only moments, and
   * needs space only for what either store changes later. Other threads can write meanwhile.
   *
   * <p>A linked table is one file, so its corruption affects both stores. Only a backup on another
   * disk protects against that.
   *
   * @param target a directory without files of a store. It is created if it does not exist. Other
   *     files in it, such as {@code lost+found}, are left alone
   * @throws io.ashlar.storage.log.StorageException if the directory has files of a store, or the
   *     copy cannot be written
   */
  public void backup(Path target) {
    engine.writeSide().flushUsingReserve();
    engine.tree.backup(engine.directory, target);
  }

  /**
   * Reads all tables and verifies their checksums.
   *
   * @throws io.ashlar.storage.log.CorruptionException at the first corruption
   */
  public void verify() {
    TableSet tables = engine.tree.retainTables();
    try {
      tables.all().forEach(table -> table.reader.verify());
    } finally {
      tables.release();
    }
  }

  /**
   * Estimates the size of a key range from the indexes of the tables and a sample of the memtables,
   * without reading it.
   *
   * @param from the first key, inclusive
   * @param to the end of the range, exclusive, or null for no upper bound
   * @return a rough estimate. It includes overwritten and deleted entries that still take space.
   *     Entries that have not been flushed count with their uncompressed size
   */
  public RangeEstimate estimate(byte[] from, byte @Nullable [] to) {
    return engine.reads.estimate(from, to);
  }

  /**
   * Returns the name of the store in metrics.
   *
   * @return the name that was set, or else the name of the store's directory
   */
  public String name() {
    String name = engine.options.name;
    Path directory = engine.directory.path().toAbsolutePath();
    return name != null
        ? name
        : String.valueOf(Objects.requireNonNullElse(directory.getFileName(), directory));
  }

  /**
   * Returns statistics about the store.
   *
   * @return the current statistics, whose values may come from slightly different moments.
   *     Collecting them costs more than a read, and the first call after opening may read a few
   *     blocks of each table
   */
  public LsmStats stats() {
    return engine.stats();
  }

  /**
   * Closes the store and makes all writes durable, whatever their {@link Durability}. Waits for
   * flushes and compactions in progress, but no longer than {@link LsmOptionsBuilder#closeTimeout}
   * in each of three steps: for the flush of unlogged writes, for background work, and for the
   * background threads to end. If its first write was in the last ten seconds, a store without an
   * executor may also spend up to two seconds on freeing dead data. Reads and iterators in progress
   * either complete normally or throw {@link IllegalStateException}. Idempotent.
   *
   * @throws io.ashlar.storage.log.StorageException if some writes may not be durable. The store is
   *     closed nevertheless
   */
  @Override
  public void close() {
    try {
      engine.close();
    } finally {
      closed.complete(true);
    }
  }

  /** Runs an action when this store has been closed. */
  void onClose(Runnable action) {
    CompletableFuture<?> _ = closed.thenRun(action);
  }

  @Override
  public String toString() {
    return "LsmStore[" + engine.directory + "]";
  }
}
