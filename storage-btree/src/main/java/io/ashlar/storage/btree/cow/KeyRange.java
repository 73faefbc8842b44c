package io.ashlar.storage.btree.cow;

/** A range of stored keys that includes {@code from} and excludes {@code to}. */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record KeyRange(byte[] from, byte[] to) {
  /** Returns the range of one key. */
  public static KeyRange of(byte[] key) {
    return new KeyRange(key, Keys.successor(key));
  }

  /** Returns whether the range has no keys. */
  public boolean isEmpty() {
    return !Keys.isBelow(from, to);
  }

  /** Returns whether a key lies in this range. */
  public boolean contains(byte[] key) {
    return !Keys.isBelow(key, from) && Keys.isBelow(key, to);
  }

  /** Returns the keys that are in both ranges. */
  public KeyRange intersection(KeyRange other) {
    return new KeyRange(
        Keys.isBelow(from, other.from) ? other.from : from,
        Keys.isBelow(to, other.to) ? to : other.to);
  }
}
