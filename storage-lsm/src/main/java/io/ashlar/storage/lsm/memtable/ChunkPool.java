package io.ashlar.storage.lsm.memtable;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Recycles the memory of flushed memtables for new ones, so that steady writing produces no
 * garbage. Chunks are small enough that G1 never treats them as humongous objects, at any heap
 * size. They are not cleared, because a memtable reads only what it has written. Thread-safe. All
 * stores of a memory budget share one pool.
 */
public final class ChunkPool {
  /** The size of each chunk in bytes. */
  static final int CHUNK_BYTES = 1 << 17;

  @GuardedBy("this")
  private long maximumIdleBytes;

  @GuardedBy("this")
  private final Deque<byte[]> bytes = new ArrayDeque<>();

  @GuardedBy("this")
  private final Deque<long[]> words = new ArrayDeque<>();

  /**
   * Creates an empty pool.
   *
   * @param maximumIdleBytes how much unused memory to keep, at least 0. The rest is left to the
   *     garbage collector. The size of one memtable suffices for a steady load
   */
  public ChunkPool(long maximumIdleBytes) {
    setMaximumIdleBytes(maximumIdleBytes);
  }

  /** Sets how much unused memory to keep, at least 0, and drops the rest. */
  public synchronized void setMaximumIdleBytes(long maximumIdleBytes) {
    if (maximumIdleBytes < 0) {
      throw new IllegalArgumentException("maximumIdleBytes=" + maximumIdleBytes + ", must be >= 0");
    }
    this.maximumIdleBytes = maximumIdleBytes;
    while (idleBytes() > maximumIdleBytes) {
      (bytes.isEmpty() ? words : bytes).pop();
    }
  }

  /** Returns the unused memory in the pool, in bytes. */
  public synchronized long idleBytes() {
    return (long) CHUNK_BYTES * (bytes.size() + words.size());
  }

  @SuppressWarnings("GuardedBy") // It only passes the queues to take, which locks.
  byte[] takeBytes() {
    byte[] idle = take(bytes, words);
    return idle != null ? idle : new byte[CHUNK_BYTES];
  }

  @SuppressWarnings("GuardedBy") // It only passes the queues to take, which locks.
  long[] takeWords() {
    long[] idle = take(words, bytes);
    return idle != null ? idle : new long[CHUNK_BYTES / Long.BYTES];
  }

  synchronized void give(byte[] chunk) {
    if (canKeepChunk()) {
      bytes.push(chunk);
    }
  }

  synchronized void give(long[] chunk) {
    if (canKeepChunk()) {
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

  @GuardedBy("this")
  private boolean canKeepChunk() {
    return idleBytes() + CHUNK_BYTES <= maximumIdleBytes;
  }
}
