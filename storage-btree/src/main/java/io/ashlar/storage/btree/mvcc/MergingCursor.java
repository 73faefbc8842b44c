package io.ashlar.storage.btree.mvcc;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.btree.cow.EntryCursor;
import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.btree.cow.Keys;
import io.ashlar.storage.btree.cow.LeafCursor;
import io.ashlar.storage.btree.cow.PageTree;
import io.ashlar.storage.btree.page.Cell;
import io.ashlar.storage.log.scan.ScanOrder;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a snapshot, overlaid with a transaction's writes. The transaction can write while
 * the cursor is open. Not thread-safe.
 *
 * <p>A full move looks the writes up by key, and records the keys that it has passed as read. Most
 * steps of a long scan need neither: as long as the transaction writes nothing, the cursor <i>runs
 * ahead</i> through the current leaf, up to the next own write, and catches up afterwards.
 */
final class MergingCursor implements EntryCursor {
  private static final int UNKNOWN = -1;

  private final LeafCursor base;
  private final KeyRange range;
  private final WriteSet writes;
  private final @Nullable ReadSet reads;
  private byte @Nullable [] baseKey;

  /** The key of the last full move, or of the last {@link #catchUp}. */
  private byte @Nullable [] key;

  /** The current entry if the transaction wrote it, or null if it comes from the snapshot. */
  private @Nullable Cell ownWrite;

  /** The number of the transaction's writes at the last full move. */
  private long changes;

  /** How many more steps can run ahead, or {@link #UNKNOWN}. */
  private int plainSteps;

  /** The direction in which {@link #base} has moved beyond {@link #key}, or null. */
  private @Nullable ScanOrder ahead;

  /**
   * Creates a cursor without a position.
   *
   * @param reads receives the key ranges that the cursor has passed, including the gaps between
   *     entries. Null if they are not validated
   */
  MergingCursor(PageTree tree, KeyRange range, WriteSet writes, @Nullable ReadSet reads) {
    this.base = new LeafCursor(tree, range);
    this.range = range;
    this.writes = writes;
    this.reads = reads;
  }

  @Override
  public boolean isValid() {
    return key != null;
  }

  @Override
  public void seek(byte[] target) {
    beginFullMove();
    base.seek(target);
    readBaseKey();
    moveUp(target);
  }

  @Override
  public void next() {
    if (tryRunAhead(ScanOrder.ASCENDING)) {
      base.next();
    } else {
      beginFullMove();
      moveUp(Keys.successor(requireNonNull(key)));
    }
  }

  /** Returns whether the next entry is the snapshot's next one, and lies in the same leaf. */
  private boolean tryRunAhead(ScanOrder order) {
    if (ownWrite != null || changes != writes.changes()) {
      return false;
    }
    if (plainSteps == UNKNOWN) {
      plainSteps = order == ScanOrder.ASCENDING ? plainStepsUp() : plainStepsDown();
    }
    if (plainSteps == 0) {
      return false;
    }
    if (ahead == null) {
      if (reads != null) {
        reads.letRunAhead(this);
      }
      ahead = order;
    }
    plainSteps--;
    return true;
  }

  private int plainStepsUp() {
    byte[] current = requireNonNull(key);
    byte[] written = writes.entries().higherKey(current);
    KeyRange deleted = writes.deleted.firstFrom(current);
    return Math.min(
        base.stepsBelow(written == null ? Keys.MAX : written),
        base.stepsBelow(deleted == null ? Keys.MAX : deleted.from()));
  }

  private int plainStepsDown() {
    byte[] current = requireNonNull(key);
    byte[] written = writes.entries().lowerKey(current);
    KeyRange deleted = writes.deleted.lastBelow(current);
    return Math.min(
        base.stepsDownTo(written == null ? Keys.MIN : Keys.successor(written)),
        base.stepsDownTo(deleted == null ? Keys.MIN : deleted.to()));
  }

  /** Records the keys that the cursor has passed while it ran ahead. */
  void catchUp() {
    if (ahead != null) {
      byte[] origin = requireNonNull(key);
      byte[] reached = base.key(/* skipped= */ 0);
      recordRead(
          ahead == ScanOrder.ASCENDING
              ? new KeyRange(origin, Keys.successor(reached))
              : new KeyRange(reached, origin));
      key = reached;
      baseKey = reached;
      ahead = null;
    }
  }

