package io.ashlar.storage.lsm;

import io.ashlar.storage.lsm.entry.BatchFormat;
import io.ashlar.storage.lsm.entry.BatchReader;
import io.ashlar.storage.lsm.entry.Printable;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a user's comparator so that the store can rely on it.
 *
 * <p>A comparator may treat keys with different bytes as equal, for example if it ignores case. But
 * filters and tables identify keys by their bytes, and a store whose components disagree about the
 * identity of a key loses data. Therefore keys that compare as equal are ordered by their bytes.
 *
 * <p>A comparator may throw an exception for keys for which it was not designed. Such a key must
 * not reach the log, because the store could then never be opened again.
 */
record GuardedComparator(KeyComparator order) implements KeyComparator {
  /**
   * Returns the default comparator unchanged, because it has neither problem, and wraps any other.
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

  /**
   * Rejects a batch that contains a key that cannot be compared. To find out, compares each key
   * with itself.
   */
  void check(WriteBatch batch) {
    BatchFormat.putHeader(batch.bytes(), 0, batch.count());
    BatchReader change = batch.reader();
    while (change.next()) {
      check(change.bytes(), change.keyOffset(), change.keyLength());
      if (change.kind() == Trailer.DELETE_RANGE) {
        check(change.bytes(), change.valueOffset(), change.valueLength());
      }
    }
  }

  private void check(byte[] bytes, int offset, int length) {
    boolean isItself;
    try {
      order.head(bytes, offset, length); // May throw as well.
      isItself = order.compare(bytes, offset, length, bytes, offset, length) == 0;
    } catch (RuntimeException e) {
      throw rejection("cannot compare", bytes, offset, length, e);
    }
    if (!isItself) {
      throw rejection("does not find equal to itself", bytes, offset, length, null);
    }
  }

  private IllegalArgumentException rejection(
      String why, byte[] bytes, int offset, int length, @Nullable RuntimeException cause) {
    return new IllegalArgumentException(
        "the comparator " + name() + " " + why + " " + Printable.text(bytes, offset, length),
        cause);
  }
}
