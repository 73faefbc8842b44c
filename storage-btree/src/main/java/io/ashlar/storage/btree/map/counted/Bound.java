package io.ashlar.storage.btree.map.counted;

import org.jspecify.annotations.Nullable;

/**
 * One end of a key range. A range without a limit at one end uses null instead of a {@code Bound}.
 */
public record Bound<K extends @Nullable Object>(K key, boolean inclusive) {

  /** Returns a description for messages. */
  @Override
  public String toString() {
    return inclusive ? "" + key : key + " (exclusive)";
  }
}
