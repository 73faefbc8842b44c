package io.ashlar.cache.tinylfu;

import java.util.Arrays;

/**
 * Estimates how often a key was requested recently, for any number of keys in a fixed amount of
 * memory.
 *
 * <h2>How it works</h2>
 *
 * A key has four 4-bit counters, selected by its hash. Counting the key increments all four, and
 * the smallest of them is the estimate. Other keys may have incremented some of the four as well.
 * So the estimate is never too low, and it is too high only if all four are shared (count-min
 * sketch: Cormode and Muthukrishnan 2005, "An improved data stream summary", Journal of Algorithms
 * 55(1), section 3). All four are in one block of 64 bytes, which is a cache line, so a key costs
 * one memory access instead of four.
 *
 * <p>Each of the four is in its own row of the block. A row is two longs, or 32 counters. Five hash
 * bits select the slot in a row: the lowest picks the long, and the others the counter within it.
 *
 * <p>Once the number of increments reaches ten times the cache's capacity, all counters are halved.
 * This aging ensures that a key that was popular long ago does not stay popular forever (Einziger,
 * Friedman and Manes 2017, section 3.3, "reset").
 *
 * <h2>Growing</h2>
 *
 * The block of a key is its hash, read as a fraction of 1, times the number of blocks. With twice
 * as many blocks, a key of block b moves to 2b or 2b + 1. So copying each block to both preserves
 * every estimate.
 *
 * <p>Not thread-safe.
 */
public final class FrequencySketch {
  private static final int LONGS_PER_BLOCK = 8;
  private static final int BYTES_PER_BLOCK = 64;
  private static final int MAXIMUM_BLOCKS = 1 << 27;
  private static final int COUNTERS = 4;

  /** The value at which a 4-bit counter saturates, and also the mask of one counter. */
  static final int MAX_COUNT = 15;

  /** The lowest bit of each 4-bit counter. */
  private static final long ONE_IN_EACH = 0x1111_1111_1111_1111L;

  /** Clears the bit that a right shift moves into each counter from its neighbor. */
  private static final long HALF_MASK = 0x7777_7777_7777_7777L;

  private static final int SAMPLES_PER_ENTRY = 10;

  private final int bytesPerEntry;
  private long[] table = new long[0];
  private int blocks;
  private long counted;
  private long sampleSize;

  /**
   * Creates a sketch without memory, which counts nothing before {@link #ensureCapacity}.
   *
   * @param bytesPerEntry the memory for each entry, at least 1; each byte holds two counters
   */
  public FrequencySketch(int bytesPerEntry) {
    this.bytesPerEntry = bytesPerEntry;
  }

  /**
   * Provides memory for the given number of entries. Never shrinks. The counts are preserved.
   *
   * @param entries the number of entries in the cache
   */
  public void ensureCapacity(long entries) {
    if (blocks >= MAXIMUM_BLOCKS || entries <= entries(blocks)) {
      return;
    }
    if (counted == 0) {
      blocks =
          (int)
              Math.min(
                  MAXIMUM_BLOCKS,
                  Math.ceilDiv(saturatedMultiply(entries, bytesPerEntry), BYTES_PER_BLOCK));
      table = new long[blocks * LONGS_PER_BLOCK];
    }
    while (blocks < MAXIMUM_BLOCKS && entries > entries(blocks)) {
      grow();
    }
    sampleSize = SAMPLES_PER_ENTRY * Math.max(1, entries(blocks));
  }

  /**
   * {@return how often a key was counted recently, from 0 to 15}
   *
   * @param hash the hash of the key; only the bits of {@link ClockNode#HASH_BITS} are used
   */
  public int frequency(int hash) {
    if (blocks == 0) {
      return 0;
    }
    long mixed = mixed(hash);
    int block = block(mixed);
    int lowest = MAX_COUNT;
    for (int row = 0; row < COUNTERS; row++) {
      int slot = (int) (mixed >>> (5 * row)) & 31;
      long counters = table[block + 2 * row + (slot & 1)];
      lowest = Math.min(lowest, (int) (counters >>> (2 * (slot & ~1))) & MAX_COUNT);
    }
    return lowest;
  }

  /**
   * Counts a key.
   *
   * @param hash the hash of the key; only the bits of {@link ClockNode#HASH_BITS} are used
   */
  public void increment(int hash) {
    if (blocks == 0) {
      return;
    }
    long mixed = mixed(hash);
    int block = block(mixed);
    boolean raised = false;
    for (int row = 0; row < COUNTERS; row++) {
      int slot = (int) (mixed >>> (5 * row)) & 31;
      int index = block + 2 * row + (slot & 1);
      int shift = 2 * (slot & ~1);
      if ((table[index] >>> shift & MAX_COUNT) < MAX_COUNT) {
        table[index] += 1L << shift;
        raised = true;
      }
    }
    if (raised && ++counted >= sampleSize) {
      halve();
    }
  }

  /**
   * Halves the counters after fewer counts from now on, as is appropriate when the cache has become
   * smaller. The memory and the counts are kept.
   *
   * @param part the new interval between halvings as a fraction of the current one, from 0 to 1
   */
  public void fadeFaster(double part) {
    sampleSize = Math.max(SAMPLES_PER_ENTRY, (long) (sampleSize * part));
    // Preserves the progress towards the next halving. Otherwise the halving would be due
    // immediately, and several times.
    counted = (long) (counted * part);
  }

  /** Resets all counters. The memory is kept. */
  public void clear() {
    Arrays.fill(table, 0);
    counted = 0;
  }

  /** Returns whether the sketch has memory to count in. */
  boolean hasSpace() {
    return blocks > 0;
  }

  /** Returns the number of counts since the last halving plus half of those before; for tests. */
  long counted() {
    return counted;
  }

  private void halve() {
    long oddCounters = 0;
    for (int i = 0; i < table.length; i++) {
      oddCounters += Long.bitCount(table[i] & ONE_IN_EACH);
      table[i] = table[i] >>> 1 & HALF_MASK;
    }
    // Halving an odd counter loses an additional half. A count increments at most four counters, so
    // a fourth of the odd ones never exceeds the number of counts.
    counted = Math.max(0, counted - oddCounters / COUNTERS) / 2; // may be negative after fadeFaster
  }

  private void grow() {
    long[] grown = new long[table.length * 2];
    for (int from = 0; from < table.length; from += LONGS_PER_BLOCK) {
      System.arraycopy(table, from, grown, 2 * from, LONGS_PER_BLOCK);
      System.arraycopy(table, from, grown, 2 * from + LONGS_PER_BLOCK, LONGS_PER_BLOCK);
    }
    table = grown;
    blocks *= 2;
    counted *= 2; // each copy has seen as many counts as the original
  }

  private long entries(int ofBlocks) {
    return (long) ofBlocks * BYTES_PER_BLOCK / bytesPerEntry;
  }

  private int block(long mixed) {
    return (int) (((mixed >>> 32) * blocks) >>> 32) * LONGS_PER_BLOCK;
  }

  private static long mixed(int hash) {
    long mixed = (hash >>> 8) * 0x9E37_79B9_7F4A_7C15L;
    mixed = (mixed ^ mixed >>> 32) * 0xD6E8_FEB8_6659_FD93L;
    return mixed ^ mixed >>> 32;
  }

  private static long saturatedMultiply(long entries, int times) {
    return entries > Long.MAX_VALUE / times ? Long.MAX_VALUE : entries * times;
  }
}
