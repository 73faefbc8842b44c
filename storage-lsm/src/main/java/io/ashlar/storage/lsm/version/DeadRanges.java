package io.ashlar.storage.lsm.version;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Key ranges that, as a reader has discovered, contain no live keys. Later readers skip them.
 *
 * <p><b>Purpose.</b> A deleted key remains as a tombstone until a compaction drops it. A queue that
 * is filled at one end and emptied at the other consists mostly of tombstones, and each search for
 * its head would have to skip all of them. After a hundred thousand deletions, a seek would take
 * milliseconds instead of microseconds. The first reader that has to skip that many tombstones
 * records the range here. Unlike a range tombstone, the record is not data: it is kept only in
 * memory and may be discarded at any time.
 *
 * <p><b>Correctness.</b> A record states that no key in the range has a value for any reader that
 * sees the record's sequence number. This is true until a key in the range is written. Each writer
 * therefore reports the keys that it has written, after they are in the memtable and before any
 * reader can see them ({@link #written}). The range is then split at that key. Both parts stay,
 * because a priority queue inserts among its tombstones all the time. This does not cover writes
 * that the reader did not see when it discovered the range, and whose writers reported their keys
 * before the range was recorded. A range must therefore be recorded in this order:
 *
 * <ol>
 *   <li>Call {@link #search}. From now on writers report to this search.
 *   <li>Check the memtable for values in the range that are newer than the reader's snapshot,
 *       whether they are visible or not. Pass the first such key to {@link Search#stopAt}.
 *   <li>Call {@link Search#end}. Keys written in the meantime cut the range off as well.
 * </ol>
 *
 * <p>Writers first write and then check for searches. Readers first announce their search and then
 * check for writes. At least one of the two therefore sees the other (Dekker's algorithm).
 *
 * <p>A value that has expired is not a live one, but becomes one again if the clock is set back. A
 * record therefore includes the latest expiry in its range, and readers compare it with the time.
 *
 * <p><b>Memory</b> is limited. Writes into a deleted range leave many fragments that no reader
 * needs, so ranges that no reader has skipped are discarded first. A split also costs its writer a
 * copy of the list. Each recorded range therefore allows only a limited number of further splits.
 * Once those are used up, a write keeps only the part of the range below its key, so refilling a
 * deleted range soon costs nothing.
 *
 * <p>Thread-safe. If there are no records and no searches, {@link #isEmpty} costs a writer two
 * volatile reads. Otherwise each written key costs a binary search, without a lock.
 */
public final class DeadRanges {
  /**
   * The keys strictly between two others, none of which is live. Both bounds are exclusive, so that
   * a range can be split at a key although a comparator cannot name that key's successor. The
   * arrays must not be modified.
   */
  public static final class Range {
    /** The approximate size of this object, of its arrays' headers, and of the reference to it. */
    private static final int OBJECT_BYTES = 88;

    public final byte[] after;
    public final byte[] before;

    /**
     * The latest time at which a value in the range has expired, or {@link Long#MIN_VALUE} if none
     * has. Before that time, the range has live keys.
     */
    public final long expiryMillis;

    /** The sequence number as of which the range has no live keys. */
    private final long sequence;

    /** Readers set it without synchronization, as it is only a hint. */
    private boolean wasSkipped;

    private Range(byte[] after, byte[] before, long sequence, long expiryMillis) {
      this.after = after;
      this.before = before;
      this.sequence = sequence;
      this.expiryMillis = expiryMillis;
    }

    private long memoryBytes() {
      return (long) OBJECT_BYTES + after.length + before.length;
    }
  }

  /** The number of random ranges among which an eviction looks for one that was never skipped. */
  private static final int EVICTION_CANDIDATES = 8;

  /** The number of further splits that writers may make for each range that a reader records. */
  private static final int SPLITS_PER_RANGE = 64;

  /** The maximum number of unused splits that can accumulate. */
  private static final int MAX_SAVED_SPLITS = 4096;

  private final KeyComparator order;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private long maxBytes;

  @GuardedBy("lock")
  private int splitsLeft;

  @GuardedBy("lock")
  private final SplittableRandom random = new SplittableRandom(0);

  /** Sorted by key and disjoint. The array is never modified, but replaced under the lock. */
  private volatile Range[] ranges = {};

  /** Written under the lock. */
  private volatile long memoryBytes;

  /** The searches in progress. Immutable, replaced under the lock. */
  private volatile List<Search> searches = List.of();

  /**
   * Creates an empty set of ranges, which records none until it is {@linkplain #setMaxBytes given
   * memory}.
   */
  public DeadRanges(KeyComparator order) {
    this.order = order;
  }

  /** Sets the memory limit, and discards the ranges that exceed it. */
  public void setMaxBytes(long maxBytes) {
    lock.lock();
    try {
      this.maxBytes = maxBytes;
      evictExcess();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns whether there is nothing to which writers must report. A writer checks this after its
   * changes are in the memtable.
   */
  public boolean isEmpty() {
    return searches.isEmpty() && ranges.length == 0; // In this order: a search becomes a record.
  }

  /** Returns the approximate memory of the recorded ranges. */
  public long memoryBytes() {
    return memoryBytes;
  }

  /**
   * Reports that a key was given a value or an operand. Must be called after the write is in the
   * memtable and before it is visible.
   *
   * @param key the array that contains the key. It is not retained
   * @param offset the index of its first byte
   * @param length its length in bytes
   */
  public void written(byte[] key, int offset, int length) {
    if (searches.isEmpty() && indexOf(ranges, key, offset, length) < 0) {
      return;
    }
    byte[] copy = Arrays.copyOfRange(key, offset, offset + length);
    lock.lock();
    try {
      searches.forEach(search -> search.stopAt(copy));
      int index = indexOf(ranges, copy, 0, length);
      if (index >= 0) {
        split(index, copy);
      }
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void split(int index, byte[] key) {
    Range whole = ranges[index];
    Range lower = new Range(whole.after, key, whole.sequence, whole.expiryMillis);
    if (splitsLeft > 0) {
      splitsLeft--;
      replace(
          index,
          index + 1,
          lower,
          new Range(key, whole.before, whole.sequence, whole.expiryMillis));
    } else {
      replace(index, index + 1, lower);
    }
    evictExcess();
  }

  /**
   * Returns the recorded range that contains a key.
   *
   * @param key the array that contains the key
   * @param offset the index of its first byte
   * @param length its length in bytes
   * @param snapshotSequence the last sequence number that the reader sees, determined before this
   *     call
   * @return a range that the reader can skip if its expiry has passed, or null if none is known
   */
  public @Nullable Range around(byte[] key, int offset, int length, long snapshotSequence) {
    Range[] all = ranges;
    int index = indexOf(all, key, offset, length);
    if (index < 0 || all[index].sequence > snapshotSequence) {
      return null;
    }
    Range range = all[index];
    if (!range.wasSkipped) { // Otherwise readers would contend for its cache line.
      range.wasSkipped = true;
    }
    return range;
  }

  /** Discards the range that contains a key, if there is one. */
  public void discardAround(byte[] key, int offset, int length) {
    lock.lock();
    try {
      int index = indexOf(ranges, key, offset, length);
      if (index >= 0) {
        replace(index, index + 1);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Returns the index of the range that contains a key, or -1. */
  private int indexOf(Range[] all, byte[] key, int offset, int length) {
    int index = firstEndingAfter(all, key, offset, length);
    if (index == all.length) {
      return -1;
    }
    byte[] after = all[index].after;
    return order.compare(after, 0, after.length, key, offset, length) < 0 ? index : -1;
  }

  /** Returns the index of the first range whose upper bound is greater than a key. */
  private int firstEndingAfter(Range[] all, byte[] key, int offset, int length) {
    int low = 0;
    int high = all.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      byte[] before = all[middle].before;
      if (order.compare(before, 0, before.length, key, offset, length) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /**
   * Begins a search for a range without live keys.
   *
   * @param first the first key that the reader has found to be dead
   * @param last the last one, inclusive
   * @return the search, which must be closed
   */
  public Search search(byte[] first, byte[] last) {
    Search search = new Search(first, last);
    lock.lock();
    try {
      List<Search> next = new ArrayList<>(searches);
      next.add(search);
      searches = List.copyOf(next);
    } finally {
      lock.unlock();
    }
    VarHandle.fullFence(); // The caller's subsequent reads are no older than this.
    return search;
  }

  private boolean isLess(byte[] a, byte[] b) {
    return order.compare(a, 0, a.length, b, 0, b.length) < 0;
  }

  /** A reader's check of keys that it has found to be dead. */
  public final class Search implements AutoCloseable {
    private final byte[] first;

    @GuardedBy("lock")
    private byte[] end;

    /** Whether {@link #end} is dead, too. False once {@link #stopAt} has cut the range off. */
    @GuardedBy("lock")
    private boolean includesEnd = true;

    private Search(byte[] first, byte[] last) {
      this.first = first;
      end = last;
    }

    /** Cuts the range off before a key that may be live. Ignores keys outside the range. */
    public void stopAt(byte[] key) {
      lock.lock();
      try {
        if (!isLess(key, first) && !isLess(end, key)) {
          end = key;
          includesEnd = false;
        }
      } finally {
        lock.unlock();
      }
    }

    /**
     * Records the range and closes the search. Does nothing if the search is closed already.
     *
     * @param snapshotSequence the sequence number as of which the range has no live keys
     * @param expiryMillis see {@link Range#expiryMillis}
     */
    public void end(long snapshotSequence, long expiryMillis) {
      lock.lock();
      try {
        if (searches.contains(this) && (includesEnd || isLess(first, end))) {
          add(new Range(first, end, snapshotSequence, expiryMillis), includesEnd);
        }
        close();
      } finally {
        lock.unlock();
      }
    }

    /** Abandons the search if it has not ended. Idempotent. */
    @Override
    public void close() {
      lock.lock();
      try {
        if (searches.contains(this)) {
          searches = searches.stream().filter(search -> search != this).toList();
        }
      } finally {
        lock.unlock();
      }
    }
  }

  /**
   * Records a range whose lower bound is dead as well, and merges it with the ranges that it
   * overlaps. A range that only shares a bound with it is merged if that bound is dead.
   */
  @GuardedBy("lock")
  private void add(Range added, boolean isUpperBoundDead) {
    Range[] all = ranges;
    int from = firstEndingAfter(all, added.after, 0, added.after.length);
    if (from > 0 && !isLess(all[from - 1].before, added.after)) {
      from--;
    }
    Range merged = added;
    int to = from;
    while (to < all.length && continues(added, isUpperBoundDead, all[to])) {
      merged = union(merged, all[to]);
      to++;
    }
    if (isLess(merged.after, merged.before)) {
      merged.wasSkipped = true; // Its reader has just needed it.
      splitsLeft = Math.min(splitsLeft + SPLITS_PER_RANGE, MAX_SAVED_SPLITS);
      replace(from, to, merged);
      evictExcess();
    }
  }

  private boolean continues(Range added, boolean isUpperBoundDead, Range next) {
    return isUpperBoundDead ? !isLess(added.before, next.after) : isLess(next.after, added.before);
  }

  private Range union(Range a, Range b) {
    return new Range(
        isLess(a.after, b.after) ? a.after : b.after,
        isLess(a.before, b.before) ? b.before : a.before,
        Math.max(a.sequence, b.sequence),
        Math.max(a.expiryMillis, b.expiryMillis));
  }

  /**
   * Evicts random ranges until the rest fits. If an application polls more queues than there is
   * memory for, evicting the oldest range would always discard the one that is needed next.
   */
  @GuardedBy("lock")
  private void evictExcess() {
    while (memoryBytes > maxBytes) {
      Range[] all = ranges;
      int victim = random.nextInt(all.length);
      for (int i = 1; i < EVICTION_CANDIDATES && all[victim].wasSkipped; i++) {
        victim = random.nextInt(all.length);
      }
      replace(victim, victim + 1);
    }
  }

  /** Replaces the ranges from one index up to, but not including, another. */
  @GuardedBy("lock")
  private void replace(int from, int to, Range... replacements) {
    Range[] old = ranges;
    Range[] next = Arrays.copyOf(old, old.length - (to - from) + replacements.length);
    System.arraycopy(replacements, 0, next, from, replacements.length);
    System.arraycopy(old, to, next, from + replacements.length, old.length - to);
    long bytes = memoryBytes;
    for (int i = from; i < to; i++) {
      bytes -= old[i].memoryBytes();
    }
    for (Range range : replacements) {
      bytes += range.memoryBytes();
    }
    ranges = next;
    memoryBytes = bytes;
  }
}