  private void beginFullMove() {
    catchUp();
    changes = writes.changes();
    plainSteps = UNKNOWN;
  }

  private void recordRead(KeyRange passed) {
    if (reads != null) {
      reads.add(passed);
    }
  }

  private void moveUp(byte[] origin) {
    byte[] from = origin;
    while (true) {
      skipBaseBelow(from);
      Cell written = inRange(writes.entries().ceilingEntry(from));
      ownWrite =
          written == null || (baseKey != null && Keys.isBelow(baseKey, written.key()))
              ? null
              : written;
      if (ownWrite == null || !ownWrite.isDeletion()) {
        break;
      }
      writes.vacant.add(new KeyRange(from, Keys.successor(ownWrite.key())));
      from = requireNonNull(writes.vacant.find(ownWrite.key())).intersection(range).to();
      base.seek(from);
      readBaseKey();
    }
    key = ownWrite != null ? ownWrite.key() : baseKey;
    recordRead(new KeyRange(origin, key == null ? range.to() : Keys.successor(key)));
  }

  private void skipBaseBelow(byte[] from) {
    while (baseKey != null) {
      KeyRange deleted = writes.deleted.find(baseKey);
      if (deleted != null) {
        base.seek(deleted.to());
      } else if (Keys.isBelow(baseKey, from)) {
        base.next();
      } else {
        return;
      }
      readBaseKey();
    }
  }

  @Override
  public void seekBelow(byte[] target) {
    beginFullMove();
    base.seekBelow(target);
    readBaseKey();
    moveDown(target);
  }

  @Override
  public void previous() {
    if (tryRunAhead(ScanOrder.DESCENDING)) {
      base.previous();
    } else {
      beginFullMove();
      moveDown(requireNonNull(key));
    }
  }

  private void moveDown(byte[] origin) {
    byte[] below = origin;
    while (true) {
      skipBaseFrom(below);
      Cell written = inRange(writes.entries().lowerEntry(below));
      ownWrite =
          written == null || (baseKey != null && Keys.isBelow(written.key(), baseKey))
              ? null
              : written;
      if (ownWrite == null || !ownWrite.isDeletion()) {
        break;
      }
      writes.vacant.add(new KeyRange(ownWrite.key(), below));
      below = requireNonNull(writes.vacant.find(ownWrite.key())).intersection(range).from();
      base.seekBelow(below);
      readBaseKey();
    }
    key = ownWrite != null ? ownWrite.key() : baseKey;
    recordRead(new KeyRange(key == null ? range.from() : key, origin));
  }

  private void skipBaseFrom(byte[] below) {
    while (baseKey != null) {
      KeyRange deleted = writes.deleted.find(baseKey);
      if (deleted != null) {
        base.seekBelow(deleted.from());
      } else if (!Keys.isBelow(baseKey, below)) {
        base.previous();
      } else {
        return;
      }
      readBaseKey();
    }
  }

  private void readBaseKey() {
    baseKey = base.isValid() ? base.key(/* skipped= */ 0) : null;
  }

  private @Nullable Cell inRange(Map.@Nullable Entry<byte[], Cell> entry) {
    return entry != null && range.contains(entry.getKey()) ? entry.getValue() : null;
  }

  @Override
  public byte[] key(int skipped) {
    return ownWrite != null
        ? Arrays.copyOfRange(ownWrite.key(), skipped, ownWrite.key().length)
        : base.key(skipped);
  }

  @Override
  public int copyKey(int skipped, byte[] target) {
    return ownWrite != null
        ? EntryCursor.super.copyKey(skipped, target)
        : base.copyKey(skipped, target);
  }

  @Override
  public int copyValue(byte[] target) {
    return ownWrite != null ? EntryCursor.copy(ownWrite.source(), target) : base.copyValue(target);
  }

  @Override
  public byte[] value() {
    return ownWrite != null ? ownWrite.source().clone() : base.value();
  }
}
