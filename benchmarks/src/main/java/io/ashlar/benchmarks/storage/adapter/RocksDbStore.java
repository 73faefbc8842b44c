package io.ashlar.benchmarks.storage.adapter;

import static java.util.Objects.requireNonNull;

import java.io.Reader;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.FlushOptions;
import org.rocksdb.HyperClockCache;
import org.rocksdb.OptimisticTransactionDB;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Transaction;
import org.rocksdb.UInt64AddOperator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * RocksDB as an experienced user configures it: with LZ4, Bloom filters and a lock-free cache. Its
 * memtables are as large as Ashlar's. Synced logs are recycled, so that an fsync need not write a
 * new file length.
 */
final class RocksDbStore implements VersionedStore {
  /** Only a store with transactions can {@link #update} a key. */
  enum Kind {
    PLAIN,
    OPTIMISTIC
  }

  private static final int MEMTABLES = 4;
  private static final List<String> BACKGROUND_WORK =
      List.of(
          "rocksdb.num-running-flushes",
          "rocksdb.compaction-pending",
          "rocksdb.num-running-compactions");

  static {
    RocksDB.loadLibrary();
  }

  private final BloomFilter filter = new BloomFilter(10);
  private final WriteOptions writes = new WriteOptions();
  private final ReadOptions reads = new ReadOptions();
  private final UInt64AddOperator sum = new UInt64AddOperator();
  private final Options options = new Options();
  private final HyperClockCache cache;
  private final RocksDB store;
  private @Nullable Snapshot snapshot;

  RocksDbStore(Path folder, boolean sync, long memoryBytes, Kind kind) throws RocksDBException {
    long memtableBytes = memoryBytes / 16;
    // One memtable fills while another is flushed. The others are only a reserve for bursts, so the
    // block cache gets all memory except for two memtables.
    cache = new HyperClockCache(memoryBytes - 2 * memtableBytes, 0, -1, false);
    writes.setSync(sync);
    options
        .setCreateIfMissing(true)
        .setMergeOperator(sum)
        .setWriteBufferSize(memtableBytes)
        .setMaxWriteBufferNumber(MEMTABLES)
        .setTargetFileSizeBase(memtableBytes)
        .setMaxBytesForLevelBase(MEMTABLES * memtableBytes)
        .setCompressionType(CompressionType.LZ4_COMPRESSION)
        .setRecycleLogFileNum(sync ? MEMTABLES : 0)
        .setTableFormatConfig(
            new BlockBasedTableConfig().setBlockCache(cache).setFilterPolicy(filter));
    store =
        kind == Kind.PLAIN
            ? RocksDB.open(options, folder.toString())
            : OptimisticTransactionDB.open(options, folder.toString());
  }

  @Override
  public void commit(byte[][] keys, byte[][] values) throws RocksDBException {
    if (keys.length == 1) {
      store.put(writes, keys[0], values[0]);
      return;
    }
    try (WriteBatch batch = new WriteBatch()) {
      for (int i = 0; i < keys.length; i++) {
        batch.put(keys[i], values[i]);
      }
      store.write(writes, batch);
    }
  }

  @Override
  public void put(byte[] key, byte[] value) throws RocksDBException {
    store.put(writes, key, value);
  }

  @Override
  public void delete(byte[] key) throws RocksDBException {
    store.delete(writes, key);
  }

  @Override
  public void deleteRange(byte[] from, byte[] to) throws RocksDBException {
    store.deleteRange(writes, from, to);
  }

  @Override
  public byte[] get(byte[] key) throws RocksDBException {
    return requireNonNull(store.get(key));
  }

  @Override
  public void scan(byte[] from, int count, BiConsumer<byte[], byte[]> entries) {
    try (RocksIterator iterator = store.newIterator()) {
      iterator.seek(from);
      for (int i = 0; i < count && iterator.isValid(); i++, iterator.next()) {
        entries.accept(iterator.key(), iterator.value());
      }
    }
  }

  @Override
  public int scanBackward(byte[] to) {
    int count = 0;
    try (Slice bound = new Slice(to);
        ReadOptions range = new ReadOptions();
        RocksIterator iterator = store.newIterator(range.setIterateUpperBound(bound))) {
      for (iterator.seekToLast(); iterator.isValid(); iterator.prev()) {
        count += iterator.key().length + iterator.value().length > 0 ? 1 : 0;
      }
    }
    return count;
  }

  @Override
  public void takeSnapshot() {
    snapshot = store.getSnapshot();
  }

  @Override
  public int scanSnapshot(byte[] to) {
    int count = 0;
    try (Slice bound = new Slice(to);
        ReadOptions range = new ReadOptions();
        RocksIterator iterator =
            store.newIterator(range.setSnapshot(snapshot).setIterateUpperBound(bound))) {
      for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
        count += iterator.key().length + iterator.value().length > 0 ? 1 : 0;
      }
    }
    return count;
  }

  @Override
  public void merge(byte[] key, byte[] amount) throws RocksDBException {
    store.merge(writes, key, amount);
  }

  @Override
  public void update(byte[] key, byte[] amount) throws RocksDBException {
    try (Transaction transaction = ((OptimisticTransactionDB) store).beginTransaction(writes)) {
      byte[] counter = transaction.getForUpdate(reads, key, /* exclusive= */ true);
      transaction.put(key, VersionedStore.sum(counter, amount));
      transaction.commit();
    }
  }

  @Override
  public Reader reader() {
    return new Reader() {
      private final byte[] value = new byte[VALUE_BYTES];

      // Opened by the first scan, because a get does not need it.
      private @Nullable RocksIterator iterator;

      @Override
      public byte[] get(byte[] key) throws RocksDBException {
        store.get(key, value);
        return value;
      }

      @Override
      public byte[] scan(byte[] from, int count) {
        if (iterator == null) {
          iterator = store.newIterator();
        }
        byte[] key = new byte[KEY_BYTES];
        iterator.seek(from);
        for (int i = 0; i < count; i++, iterator.next()) {
          iterator.key(key);
          iterator.value(value);
        }
        return value;
      }

      @Override
      public void close() {
        if (iterator != null) {
          iterator.close();
        }
      }
    };
  }

  @Override
  public void settle() throws RocksDBException, InterruptedException {
    try (FlushOptions flush = new FlushOptions()) {
      store.flush(flush.setWaitForFlush(true));
    }
    while (hasBackgroundWork()) {
      Thread.sleep(5);
    }
  }

  private boolean hasBackgroundWork() throws RocksDBException {
    for (String property : BACKGROUND_WORK) {
      if (store.getLongProperty(property) > 0) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void close() {
    store.releaseSnapshot(snapshot);
    store.close();
    reads.close();
    sum.close();
    options.close();
    writes.close();
    cache.close();
    filter.close();
  }
}
