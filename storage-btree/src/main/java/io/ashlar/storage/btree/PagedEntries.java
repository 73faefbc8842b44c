package io.ashlar.storage.btree;

import io.ashlar.storage.btree.cow.EntryCursor;
import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.btree.cow.Keys;
import io.ashlar.storage.log.scan.ScanOrder;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over a range of a {@link Tree}. A for-each loop can end without notice, and a snapshot
 * that stayed open would keep old data on the disk. So each page of entries is copied from a
 * snapshot of its own, which is closed before the first of them is returned.
 */
final class PagedEntries<K, V> implements Iterator<Map.Entry<K, V>> {
  /** The first page is small, because many loops end after a few entries. */
  private static final int FIRST_PAGE_ENTRIES = 16;

  /** Enough entries to amortize the snapshot and the seek. */
  private static final int PAGE_ENTRIES = 64;

  private static final int PAGE_BYTES = 256 << 10;

  private final Tree<K, V> tree;
  private final KeySpace<K, V> space;
  private final ScanOrder order;
  private Queue<Map.Entry<byte[], byte[]>> page = new ArrayDeque<>(0);
  private int nextPageEntries = FIRST_PAGE_ENTRIES;

  /** The part of the range beyond the current page, or null after the last page. */
  private @Nullable KeyRange unread;

  PagedEntries(Tree<K, V> tree, KeySpace<K, V> space, KeyRange range, ScanOrder order) {
    this.tree = tree;
    this.space = space;
    this.order = order;
    unread = range;
  }

  @Override
  public boolean hasNext() {
    tree.requireDirectAccess(); // For each entry, so that small ranges reveal the mistake too.
    if (page.isEmpty() && unread != null) {
      readPage(unread);
    }
    return !page.isEmpty();
  }

  /** Changes no field if a read fails, so that the next call reads the same page again. */
  private void readPage(KeyRange range) {
    try (Snapshot snapshot = tree.openSnapshot()) {
      tree.requireUsable(snapshot);
      EntryCursor cursor = snapshot.state.cursor(range);
      if (order == ScanOrder.ASCENDING) {
        cursor.seek(range.from());
      } else {
        cursor.seekBelow(range.to());
      }
      Queue<Map.Entry<byte[], byte[]>> entries = copyPage(cursor);
      unread = cursor.isValid() ? remainder(range, cursor.key(/* skipped= */ 0)) : null;
      page = entries;
      nextPageEntries = PAGE_ENTRIES;
    }
  }

  private Queue<Map.Entry<byte[], byte[]>> copyPage(EntryCursor cursor) {
    Queue<Map.Entry<byte[], byte[]>> entries = new ArrayDeque<>(nextPageEntries);
    long bytes = 0;
    while (cursor.isValid() && entries.size() < nextPageEntries && bytes < PAGE_BYTES) {
      byte[] value = cursor.value();
      entries.add(Map.entry(cursor.key(space.prefix.length), value));
      bytes += value.length;
      if (order == ScanOrder.ASCENDING) {
        cursor.next();
      } else {
        cursor.previous();
      }
    }
    return entries;
  }

  private KeyRange remainder(KeyRange range, byte[] nextKey) {
    return order == ScanOrder.ASCENDING
        ? new KeyRange(nextKey, range.to())
        : new KeyRange(range.from(), Keys.successor(nextKey));
  }

  @Override
  public Map.Entry<K, V> next() {
    if (!hasNext()) {
      throw new NoSuchElementException("the range has no further entry");
    }
    Map.Entry<byte[], byte[]> encoded = page.remove();
    return Map.entry(space.decodeKey(encoded.getKey()), space.decodeValue(encoded.getValue()));
  }
}
