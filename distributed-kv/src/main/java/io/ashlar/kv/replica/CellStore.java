package io.ashlar.kv.replica;

import io.ashlar.kv.protocol.Page;
import io.ashlar.kv.protocol.Rejection;
import org.jspecify.annotations.Nullable;

/** The cells of one node by their keys. Confined to the node's thread. */
public interface CellStore {
  /** Learns what became of a write. */
  @FunctionalInterface
  interface Response {
    /**
     * The write has ended.
     *
     * @param rejection null if the cell survives what its bucket promises. After {@link
     *     Rejection#OVERLOADED} it is gone, and after any other rejection it may exist
     */
    void written(@Nullable Rejection rejection);
  }

  /** Returns the newest cell of a key, also if it is still being written. */
  byte @Nullable [] get(byte[] key);

  /** Adds the place where {@link #get} will look for a key to a prefetcher. */
  void expect(byte[] key, Prefetcher prefetcher);

  /** Replaces the cell of a key. It is written at the end of the turn. */
  void put(byte[] key, byte[] cell, boolean sync);

  /** Returns whether the newest cell of a key is written, so that others may rely on it. */
  boolean isKept(byte[] key);

  /** Calls back once the newest cell of a key is written. */
  void whenKept(byte[] key, Response response);

  /** Returns the written cells of a partition after a key, of about the given size. */
  Page page(int partition, byte[] after, int maxBytes);
}
