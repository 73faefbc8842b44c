package io.ashlar.benchmarks.storage;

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
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * RocksDB as an experienced user configures it: with LZ4, Bloom filters and a lock-free cache. Its
 * memtables are as large as Ashlar's. Synced logs are recycled, so that an fsync need not write a
 * new file length.
 */
final class RocksDbStore implements DeletingStore {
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
  private final Options options = new Options();
  private final HyperClockCache cache;
  private final RocksDB store;

  RocksDbStore(Path folder, boolean sync, long memoryBytes) throws RocksDBException {
    long memtableBytes = memoryBytes / 16;
    // One memtable fills while another is flushed. The others are only a reserve for bursts, so the
    // block cache gets all memory except for two memtables.
    cache = new HyperClockCache(memoryBytes - 2 * memtableBytes, 0, -1, false);
    writes.setSync(sync);
    options
        .setCreateIfMissing(true)
        .setWriteBufferSize(memtableBytes)
        .setMaxWriteBufferNumber(MEMTABLES)
        .setTargetFileSizeBase(memtableBytes)
        .setMaxBytesForLevelBase(MEMTABLES * memtableBytes)
        .setCompressionType(CompressionType.LZ4_COMPRESSION)
        .setRecycleLogFileNum(sync ? MEMTABLES : 0)
        .setTableFormatConfig(
            new BlockBasedTableConfig().setBlockCache(cache).setFilterPolicy(filter));
    store = RocksDB.open(options, folder.toString());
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
    store.close();
    options.close();
    writes.close();
    cache.close();
    filter.close();
  }
}
