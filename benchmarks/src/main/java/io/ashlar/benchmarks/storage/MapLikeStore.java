package io.ashlar.benchmarks.storage;

/** A store that can be used like a sorted map, without explicit transactions. */
interface MapLikeStore extends MeasuredStore {
  /** Writes one entry, in the simplest way that the store offers. */
  void put(byte[] key, byte[] value);

  /**
   * Iterates over all entries from a key on, and leaves the loop after some of them, which must
   * exist. Returns the last value.
   */
  byte[] iterate(byte[] from, int count);
}
