package io.ashlar.storage.btree.cow;

/** A position in a range of stored keys. It moves in the direction of its last seek. */
public interface EntryCursor {
  /** Returns whether the cursor is at an entry. */
  boolean isValid();

  /** Moves to the first entry at or above a key. The key must not be below the range. */
  void seek(byte[] key);

  /** Moves to the last entry below a key. The key must not be above the range. */
  void seekBelow(byte[] key);

  /** Moves from an entry to the next one, after {@link #seek}. */
  void next();

  /** Moves from an entry to the previous one, after {@link #seekBelow}. */
  void previous();

  /** Returns a copy of the key without its first {@code skipped} bytes. */
  byte[] key(int skipped);

  /** Returns a copy of the value. */
  byte[] value();

  /**
   * Copies the key without its first {@code skipped} bytes, if it fits into the target. Returns the
   * length of the shortened key in either case.
   */
  default int copyKey(int skipped, byte[] target) {
    return copy(key(skipped), target);
  }

  /** Copies the value if it fits, and returns its length. */
  int copyValue(byte[] target);

  /** Copies an array if it fits into the target, and returns its length. */
  static int copy(byte[] source, byte[] target) {
    if (source.length <= target.length) {
      System.arraycopy(source, 0, target, 0, source.length);
    }
    return source.length;
  }
}
