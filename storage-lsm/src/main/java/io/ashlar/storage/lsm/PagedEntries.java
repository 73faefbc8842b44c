package io.ashlar.storage.lsm;

import io.ashlar.storage.log.scan.ScanOrder;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over a range of a typed view in a snapshot. A for-each loop can end at any time without
 * notice, so this class never keeps an {@link LsmIterator} open between two calls. It reads a page
 * of entries at a time.
 */
final class PagedEntries<K, V> implements Iterator<Map.Entry<K, V>> {
  /** The first page is small, because many loops end after a few entries. */
  private static final int FIRST_PAGE_ENTRIES = 16;

  /** Enough entries to amortize the seek. */
  private static final int PAGE_ENTRIES = 64;

  private static final int PAGE_BYTES = 256 << 10;

  private final Snapshot snapshot;
  private final KeySpace<K, V> space;
  private final ReadOptions bounds;
  private final ScanOrder order;

  /** All pages judge expiry by this time. */
  private final long nowMillis;

  private final Queue<Map.Entry<byte[], byte[]>> page = new ArrayDeque<>();
  private int nextPageEntries = FIRST_PAGE_ENTRIES;

  /** Where the next page begins, or null after the last page. */
  private byte @Nullable [] nextKey;

  PagedEntries(Snapshot snapshot, KeySpace<K, V> space, KeySpace.Range range, ScanOrder order) {
    this.snapshot = snapshot;
    this.space = space;
    bounds = range.readOptions();
    this.order = order;
    nowMillis = snapshot.holdTime();
    nextKey = order == ScanOrder.ASCENDING ? range.from() : range.to();
  }

  @Override
  public boolean hasNext() {
    snapshot.requireOpen(); // Otherwise only ranges of several pages would reveal this mistake.
    if (page.isEmpty() && nextKey != null) {
      readPage(nextKey);
    }
    return !page.isEmpty();
  }

  private void readPage(byte[] from) {
    try (LsmIterator iterator = snapshot.iteratorAt(nowMillis, bounds)) {
      long bytes = 0;
      if (order == ScanOrder.ASCENDING) {
        iterator.seek(from);
      } else {
        iterator.seekForPrev(from);
      }
      while (iterator.isValid() && page.size() < nextPageEntries && bytes < PAGE_BYTES) {
        byte[] value = iterator.value();
        page.add(Map.entry(iterator.key(), value));
        bytes += value.length;
        if (order == ScanOrder.ASCENDING) {
          iterator.next();
        } else {
          iterator.prev();
        }
      }
      nextKey = iterator.isValid() ? iterator.key() : null;
      nextPageEntries = PAGE_ENTRIES;
    } catch (RuntimeException | Error e) {
      page.clear(); // The next call reads the same page again.
      throw e;
    }
  }

  @Override
  public Map.Entry<K, V> next() {
    if (!hasNext()) {
      throw new NoSuchElementException("the range has no further entry");
    }
    Map.Entry<byte[], byte[]> raw = page.remove();
    return Map.entry(space.key(raw.getKey()), space.value(raw.getValue()));
  }
}
