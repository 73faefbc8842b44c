package io.ashlar.storage.btree;

import io.ashlar.storage.btree.cow.EntryCursor;
import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.btree.cow.Keys;
import io.ashlar.storage.btree.mvcc.ReadState;
import io.ashlar.storage.log.scan.ScanOrder;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;

/**
 * A position in a range of a tree, which moves in both directions. Not thread-safe.
 *
 * <p>A transaction can write while its cursor is open: each move sees the writes so far. At {@link
 * Isolation#SERIALIZABLE}, only the keys that the cursor has passed can cause a conflict. After a
 * move has failed, the cursor throws an {@link IllegalStateException} until the next seek, so that
 * a loop cannot mistake the failure for the end.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class Cursor<K, V> {
  private final ReadState state;
  private final KeySpace<K, V> space;
  private final KeyRange range;
  private final EntryCursor entries;
  private boolean ascending;

  /** Set before each move and cleared after it, so that it stays set if the move throws. */
  private boolean failed;

  Cursor(ReadState state, KeySpace<K, V> space, KeyRange range) {
    this.state = state;
    this.space = space;
    this.range = range;
    entries = state.cursor(range);
  }

  /** Moves to the first entry. */
  public void seekToFirst() {
    seekUp(range.from());
  }

  /** Moves to the last entry. */
  public void seekToLast() {
    seekDown(range.to());
  }

  /**
   * Moves to the first entry at or above a key.
   *
   * @param key the key to search for, which may be outside the cursor's range
   */
  public void seek(K key) {
    byte[] stored = space.storedKey(key);
    seekUp(Keys.isBelow(stored, range.from()) ? range.from() : stored);
  }

  /**
   * Moves to the last entry at or below a key.
   *
   * @param key the key to search for, which may be outside the cursor's range
   */
  public void seekForPrev(K key) {
    byte[] above = Keys.successor(space.storedKey(key));
    seekDown(Keys.isBelow(above, range.to()) ? above : range.to());
  }

  private void seekUp(byte[] key) {
    state.requireOpen();
    ascending = true;
    failed = true;
    entries.seek(key);
    failed = false;
  }

  private void seekDown(byte[] key) {
    state.requireOpen();
    ascending = false;
    failed = true;
    entries.seekBelow(key);
    failed = false;
  }

  /**
   * Moves to the next entry, or beyond the last.
   *
   * @throws NoSuchElementException if the cursor is not at an entry
   */
  public void next() {
    requireEntry();
    if (!ascending) {
      seekUp(Keys.successor(entries.key(/* skipped= */ 0)));
      return;
    }
    failed = true;
    entries.next();
    failed = false;
  }

  /**
   * Moves to the previous entry, or before the first.
   *
   * @throws NoSuchElementException if the cursor is not at an entry
   */
  public void prev() {
    requireEntry();
    if (ascending) {
      seekDown(entries.key(/* skipped= */ 0));
      return;
    }
    failed = true;
    entries.previous();
    failed = false;
  }

  /** {@return whether the cursor is at an entry} */
  public boolean isValid() {
    if (failed) {
      throw new IllegalStateException("the cursor's last move has failed; seek again");
    }
    return entries.isValid();
  }

  /**
   * {@return the current key}
   *
   * @throws NoSuchElementException if the cursor is not at an entry
   */
  public K key() {
    requireEntry();
    return space.decodeKey(entries.key(space.prefix.length));
  }

  /**
   * Copies the bytes of the current key into an array, to scan without allocating.
   *
   * @param target receives the bytes at its start. It is unchanged if it is too short
   * @return the length of the key
   * @throws NoSuchElementException if the cursor is not at an entry
   */
  public int key(byte[] target) {
    requireEntry();
    return entries.copyKey(space.prefix.length, target);
  }

  /**
   * {@return the current value, as it was when the cursor moved here}
   *
   * @throws NoSuchElementException if the cursor is not at an entry
   */
  public V value() {
    requireEntry();
    return space.decodeValue(entries.value());
  }

  /**
   * Copies the bytes of the current value into an array, to scan without allocating.
   *
   * @param target receives the bytes at its start. It is unchanged if it is too short
   * @return the length of the value
   * @throws NoSuchElementException if the cursor is not at an entry
   */
  public int value(byte[] target) {
    requireEntry();
    return entries.copyValue(target);
  }

  private void requireEntry() {
    state.requireOpen();
    if (!isValid()) {
      throw new NoSuchElementException("the cursor is not at an entry; seek, and check isValid()");
    }
  }

  /**
   * Returns an iterator that moves this cursor only when the next entry is requested, so that it
   * sees the writes of a loop's body.
   */
  Iterator<Map.Entry<K, V>> iterator(ScanOrder order) {
    if (order == ScanOrder.ASCENDING) {
      seekToFirst();
    } else {
      seekToLast();
    }
    return new Iterator<>() {
      private boolean isConsumed;

      @Override
      public boolean hasNext() {
        if (isConsumed) {
          isConsumed = false;
          if (order == ScanOrder.ASCENDING) {
            Cursor.this.next();
          } else {
            prev();
          }
        }
        return isValid();
      }

      @Override
      public Map.Entry<K, V> next() {
        if (!hasNext()) {
          throw new NoSuchElementException("the range has no further entry");
        }
        isConsumed = true;
        return Map.entry(key(), value());
      }
    };
  }
}
