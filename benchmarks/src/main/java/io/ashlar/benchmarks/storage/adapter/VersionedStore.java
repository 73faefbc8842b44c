package io.ashlar.benchmarks.storage.adapter;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** An LSM store, with the operations that must look at several versions of a key. */
public interface VersionedStore extends DeletingStore {
  /** Copies the entries below a key, from the highest to the lowest, and returns their number. */
  int scanBackward(byte[] to) throws Exception;

  /** Takes the snapshot of {@link #scanSnapshot}, which ends with the store. */
  void takeSnapshot();

  /** Copies the snapshot's entries below a key, and returns their number. */
  int scanSnapshot(byte[] to) throws Exception;

  /** Adds to a counter without reading it. */
  void merge(byte[] key, byte[] amount) throws Exception;

  /** Reads a counter that exists, and atomically writes it back with an amount added. */
  void update(byte[] key, byte[] amount) throws Exception;

  /** Encodes a counter as RocksDB's built-in operator expects it. */
  static byte[] counter(long value) {
    return ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(value).array();
  }

  static long valueOf(byte[] counter) {
    return ByteBuffer.wrap(counter).order(ByteOrder.LITTLE_ENDIAN).getLong();
  }

  static byte[] sum(byte[] left, byte[] right) {
    return counter(valueOf(left) + valueOf(right));
  }
}
