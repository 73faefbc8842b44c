package io.ashlar.cache.protection;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Locale;

/**
 * A set that only answers whether a key might be in it. The answer "no" is always correct. The
 * answer "yes" is wrong for a small fraction of the absent keys. In return, the set takes only
 * about ten bits per key, whatever the size of the keys.
 *
 * <p>A plain Bloom filter sets k bits anywhere in its memory, so a lookup costs k cache misses.
 * This one is <em>blocked</em> (Putze, Sanders and Singler 2009): the hash selects one block of 64
 * bytes, which is a cache line, and all bits are set within it, one in each of its eight words. So
 * a lookup costs one cache miss and no dependent reads. Some blocks get more keys than others, so
 * it needs slightly more memory for the same error rate: 10.1 bits per key for 1%, where a plain
 * filter needs 9.6. See {@link BloomSizing}.
 *
 * <p>Keys are given as 64-bit hashes, all of whose bits must be well distributed. Keys can be added
 * but not removed. Thread-safe without locks: bits are set atomically, and a thread that learned of
 * an added key in any way that establishes happens-before will find it. Adding and looking up are
 * O(1).
 */
final class BlockedBloomFilter {
  private static final VarHandle WORD = MethodHandles.arrayElementVarHandle(long[].class);
  private static final int BIT_INDEX_SIZE = 6;
  private static final int LARGEST_BLOCKS = 1 << 27;

  private final long[] words;
  private final int blocks;

  private BlockedBloomFilter(int blocks) {
    this.blocks = blocks;
    this.words = new long[blocks * BloomSizing.WORDS];
  }

  static BlockedBloomFilter of(long expectedKeys, double falsePositives) {
    double bits = Math.max(1, expectedKeys) * BloomSizing.blockedBitsPerKey(falsePositives);
    double blocks = Math.ceil(bits / (BloomSizing.WORDS * Long.SIZE));
    if (blocks > LARGEST_BLOCKS) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "expectedKeys=%d, falsePositives=%s, would need %.0f bits, must be <= %d",
              expectedKeys,
              falsePositives,
              bits,
              (long) LARGEST_BLOCKS * 512));
    }
    return new BlockedBloomFilter((int) blocks);
  }

  void add(long hash) {
    int first = firstWord(hash);
    long bits = bitIndexes(hash);
    for (int i = 0; i < BloomSizing.WORDS; i++) {
      long bit = 1L << bits; // a shift uses only the lowest six bits
      if (((long) WORD.getOpaque(words, first + i) & bit) == 0) {
        WORD.getAndBitwiseOr(words, first + i, bit);
      }
      bits >>>= BIT_INDEX_SIZE;
    }
  }

  boolean mightContain(long hash) {
    int first = firstWord(hash);
    long bits = bitIndexes(hash);
    for (int i = 0; i < BloomSizing.WORDS; i++) {
      if (((long) WORD.getOpaque(words, first + i) & (1L << bits)) == 0) {
        return false;
      }
      bits >>>= BIT_INDEX_SIZE;
    }
    return true;
  }

  /** Selects a block by the upper half of the hash, with a multiplication instead of a division. */
  private int firstWord(long hash) {
    return (int) (((hash >>> Integer.SIZE) * blocks) >>> Integer.SIZE) * BloomSizing.WORDS;
  }

  /** Returns eight 6-bit numbers, mixed differently from the bits that select the block. */
  private static long bitIndexes(long hash) {
    long mixed = hash * 0x9e3779b97f4a7c15L;
    return mixed ^ (mixed >>> Integer.SIZE);
  }

  /** Returns the size in bits. */
  long bits() {
    return (long) words.length * Long.SIZE;
  }

  /** Returns the fraction of absent keys that would currently be reported as present. O(size). */
  double falsePositives() {
    double sum = 0;
    for (int first = 0; first < words.length; first += BloomSizing.WORDS) {
      double allSet = 1;
      for (int i = 0; i < BloomSizing.WORDS; i++) {
        allSet *= Long.bitCount((long) WORD.getOpaque(words, first + i)) / (double) Long.SIZE;
      }
      sum += allSet;
    }
    return sum / blocks;
  }
}
