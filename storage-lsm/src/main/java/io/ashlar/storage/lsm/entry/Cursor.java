package io.ashlar.storage.lsm.entry;

import io.ashlar.storage.lsm.spi.KeyComparator;

/**
 * A position in a sequence of sorted entries. The parts of the entry are fields, so that merging
 * cursors can compare them without virtual calls. A cursor has no position ({@link #isValid()} is
 * false) until a seek. Its arrays belong to the source. They may be read until the cursor moves,
 * and must not be modified or retained. Only a reader that has entered a read state may keep a
 * value until it leaves. Not thread-safe.
 *
 * <p>A subclass sets the fields before a method returns. If there is no entry, it calls {@link
 * #end()}.
 */
public abstract class Cursor {
  private static final byte[] NOTHING = {};

  protected boolean valid;
  protected byte[] key = NOTHING;
  protected int keyOffset;
  protected int keyLength;

  /** {@link KeyComparator#head} of the key. */
  protected long head;

  protected long trailer;
  protected byte[] value = NOTHING;
  protected int valueOffset;
  protected int valueLength;

  /** Creates a cursor without a position. */
  protected Cursor() {}

  /** Moves to the first entry. */
  public abstract void seekToFirst();

  /** Moves to the last entry. */
  public abstract void seekToLast();

  /**
   * Moves to the first entry at or after a key and trailer.
   *
   * @param key the array that contains the key. It is not retained
   * @param offset the index of its first byte
   * @param length its length in bytes
   * @param trailer {@link Trailer#seek} of the snapshot, or an entry's own trailer
   */
  public abstract void seek(byte[] key, int offset, int length, long trailer);

  /** Moves to the next entry. The cursor must be valid. */
  public abstract void next();

  /** Moves to the previous entry. The cursor must be valid. */
  public abstract void previous();

  /** Makes the cursor invalid and drops its references to arrays. */
  protected final void end() {
    valid = false;
    key = NOTHING;
    value = NOTHING;
  }

  /**
   * Copies the position of another cursor, for cursors composed of others. The arrays are shared,
   * so the result is valid only until the other cursor moves.
   *
   * @param source the cursor to copy, valid or not
   */
  @SuppressWarnings("ReferenceEquality") // The array is usually the same one.
  protected final void show(Cursor source) {
    valid = source.valid;
    if (key != source.key) { // A write barrier costs more than this comparison.
      key = source.key;
    }
    keyOffset = source.keyOffset;
    keyLength = source.keyLength;
    head = source.head;
    trailer = source.trailer;
    if (value != source.value) {
      value = source.value;
    }
    valueOffset = source.valueOffset;
    valueLength = source.valueLength;
  }

  /** Returns whether the cursor is positioned at an entry. */
  public final boolean isValid() {
    return valid;
  }

  /** Returns the array that contains the key. */
  public final byte[] key() {
    return key;
  }

  /** Returns the index in {@link #key()} at which the key begins. */
  public final int keyOffset() {
    return keyOffset;
  }

  /** Returns the key's length in bytes. */
  public final int keyLength() {
    return keyLength;
  }

  /** Returns the key's head, as defined by the store's comparator. */
  public final long head() {
    return head;
  }

  /** Returns the sequence number and kind: see {@link Trailer}. */
  public final long trailer() {
    return trailer;
  }

  /** Returns the array that contains the value. */
  public final byte[] value() {
    return value;
  }

  /** Returns the index in {@link #value()} at which the value begins. */
  public final int valueOffset() {
    return valueOffset;
  }

  /** Returns the value's length in bytes. */
  public final int valueLength() {
    return valueLength;
  }

  /**
   * Compares this cursor's entry with that of another one: by head, then by key, then from newest
   * to oldest.
   *
   * @param other another valid cursor
   * @param order the store's comparator
   * @return a negative number, zero or a positive number
   */
  public final int compareTo(Cursor other, KeyComparator order) {
    int byKey = Long.compareUnsigned(head, other.head);
    if (byKey == 0) {
      byKey = order.compare(key, keyOffset, keyLength, other.key, other.keyOffset, other.keyLength);
    }
    return byKey != 0 ? byKey : Long.compareUnsigned(other.trailer, trailer);
  }
}
