package io.ashlar.storage.btree.mvcc;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.btree.cow.EntryCursor;
import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.btree.cow.Keys;
import io.ashlar.storage.btree.cow.LeafCursor;
import io.ashlar.storage.btree.cow.PageTree;
import io.ashlar.storage.btree.page.Cell;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a snapshot, overlaid with a transaction's writes. Each step looks the writes up by
 * key, so the transaction can write while the cursor is open. Not thread-safe.
 */
final class MergingCursor implements EntryCursor {
  private final LeafCursor base;
  private final KeyRange range;
  private final WriteSet writes;
  private final Consumer<KeyRange> scanned;
  private byte @Nullable [] baseKey;
  private byte @Nullable [] key;

  /** The current entry if the transaction wrote it, or null if it comes from the snapshot. */
  private @Nullable Cell ownWrite;

  /**
   * Creates a cursor without a position.
   *
   * @param scanned receives the key range that each move has passed, including the gaps between
   *     entries
   */
  MergingCursor(PageTree tree, KeyRange range, WriteSet writes, Consumer<KeyRange> scanned) {
    this.base = new LeafCursor(tree, range);
    this.range = range;
    this.writes = writes;
    this.scanned = scanned;
  }

  @Override
  public boolean isValid() {
    return key != null;
  }

  @Override
  public void seek(byte[] target) {
    base.seek(target);
    readBaseKey();
    moveUp(target);
  }

  @Override
  public void next() {
    moveUp(Keys.successor(requireNonNull(key)));
  }

  private void moveUp(byte[] origin) {
    byte[] from = origin;
    while (true) {
      skipBaseBelow(from);
      Cell written = inRange(writes.entries.ceilingEntry(from));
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
    scanned.accept(new KeyRange(origin, key == null ? range.to() : Keys.successor(key)));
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
    base.seekBelow(target);
    readBaseKey();
    moveDown(target);
  }

  @Override
  public void previous() {
    moveDown(requireNonNull(key));
  }

  private void moveDown(byte[] origin) {
    byte[] below = origin;
    while (true) {
      skipBaseFrom(below);
      Cell written = inRange(writes.entries.lowerEntry(below));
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
    scanned.accept(new KeyRange(key == null ? range.from() : key, origin));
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
    byte[] current = requireNonNull(key);
    return Arrays.copyOfRange(current, skipped, current.length);
  }

  @Override
  public byte[] value() {
    return ownWrite != null ? ownWrite.source().clone() : base.value();
  }
}
