package io.ashlar.storage.lsm.state;

import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.table.ReadPurpose;
import io.ashlar.storage.lsm.version.DeadRanges;
import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive keys without a value that an iterator skips. A long run is recorded in the tree's
 * {@link DeadRanges}. Where another iterator has recorded a run, this iterator jumps to its far
 * end. The keys between two such jumps are recorded however few they are, which joins the ranges
 * that a write has split. Not thread-safe.
 */
public final class DeadRun {
  /** The minimum length of a run that is recorded as a new range. */
  private static final int MIN_RECORDED_KEYS = 128;

  /** The minimum length of a run that extends a range, which takes no additional memory. */
  private static final int MIN_EXTENSION_KEYS = 16;

  private static final byte[] NOTHING = {};

  private final Tree tree;
  private final ReadState state;
  private final long snapshot;
  private final ExpiryClock clock;
  private final @Nullable PrefixScan prefix;

  /** The time by which the iterator judges expiry. */
  private long nowMillis;

  /** The number of keys skipped since {@link #start}. */
  private int length;

  /** The latest expiry of a value in the run, or {@link Long#MIN_VALUE}. */
  private long expiryMillis = Long.MIN_VALUE;

  /**
   * Whether {@link #start} is the far end of a recorded range, to which the iterator has jumped.
   */
  private boolean followsRange;

  private byte[] start = NOTHING;
  private byte[] last = NOTHING;

  /**
   * Creates a run for an iterator that has entered a read state.
   *
   * @param prefix null if the iterator sees all keys
   */
  public DeadRun(
      Tree tree, ReadState state, long snapshot, ExpiryClock clock, @Nullable PrefixScan prefix) {
    this.tree = tree;
    this.state = state;
    this.snapshot = snapshot;
    this.clock = clock;
    this.prefix = prefix;
  }

  /** Discards the keys skipped so far, and sets the time by which the iterator judges expiry. */
  public void begin(long nowMillis) {
    this.nowMillis = nowMillis;
    begin();
  }

  private void begin() {
    followsRange = false;
    length = 0;
    expiryMillis = Long.MIN_VALUE;
  }

  /** Notes that the next key has a value that expired at the given time. */
  public void expired(long millis) {
    expiryMillis = Math.max(expiryMillis, millis);
  }

  /**
   * Adds the next key without a value.
   *
   * @return null, or the key at which the iterator can continue, because no key before it has a
   *     value. That key itself may have one
   */
  public byte @Nullable [] pass(byte[] key, int keyLength, boolean forwards) {
    if (length == 0 && !followsRange) {
      start = copy(key, keyLength, start);
    }
    last = copy(key, keyLength, last);
    length++;
    DeadRanges.Range known = validateRecordedRange(key, keyLength);
    if (known == null) {
      return null;
    }
    if (followsRange || length >= MIN_EXTENSION_KEYS) {
      record(forwards);
    }
    byte[] farEnd = forwards ? known.before : known.after;
    begin();
    start = copy(farEnd, farEnd.length, start);
    followsRange = true;
    return farEnd;
  }

  /**
   * Returns the recorded range that contains a key, or null if there is none or if it may have
   * values that had not expired at the iterator's time. If the clock was set back so that the range
   * has live keys again, discards it and returns null.
   */
  private DeadRanges.@Nullable Range validateRecordedRange(byte[] key, int keyLength) {
    DeadRanges.Range range = tree.deadRanges.around(key, 0, keyLength, snapshot);
    if (range == null || range.expiryMillis <= nowMillis) {
      return range;
    }
    if (!clock.isOver(range.expiryMillis)) {
      tree.deadRanges.discardAround(key, 0, keyLength); // The clock was ahead when it was recorded.
    }
    return null;
  }

  /**
   * Copies a key, and reuses the spare array if it has the right length. It usually has, because
   * most keys are equally long.
   */
  private static byte[] copy(byte[] key, int keyLength, byte[] spare) {
    byte[] target = spare.length == keyLength ? spare : new byte[keyLength];
    System.arraycopy(key, 0, target, 0, keyLength);
    return target;
  }

  /** Ends the run at the last key added, and records it if it is long. */
  public void end(boolean forwards) {
    if (length >= (followsRange ? MIN_EXTENSION_KEYS : MIN_RECORDED_KEYS)) {
      record(forwards);
    }
  }

  /** Ends the run and begins another one, because the iterator skips keys that may be live. */
  public void interrupt(boolean forwards) {
    end(forwards);
    begin();
  }

  /** Records the run, in the order of steps that {@link DeadRanges} requires. */
  private void record(boolean forwards) {
    if (snapshot < state.active.since) {
      return; // Frozen memtables may have newer entries: too many to check.
    }
    byte[] lowest = (forwards ? start : last).clone();
    byte[] highest = (forwards ? last : start).clone();
    try (DeadRanges.Search search = tree.deadRanges.search(lowest, highest)) {
      if (tree.isActive(state.active)) {
        stopAtFirst(search, state.active.entries.cursor(), lowest, highest, this::isNewValue);
        stopAtOtherPrefix(search, lowest, highest);
        // An older iterator may still see expired values that a compaction has removed from the
        // run.
        long droppedUntil = Math.min(clock.droppedUntilMillis(), nowMillis);
        search.end(snapshot, Math.max(expiryMillis, droppedUntil));
      }
    }
  }

  /**
   * Cuts a search off at the first key of another prefix. A prefix scan has not evaluated such
   * keys, so they may be live.
   */
  private void stopAtOtherPrefix(DeadRanges.Search search, byte[] lowest, byte[] highest) {
    PrefixScan scan = prefix;
    if (scan == null) {
      return;
    }
    try (IteratorBuffers buffers = new IteratorBuffers(new LongAdder())) {
      Cursor all = new ScanSources(state, ReadPurpose.QUERY, buffers).merge(snapshot, null);
      stopAtFirst(search, all, lowest, highest, entry -> !scan.includes(entry));
    } catch (StorageException e) {
      search.stopAt(lowest); // The scan itself does not need the table that cannot be read.
    }
  }

  private boolean isNewValue(Cursor entry) {
    return Trailer.sequence(entry.trailer()) > snapshot
        && Trailer.kind(entry.trailer()) != Trailer.DELETE;
  }

  /** Cuts a search off at the first entry in its range that may be live. */
  private void stopAtFirst(
      DeadRanges.Search search,
      Cursor cursor,
      byte[] lowest,
      byte[] highest,
      Predicate<Cursor> mayBeLive) {
    KeyComparator order = state.tables.version.order();
    cursor.seek(lowest, 0, lowest.length, Trailer.seek(Trailer.MAX_SEQUENCE));
    while (cursor.isValid()) {
      byte[] key = cursor.key();
      int offset = cursor.keyOffset();
      if (order.compare(key, offset, cursor.keyLength(), highest, 0, highest.length) > 0) {
        return;
      }
      if (mayBeLive.test(cursor)) {
        search.stopAt(Arrays.copyOfRange(key, offset, offset + cursor.keyLength()));
        return;
      }
      cursor.next();
    }
  }
}
