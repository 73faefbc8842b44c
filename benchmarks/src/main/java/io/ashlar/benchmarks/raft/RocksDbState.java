package io.ashlar.benchmarks.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Checkpoint;
import org.rocksdb.CompressionType;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * {@link Workload#STORE} on RocksDB, as SOFAJRaft's own RheaKV does it: all commands that are
 * applied together share a write batch, and a snapshot is a checkpoint. It has LZ4 and Bloom
 * filters, as Ashlar does by default, and four of its default memtables of 64 MiB.
 */
final class RocksDbState implements AutoCloseable {
  static {
    RocksDB.loadLibrary();
  }

  private static final int MEMTABLES = 4;

  private final BloomFilter filter = new BloomFilter(10);
  private final Options options = new Options();
  private final WriteOptions writes = new WriteOptions().setDisableWAL(true);
  private final WriteBatch batch = new WriteBatch();
  private final Path directory;
  private volatile RocksDB store;

  RocksDbState(Path directory) throws RocksDBException {
    this.directory = directory;
    options
        .setCreateIfMissing(true)
        .setMaxWriteBufferNumber(MEMTABLES)
        .setCompressionType(CompressionType.LZ4_COMPRESSION)
        .setTableFormatConfig(new BlockBasedTableConfig().setFilterPolicy(filter));
    store = RocksDB.open(options, directory.toString());
  }

  /** Adds a put to the next {@link #write}. */
  void add(ByteBuffer command) throws RocksDBException {
    byte[] key = new byte[Workload.KEY_BYTES];
    byte[] value = new byte[command.remaining() - key.length];
    command.duplicate().get(key).get(value);
    batch.put(key, value);
  }

  void write() throws RocksDBException {
    store.write(writes, batch);
    batch.clear();
  }

  byte @Nullable [] get(byte[] key) throws RocksDBException {
    return store.get(key);
  }

  /** Flushes the memtables, and links all tables into a new directory. */
  void checkpoint(Path target) throws RocksDBException {
    try (Checkpoint checkpoint = Checkpoint.create(store)) {
      checkpoint.createCheckpoint(target.toString());
    }
  }

  /** Replaces the store with a checkpoint. */
  void restore(Path checkpoint) throws RocksDBException, IOException {
    store.close();
    RocksDB.destroyDB(directory.toString(), options);
    Files.createDirectories(directory);
    try (Stream<Path> files = Files.list(checkpoint)) {
      for (Path file : files.toList()) {
        Path copy = directory.resolve(file.getFileName());
        if (file.toString().endsWith(".sst")) {
          Files.createLink(copy, file);
        } else {
          Files.copy(file, copy);
        }
      }
    }
    store = RocksDB.open(options, directory.toString());
  }

  @Override
  public void close() {
    try (filter;
        options;
        writes;
        batch) {
      store.close();
    }
  }
}
