package io.ashlar.storage.lsm.state;

import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.version.DeadRanges;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive keys without a value that an iterator skips. A long run is recorded in the tree's
 * {@link DeadRanges}. Where another iterator has recorded a run, this iterator jumps to its far
 * end. Not thread-safe.
 */
public final class DeadRun {
  /** The minimum length of a run that is recorded. */
  private static final int LONG = 128;

  private static final byte[] NOTHING = {};

  private final Tree tree;
  private final ReadState state;
  private final long snapshot;
  private final ExpiryClock clock;

  /** The number of keys skipped since {@link #start}. */
  private int length;

  /** The latest expiry of a value in the run, or {@link Long#MIN_VALUE}. */
  private long expiryMillis = Long.MIN_VALUE;

  private boolean begun;
  private byte[] start = NOTHING;
  private byte[] last = NOTHING;

  /** Creates a run for an iterator that has entered a read state. */
  public DeadRun(Tree tree, ReadState state, long snapshot, ExpiryClock clock) {
    this.tree = tree;
    this.state = state;
    this.snapshot = snapshot;
    this.clock = clock;
  }

  /** Discards the keys skipped so far. */
  public void begin() {
    begun = false;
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
   * @return null, or the far end of a range in which no key has a value: the first key after the
   *     range when moving forward, the last key in it when moving backward
   */
  public byte @Nullable [] pass(byte[] key, int keyLength, boolean forwards) {
    DeadRanges.Range known = known(key, keyLength);
    if (known != null) {
      end(forwards ? known.from() : known.to(), forwards);
      byte[] far = forwards ? known.to() : known.from();
      start = copy(far, far.length, start);
      begun = true;
      length = 0;
      expiryMillis = Long.MIN_VALUE;
      return far;
    }
    if (!begun) {
      start = copy(key, keyLength, start);
      begun = true;
    }
    last = copy(key, keyLength, last);
    length++;
    return null;
  }

  /** Returns the recorded range that contains a key, if it has no live keys at present. */
  private DeadRanges.@Nullable Range known(byte[] key, int keyLength) {
    DeadRanges.Range range = tree.deadRanges.around(key, 0, keyLength, snapshot);
    if (range == null || clock.isOver(range.expiryMillis())) {
      return range;
    }
    // The clock was ahead when the range was recorded. It ends as if its first key were written.
    tree.deadRanges.written(range.from(), 0, range.from().length);
    return null;
  }

  /**
   * Copies a key into the spare array if it has the right length, as usual, because most keys have
   * the same length.
   */
  private static byte[] copy(byte[] key, int keyLength, byte[] spare) {
    byte[] target = spare.length == keyLength ? spare : new byte[keyLength];
    System.arraycopy(key, 0, target, 0, keyLength);
    return target;
  }

  /** Ends the run at the last key added, and records it if it is long. */
  public void end(boolean forwards) {
    end(last, forwards);
  }

  private void end(byte[] edge, boolean forwards) {
    if (length >= LONG) {
      note(forwards ? start.clone() : edge.clone(), forwards ? edge.clone() : start.clone());
    }
  }

  /** Records a range, in the order of steps that {@link DeadRanges} requires. */
  private void note(byte[] from, byte[] to) {
    if (snapshot < state.active.since) {
      return; // Frozen memtables may have newer entries: too many to check.
    }
    try (DeadRanges.Search search = tree.deadRanges.search(from)) {
      if (tree.isActive(state.active)) {
        search.end(firstNewValue(from, to), snapshot, expiryMillis);
      }
    }
  }

  /**
   * Returns the first key in a range that received a value after the snapshot, or the end of the
   * range.
   */
  private byte[] firstNewValue(byte[] from, byte[] to) {
    KeyComparator order = state.tables.version.order();
    Cursor cursor = state.active.entries.cursor();
    cursor.seek(from, 0, from.length, Trailer.seek(Trailer.MAX_SEQUENCE));
    while (cursor.isValid()) {
      byte[] key = cursor.key();
      int offset = cursor.keyOffset();
      if (order.compare(key, offset, cursor.keyLength(), to, 0, to.length) >= 0) {
        break;
      }
      if (Trailer.sequence(cursor.trailer()) > snapshot
          && Trailer.kind(cursor.trailer()) != Trailer.DELETE) {
        return Arrays.copyOfRange(key, offset, offset + cursor.keyLength());
      }
      cursor.next();
    }
    return to;
  }
}
