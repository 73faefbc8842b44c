package io.ashlar.storage.lsm;

import java.time.Instant;
import java.util.Optional;

/**
 * A position in a range of a typed view, which moves in both directions. It shows the range as it
 * was when the cursor was created, and has no position until the first seek. Not thread-safe.
 *
 * <p>Like an {@link LsmIterator}, a cursor retains the memory and the files that it reads, so <b>it
 * must be closed</b>. Moving or reading a cursor without a position throws an {@link
 * IllegalStateException}.
 *
 * <pre>{@code
 * try (TypedCursor<MessageKey, Message> cursor = messages.cursorWithPrefix("ann")) {
 *   for (cursor.seekToLast(); cursor.isValid(); cursor.prev()) {
 *     show(cursor.value());
 *   }
 * }
 * }</pre>
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class TypedCursor<K, V> implements AutoCloseable {
  private final KeySpace<K, V> space;
  private final LsmIterator iterator;

  TypedCursor(LsmView source, KeySpace<K, V> space, KeySpace.Range range) {
    this.space = space;
    iterator = source.iterator(range.readOptions());
  }

  /** Moves to the first entry. */
  public void seekToFirst() {
    iterator.seekToFirst();
  }

  /** Moves to the last entry. */
  public void seekToLast() {
    iterator.seekToLast();
  }

  /**
   * Moves to the first entry at or above a key.
   *
   * @param key the key to search for, which may be outside the cursor's range
   */
  public void seek(K key) {
    iterator.seek(space.rawKey(key));
  }

  /**
   * Moves to the last entry at or below a key.
   *
   * @param key the key to search for, which may be outside the cursor's range
   */
  public void seekForPrev(K key) {
    iterator.seekForPrev(space.rawKey(key));
  }

  /** Moves to the next entry, or beyond the last. */
  public void next() {
    iterator.next();
  }

  /** Moves to the previous entry, or before the first. */
  public void prev() {
    iterator.prev();
  }

  /** {@return whether the cursor is at an entry} */
  public boolean isValid() {
    return iterator.isValid();
  }

  /** {@return the current key} */
  public K key() {
    return space.key(iterator.key());
  }

  /** {@return the current value} */
  public V value() {
    return space.value(iterator.value());
  }

  /**
   * Returns when the current entry expires: see {@link LsmIterator#expiresAt}.
   *
   * @return the time, which {@link WriteBatch#put(TypedStore, Object, Object, Instant)} accepts for
   *     a copy, or empty if the entry does not expire
   */
  public Optional<Instant> expiresAt() {
    return iterator.expiresAt();
  }

  /** Releases the memory and the files that the cursor reads. Idempotent. */
  @Override
  public void close() {
    iterator.close();
  }

  @Override
  public String toString() {
    return "TypedCursor[" + space.name + "]";
  }
}
