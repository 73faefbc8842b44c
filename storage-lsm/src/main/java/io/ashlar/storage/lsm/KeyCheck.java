package io.ashlar.storage.lsm;

import io.ashlar.storage.lsm.entry.BatchFormat;
import io.ashlar.storage.lsm.entry.BatchReader;
import io.ashlar.storage.lsm.entry.Printable;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import org.jspecify.annotations.Nullable;

/**
 * Rejects the keys for which a user's comparator throws an exception. Such a key must not reach the
 * log, because the store could then never be opened again.
 *
 * <p>Each key is compared with itself. Thread-safe.
 */
final class KeyCheck {
  private final KeyComparator order;

  KeyCheck(KeyComparator order) {
    this.order = order;
  }

  /**
   * Throws an {@link IllegalArgumentException} if the comparator fails on a key of the batch. The
   * batch must not be empty.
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
    boolean equalsItself;
    try {
      order.head(bytes, offset, length); // May throw as well.
      equalsItself = order.compare(bytes, offset, length, bytes, offset, length) == 0;
    } catch (RuntimeException e) {
      throw rejection("cannot compare", bytes, offset, length, e);
    }
    if (!equalsItself) {
      throw rejection("returns nonzero for two copies of", bytes, offset, length, null);
    }
  }

  private IllegalArgumentException rejection(
      String why, byte[] bytes, int offset, int length, @Nullable RuntimeException cause) {
    return new IllegalArgumentException(
        "the comparator " + order.name() + " " + why + " " + Printable.text(bytes, offset, length),
        cause);
  }
}
