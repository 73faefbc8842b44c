package io.ashlar.storage.lsm.memtable;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The range tombstones of a memtable. They are few and are always read as a whole, so they are kept
 * in a list. Readers get an immutable copy, which is created on the first read after a change. Many
 * consecutive deletions therefore cost one copy, and the common case, a reader that finds no
 * tombstones, costs one volatile read.
 */
final class RangeDeletions {
  /** The approximate memory of a range tombstone, apart from the bytes of its two keys. */
  private static final int OBJECT_BYTES = 80;

  @GuardedBy("this")
  private final List<RangeTombstone> added = new ArrayList<>();

  /** The copy for readers, or null if a tombstone was added since it was made. */
  private volatile @Nullable List<RangeTombstone> copy = List.of(); // Written under the lock.

  private volatile long bytes; // Written under the lock.

  synchronized void add(RangeTombstone tombstone) {
    added.add(tombstone);
    bytes = bytes + OBJECT_BYTES + tombstone.from().length + tombstone.to().length;
    copy = null;
  }

  List<RangeTombstone> list() {
    List<RangeTombstone> current = copy;
    return current != null ? current : createCopy();
  }

  long bytes() {
    return bytes;
  }

  private synchronized List<RangeTombstone> createCopy() {
    List<RangeTombstone> current = copy;
    if (current == null) {
      current = List.copyOf(added);
      copy = current;
    }
    return current;
  }
}
