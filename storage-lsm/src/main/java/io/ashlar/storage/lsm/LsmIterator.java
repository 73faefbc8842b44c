package io.ashlar.storage.lsm;

import io.ashlar.storage.lsm.entry.BatchFormat;
import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.NoteKeys;
import io.ashlar.storage.lsm.entry.Printable;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.spi.MergeOperator;
import io.ashlar.storage.lsm.state.DeadRun;
import io.ashlar.storage.lsm.state.ExpiryClock;
import io.ashlar.storage.lsm.state.IteratorBuffers;
import io.ashlar.storage.lsm.state.OperandMerger;
import io.ashlar.storage.lsm.state.PrefixScan;
import io.ashlar.storage.lsm.state.ReadState;
import io.ashlar.storage.lsm.state.Tree;
import io.ashlar.storage.lsm.version.MergingCursor;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over keys and values in the comparator's order, in both directions, as of the moment
 * when it was created. Later writes are not visible. It has no position until the first seek, and
 * loses its position when it moves past either end.
 *
 * <pre>{@code
 * try (LsmIterator iterator = store.iterator()) {
 *   for (iterator.seek(first); iterator.isValid(); iterator.next()) {
 *     use(iterator.key(), iterator.value());
 *   }
 * }
 * }</pre>
 *
 * <p>An open iterator retains the memory and files that it reads, so it must be closed. An iterator
 * left open for a long time makes the store grow. An iterator is not thread-safe. Every method
 * throws {@link IllegalStateException} once the iterator or its store is closed.
 *
 * <p><b>Expiry.</b> Each seek reads the clock, and the steps after it judge all values by that
 * time. They therefore see all or none of a batch that expires meanwhile.
 *
 * <p><b>Versions.</b> The underlying cursor iterates over all versions of all keys, newest version
 * first. Moving forward, the first version that the snapshot can see determines the value, and the
 * other versions of the key are skipped. Moving backward, the oldest version comes first, so the
 * iterator reads all versions of a key, and the last one that the snapshot can see determines the
 * value. If there are many, it seeks the newest one instead. The cursor is then positioned before
 * the current key. A change of direction therefore seeks from the current key. Single steps would
 * not be correct (LevelDB's issue 200).
 *
 * <p><b>Deleted keys</b> are skipped one by one only the first time: see {@link
 * io.ashlar.storage.lsm.version.DeadRanges}.
 */
public final class LsmIterator implements AutoCloseable {
  private static final byte[] NOTHING = {};

  /** The expiry time of a value without one. Times beyond it are stored as this one. */
  private static final long NEVER = Long.MAX_VALUE;

  /** Sorts before all versions of a key. */
  private static final long NEWEST = Trailer.seek(Trailer.MAX_SEQUENCE);

  /** Sorts after all versions of a key. */
  private static final long OLDEST = 0;

  /** After this many consecutive old versions of one key, a seek is cheaper than further steps. */
  private static final int STEPS_BEFORE_SEEK = 8;

  /**
   * The position of the underlying cursor relative to the iterator's current entry. It is {@code
   * AFTER} the entry once a forward step has read past merge operands, and {@code BEFORE} it after
   * a backward step. {@code NOWHERE} means that the iterator has no current entry.
   */
  private enum Place {
    NOWHERE,
    AT,
    AFTER,
    BEFORE
  }

  private final Tree tree;
  private final ReadState state;
  private final MergingCursor cursor;
  private final IteratorBuffers buffers;
  private final long snapshot;
  private final KeyComparator order;
  private final @Nullable MergeOperator merge;

  /** Returns the time for a seek. */
  private final LongSupplier time;

  /** The time of the last seek, by which values count as expired. */
  private long nowMillis;

  // An absent bound is an empty array and not null, because the C2 compiler of JDK 25 can hoist the
  // load of an array's length out of a loop and above its null check, which crashes the JVM.
  private final boolean hasLower;
  private final boolean hasUpper;
  private final byte[] lower;
  private final byte[] upper;

  /** Null unless the iterator is restricted to an exact prefix. */
  private final @Nullable PrefixScan prefix;

  /**
   * Whether the notes on the codecs of views are skipped. Only a range that begins among them shows
   * them.
   */
  private final boolean hidesNotes;

  private final DeadRun deadRun;
  private Place place = Place.NOWHERE;
  private boolean closed;

  /** The current entry, in the cursor's arrays or in the iterator's own. */
  private byte[] key = NOTHING;

  private int keyOffset;
  private int keyLength;
  private byte[] value = NOTHING;
  private int valueOffset;
  private int valueLength;
  private long untilMillis;

  /** The last key that was evaluated. Its other versions are skipped. */
  private byte[] rememberedKey = NOTHING;

  private int rememberedLength;

  /** While moving backward, the merge operands after the value of a key, oldest first. */
  private final List<byte[]> newerOperands = new ArrayList<>();

  /**
   * Creates an iterator for a state that the caller has entered. The iterator leaves it when it is
   * closed.
   */
  LsmIterator(
      Tree tree,
      ReadState state,
      MergingCursor cursor,
      IteratorBuffers buffers,
      long snapshot,
      @Nullable MergeOperator merge,
      ExpiryClock clock,
      LongSupplier time,
      byte @Nullable [] lower,
      byte @Nullable [] upper,
      @Nullable PrefixScan prefix) {
    this.tree = tree;
    this.state = state;
    this.cursor = cursor;
    this.buffers = buffers;
    this.snapshot = snapshot;
    this.merge = merge;
    this.time = time;
    hasLower = lower != null;
    hasUpper = upper != null;
    this.lower = Objects.requireNonNullElse(lower, NOTHING);
    this.upper = Objects.requireNonNullElse(upper, NOTHING);
    this.prefix = prefix;
    order = state.tables.version.order();
    cursor.limitSkipping(lower, upper);
    hidesNotes =
        order.equals(KeyComparator.bytewise()) && (lower == null || !NoteKeys.contains(lower));
    deadRun = new DeadRun(tree, state, snapshot, clock, prefix);
  }

  // Positioning

  /** Moves to the first key. */
  public void seekToFirst() {
    beginSeek();
    if (!hasLower) {
      cursor.seekToFirst();
    } else {
      cursor.seek(lower, 0, lower.length, NEWEST);
    }
    findForward(/* skipRememberedKey= */ false);
  }

  /** Moves to the last key. */
  public void seekToLast() {
    beginSeek();
    if (!hasUpper) {
      cursor.seekToLast();
    } else {
      seekBefore(upper, upper.length, NEWEST);
    }
    findBackward();
  }

  /**
   * Moves to the first key that is greater than or equal to the target.
   *
   * @param target the key to search for
   */
  public void seek(byte[] target) {
    beginSeek();
    byte[] from = hasLower && compare(target, lower) < 0 ? lower : target;
    cursor.seek(from, 0, from.length, NEWEST);
    findForward(/* skipRememberedKey= */ false);
  }

  /**
   * Moves to the last key that is less than or equal to the target.
   *
   * @param target the key to search for
   */
  public void seekForPrev(byte[] target) {
    beginSeek();
    if (hasUpper && compare(target, upper) >= 0) {
      seekBefore(upper, upper.length, NEWEST);
    } else {
      seekBefore(target, target.length, OLDEST);
    }
    findBackward();
  }

  /**
   * Moves to the next key. Throws {@link IllegalStateException} if the iterator has no position.
   */
  public void next() {
    requireValid();
    switch (clearPosition()) {
      case AT -> {
        rememberKey(cursor);
        cursor.next();
      }
      case BEFORE -> cursor.seek(rememberedKey, 0, rememberedLength, OLDEST);
      default -> {}
    }
    findForward(/* skipRememberedKey= */ true);
  }

  /**
   * Moves to the previous key. Throws {@link IllegalStateException} if the iterator has no
   * position.
   */
  public void prev() {
    requireValid();
    Place from = clearPosition();
    if (from != Place.BEFORE) {
      if (from == Place.AT) {
        rememberKey(cursor);
      }
      seekBefore(rememberedKey, rememberedLength, NEWEST);
    }
    findBackward();
  }

  /**
   * Returns whether the iterator is positioned at a key.
   *
   * @return false before the first seek and past either end
   */
  public boolean isValid() {
    requireOpen();
    return place != Place.NOWHERE;
  }

  // The current entry

  /**
   * Returns the current key.
   *
   * @return a copy
   */
  public byte[] key() {
    requireValid();
    return Arrays.copyOfRange(key, keyOffset, keyOffset + keyLength);
  }

  /**
   * Copies the current key into an array, without allocating.
   *
   * @param target receives the key from index 0. If the key is longer than the array, only its
   *     beginning is copied
   * @return the length of the whole key
   */
  public int key(byte[] target) {
    requireValid();
    System.arraycopy(key, keyOffset, target, 0, Math.min(keyLength, target.length));
    return keyLength;
  }

  /**
   * Returns the current value.
   *
   * @return a copy
   */
  public byte[] value() {
    requireValid();
    return Arrays.copyOfRange(value, valueOffset, valueOffset + valueLength);
  }

  /**
   * Copies the current value into an array, without allocating.
   *
   * @param target receives the value from index 0. If the value is longer than the array, only its
   *     beginning is copied
   * @return the length of the whole value
   */
  public int value(byte[] target) {
    requireValid();
    System.arraycopy(value, valueOffset, target, 0, Math.min(valueLength, target.length));
    return valueLength;
  }

  /**
   * Passes the current value to a reader, without copying it.
   *
   * @param reader receives the value
   * @param <R> the type of the reader's result
   * @return the reader's result
   */
  public <R> R value(ValueReader<R> reader) {
    requireValid();
    return reader.read(ByteBuffer.wrap(value, valueOffset, valueLength).slice().asReadOnlyBuffer());
  }

  /**
   * Returns when the current entry expires, by the store's clock. An entry with merge operands does
   * not expire, because they outlive the value beneath them.
   *
   * @return the time, which {@link WriteBatch#put(byte[], byte[], Instant)} accepts for a copy, or
   *     empty if the entry does not expire
   */
  public Optional<Instant> expiresAt() {
    requireValid();
    return untilMillis == NEVER ? Optional.empty() : Optional.of(Instant.ofEpochMilli(untilMillis));
  }

  /** Returns a description of the iterator's position. */
  @Override
  public String toString() {
    String where = place == Place.NOWHERE ? "nowhere" : Printable.text(key, keyOffset, keyLength);
    return "LsmIterator[" + (closed ? "closed" : where) + "]";
  }

  /** Releases the memory and files that the iterator retains. Idempotent. */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      buffers.close();
      state.active.recordWastedSteps(cursor.steppedOver());
      state.leave();
    }
  }

  private void beginSeek() {
    clearPosition();
    nowMillis = time.getAsLong();
  }

  /**
   * Leaves the current entry, and returns where the cursor was. If a read then fails, the iterator
   * has no position.
   */
  private Place clearPosition() {
    requireOpen();
    Place from = place;
    place = Place.NOWHERE;
    return from;
  }

  // Moving forward

  /**
   * Moves forward from the cursor to the first key with a value. Optionally skips the key that was
   * evaluated last.
   */
  private void findForward(boolean skipRememberedKey) {
    boolean isSkipping = skipRememberedKey;
    int skippedVersions = 0;
    int newerEntries = 0;
    deadRun.begin(nowMillis);
    while (cursor.isValid()) {
      boolean isVisible = Trailer.sequence(cursor.trailer()) <= snapshot;
      if (isVisible && isSkipping && isAtRememberedKey()) {
        if (++skippedVersions % STEPS_BEFORE_SEEK == 0) {
          cursor.seek(rememberedKey, 0, rememberedLength, OLDEST);
        } else {
          cursor.next();
        }
      } else if (hasReachedUpper()) {
        break;
      } else if (!isVisible) {
        if (++newerEntries % STEPS_BEFORE_SEEK == 0) {
          skipNewerVersions();
        } else {
          cursor.next();
        }
      } else if (isAtHiddenNote()) {
        deadRun.interrupt(/* forwards= */ true);
        cursor.seek(NoteKeys.END, 0, NoteKeys.END.length, NEWEST);
      } else if (hasOtherPrefix()) {
        cursor.next();
      } else if (tryPositionAtEntry()) {
        break;
      } else {
        rememberKey(cursor);
        byte[] edge = deadRun.pass(rememberedKey, rememberedLength, /* forwards= */ true);
        isSkipping = edge == null;
        skippedVersions = 0;
        if (edge == null) {
          cursor.next();
        } else {
          cursor.seek(edge, 0, edge.length, NEWEST);
        }
      }
    }
    deadRun.end(/* forwards= */ true);
  }

  /**
   * Moves past an entry that is too new for the snapshot, and past all such versions of its key.
   */
  private void skipNewerVersions() {
    int from = cursor.keyOffset();
    byte[] passed = Arrays.copyOfRange(cursor.key(), from, from + cursor.keyLength());
    cursor.next();
    if (cursor.isValid()
        && Trailer.sequence(cursor.trailer()) > snapshot
        && compareCursor(passed) == 0) {
      cursor.seek(passed, 0, passed.length, Trailer.seek(snapshot));
    }
  }

  /**
   * Makes the cursor's entry the current one. Returns false instead if it is a tombstone or has
   * expired.
   */
  private boolean tryPositionAtEntry() {
    switch (Trailer.kind(cursor.trailer())) {
      case Trailer.PUT -> useCursorEntry(/* headerBytes= */ 0);
      case Trailer.PUT_UNTIL -> {
        if (recordIfExpired()) {
          return false;
        }
        useCursorEntry(Long.BYTES);
      }
      case Trailer.MERGE -> mergeForward();
      default -> {
        return false;
      }
    }
    return true;
  }

  private void useCursorEntry(int headerBytes) {
    key = cursor.key();
    keyOffset = cursor.keyOffset();
    keyLength = cursor.keyLength();
    keepCursorValue(headerBytes);
    place = Place.AT;
  }

  /** Folds the key's operands, starting at the cursor, into the value below them. */
  private void mergeForward() {
    rememberKey(cursor);
    keepFolded(foldOperands());
    useRememberedKey();
    place = Place.AFTER;
  }

  /** Returns the value of the remembered key, whose newest operand is at the cursor. */
  private byte[] foldOperands() {
    List<byte[]> operands = new ArrayList<>();
    byte[] oldest = null;
    int inMemTable = 0;
    do {
      int kind = Trailer.kind(cursor.trailer());
      if (kind != Trailer.MERGE) {
        oldest = liveValue(kind);
        break;
      }
      operands.add(copyOfValue(/* headerBytes= */ 0));
      inMemTable += Trailer.sequence(cursor.trailer()) > state.active.since ? 1 : 0;
      cursor.next();
    } while (cursor.isValid() && isAtRememberedKey());
    state.active.recordFolded(inMemTable);
    return OperandMerger.fold(
        merge, Arrays.copyOf(rememberedKey, rememberedLength), oldest, operands);
  }

  // Moving backward

  /** Moves backward from the cursor to the last key with a value. */
  private void findBackward() {
    deadRun.begin(nowMillis);
    while (cursor.isValid() && !isBeforeLower()) {
      if (isAtHiddenNote()) {
        deadRun.interrupt(/* forwards= */ false);
        seekBefore(NoteKeys.PREFIX, NoteKeys.PREFIX.length, NEWEST);
        continue;
      }
      if (hasOtherPrefix()) {
        cursor.previous();
        continue;
      }
      rememberKey(cursor);
      if (tryEvaluateBackward()) {
        useRememberedKey();
        place = Place.BEFORE;
        break;
      }
      byte[] edge = deadRun.pass(rememberedKey, rememberedLength, /* forwards= */ false);
      if (edge != null) {
        seekBefore(edge, edge.length, OLDEST);
      }
    }
    deadRun.end(/* forwards= */ false);
  }

  /**
   * Keeps the value of the remembered key, whose oldest version is at the cursor, and moves the
   * cursor before that key. Returns false if the key has no value.
   */
  private boolean tryEvaluateBackward() {
    boolean live = false;
    int versions = 0;
    newerOperands.clear();
    do {
      if (++versions > STEPS_BEFORE_SEEK) {
        return tryEvaluateFromNewest();
      }
      if (Trailer.sequence(cursor.trailer()) <= snapshot) {
        live = applyNewerVersion(live);
      }
      cursor.previous();
    } while (cursor.isValid() && isAtRememberedKey());
    if (newerOperands.isEmpty()) {
      return live;
    }
    foldNewerOperands(live);
    return true;
  }

  /** Does the same for a key with many versions, without visiting the overwritten ones. */
  private boolean tryEvaluateFromNewest() {
    cursor.seek(rememberedKey, 0, rememberedLength, Trailer.seek(snapshot));
    boolean live = cursor.isValid() && isAtRememberedKey();
    if (live && Trailer.kind(cursor.trailer()) == Trailer.MERGE) {
      keepFolded(foldOperands());
    } else if (live) {
      live = applyNewerVersion(/* live= */ false);
    }
    seekBefore(rememberedKey, rememberedLength, NEWEST);
    return live;
  }

  /**
   * Applies the cursor's entry on top of the older versions of its key, during a backward step.
   * Merge operands are only collected, because a newer version may still overwrite them. Takes and
   * returns whether the key has a value beneath the collected operands.
   */
  private boolean applyNewerVersion(boolean live) {
    int kind = Trailer.kind(cursor.trailer());
    if (kind == Trailer.MERGE) {
      newerOperands.add(copyOfValue(/* headerBytes= */ 0));
      return live;
    }
    newerOperands.clear();
    if (kind == Trailer.DELETE || (kind == Trailer.PUT_UNTIL && recordIfExpired())) {
      return false;
    }
    keepCursorValue(kind == Trailer.PUT_UNTIL ? Long.BYTES : 0);
    return true;
  }

  private void foldNewerOperands(boolean hasValue) {
    byte[] oldest =
        hasValue ? Arrays.copyOfRange(value, valueOffset, valueOffset + valueLength) : null;
    Collections.reverse(newerOperands);
    keepFolded(
        OperandMerger.fold(
            merge, Arrays.copyOf(rememberedKey, rememberedLength), oldest, newerOperands));
  }

  /** Makes the cursor's value the current one, without copying it. A header is its expiry time. */
  private void keepCursorValue(int headerBytes) {
    value = cursor.value();
    valueOffset = cursor.valueOffset() + headerBytes;
    valueLength = cursor.valueLength() - headerBytes;
    untilMillis = headerBytes == 0 ? NEVER : BatchFormat.longAt(value, cursor.valueOffset());
  }

  private void keepFolded(byte[] folded) {
    value = folded;
    valueOffset = 0;
    valueLength = folded.length;
    untilMillis = NEVER;
  }

  /** Moves to the last entry before the given key and trailer. */
  private void seekBefore(byte[] target, int length, long trailer) {
    cursor.seekBefore(target, 0, length, trailer);
  }

  // Both directions

  private byte @Nullable [] liveValue(int kind) {
    return switch (kind) {
      case Trailer.PUT -> copyOfValue(/* headerBytes= */ 0);
      case Trailer.PUT_UNTIL -> recordIfExpired() ? null : copyOfValue(Long.BYTES);
      default -> null;
    };
  }

  /**
   * Checks the cursor's expiring value. If it has expired, records its expiry time in the run of
   * dead keys and returns true.
   */
  private boolean recordIfExpired() {
    long until = BatchFormat.longAt(cursor.value(), cursor.valueOffset());
    boolean hasExpired = until <= nowMillis;
    if (hasExpired) {
      deadRun.expired(until);
    }
    return hasExpired;
  }

  private byte[] copyOfValue(int headerBytes) {
    int from = cursor.valueOffset();
    return Arrays.copyOfRange(cursor.value(), from + headerBytes, from + cursor.valueLength());
  }

  private void useRememberedKey() {
    key = rememberedKey;
    keyOffset = 0;
    keyLength = rememberedLength;
  }

  private void rememberKey(Cursor entry) {
    int length = entry.keyLength();
    if (rememberedKey.length < length) {
      rememberedKey = new byte[Math.max(length, 2 * rememberedKey.length)];
    }
    System.arraycopy(entry.key(), entry.keyOffset(), rememberedKey, 0, length);
    rememberedLength = length;
  }

  /** Returns whether the cursor is at another version of the key that was evaluated last. */
  private boolean isAtRememberedKey() {
    return order.compare(
            cursor.key(),
            cursor.keyOffset(),
            cursor.keyLength(),
            rememberedKey,
            0,
            rememberedLength)
        == 0;
  }

  private boolean isAtHiddenNote() {
    return hidesNotes && NoteKeys.contains(cursor);
  }

  private boolean hasOtherPrefix() {
    return prefix != null && !prefix.includes(cursor);
  }

  private boolean hasReachedUpper() {
    return hasUpper && compareCursor(upper) >= 0;
  }

  private boolean isBeforeLower() {
    return hasLower && compareCursor(lower) < 0;
  }

  private int compareCursor(byte[] bound) {
    return order.compare(
        cursor.key(), cursor.keyOffset(), cursor.keyLength(), bound, 0, bound.length);
  }

  private int compare(byte[] a, byte[] b) {
    return order.compare(a, 0, a.length, b, 0, b.length);
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("the iterator is closed");
    }
    tree.requireOpen();
  }

  private void requireValid() {
    requireOpen();
    if (place == Place.NOWHERE) {
      throw new IllegalStateException("the iterator is not positioned: see isValid()");
    }
  }
}
