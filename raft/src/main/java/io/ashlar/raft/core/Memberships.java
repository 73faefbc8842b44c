package io.ashlar.raft.core;

import io.ashlar.raft.protocol.Membership;
import java.util.TreeMap;

/**
 * The memberships in a log. The newest one is in effect as soon as it is appended, committed or not
 * (paper, section 6). Truncation therefore restores the previous membership.
 */
final class Memberships {
  private final TreeMap<Long, Membership> byIndex = new TreeMap<>();
  private Membership latest = Membership.NONE;

  Membership latest() {
    return latest;
  }

  /** Returns the index of the newest membership, or that of the snapshot that contains it. */
  long latestIndex() {
    return byIndex.lastKey();
  }

  /** Returns the membership in effect at an index that the log has not forgotten. */
  Membership at(long index) {
    return byIndex.floorEntry(Math.max(index, byIndex.firstKey())).getValue();
  }

  void append(long index, Membership membership) {
    byIndex.put(index, membership);
    latest = membership;
  }

  void truncate(long firstRemoved) {
    byIndex.tailMap(firstRemoved, true).clear();
    latest = byIndex.lastEntry().getValue();
  }

  /** Removes the memberships that were superseded at or before an index. */
  void forget(long index) {
    byIndex.headMap(byIndex.floorKey(index), false).clear();
  }

  /** Replaces all memberships with the membership of a snapshot. */
  void restart(long index, Membership membership) {
    byIndex.clear();
    append(index, membership);
  }
}
