package io.ashlar.storage.lsm.memtable;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;

/**
 * A filter that identifies most keys that were never added to a memtable, by reading a single word
 * of memory. A search would cause a dozen cache misses. Most lookups are for keys that are in
 * tables or do not exist, and skip the memtable this way.
 *
 * <p>It is a Bloom filter whose blocks are single words: each key sets three bits of one word
 * (Putze, Sanders and Singler 2007, section 3). At two bytes per key, the false positive rate is
 * below 1%.
 *
 * <p>The number of keys is not known in advance. The filter is therefore sized for twice as many
 * keys as the last memtable had, within its {@linkplain MemTableAllocator#maxFilterBytes share} of
 * the memtable. A wrong estimate costs time, but never correctness.
 *
 * <p>Any number of threads may add and test keys concurrently. A bit is set by an atomic write
 * before the entry is linked. A reader to which the write was published therefore sees the bit as
 * well.
 */
final class MemTableFilter {
  private static final VarHandle WORD = MethodHandles.arrayElementVarHandle(long[].class);
  private static final int CHUNK_WORDS = ChunkPool.CHUNK_BYTES / Long.BYTES;
  private static final int KEYS_PER_WORD = 4;

  private final MemTableAllocator allocator;

  /**
   * Chunks of equal length. Their number and their length are powers of two. A single chunk may be
   * shorter than {@link #CHUNK_WORDS}.
   */
  private final long[][] chunks;

  MemTableFilter(MemTableAllocator allocator, long expectedKeys) {
    this.allocator = allocator;
    long maxBytes = allocator.maxFilterBytes();
    if (maxBytes < ChunkPool.CHUNK_BYTES) {
      chunks = new long[][] {new long[(int) Long.highestOneBit(maxBytes / Long.BYTES)]};
      return;
    }
    long wanted = 2 * expectedKeys / (CHUNK_WORDS * KEYS_PER_WORD);
    long chunkCount = Math.max(1, Math.min(wanted, maxBytes / ChunkPool.CHUNK_BYTES));
    chunks = new long[(int) Long.highestOneBit(chunkCount)][];
    for (int i = 0; i < chunks.length; i++) {
      chunks[i] = allocator.takeWords(CHUNK_WORDS);
      Arrays.fill(chunks[i], 0);
    }
  }

  void add(long hash) {
    long[] chunk = chunk(hash);
    int word = word(chunk, hash);
    long bits = bits(hash);
    if ((chunk[word] & bits) != bits) {
      WORD.getAndBitwiseOr(chunk, word, bits);
    }
  }

  /** Returns whether a key with this hash may have been added. */
  boolean mayContain(long hash) {
    long[] chunk = chunk(hash);
    long bits = bits(hash);
    return ((long) WORD.getOpaque(chunk, word(chunk, hash)) & bits) == bits;
  }

  private long[] chunk(long hash) {
    return chunks[(int) (hash >>> 54) & (chunks.length - 1)];
  }

  private static int word(long[] chunk, long hash) {
    return (int) (hash >>> 32) & (chunk.length - 1);
  }

  /**
   * Returns a key's three bits, each selected by six low bits of its hash. The chunk and the word
   * are selected by the upper half, so that the choices are independent.
   */
  private static long bits(long hash) {
    return (1L << hash) | (1L << (hash >>> 6)) | (1L << (hash >>> 12));
  }

  /** Returns the memory of the filter, which is fully allocated from the start. */
  long bytes() {
    return (long) chunks.length * chunks[0].length * Long.BYTES;
  }

  void recycle() {
    for (long[] chunk : chunks) {
      allocator.give(chunk);
    }
  }
}
