package io.ashlar.storage.lsm.version;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Key ranges that, as a reader has discovered, contain no live keys. Later readers skip them.
 *
 * <p><b>Purpose.</b> A deleted key remains as a tombstone until a compaction drops it. A queue that
 * is filled at one end and emptied at the other consists mostly of tombstones, and each search for
 * its head would have to skip all of them. After a hundred thousand deletions, a seek would take
 * milliseconds instead of microseconds. The first reader that has to skip so many tombstones
 * records the range here. Unlike a range tombstone, the record is not data: it is kept only in
 * memory and may be discarded at any time.
 *
 * <p><b>Correctness.</b> A record states that no key in the range has a value for any reader that
 * sees the record's sequence number. This is true until a key in the range is written. Each writer
 * therefore reports the keys that it has written, after they are in the memtable and before any
 * reader can see them ({@link #written}). The range is then cut off before that key. This does not
 * cover writes that the reader did not see when it discovered the range, and whose writers reported
 * their keys before the range was recorded. A range must therefore be recorded in this order:
 *
 * <ol>
 *   <li>Call {@link #search}. From now on writers report to this search.
 *   <li>Check the memtable for values in the range that are newer than the reader's snapshot,
 *       whether they are visible or not.
 *   <li>Call {@link Search#end} with the first such key as the end of the range. Keys written in
 *       the meantime cut the range off as well.
 * </ol>
 *
 * <p>A value that has expired is not a live one, but becomes one again if the clock is set back. A
 * record therefore includes the latest expiry in its range, and readers compare it with the time.
 *
 * <p>Writers first write and then check for searches. Readers first announce their search and then
 * check for writes. At least one of the two therefore sees the other (Dekker's algorithm).
 *
 * <p>Thread-safe. If there are no records and no searches, {@link #isEmpty} costs a writer two
 * volatile reads.
 */
public final class DeadRanges {
  /**
   * A range without live keys. The arrays must not be modified.
   *
   * @param from the first key
   * @param to the end of the range, exclusive
   * @param sequence the sequence number as of which the range has no live keys
   * @param expiryMillis the latest time at which a value in the range has expired, or {@link
   *     Long#MIN_VALUE} if none has. Before that time, the range has live keys
   */
  @SuppressWarnings("ArrayRecordComponent") // Compared by the store's comparator only.
  public record Range(byte[] from, byte[] to, long sequence, long expiryMillis) {}

  private final KeyComparator order;
  private final int capacity;
  private final ReentrantLock lock = new ReentrantLock();

  /**
   * The recorded ranges, sorted by key and disjoint. Each applies to readers that see its sequence
   * number. Immutable, replaced under the lock.
   */
  private volatile List<Range> notes = List.of();

  /** The searches in progress. Immutable, replaced under the lock. */
  private volatile List<Search> searches = List.of();

  /**
   * Creates an empty set of ranges.
   *
   * @param order the store's comparator
   * @param capacity the maximum number of ranges. If it is exceeded, the range with the lowest
   *     sequence number is discarded
   */
  public DeadRanges(KeyComparator order, int capacity) {
    this.order = order;
    this.capacity = capacity;
  }

  /**
   * Returns whether there is nothing to which writers must report. A writer checks this after its
   * changes are in the memtable.
   */
  public boolean isEmpty() {
    return searches.isEmpty() && notes.isEmpty(); // In this order: a search becomes a record.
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
    if (searches.isEmpty() && covering(key, offset, length) < 0) {
      return;
    }
    byte[] copy = Arrays.copyOfRange(key, offset, offset + length);
    lock.lock();
    try {
      searches.forEach(search -> search.written(copy));
      int index = covering(copy, 0, length);
      if (index >= 0) {
        List<Range> next = new ArrayList<>(notes);
        Range note = next.remove(index);
        if (isLess(note.from(), copy)) {
          next.add(index, new Range(note.from(), copy, note.sequence(), note.expiryMillis()));
        }
        notes = List.copyOf(next);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Returns the index of the range that contains a key, or -1. */
  private int covering(byte[] key, int offset, int length) {
    return covering(notes, key, offset, length);
  }

  private int covering(List<Range> all, byte[] key, int offset, int length) {
    int low = 0;
    int high = all.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      byte[] to = all.get(middle).to();
      if (order.compare(to, 0, to.length, key, offset, length) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    if (low == all.size()) {
      return -1;
    }
    byte[] from = all.get(low).from();
    return order.compare(from, 0, from.length, key, offset, length) <= 0 ? low : -1;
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
    List<Range> all = notes;
    int index = covering(all, key, offset, length);
    return index < 0 || all.get(index).sequence() > snapshotSequence ? null : all.get(index);
  }

  /**
   * Begins a search for a range without live keys.
   *
   * @param from the first key of the range
   * @return the search, which must be ended or closed
   */
  public Search search(byte[] from) {
    Search search = new Search(from);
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

  /** A reader's search for the end of a range without live keys. Not thread-safe. */
  public final class Search implements AutoCloseable {
    private final byte[] from;

    /** The smallest key at or after {@link #from} that was written since the search began. */
    @GuardedBy("lock")
    private byte @Nullable [] firstWritten;

    private Search(byte[] from) {
      this.from = from;
    }

    @SuppressWarnings("GuardedBy") // Its caller holds the lock, which the checker cannot relate.
    private void written(byte[] key) {
      if (!isLess(key, from) && (firstWritten == null || isLess(key, firstWritten))) {
        firstWritten = key;
      }
    }

    /**
     * Records the range.
     *
     * @param to the first key with a value
     * @param snapshotSequence the sequence number as of which the range has no live keys
     * @param expiryMillis see {@link Range}
     */
    public void end(byte[] to, long snapshotSequence, long expiryMillis) {
      lock.lock();
      try {
        byte[] end = firstWritten != null && isLess(firstWritten, to) ? firstWritten : to;
        if (searches.contains(this) && isLess(from, end)) {
          note(new Range(from, end, snapshotSequence, expiryMillis));
        }
      } finally {
        lock.unlock();
      }
      close();
    }

    /** Abandons the search if it has not ended. Idempotent. */
    @Override
    public void close() {
      lock.lock();
      try {
        searches = searches.stream().filter(search -> search != this).toList();
      } finally {
        lock.unlock();
      }
    }
  }

  /** Records a range, and merges it with those that it touches. */
  @GuardedBy("lock")
  private void note(Range range) {
    Range merged = range;
    List<Range> next = new ArrayList<>();
    for (Range other : notes) {
      if (isLess(other.to(), merged.from()) || isLess(merged.to(), other.from())) {
        next.add(other);
      } else {
        merged =
            new Range(
                isLess(other.from(), merged.from()) ? other.from() : merged.from(),
                isLess(merged.to(), other.to()) ? other.to() : merged.to(),
                Math.max(merged.sequence(), other.sequence()),
                Math.max(merged.expiryMillis(), other.expiryMillis()));
      }
    }
    if (next.size() >= capacity) {
      next.remove(next.stream().min(Comparator.comparingLong(Range::sequence)).get());
    }
    next.add(merged);
    next.sort((a, b) -> order.compare(a.from(), 0, a.from().length, b.from(), 0, b.from().length));
    notes = List.copyOf(next);
  }
}
