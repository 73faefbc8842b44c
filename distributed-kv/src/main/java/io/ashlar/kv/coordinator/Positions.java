package io.ashlar.kv.coordinator;

import io.ashlar.kv.topology.ReplicaSet;

/**
 * Sets of positions in a {@link ReplicaSet}. A set is an {@code int} with one bit for each
 * position, because every message changes several of them.
 */
final class Positions {
  static final int NONE = 0;

  private Positions() {}

  static int only(int position) {
    return 1 << position;
  }

  static boolean contains(int set, int position) {
    return (set & only(position)) != NONE;
  }

  static int union(int set, int other) {
    return set | other;
  }

  static int intersection(int set, int other) {
    return set & other;
  }

  static int without(int set, int excluded) {
    return set & ~excluded;
  }

  static int count(int set) {
    return Integer.bitCount(set);
  }

  /** Returns the lowest position of a set that is not empty. */
  static int first(int set) {
    return Integer.numberOfTrailingZeros(set);
  }
}
