package io.ashlar.storage.btree.mvcc;

import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.btree.cow.Keys;
import io.ashlar.storage.btree.cow.PageTree;
import io.ashlar.storage.btree.cow.TreeComparison;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The reads that a commit validates (Kung and Robinson, On Optimistic Methods for Concurrency
 * Control, 1981). Not thread-safe.
 *
 * <p>Validation compares the snapshot with the latest tree. If each read has the same result in
 * both, the transaction would have done the same at the moment of its commit, so the commit order
 * is a serial order. Scans and reads of missing keys are recorded as key ranges, so validation also
 * detects phantoms. The store keeps no history of writes for this, so a long transaction adds no
 * overhead to other transactions.
 */
final class ReadSet {
  private static final Comparator<KeyRange> RANGE_ORDER =
      Comparator.comparing(KeyRange::from, Keys.ORDER).thenComparing(KeyRange::to, Keys.ORDER);

  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Existence(byte[] key, boolean exists) {}

  private final long maxBytes;
  private final RangeSet ranges = new RangeSet();

  private final Map<KeyRange, Long> counts = new TreeMap<>(RANGE_ORDER);
  private final List<Existence> existences = new ArrayList<>(0);
  private long countBytes;

  /**
   * Reads are sorted into {@link #ranges} only if they take too much memory or must be validated.
   */
  private final List<KeyRange> recent = new ArrayList<>(2);

  private long recentBytes;

  /** The one cursor that may have passed keys without adding them, or null. */
  private @Nullable MergingCursor cursorAhead;

  ReadSet(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * Records that a range was read. Above the memory limit, all ranges are merged into one, which
   * may cause false conflicts but never hides a real one.
   */
  void add(KeyRange range) {
    recent.add(range);
    recentBytes += RangeSet.bytes(range);
    if (ranges.bytes() + recentBytes > maxBytes) {
      sortRecent();
    }
  }

  /** Lets a cursor pass keys without adding each. It must add them when it is asked to catch up. */
  void letRunAhead(MergingCursor cursor) {
    if (cursorAhead != cursor) {
      if (cursorAhead != null) {
        cursorAhead.catchUp();
      }
      cursorAhead = cursor;
    }
  }

  /** Prepares the validation, which otherwise does this work under the commit lock. */
  void sort() {
    if (cursorAhead != null) {
      cursorAhead.catchUp();
    }
    sortRecent();
  }

  private void sortRecent() {
    recent.forEach(ranges::add);
    recent.clear();
    recentBytes = 0;
    if (ranges.bytes() > maxBytes) {
      ranges.coarsen();
    }
  }

  /**
   * Counts a range of the snapshot, and records the result. Above the memory limit, records a read
   * of the whole range instead, which may cause false conflicts but never hides a real one.
   */
  long count(PageTree snapshot, KeyRange range) {
    Long known = counts.get(range);
    if (known != null) {
      return known;
    }
    long count = snapshot.count(range);
    if (tryCharge(range.from().length + range.to().length)) {
      counts.put(range, count);
    } else {
      add(range);
    }
    return count;
  }

  /** Records whether a key exists, with the same limit as for counts. */
  void addExistence(byte[] key, boolean exists) {
    if (tryCharge(key.length)) {
      existences.add(new Existence(key, exists));
    } else {
      add(KeyRange.of(key));
    }
  }

  private boolean tryCharge(int keyBytes) {
    if (countBytes > maxBytes) {
      return false;
    }
    countBytes += RangeSet.ELEMENT_BYTES + keyBytes;
    return true;
  }

  /** Returns the key at which a read has a different result in the latest tree, or null. */
  byte @Nullable [] firstConflict(PageTree snapshot, PageTree latest) {
    if (snapshot.equals(latest)) {
      return null;
    }
    for (Map.Entry<KeyRange, Long> read : counts.entrySet()) {
      if (read.getValue() != latest.count(read.getKey())) {
        return read.getKey().from();
      }
    }
    for (Existence read : existences) {
      if (read.exists != latest.contains(read.key)) {
        return read.key;
      }
    }
    sort();
    for (KeyRange range : ranges.ranges()) {
      byte[] key = TreeComparison.firstDifference(snapshot, latest, range);
      if (key != null) {
        return key;
      }
    }
    return null;
  }
}
