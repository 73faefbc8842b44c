package io.ashlar.storage.lsm.version;

import io.ashlar.storage.lsm.spi.KeyComparator;
import java.util.Collection;

/**
 * A range of keys. Its upper end may be exclusive, because a range tombstone ends before a key with
 * which the next file of the level may begin. The arrays must not be modified.
 *
 * @param smallest the first key
 * @param largest the last key, or the exclusive end
 * @param largestExcluded whether {@code largest} is exclusive
 */
@SuppressWarnings("ArrayRecordComponent") // Compared by the store's comparator only.
public record KeyRange(byte[] smallest, byte[] largest, boolean largestExcluded) {
  /**
   * {@return a range that includes both ends}
   *
   * @param smallest the first key
   * @param largest the last key
   */
  public static KeyRange closed(byte[] smallest, byte[] largest) {
    return new KeyRange(smallest, largest, false);
  }

  /**
   * {@return the smallest range that contains the keys of several files}
   *
   * @param files at least one
   * @param order the store's comparator
   */
  public static KeyRange of(Collection<FileMetadata> files, KeyComparator order) {
    return files.stream().map(FileMetadata::keys).reduce((a, b) -> a.span(b, order)).orElseThrow();
  }

  /** Returns whether every key of this range is less than the given key. */
  boolean endsBefore(byte[] key, int offset, int length, KeyComparator order) {
    int comparison = order.compare(largest, 0, largest.length, key, offset, length);
    return comparison < 0 || (comparison == 0 && largestExcluded);
  }

  boolean endsBefore(byte[] key, KeyComparator order) {
    return endsBefore(key, 0, key.length, order);
  }

  /**
   * Returns whether every key of this range is less than every key of another one.
   *
   * @param other another range
   * @param order the store's comparator
   * @return true if this range ends before the other begins
   */
  public boolean isBefore(KeyRange other, KeyComparator order) {
    return endsBefore(other.smallest, order);
  }

  /**
   * Returns whether the two ranges may have a key in common.
   *
   * @param other another range
   * @param order the store's comparator
   * @return false if one range ends before the other begins
   */
  public boolean overlaps(KeyRange other, KeyComparator order) {
    return !isBefore(other, order) && !other.isBefore(this, order);
  }

  /**
   * Returns the smallest range that contains this one and another one.
   *
   * @param other another range
   * @param order the store's comparator
   * @return both ranges and the keys between them
   */
  public KeyRange span(KeyRange other, KeyComparator order) {
    byte[] first = compare(smallest, other.smallest, order) <= 0 ? smallest : other.smallest;
    int ends = compare(largest, other.largest, order);
    boolean longer = ends > 0 || (ends == 0 && !largestExcluded);
    KeyRange last = longer ? this : other;
    return new KeyRange(first, last.largest, last.largestExcluded);
  }

  private static int compare(byte[] a, byte[] b, KeyComparator order) {
    return order.compare(a, 0, a.length, b, 0, b.length);
  }
}
