package io.ashlar.storage.lsm.table;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.lsm.cache.CacheEntry;
import io.ashlar.storage.lsm.entry.KeyHash;
import java.util.Arrays;

/**
 * A filter that identifies most keys that are not in a table, with a single memory access. It never
 * excludes a key that was added. At 10 bits per key, it fails to exclude about 1% of the other
 * keys. Immutable and thread-safe.
 *
 * <p><b>Why it is blocked.</b> A Bloom filter (Bloom, "Space/Time Trade-offs in Hash Coding with
 * Allowable Errors", 1970) sets several bits for each key, anywhere in the filter. Looking up a key
 * that exists then costs one cache miss per bit. Here a hash first chooses a line of 64 bytes, and
 * all bits of the key are within that line (Putze, Sanders and Singler, "Cache-, Hash- and
 * Space-Efficient Bloom Filters", 2007, section 3). Lines that happen to receive more keys than
 * others reduce the accuracy slightly: the false positive rate is 0.97% instead of 0.82% at 10
 * bits.
 *
 * <p>The line is computed from the upper half of the key's hash, by a multiplication instead of a
 * remainder (Lemire, "Fast Random Integer Generation in an Interval", 2019). The bits are taken
 * from a product that depends on every bit of the hash, nine bits for each. All levels of a store
 * use the same hash.
 *
 * <p><b>Pages.</b> Each partition of a table has a filter, which is stored in pages of 2 KiB. A
 * lookup needs only the page with its line, and an object of this class is one such page.
 *
 * <p><b>More bits above the last level.</b> A lookup pays for the false positives of all levels,
 * but nearly all keys, and so nearly all bits, are on the last one. Additional bits are therefore
 * cheap on the small levels above, and avoid just as many reads there (Dayan, Athanassoulis and
 * Idreos, <i>Monkey</i>, SIGMOD 2017). This store gives those levels 1.5 times as many bits: at 15
 * bits the false positive rate is 0.2%. A table that moves down without being rewritten keeps its
 * filter.
 */
public final class BloomFilter extends CacheEntry {
  /** 2^64 divided by the golden ratio. Multiplying by it mixes all bits into the top ones. */
  private static final long SPREAD = 0x9E37_79B9_7F4A_7C15L;

  private static final int WORDS_PER_LINE = 8;
  private static final int LINE_BITS = 512;

  /**
   * Each probe uses the top nine bits of the mixed hash: three select a word of the line, and six a
   * bit of that word.
   */
  private static final int BITS_PER_PROBE = 9;

  private static final int WORD_SHIFT = Long.SIZE - 3;
  private static final int BIT_SHIFT = Long.SIZE - BITS_PER_PROBE;

  /**
   * Optimal for 10 bits per key. Longer filters would be more accurate with more probes, but all
   * lookups would take longer.
   */
  private static final int MAX_PROBES = 6;

  private static final int PAGE_LINES = 32;

  /** The approximate memory of a cached page, apart from its words. */
  private static final int OBJECT_BYTES = 104;

  /** A block's header and the number of probes. */
  private static final int PAGE_HEADER_BYTES = TableLayout.BLOCK_HEADER_BYTES + 1;

  private final long[] words;
  private final int probes;

  private BloomFilter(long[] words, int probes) {
    this.words = words;
    this.probes = probes;
  }

  /** Returns a key's line in a filter of the given length. */
  static int line(long hash, int lines) {
    return (int) (((hash >>> 32) * lines) >>> 32);
  }

  static int pageOf(int line) {
    return line / PAGE_LINES;
  }

  static int pages(int lines) {
    return pageOf(lines + PAGE_LINES - 1);
  }

  /** Returns where a page begins within a stored filter, or where the last one ends. */
  static long pageOffset(int page, int lines) {
    return (long) page * PAGE_HEADER_BYTES
        + (long) Math.min(lines, page * PAGE_LINES) * (LINE_BITS / Byte.SIZE);
  }

