package io.ashlar.cache.policy;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The fingerprints of evicted entries, in the order of their eviction. A policy uses them to notice
 * that it evicted an entry too early. A ghost stores a number, not a value. All operations are
 * O(1).
 */
final class GhostQueue {
  private final Map<Long, Integer> weights = new LinkedHashMap<>();
  private long weight;

  /** Remembers an entry that was just evicted. */
  void add(long fingerprint, int entryWeight) {
    remove(fingerprint);
    weights.put(fingerprint, entryWeight);
    weight += entryWeight;
  }

  /**
   * Removes a ghost.
   *
   * @return whether it was present
   */
  boolean remove(long fingerprint) {
    Integer removedWeight = weights.remove(fingerprint);
    if (removedWeight == null) {
      return false;
    }
    weight -= removedWeight;
    return true;
  }

  /** Removes the oldest ghosts until the total weight is at most {@code maximum}. */
  void trimTo(long maximum) {
    Iterator<Integer> fromOldest = weights.values().iterator();
    while (weight > maximum && fromOldest.hasNext()) {
      weight -= fromOldest.next();
      fromOldest.remove();
    }
  }

  /** Returns the total weight that the entries had when they were in the cache. */
  long weight() {
    return weight;
  }

  void clear() {
    weights.clear();
    weight = 0;
  }
}
