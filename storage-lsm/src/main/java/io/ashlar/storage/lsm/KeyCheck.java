package io.ashlar.storage.lsm;

import io.ashlar.storage.lsm.entry.BatchFormat;
import io.ashlar.storage.lsm.entry.BatchReader;
import io.ashlar.storage.lsm.entry.Printable;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Rejects the keys for which a user's comparator throws an exception. Such a key must not reach the
 * log, because the store could then never be opened again.
 *
 * <p>Each key is compared with itself, and with a key of the store, because a comparator may return
 * early for equal keys without parsing them. Thread-safe.
 */
final class KeyCheck {
  private final KeyComparator order;

  /** A key that was accepted earlier. Set only once. */
  private final AtomicReference<byte @Nullable []> accepted;

  /** Creates a check for a store with the given key, or for an empty store if the key is null. */
  KeyCheck(KeyComparator order, byte @Nullable [] storedKey) {
    this.order = order;
    accepted = new AtomicReference<>(storedKey);
  }

  /** Throws an {@link IllegalArgumentException} if a non-empty batch contains such a key. */
  void check(WriteBatch batch) {
    BatchFormat.putHeader(batch.bytes(), 0, batch.count());
    byte[] known = accepted.get();
    if (known != null) {
      check(batch, known);
      return;
    }
    BatchReader first = batch.reader();
    first.next();
    int from = first.keyOffset();
    byte[] firstKey = Arrays.copyOfRange(first.bytes(), from, from + first.keyLength());
    check(batch, firstKey);
    accepted.compareAndSet(null, firstKey);
    check(batch); // Another thread may have set its own key.
  }

  private void check(WriteBatch batch, byte[] known) {
    BatchReader change = batch.reader();
    while (change.next()) {
      check(change.bytes(), change.keyOffset(), change.keyLength(), known);
      if (change.kind() == Trailer.DELETE_RANGE) {
        check(change.bytes(), change.valueOffset(), change.valueLength(), known);
      }
    }
  }

  private void check(byte[] bytes, int offset, int length, byte[] known) {
    boolean isItself;
    try {
      order.head(bytes, offset, length); // May throw as well.
      isItself = order.compare(bytes, offset, length, bytes, offset, length) == 0;
      order.compare(bytes, offset, length, known, 0, known.length);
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
        "the comparator " + order.name() + " " + why + " " + Printable.text(bytes, offset, length),
        cause);
  }
}
