package io.ashlar.storage.btree.mvcc;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.btree.cow.Keys;
import io.ashlar.storage.btree.page.Cell;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * Counts the entries of ranges in a snapshot with a transaction's writes. Not thread-safe.
 *
 * <p>Each write changes the snapshot's count by some number. That number is found once, by the
 * first count that includes the write. Finding it earlier would be a read that could cause a
 * conflict.
 */
final class RangeCounter {
  private final WriteSet writes;
  private final ToLongFunction<KeyRange> committed;

  /** The entries whose effect is not yet in {@link #added}. */
  private final NavigableMap<byte[], Cell> newEntries;

  /** The lower bounds of the deleted ranges that are not yet in {@link #removed}. */
  private final NavigableSet<byte[]> newRanges = new TreeSet<>(Keys.ORDER);

  /** 1 for each inserted key, and -1 for each deleted one. */
  private final RangeSums added = new RangeSums();

  /** The number of committed entries in each deleted range, by its lower bound. */
  private final RangeSums removed = new RangeSums();

  /**
   * Creates a counter, which must be told of all further writes.
   *
   * @param committed counts a range in the snapshot
   */
  RangeCounter(WriteSet writes, ToLongFunction<KeyRange> committed) {
    this.writes = writes;
    this.committed = committed;
    newEntries = new TreeMap<>(writes.entries());
    writes.deleted.ranges().forEach(range -> newRanges.add(range.from()));
  }

  void onWritten(Cell entry) {
    newEntries.put(entry.key(), entry);
  }

  void onDeleted(KeyRange range) {
    newEntries.subMap(range.from(), range.to()).clear();
    added.remove(range);
    KeyRange joined = requireNonNull(writes.deleted.find(range.from()));
    newRanges.subSet(joined.from(), joined.to()).clear();
    removed.remove(joined);
    newRanges.add(joined.from());
  }

  /** Counts a range that is not empty. */
  long count(KeyRange range) {
    return committed.applyAsLong(range) - removedFrom(range) + addedTo(range);
  }

  private long addedTo(KeyRange range) {
    for (var entries = newEntries.subMap(range.from(), range.to()).values().iterator();
        entries.hasNext(); ) {
      Cell entry = entries.next();
      long replaced =
          writes.deleted.find(entry.key()) == null
              ? committed.applyAsLong(KeyRange.of(entry.key()))
              : 0;
      added.put(entry.key(), (entry.isDeletion() ? 0 : 1) - replaced);
      entries.remove();
    }
    return added.sum(range);
  }

  private long removedFrom(KeyRange range) {
    // The deleted ranges at the two bounds may lie partly outside, so they are counted directly.
    long count = 0;
    KeyRange inner = range;
    KeyRange first = writes.deleted.find(range.from());
    if (first != null) {
      count += committed.applyAsLong(first.intersection(inner));
      inner = new KeyRange(first.to(), inner.to());
    }
    KeyRange last = writes.deleted.find(range.to());
    if (last != null && !inner.isEmpty()) {
      count += committed.applyAsLong(last.intersection(inner));
      inner = new KeyRange(inner.from(), last.from());
    }
    if (inner.isEmpty()) {
      return count;
    }
    for (var bounds = newRanges.subSet(inner.from(), inner.to()).iterator(); bounds.hasNext(); ) {
      byte[] from = bounds.next();
      removed.put(from, committed.applyAsLong(requireNonNull(writes.deleted.find(from))));
      bounds.remove();
    }
    return count + removed.sum(inner);
  }
}
