package io.ashlar.benchmarks.suites.lsm;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.CompressionType;
import org.rocksdb.FlushOptions;
import org.rocksdb.HyperClockCache;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * RocksDB through JNI with the settings of an experienced user: a cache without locks, filters and
 * indexes always in memory and not in the cache, reused options and batches, and values read into
 * existing arrays. The log files of synced writes are recycled, so that an fsync need not write a
 * new file length.
 */
public final class RocksDbStore implements MeasuredStore {
  private static final int RECYCLED_LOGS = 4;
  private static final List<String> WORK =
      List.of(
          "rocksdb.mem-table-flush-pending",
          "rocksdb.num-running-flushes",
          "rocksdb.compaction-pending",
          "rocksdb.num-running-compactions");

  static {
    RocksDB.loadLibrary();
  }

  private final Deque<AutoCloseable> natives = new ArrayDeque<>();
  private final WriteOptions writing = keep(new WriteOptions());
  private final ReadOptions reading = keep(new ReadOptions());
  private final WriteBatch batch = keep(new WriteBatch());
  private @Nullable RocksDB opened; // set once, before threads share the adapter

  private <T extends AutoCloseable> T keep(T nativeObject) {
    natives.push(nativeObject);
    return nativeObject;
  }

  @Override
  public void open(Path folder, Settings settings) {
    writing.setSync(settings.sync());
    BlockBasedTableConfig table =
        new BlockBasedTableConfig()
            .setBlockCache(keep(new HyperClockCache(CACHE_BYTES, 0, -1, false)))
            .setFilterPolicy(keep(new BloomFilter(FILTER_BITS)));
    Options options =
        keep(new Options())
            .setCreateIfMissing(true)
            .setWriteBufferSize(settings.tableBytes())
            .setMaxWriteBufferNumber(MEMTABLES)
            .setTargetFileSizeBase(settings.tableBytes())
            .setMaxBytesForLevelBase(BASE_LEVEL_TABLES * settings.tableBytes())
            .setCompressionType(CompressionType.LZ4_COMPRESSION)
            .setRecycleLogFileNum(settings.sync() ? RECYCLED_LOGS : 0)
            .setStatsDumpPeriodSec(0)
            .setTableFormatConfig(table);
    if (settings.ownOrder()) {
      options.setComparator(keep(new NewestFirst.OfRocksDb(keep(NewestFirst.OfRocksDb.options()))));
    }
    opened = call(() -> RocksDB.open(options, folder.toString()));
  }

  /** Returns the store itself. */
  RocksDB store() {
    return Objects.requireNonNull(opened, "not open");
  }

  @Override
  public void put(byte[] key, byte[] value) {
    try {
      store().put(writing, key, value);
    } catch (RocksDBException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void putAll(byte[][] keys, byte[][] values) {
    try {
      batch.clear();
      for (int i = 0; i < keys.length; i++) {
        batch.put(keys[i], values[i]);
      }
      store().write(writing, batch);
    } catch (RocksDBException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void delete(byte[] key) {
    try {
      store().delete(writing, key);
    } catch (RocksDBException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public int get(byte[] key, byte[] target) {
    try {
      return store().get(reading, key, target);
    } catch (RocksDBException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public int getAll(List<byte[]> keys) {
    int present = 0;
    for (byte[] value : call(() -> store().multiGetAsList(reading, keys))) {
      present += value == null ? 0 : 1;
    }
    return present;
  }

  @Override
  public Walk walk() {
    return new Steps(store().newIterator(reading));
  }

  @Override
  public void settle() {
    try (FlushOptions waiting = new FlushOptions().setWaitForFlush(true)) {
      store().flush(waiting);
      while (isWorking()) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
      }
    } catch (RocksDBException e) {
      throw new IllegalStateException(e);
    }
  }

  private boolean isWorking() throws RocksDBException {
    for (String property : WORK) {
      if (store().getLongProperty(property) > 0) {
        return true;
      }
    }
    return false;
  }

  @Override
  public double tableBytesWritten() {
    Map<String, String> figures = call(() -> store().getMapProperty("rocksdb.cfstats"));
    return Double.parseDouble(
            Objects.requireNonNull(figures.get("compaction.Sum.WriteGB"), "no WriteGB"))
        * (1 << 30);
  }

  @Override
  public double tableBytes() {
    return call(() -> store().getLongProperty("rocksdb.live-sst-files-size"));
  }

  @Override
  public void compactAll() {
    try (CompactRangeOptions all =
        new CompactRangeOptions().setBottommostLevelCompaction(BottommostLevelCompaction.kForce)) {
      store().compactRange(store().getDefaultColumnFamily(), null, null, all);
    } catch (RocksDBException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    store().close();
    while (!natives.isEmpty()) {
      AutoCloseable next = natives.pop();
      call(() -> {
        next.close();
        return next;
      });
    }
  }

  private interface Call<T> {
    T run() throws Exception;
  }

  private static <T> T call(Call<T> call) {
    try {
      return call.run();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  private record Steps(RocksIterator iterator) implements Walk {
    @Override
    public int copy(byte[] from, int limit, Reader reader) {
      int count = 0;
      for (iterator.seek(from); count < limit && iterator.isValid(); iterator.next()) {
        reader.read(iterator.key(), iterator.value());
        count++;
      }
      return count;
    }

    @Override
    public int copyInto(byte[] from, int limit, byte[] key, byte[] value) {
      int count = 0;
      for (iterator.seek(from); count < limit && iterator.isValid(); iterator.next()) {
        iterator.key(key);
        iterator.value(value);
        count++;
      }
      return count;
    }

    @Override
    public void close() {
      iterator.close();
    }
  }
}
