package io.ashlar.storage.btree.mvcc;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.btree.cow.Keys;
import io.ashlar.storage.btree.cow.PageTree;
import io.ashlar.storage.btree.page.Cell;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Counts the entries of ranges in a snapshot with a transaction's writes. Not thread-safe.
 *
 * <p>Each write changes the snapshot's count by some number. That number is found once, by the
 * first count that includes the write. Finding it earlier would be a read that could cause a
 * conflict.
 */
final class RangeCounter {
  private final WriteSet writes;
  private final PageTree snapshot;
  private final @Nullable ReadSet reads;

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
   * @param reads receives what the counts depend on. Null if they are not validated
   */
  RangeCounter(WriteSet writes, PageTree snapshot, @Nullable ReadSet reads) {
    this.writes = writes;
    this.snapshot = snapshot;
    this.reads = reads;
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
    return countCommitted(range) - removedFrom(range) + addedTo(range);
  }

  private long addedTo(KeyRange range) {
    for (var entries = newEntries.subMap(range.from(), range.to()).values().iterator();
        entries.hasNext(); ) {
      Cell entry = entries.next();
      int replaced = writes.deleted.find(entry.key()) == null && isCommitted(entry.key()) ? 1 : 0;
      added.put(entry.key(), (entry.isDeletion() ? 0L : 1L) - replaced);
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
      count += countCommitted(first.intersection(inner));
      inner = new KeyRange(first.to(), inner.to());
    }
    KeyRange last = writes.deleted.find(range.to());
    if (last != null && !inner.isEmpty()) {
      count += countCommitted(last.intersection(inner));
      inner = new KeyRange(inner.from(), last.from());
    }
    if (inner.isEmpty()) {
      return count;
    }
    for (var bounds = newRanges.subSet(inner.from(), inner.to()).iterator(); bounds.hasNext(); ) {
      byte[] from = bounds.next();
      removed.put(from, countCommitted(requireNonNull(writes.deleted.find(from))));
      bounds.remove();
    }
    return count + removed.sum(inner);
  }

  private long countCommitted(KeyRange range) {
    return reads == null ? snapshot.count(range) : reads.count(snapshot, range);
  }

  private boolean isCommitted(byte[] key) {
    boolean exists = snapshot.contains(key);
    if (reads != null) {
      reads.addExistence(key, exists);
    }
    return exists;
  }
}
