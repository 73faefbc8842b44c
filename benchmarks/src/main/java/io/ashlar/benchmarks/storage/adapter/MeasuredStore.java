package io.ashlar.benchmarks.storage.adapter;

import io.ashlar.benchmarks.storage.adapter.SqliteStore.Synchronous;
import io.ashlar.benchmarks.storage.adapter.SqliteStore.Table;
import java.nio.file.Path;

/**
 * An embedded key-value store. Each library has a class of its own, so that a fork loads no other
 * library, and each copies entries into existing arrays if it can.
 */
public interface MeasuredStore extends AutoCloseable {
  int KEY_BYTES = 16;
  int VALUE_BYTES = 100;

  /** The value length in write-only benchmarks. Readers expect {@link #VALUE_BYTES}. */
  int LARGE_VALUE_BYTES = 1_000;

  /** The length of a value that spans many pages. */
  int FILE_BYTES = 100_000;

  /** LMDB for Java writes the addresses of its pages into buffers of the JDK. */
  String OPEN_NIO = "--add-opens=java.base/java.nio=ALL-UNNAMED";

  String EXPORT_CHANNELS = "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED";

  /** LMDB, RocksDB and SQLite are native libraries. */
  String NATIVE_ACCESS = "--enable-native-access=ALL-UNNAMED";

  /**
   * Opens a store in an empty folder.
   *
   * @param sync whether a commit waits for an fsync, or only for the operating system. MVStore
   *     waits for neither
   * @param memoryBytes the limit of its caches and write buffers
   */
  static MeasuredStore open(String library, Path folder, boolean sync, long memoryBytes)
      throws Exception {
    Synchronous fullOrOff = sync ? Synchronous.FULL : Synchronous.OFF;
    Synchronous fullOrNormal = sync ? Synchronous.FULL : Synchronous.NORMAL;
    return switch (library) {
      case "btree" -> new AshlarBTreeStore(folder, sync, memoryBytes);
      case "two-trees" -> new TwoTreeStore(folder, sync, memoryBytes);
      case "locked" -> new LockedStore(new AshlarBTreeStore(folder, sync, memoryBytes));
      case "lsm" -> new AshlarLsmStore(folder, sync, memoryBytes);
      case "lsm-typed" -> new TypedLsmStore(folder, sync, memoryBytes);
      case "je" -> new BerkeleyDbStore(folder, sync, memoryBytes);
      case "lmdb" -> new LmdbStore(folder, sync);
      case "sqlite" -> new SqliteStore(folder, fullOrOff, memoryBytes, Table.CLUSTERED);
      case "sqlite-rowid" -> new SqliteStore(folder, fullOrOff, memoryBytes, Table.ROWID);
      case "sqlite-normal" -> new SqliteStore(folder, fullOrNormal, memoryBytes, Table.ROWID);
      case "xodus" -> new XodusStore(folder, sync, memoryBytes);
      case "mvstore" -> new MvMapStore(folder, memoryBytes);
      case "mvstore-tx" -> new MvTransactionStore(folder, memoryBytes);
      case "rocksdb" -> new RocksDbStore(folder, sync, memoryBytes, RocksDbStore.Kind.PLAIN);
      case "rocksdb-tx" ->
          new RocksDbStore(folder, sync, memoryBytes, RocksDbStore.Kind.OPTIMISTIC);
      case "fsync" -> new PlainFile(folder);
      default -> throw new IllegalArgumentException("unknown library: " + library);
    };
  }

  /** Writes entries atomically. Thread-safe. */
  void commit(byte[][] keys, byte[][] values) throws Exception;

  /** Returns a reader for one thread, which is a read transaction if the store has those. */
  Reader reader() throws Exception;

  /** Flushes the memtables, if there are any, and waits for the compactions that follow. */
  default void settle() throws Exception {}

  @Override
  void close();

  /** Copies entries out of the store. A result is valid until the next call. */
  interface Reader extends AutoCloseable {
    /** Returns the value of a key that exists. */
    byte[] get(byte[] key) throws Exception;

    /**
     * Copies {@code count} entries, which must exist, starting at a key. Returns the last value.
     */
    byte[] scan(byte[] from, int count) throws Exception;

    @Override
    void close();
  }
}
