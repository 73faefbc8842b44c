package io.ashlar.benchmarks.storage.adapter;

import java.util.function.BiConsumer;

/**
 * A store that is also read as an application reads it: each result is a new array, and each scan
 * opens an iterator. Thread-safe.
 */
public interface YcsbStore extends MeasuredStore {
  void put(byte[] key, byte[] value) throws Exception;

  /** Returns the value of a key that exists. */
  byte[] get(byte[] key) throws Exception;

  /** Passes the keys and values of a limited number of entries, beginning at a key. */
  void scan(byte[] from, int count, BiConsumer<byte[], byte[]> entries) throws Exception;
}
