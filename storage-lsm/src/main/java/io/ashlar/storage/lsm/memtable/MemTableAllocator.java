package io.ashlar.storage.lsm.memtable;

import java.util.function.LongSupplier;

/**
 * Supplies the memory of one store's memtables, in sizes that it predicts from the store's last
 * memtable. A busy store gets whole chunks from the pool. A store that writes little, or is one of
 * hundreds in a budget, gets small arrays, so that it holds little more than it has written. A
 * wrong prediction costs time, but never correctness. Thread-safe.
 */
public final class MemTableAllocator {
  /**
   * A filter takes at most a sixteenth of its memtable, which suffices for the smallest entries.
   */
  private static final int FILTER_DIVISOR = 16;

  private static final long MAX_FILTER_BYTES = 128 << 20;

  /**
   * A new chunk adds at most an eighth of the current or predicted size, which limits the memory
   * that is allocated but unused.
   */
  private static final int CHUNK_DIVISOR = 8;

  private static final int MIN_CHUNK_BYTES = 1 << 10;

  private final ChunkPool pool;
  private final long memTableBytes;
  private final LongSupplier fairBytes;

  /** This field and the next two describe the last recycled memtable, and predict the next. */
  private volatile byte[] expectedPrefix = {};

  private volatile long expectedKeys;
  private volatile long expectedBytes;

  /**
   * Creates the allocator of a store.
   *
   * @param memTableBytes the size at which the store flushes a memtable
   * @param fairBytes returns the size that a memtable reaches if all stores of the budget are
   *     equally busy
   */
  public MemTableAllocator(ChunkPool pool, long memTableBytes, LongSupplier fairBytes) {
    this.pool = pool;
    this.memTableBytes = memTableBytes;
    this.fairBytes = fairBytes;
  }

  /** Creates an allocator for memtables without a size limit. */
  public MemTableAllocator(ChunkPool pool) {
    this(pool, Long.MAX_VALUE, () -> Long.MAX_VALUE);
  }

  /** Returns the prefix that keys are expected to have: see {@link PartialKeys}. */
  byte[] expectedPrefix() {
    return expectedPrefix;
  }

  void expectPrefix(byte[] prefix) {
    expectedPrefix = prefix;
  }

  /** Returns the number of keys in the last memtable: see {@link MemTableFilter}. */
  long expectedKeys() {
    return expectedKeys;
  }

  void expectSize(long keys, long bytes) {
    expectedKeys = keys;
    expectedBytes = bytes;
  }

  /** Returns the maximum size of a memtable's filter in bytes, at least 8. */
  long maxFilterBytes() {
    long likelyBytes = Math.min(memTableBytes, Math.max(fairBytes.getAsLong(), 2 * expectedBytes));
    return Math.max(Long.BYTES, Math.min(likelyBytes / FILTER_DIVISOR, MAX_FILTER_BYTES));
  }

  /**
   * Returns the size of the next chunk, given how much the memtable's towers or entries have
   * allocated so far.
   */
  int nextChunkBytes(long allocatedBytes) {
    long part = Long.highestOneBit(Math.max(allocatedBytes, expectedBytes) / CHUNK_DIVISOR);
    return Math.clamp(part, MIN_CHUNK_BYTES, ChunkPool.CHUNK_BYTES);
  }

  /** Returns an array with arbitrary content. */
  byte[] takeBytes(int length) {
    return length == ChunkPool.CHUNK_BYTES ? pool.takeBytes() : new byte[length];
  }

  /** Returns an array with arbitrary content. */
  long[] takeWords(int length) {
    return length == ChunkPool.CHUNK_BYTES / Long.BYTES ? pool.takeWords() : new long[length];
  }

  void give(byte[] chunk) {
    if (chunk.length == ChunkPool.CHUNK_BYTES) {
      pool.give(chunk);
    }
  }

  void give(long[] chunk) {
    if (chunk.length == ChunkPool.CHUNK_BYTES / Long.BYTES) {
      pool.give(chunk);
    }
  }
}