  /**
   * Returns whether a key may have been added.
   *
   * @param hash its {@link KeyHash}
   * @param line its {@link #line}, which must be in this page
   * @return false if the key was not added
   */
  boolean mayContain(long hash, int line) {
    int firstWord = (line & (PAGE_LINES - 1)) * WORDS_PER_LINE;
    // The JIT unrolls the loop if its length is constant.
    return probes == MAX_PROBES
        ? hasAll(hash, firstWord, MAX_PROBES)
        : hasAll(hash, firstWord, probes);
  }

  private boolean hasAll(long hash, int firstWord, int probes) {
    long bits = hash * SPREAD;
    long all = 1;
    // The loop does not exit at the first zero bit, because that branch would be mispredicted half
    // of the time.
    for (int i = 0; i < probes; i++) {
      all &= words[firstWord + (int) (bits >>> WORD_SHIFT)] >>> (bits >>> BIT_SHIFT);
      bits = Long.rotateLeft(bits, BITS_PER_PROBE);
    }
    return all != 0;
  }

  @Override
  public int memoryBytes() {
    return OBJECT_BYTES + Long.BYTES * words.length;
  }

  static BloomFilter read(ByteSource in) {
    int probes = in.readCount();
    int length = in.remaining();
    if (probes == 0 || length == 0 || length % (LINE_BITS / Byte.SIZE) != 0) {
      throw new CorruptionException("filter of " + length + " bytes, probes=" + probes);
    }
    long[] words = new long[length / Long.BYTES];
    in.readLongs(words);
    return new BloomFilter(words, probes);
  }

  /** Collects the hashes of a partition's keys. Their number determines the size of the filter. */
  static final class Builder {
    private long[] hashes = new long[1024];
    private int count;

    /** The array of the last filter built. */
    private long[] words = {};

    void add(long hash) {
      if (count == hashes.length) {
        hashes = Arrays.copyOf(hashes, 2 * count);
      }
      hashes[count++] = hash;
    }

    long memoryBytes() {
      return (long) Long.BYTES * (hashes.length + words.length);
    }

    int keys() {
      return count;
    }

    /** Removes all keys. */
    void clear() {
      count = 0;
    }

    /**
     * Builds the filter, and removes all keys.
     *
     * @param page receives one page after another
     * @param writePage called after each page
     * @return the number of lines
     */
    int finish(int bitsPerKey, ByteSink page, Runnable writePage) {
      int lines = Math.toIntExact(Math.ceilDiv((long) count * bitsPerKey, LINE_BITS));
      int length = Math.multiplyExact(lines, WORDS_PER_LINE);
      if (words.length < length) {
        words = new long[length];
      } else {
        Arrays.fill(words, 0, length, 0);
      }
      int probes = probes(bitsPerKey);
      for (int i = 0; i < count; i++) {
        setBits(hashes[i], line(hashes[i], lines) * WORDS_PER_LINE, probes);
      }
      for (int from = 0; from < length; from += PAGE_LINES * WORDS_PER_LINE) {
        page.truncate(0);
        page.putByte(probes);
        for (int word = from; word < Math.min(length, from + PAGE_LINES * WORDS_PER_LINE); word++) {
          page.putLong(words[word]);
        }
        writePage.run();
      }
      clear();
      return lines;
    }

    private void setBits(long hash, int firstWord, int probes) {
      long bits = hash * SPREAD;
      for (int i = 0; i < probes; i++) {
        words[firstWord + (int) (bits >>> WORD_SHIFT)] |= 1L << (bits >>> BIT_SHIFT);
        bits = Long.rotateLeft(bits, BITS_PER_PROBE);
      }
    }

    /**
     * Returns the number of probes per key. The optimum, at which half of the bits are set, is ln 2
     * times the bits per key. The result is slightly lower, because lines are not equally full.
     */
    private static int probes(int bitsPerKey) {
      return Math.clamp(Math.round(bitsPerKey * 0.6f), 1, MAX_PROBES);
    }
  }
}
