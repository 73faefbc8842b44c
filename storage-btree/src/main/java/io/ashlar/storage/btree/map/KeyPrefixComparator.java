package io.ashlar.storage.btree.map;

import java.util.Comparator;

/**
 * A comparator that provides a prefix for each key: 64 bits that decide most comparisons.
 *
 * <p>A map with such a comparator stores the key prefixes in the tree, and accesses a key itself
 * only if prefixes are equal. For the natural ordering of {@code Integer}, {@code Long}, {@code
 * Double}, {@code String} and {@code UUID}, maps compute prefixes automatically.
 *
 * @param <K> the type of the keys
 */
public interface KeyPrefixComparator<K> extends Comparator<K> {

  /**
   * {@return the prefix of a key}
   *
   * <p>Prefixes are compared as signed numbers and must not contradict the order: if {@code
   * compare(a, b) <= 0} then {@code prefix(a) <= prefix(b)}. The prefix of a key must never change.
   *
   * @param key a key that the comparator supports
   */
  long prefix(K key);

  /**
   * Returns whether the prefix alone determines the order of a key.
   *
   * @return true if keys with equal prefixes are equal. Searches then never access a key
   */
  default boolean isExact() {
    return false;
  }
}
