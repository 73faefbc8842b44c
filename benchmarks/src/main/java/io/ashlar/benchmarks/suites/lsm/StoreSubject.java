package io.ashlar.benchmarks.suites.lsm;

import io.ashlar.benchmarks.harness.fork.Adapters;
import java.nio.file.Path;
import java.util.List;

/**
 * The operations of a store under measurement. Each system has one final class, so that a fork sees
 * one receiver type, and uses the fastest method that it has for each operation.
 */
public interface StoreSubject extends AutoCloseable {
  /** Usual size of a memtable and of a table. */
  long TABLE_BYTES = 4L << 20;

  /** Maximum number of memtables. */
  int MEMTABLES = 4;

  /**
   * Number of tables in the first level that is one sorted run. Each further level is ten times as
   * large.
   */
  int BASE_LEVEL_TABLES = 4;

  /** Capacity of the block cache, larger than the blocks of all entries. */
  long CACHE_BYTES = 256L << 20;

  /** The memory of a store: its block cache and its usual memtables. */
  long MEMORY_BYTES = CACHE_BYTES + MEMTABLES * TABLE_BYTES;

  /** Bits per key in Bloom filters. */
  int FILTER_BITS = 10;

  /**
   * The settings that differ between cases.
   *
   * @param sync whether a write is fsynced to disk before it returns, or only passed to the
   *     operating system
   * @param ownOrder whether keys have the order of {@link NewestFirst} instead of that of their
   *     bytes
   * @param tableBytes size of a memtable and of a table
   */
  record Settings(boolean sync, boolean ownOrder, long tableBytes) {
    /** Writes are passed to the operating system; keys are ordered by their bytes. */
    static final Settings PLAIN = new Settings(false, false);

    Settings(boolean sync, boolean ownOrder) {
      this(sync, ownOrder, TABLE_BYTES);
    }
  }

  /** Opens the store in a folder, which may be empty. Called once, before all other methods. */
  void open(Path folder, Settings settings);

  /** Sets the value of a key. May be called by any number of threads. */
  void put(byte[] key, byte[] value);

  /** Sets the values of several keys atomically. Called by one thread at a time. */
  void putAll(byte[][] keys, byte[][] values);

  /** Removes a key. */
  void delete(byte[] key);

  /**
   * Copies the value of a key into the target and returns its length, or a negative number if there
   * is none.
   */
  int get(byte[] key, byte[] target);

  /**
   * Reads the values of several keys in one call into new arrays, and returns the number of present
   * keys.
   */
  int getAll(List<byte[]> keys);

  /** Opens an iterator over the current entries, to be used by one thread. */
  Walk walk();

  /** Waits until there is nothing left to flush or compact. */
  void settle();

  @Override
  void close();

  /** Iterates over entries in the order of their keys. */
  interface Walk extends AutoCloseable {

    /**
     * Passes copies of the entries that begin at a key to the reader.
     *
     * @return the number of entries, at most the limit
     */
    int copy(byte[] from, int limit, Reader reader);

    /**
     * Copies the entries that begin at a key into the same two arrays, one after another.
     *
     * @return the number of entries, at most the limit
     */
    int copyInto(byte[] from, int limit, byte[] key, byte[] value);

    @Override
    void close();
  }

  /** Receives entries. */
  interface Reader {
    /** Receives an entry. The arrays belong to the reader. */
    void read(byte[] key, byte[] value);
  }

  /** Returns a new adapter of the given class, which is not open yet. */
  static StoreSubject named(String adapter) {
    return Adapters.create(adapter, StoreSubject.class);
  }
}
