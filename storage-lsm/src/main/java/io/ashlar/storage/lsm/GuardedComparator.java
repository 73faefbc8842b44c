package io.ashlar.storage.lsm;

import io.ashlar.storage.lsm.spi.KeyComparator;
import java.util.Arrays;

/**
 * Wraps a user's comparator so that the store can rely on it.
 *
 * <p>A comparator may treat keys with different bytes as equal, for example if it ignores case. But
 * filters and tables identify keys by their bytes, and a store whose components disagree about the
 * identity of a key loses data. Therefore keys that compare as equal are ordered by their bytes.
 */
record GuardedComparator(KeyComparator order) implements KeyComparator {
  /**
   * Returns the default comparator unchanged, because it does not have this problem, and wraps any
   * other.
   */
  static KeyComparator of(KeyComparator order) {
    return order.equals(KeyComparator.bytewise()) ? order : new GuardedComparator(order);
  }

  @Override
  public String name() {
    return order.name();
  }

  @Override
  public int compare(byte[] a, int aOffset, int aLength, byte[] b, int bOffset, int bLength) {
    int comparison = order.compare(a, aOffset, aLength, b, bOffset, bLength);
    return comparison != 0
        ? comparison
        : Arrays.compareUnsigned(a, aOffset, aOffset + aLength, b, bOffset, bOffset + bLength);
  }

  @Override
  public long head(byte[] key, int offset, int length) {
    return order.head(key, offset, length);
  }
}
