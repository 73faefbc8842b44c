package io.ashlar.storage.btree.blink;

/**
 * A position between keys: directly before or directly after {@code key}.
 *
 * <p>It reduces the four operations {@code lower}, {@code floor}, {@code ceiling} and {@code
 * higher} to two, and likewise the inclusive and exclusive ends of ranges.
 */
public record Cut<K>(K key, Side side) {

  enum Side {
    BEFORE,
    AFTER
  }

  public static <K> Cut<K> before(K key) {
    return new Cut<>(key, Side.BEFORE);
  }

  public static <K> Cut<K> after(K key) {
    return new Cut<>(key, Side.AFTER);
  }

  boolean isAfter() {
    return side == Side.AFTER;
  }

  /** Returns a description for messages. */
  @Override
  public String toString() {
    return (isAfter() ? "just after " : "just before ") + key;
  }
}
