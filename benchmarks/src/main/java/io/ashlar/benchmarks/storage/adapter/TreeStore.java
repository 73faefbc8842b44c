package io.ashlar.benchmarks.storage.adapter;

/**
 * A B+tree whose transactions can read, scan and count what they have written. Used by one thread.
 */
public interface TreeStore extends MapLikeStore {
  /** Returns whether a key exists, in a read transaction of its own. */
  boolean contains(byte[] key);

  /** Returns a copy of a value that exists, in a read transaction of its own. */
  byte[] get(byte[] key);

  /** Begins a write transaction, which is rolled back unless it has committed when it is closed. */
  Writer begin();

  /** A write transaction. */
  interface Writer extends AutoCloseable {
    /** Returns a copy of a value that exists. */
    byte[] get(byte[] key);

    void put(byte[] key, byte[] value);

    long size();

    /** Copies all entries into existing arrays, and returns their number. */
    long scan();

    void commit();

    @Override
    void close();
  }
}
