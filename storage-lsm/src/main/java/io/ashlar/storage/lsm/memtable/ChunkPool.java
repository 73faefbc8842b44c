package io.ashlar.storage.lsm.memtable;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Recycles the memory of flushed memtables for new ones, so that steady writing produces no
 * garbage. Chunks are small enough that G1 never treats them as humongous objects, at any heap
 * size. They are not cleared, because a memtable reads only what it has written. Thread-safe.
 * Stores may share a pool.
 */
public final class ChunkPool {
  /** The size of each chunk in bytes. */
  static final int CHUNK_BYTES = 1 << 17;

  /**
   * The maximum size of a filter is the memtable's size divided by this, which suffices for the
   * smallest entries.
   */
  private static final int FILTER_PART = 16;

  private static final long LARGEST_FILTER_BYTES = 128 << 20;

  private final long maximumIdleBytes;
  private final long mostFilterBytes;
  private volatile byte[] expectedPrefix = {}; // Replaced when a memtable is retired.
  private volatile long expectedKeys; // As above.
  private final Deque<byte[]> bytes = new ArrayDeque<>(); // Guarded by this.
  private final Deque<long[]> words = new ArrayDeque<>(); // Guarded by this.

  /**
   * Creates an empty pool.
   *
   * @param maximumIdleBytes how much unused memory to keep, at least 0. The rest is left to the
   *     garbage collector. The size of one memtable suffices for a steady load
   */
  public ChunkPool(long maximumIdleBytes) {
    this(maximumIdleBytes, LARGEST_FILTER_BYTES);
  }

  private ChunkPool(long maximumIdleBytes, long mostFilterBytes) {
    if (maximumIdleBytes < 0) {
      throw new IllegalArgumentException("maximumIdleBytes=" + maximumIdleBytes + ", must be >= 0");
    }
    this.maximumIdleBytes = maximumIdleBytes;
    this.mostFilterBytes = mostFilterBytes;
  }

  /**
   * Creates a pool that can keep the memory of several memtables.
   *
   * @param memTables the number of memtables that may be flushed concurrently
   * @param memTableBytes the maximum size of a memtable, including its filter but not the unused
   *     parts of its last chunks
   * @return an empty pool
   */
  public static ChunkPool forMemTables(int memTables, long memTableBytes) {
    long mostFilterBytes =
        Math.max(Long.BYTES, Math.min(memTableBytes / FILTER_PART, LARGEST_FILTER_BYTES));
    long idleBytes = memTables * (memTableBytes + memTableBytes / 16 + 4L * CHUNK_BYTES);
    return new ChunkPool(idleBytes, mostFilterBytes);
  }

  /** Returns the unused memory in the pool, in bytes. */
  public synchronized long idleBytes() {
    return (long) CHUNK_BYTES * (bytes.size() + words.size());
  }

  /**
   * Returns the prefix that keys are expected to have in the default order: see {@link
   * PartialKeys}.
   */
  byte[] expectedPrefix() {
    return expectedPrefix;
  }

  void expectPrefix(byte[] prefix) {
    expectedPrefix = prefix;
  }

  /**
   * Returns the maximum size of a memtable's filter in bytes, at least 8. It is limited because a
   * small memtable needs its space for entries.
   */
  long mostFilterBytes() {
    return mostFilterBytes;
  }

  /** Returns the number of keys in the last memtable: see {@link MemTableFilter}. */
  long expectedKeys() {
    return expectedKeys;
  }

  void expectKeys(long keys) {
    expectedKeys = keys;
  }

  byte[] takeBytes() {
    byte[] idle = take(bytes, words);
    return idle != null ? idle : new byte[CHUNK_BYTES];
  }

  long[] takeWords() {
    long[] idle = take(words, bytes);
    return idle != null ? idle : new long[CHUNK_BYTES / Long.BYTES];
  }

  synchronized void give(byte[] chunk) {
    if (hasRoom()) {
      bytes.push(chunk);
    }
  }

  synchronized void give(long[] chunk) {
    if (hasRoom()) {
      words.push(chunk);
    }
  }

  /**
   * Returns an unused chunk, or null. If there is none, drops a chunk of the other type instead, so
   * that the total stays the same when the caller allocates a new one.
   */
  private synchronized <T> @Nullable T take(Deque<T> idle, Deque<?> others) {
    T chunk = idle.poll();
    if (chunk == null) {
      others.poll();
    }
    return chunk;
  }

  private boolean hasRoom() {
    return idleBytes() + CHUNK_BYTES <= maximumIdleBytes;
  }
}
