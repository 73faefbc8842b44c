package io.ashlar.raft.storage;

import io.ashlar.raft.protocol.Entry;
import io.ashlar.storage.log.LogPosition;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds entries in the write-ahead log by their indexes.
 *
 * <p>The write-ahead log is only appended to, so it also holds entries that were replaced. This
 * index lists the valid ones as <i>extents</i>: consecutive entries in records that follow each
 * other without a replacement in between. A replacement shortens or removes extents, and begins a
 * new one. An extent is limited in size, so that a read skips little, and takes about 100 bytes of
 * heap.
 *
 * <p>Thread-safe. No method waits for the disk.
 */
final class LogIndex {
  private final long maxExtentBytes;

  /** The extents by their first indexes. */
  private final NavigableMap<Long, Extent> extents = new TreeMap<>();

  /** Whether the next record may continue the last extent. */
  private boolean isLastExtentOpen;

  /**
   * Consecutive entries on the disk.
   *
   * @param position where the first record begins in the write-ahead log
   * @param lastIndex the last valid entry. The records can contain further ones
   * @param bytesBefore the size of all earlier entries, counted from any origin
   * @param bytes the size of these entries
   */
  record Extent(long position, long firstIndex, long lastIndex, long bytesBefore, long bytes) {
    /** Estimates the size of all entries up to an index, as if these had equal sizes. */
    long bytesUpTo(long index) {
      long count = lastIndex - firstIndex + 1;
      return bytesBefore + bytes * Math.max(0, Math.min(count, index - firstIndex + 1)) / count;
    }

    Extent endingAt(long index, long size) {
      return new Extent(position, firstIndex, index, bytesBefore, size);
    }
  }

  LogIndex(long maxExtentBytes) {
    this.maxExtentBytes = maxExtentBytes;
  }

  /** Adds a record, whose entries replace those at their indexes and all after them. */
  synchronized void add(long position, List<Entry> entries) {
    long first = entries.get(0).index();
    long last = first + entries.size() - 1;
    long bytes = 0;
    for (int i = 0; i < entries.size(); i++) {
      bytes += entries.get(i).bytes();
    }
    truncate(first);
    Extent previous = extents.isEmpty() ? null : extents.lastEntry().getValue();
    Extent next =
        previous != null && continues(previous, position)
            ? previous.endingAt(last, previous.bytes + bytes)
            : new Extent(position, first, last, bytesUpTo(first - 1), bytes);
    extents.put(next.firstIndex, next);
    isLastExtentOpen = true;
  }

  /**
   * Returns whether a record can be added to an extent. An extent never spans segments, so that
   * deleting one segment leaves the extents of the others readable.
   */
  private boolean continues(Extent extent, long position) {
    return isLastExtentOpen
        && extent.bytes < maxExtentBytes
        && LogPosition.segment(extent.position) == LogPosition.segment(position);
  }

  private void truncate(long firstRemoved) {
    if (firstRemoved > lastIndex()) {
      return;
    }
    isLastExtentOpen = false;
    extents.tailMap(firstRemoved, true).clear();
    Extent cut = find(firstRemoved);
    if (cut != null) {
      long last = firstRemoved - 1;
      extents.put(cut.firstIndex, cut.endingAt(last, cut.bytesUpTo(last) - cut.bytesBefore));
    }
  }

  /** Removes the extents that have no entry after an index. */
  synchronized void forget(long index) {
    while (!extents.isEmpty() && extents.firstEntry().getValue().lastIndex <= index) {
      extents.pollFirstEntry();
    }
  }

  /** Returns the extent of an entry, or null if the disk does not hold that entry. */
  synchronized @Nullable Extent find(long index) {
    Map.Entry<Long, Extent> floor = extents.floorEntry(index);
    return floor == null || floor.getValue().lastIndex < index ? null : floor.getValue();
  }

  /** Returns the first entry, or 0 if there is none. */
  synchronized long firstIndex() {
    return extents.isEmpty() ? 0 : extents.firstKey();
  }

  /** Returns the last entry, or 0 if there is none. */
  synchronized long lastIndex() {
    return extents.isEmpty() ? 0 : extents.lastEntry().getValue().lastIndex;
  }

  /** Estimates the size of the entries after one index and up to another one. */
  synchronized long bytesBetween(long after, long last) {
    return bytesUpTo(last) - bytesUpTo(after);
  }

  private long bytesUpTo(long index) {
    Map.Entry<Long, Extent> floor = extents.floorEntry(Math.max(index, firstIndex()));
    return floor == null ? 0 : floor.getValue().bytesUpTo(index);
  }
}
