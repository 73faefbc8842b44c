package io.ashlar.benchmarks.storage.adapter;

/** A store that can be used like a sorted map, without explicit transactions. */
public interface MapLikeStore extends MeasuredStore {
  /** Writes one entry, in the simplest way that the store offers. */
  void put(byte[] key, byte[] value);

  /**
   * Starts an unbounded iteration at a key, and abandons it after {@code count} entries, which must
   * exist. Returns the last value.
   */
  byte[] iterate(byte[] from, int count);
}
