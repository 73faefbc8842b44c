package io.ashlar.storage.lsm.memtable;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.function.LongUnaryOperator;

/**
 * Allocates ranges within chunks to any number of threads. It manages addresses only. The chunks
 * themselves belong to the caller, which adds one whenever the last one is full.
 *
 * <p>Chunks can be shorter than their maximum length, so that a small memtable needs little memory.
 *
 * <p>An address has 32 bits, unsigned: the number of the chunk in the upper bits, the offset within
 * it in the lower ones. Reserving a range takes one atomic addition. A thread whose range crosses
 * the end of the chunk takes the lock, adds a chunk unless another thread has just done so, and
 * tries again. The rest of the old chunk remains unused.
 */
final class ChunkSpace {
  private static final int NUMBER_SHIFT = 40;
  private static final long POSITION_MASK = (1L << NUMBER_SHIFT) - 1;
  private static final VarHandle TOP;

  static {
    try {
      TOP = MethodHandles.lookup().findVarHandle(ChunkSpace.class, "top", long.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final int bits;
  private final int maxChunkLength;
  private final LongUnaryOperator nextLength;
  private final Growth growth;

  /**
   * The number of the last chunk in the upper bits, and a position in the lower ones. A chunk is
   * full when the position reaches {@link #maxChunkLength}, so a shorter chunk begins at a later
   * position, and a single atomic addition serves for chunks of any length. The initial value
   * describes a full chunk with the number -1, so the first reservation adds chunk 0.
   */
  private volatile long top;

  /** The position at which each shared chunk begins, by number. Published by {@link #top}. */
  private volatile int[] starts = new int[8];

  /** The total length of all chunks. Written under the lock. */
  private volatile long allocated;

  @GuardedBy("this")
  private int chunks;

  /**
   * Creates a space without chunks.
   *
   * @param bits the binary logarithm of a chunk's maximum length
   * @param nextLength returns the length of the next chunk, given the total length so far
   * @param growth adds a chunk before any of its space is allocated
   */
  ChunkSpace(int bits, LongUnaryOperator nextLength, Growth growth) {
    this.bits = bits;
    this.maxChunkLength = 1 << bits;
    this.nextLength = nextLength;
    this.growth = growth;
    top = -1L << NUMBER_SHIFT | maxChunkLength;
  }

  /**
   * Reserves a range within one chunk.
   *
   * @param length from 1 to the maximum length of a chunk
   * @return its address
   */
  int reserve(int length) {
    while (true) {
      long before = (long) TOP.getAndAdd(this, (long) length);
      int number = (int) (before >> NUMBER_SHIFT);
      long taken = before & POSITION_MASK;
      if (taken + length <= maxChunkLength) {
        return number << bits | ((int) taken - starts[number]);
      }
      addAfter(number, length);
    }
  }

  /**
   * Reserves a whole chunk of any length.
   *
   * @param length the length, too large to share a chunk
   * @return the address of its beginning
   */
  synchronized int reserveChunk(int length) {
    return add(length) << bits;
  }

  /**
   * Returns the reserved space, including unused ends of chunks. While other threads reserve space,
   * the result may be off by up to one chunk.
   */
  long used() {
    return allocated - maxChunkLength + Math.min(top & POSITION_MASK, maxChunkLength);
  }

  /** Returns the total length of all chunks. */
  long allocated() {
    return allocated;
  }

  private synchronized void addAfter(int number, int neededLength) {
    if (top >> NUMBER_SHIFT == number) {
      int length = Math.max(neededLength, (int) nextLength.applyAsLong(allocated));
      int[] grown = chunks < starts.length ? starts : Arrays.copyOf(starts, 2 * chunks);
      int next = add(length);
      grown[next] = maxChunkLength - length;
      starts = grown;
      // This may overwrite additions by other threads. They found the chunk full and will retry.
      top = (long) next << NUMBER_SHIFT | grown[next];
    }
  }

  private synchronized int add(int length) {
    if (chunks == 1 << (Integer.SIZE - bits)) {
      throw new IllegalStateException("the memtable is full: chunks=" + chunks);
    }
    growth.addChunk(chunks, length);
    allocated = allocated + length;
    return chunks++;
  }

  /** Adds chunks. */
  @FunctionalInterface
  interface Growth {
    /**
     * Adds a chunk. Called under a lock.
     *
     * @param number the chunk's number. Numbers are consecutive, starting at 0
     * @param length its length
     */
    void addChunk(int number, int length);
  }
}
