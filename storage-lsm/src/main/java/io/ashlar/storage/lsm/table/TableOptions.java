package io.ashlar.storage.lsm.table;

import io.ashlar.storage.lsm.compression.Codecs;
import io.ashlar.storage.lsm.entry.PrefixRule;
import io.ashlar.storage.lsm.spi.CompressionCodec;
import io.ashlar.storage.lsm.spi.KeyComparator;

/**
 * The options for writing a table, and the information that its reader needs.
 *
 * @param order the comparator
 * @param blockBytes the size at which a data block ends, before compression; 64 bytes to 16 MiB
 * @param restartInterval the interval at which a key is stored whole; a power of two from 1 to
 *     4096. With comparators other than {@link KeyComparator#bytewise()} every key is stored whole
 * @param codec compresses the blocks. A reader can use those of {@link Codecs} and this one
 * @param filterBitsPerKey the size of the Bloom filter, 0 (none) to 64. At 10 the false positive
 *     rate is 1%
 * @param prefixRule finds the prefixes that the filter holds in addition to the keys. A reader asks
 *     the filter for a prefix only if the table was written under a rule of the same name
 * @param uniqueId distinguishes the file from all others, so that a block of another file is never
 *     mistaken for one of this file. If a reader is given {@link #ANY_ID}, it uses the id in the
 *     file
 */
public record TableOptions(
    KeyComparator order,
    int blockBytes,
    int restartInterval,
    CompressionCodec codec,
    int filterBitsPerKey,
    PrefixRule prefixRule,
    long uniqueId) {
  /** The unique id with which a reader accepts whichever id the file has. */
  public static final long ANY_ID = 0;

  /** The maximum number of filter bits per key. */
  public static final int MAX_FILTER_BITS = 64;

  private static final int MAX_PARTITION_BLOCKS = 128;

  /** The typical size of one block's entry in the index of its partition. */
  private static final int INDEX_ENTRY_BYTES = 16;

  /** Checks the ranges of the options. */
  public TableOptions {
    check(blockBytes >= 64 && blockBytes <= 16 << 20, "blockBytes", blockBytes, "64 to 16777216");
    check(
        restartInterval >= 1 && restartInterval <= 4096 && Integer.bitCount(restartInterval) == 1,
        "restartInterval",
        restartInterval,
        "a power of two from 1 to 4096");
    check(
        filterBitsPerKey >= 0 && filterBitsPerKey <= MAX_FILTER_BITS,
        "filterBitsPerKey",
        filterBitsPerKey,
        "0 to " + MAX_FILTER_BITS);
  }

  private static void check(boolean isValid, String name, int value, String range) {
    if (!isValid) {
      throw new IllegalArgumentException(name + "=" + value + ", must be " + range);
    }
  }

  /**
   * Returns the default options: blocks of 4 KiB compressed with LZ4, a restart every 16 keys, and
   * 10 filter bits per key.
   *
   * @param order the comparator
   * @return the defaults, with {@link #ANY_ID}
   */
  public static TableOptions of(KeyComparator order) {
    return new TableOptions(
        order,
        /* blockBytes= */ 4096,
        /* restartInterval= */ 16,
        Codecs.lz4(),
        /* filterBitsPerKey= */ 10,
        PrefixRule.NONE,
        ANY_ID);
  }

  /**
   * {@return options with another block size}
   *
   * @param bytes see {@link #blockBytes}
   */
  public TableOptions withBlockBytes(int bytes) {
    return new TableOptions(
        order, bytes, restartInterval, codec, filterBitsPerKey, prefixRule, uniqueId);
  }

  /**
   * {@return options with another codec}
   *
   * @param other see {@link #codec}
   */
  public TableOptions withCodec(CompressionCodec other) {
    return new TableOptions(
        order, blockBytes, restartInterval, other, filterBitsPerKey, prefixRule, uniqueId);
  }

  /**
   * {@return options with another filter size}
   *
   * @param bits see {@link #filterBitsPerKey}
   */
  public TableOptions withFilterBitsPerKey(int bits) {
    return new TableOptions(order, blockBytes, restartInterval, codec, bits, prefixRule, uniqueId);
  }

  /**
   * {@return options with another prefix rule}
   *
   * @param rule see {@link #prefixRule}
   */
  public TableOptions withPrefixRule(PrefixRule rule) {
    return new TableOptions(
        order, blockBytes, restartInterval, codec, filterBitsPerKey, rule, uniqueId);
  }

  /**
   * {@return options with another unique id}
   *
   * @param id see {@link #uniqueId}
   */
  public TableOptions withUniqueId(long id) {
    return new TableOptions(
        order, blockBytes, restartInterval, codec, filterBitsPerKey, prefixRule, id);
  }

  /**
   * Returns the binary logarithm of the restart interval. It is 0 for comparators other than the
   * bytewise one, where adjacent keys need not share a prefix.
   */
  int restartShift() {
    return KeyComparator.bytewise().equals(order)
        ? Integer.numberOfTrailingZeros(restartInterval)
        : 0;
  }

  /**
   * Returns the binary logarithm of the number of data blocks in a partition. That number is 128,
   * or less if the partition's index would be much larger than a data block.
   */
  int partitionShift() {
    int blocks = Math.min(MAX_PARTITION_BLOCKS, blockBytes / INDEX_ENTRY_BYTES);
    return Integer.numberOfTrailingZeros(Integer.highestOneBit(blocks));
  }
}
