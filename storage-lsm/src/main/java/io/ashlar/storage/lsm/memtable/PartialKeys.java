package io.ashlar.storage.lsm.memtable;

import io.ashlar.storage.lsm.spi.KeyComparator;
import java.util.Arrays;

/**
 * Eight bytes of each key, stored where a search finds them without a further cache miss. They
 * usually suffice to distinguish the key from the target (Bohannon, McIlroy and Rastogi 2001). The
 * first eight bytes would often be the same for all keys, as in {@code user:000017}. Therefore
 * these are the eight bytes after a prefix that keys are expected to share.
 *
 * <p>Compared as unsigned numbers, partial keys never contradict the order of the keys. If they are
 * equal, the order is undecided. A key without the prefix gets the smallest or the greatest number,
 * depending on whether it sorts before or after the keys with the prefix. A wrong prediction
 * therefore costs time, but never correctness.
 *
 * <p>The predicted prefix is what most keys of the last memtable had in common. This works only for
 * the default order, which compares keys from left to right, so that the remainders of two keys
 * sort like the keys themselves. For other comparators no prefix is skipped.
 */
final class PartialKeys {
  /** The partial key of all keys that sort after those with the prefix. */
  private static final long MAX_UNSIGNED = -1;

  private final KeyComparator order;
  private final byte[] prefix;

  PartialKeys(KeyComparator order, byte[] expectedPrefix) {
    this.order = order;
    this.prefix = order.equals(KeyComparator.bytewise()) ? expectedPrefix : new byte[0];
  }

  /**
   * Returns the prefix to expect of future keys, based on two keys that are far apart. It is one
   * byte shorter than their common prefix, because numbers and dates increase.
   */
  static byte[] expectedPrefix(byte[] from, byte[] to) {
    int difference = Arrays.mismatch(from, to);
    int common = difference < 0 ? from.length : difference;
    return Arrays.copyOf(from, Math.max(0, common - 1));
  }

  long of(byte[] key, int offset, int length) {
    int skipped = prefix.length;
    if (skipped == 0) {
      return order.head(key, offset, length);
    }
    int end = offset + Math.min(skipped, length);
    int compared = Arrays.compareUnsigned(key, offset, end, prefix, 0, skipped);
    if (compared != 0) {
      return compared < 0 ? 0 : MAX_UNSIGNED;
    }
    return order.head(key, offset + skipped, length - skipped);
  }
}
