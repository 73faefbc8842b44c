package io.ashlar.cache.policy;

import java.util.Arrays;

/**
 * A set of doubly linked lists of entries. Each entry is in at most one of them. Every operation is
 * O(1).
 *
 * <p>The links are numbers in two arrays instead of objects: an entry's id is the index of its
 * links. Each list is a ring that begins and ends at an index of its own (a sentinel). The first
 * entry, the last entry and the empty list are therefore no special cases, and linking and
 * unlinking always write the same two links on either side.
 *
 * <pre>
 *   index    0          1          2 + id
 *            ring of    ring of    links of the entry, in whichever ring it is
 *            list 0     list 1
 * </pre>
 *
 * <p>In addition to its links, each entry has its fingerprint and its weight here, because every
 * policy needs them.
 */
final class EntryLists {
  /** Returned instead of an id if a list is empty. */
  static final int NONE = -1;

  /** The value of {@link #listOf} for an id that is not in any list. */
  private static final byte NOWHERE = -1;

  private static final int INITIAL_ENTRIES = 16;

  private final int lists;
  private final long[] weights;

  private int[] newer;
  private int[] older;
  private byte[] listOf = new byte[0];
  private long[] fingerprintOf = new long[0];
  private int[] weightOf = new int[0];

  EntryLists(int lists) {
    this.lists = lists;
    this.weights = new long[lists];
    this.newer = new int[lists];
    this.older = new int[lists];
    clear();
  }

  /** Adds an entry as the newest of a list. It must not be in any list. */
  void add(int list, int id, long fingerprint, int weight) {
    ensureCapacity(id);
    fingerprintOf[id] = fingerprint;
    weightOf[id] = weight;
    link(list, id);
  }

  /** Removes an entry from its list. */
  void remove(int id) {
    int index = id + lists;
    newer[older[index]] = newer[index];
    older[newer[index]] = older[index];
    weights[listOf[id]] -= weightOf[id];
    listOf[id] = NOWHERE;
  }

  /** Makes an entry the newest of a list, which may be its current one. */
  void moveToNewest(int list, int id) {
    remove(id);
    link(list, id);
  }

  /** Returns the oldest entry of a list, or {@link #NONE}. */
  int oldest(int list) {
    return newer[list] - lists < 0 ? NONE : newer[list] - lists;
  }

  /** Returns the next newer entry in the same list, or {@link #NONE} for the newest. */
  int newerThan(int id) {
    int index = newer[id + lists];
    return index < lists ? NONE : index - lists;
  }

  /** Returns the total weight of a list's entries. */
  long weight(int list) {
    return weights[list];
  }

  long fingerprint(int id) {
    return fingerprintOf[id];
  }

  int weightOf(int id) {
    return weightOf[id];
  }

  /** Empties every list. */
  void clear() {
    for (int list = 0; list < lists; list++) {
      newer[list] = list;
      older[list] = list;
    }
    Arrays.fill(weights, 0);
    Arrays.fill(listOf, NOWHERE);
  }

  private void link(int list, int id) {
    int index = id + lists;
    int before = older[list];
    older[index] = before;
    newer[index] = list;
    newer[before] = index;
    older[list] = index;
    listOf[id] = (byte) list;
    weights[list] += weightOf[id];
  }

  private void ensureCapacity(int id) {
    int oldLength = listOf.length;
    if (id < oldLength) {
      return;
    }
    int entries = Math.max(INITIAL_ENTRIES, Math.max(id + 1, oldLength + (oldLength >> 1)));
    newer = Arrays.copyOf(newer, entries + lists);
    older = Arrays.copyOf(older, entries + lists);
    listOf = Arrays.copyOf(listOf, entries);
    Arrays.fill(listOf, oldLength, entries, NOWHERE);
    fingerprintOf = Arrays.copyOf(fingerprintOf, entries);
    weightOf = Arrays.copyOf(weightOf, entries);
  }
}
