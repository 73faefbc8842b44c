package io.ashlar.raft.core;

import java.util.Arrays;

/**
 * The terms of a log, stored as runs: "from index 1 on term 1, from index 40 on term 3".
 *
 * <p>A log has few terms and many entries. Two members can therefore find the end of their common
 * prefix by skipping whole terms instead of single entries (paper, end of section 5.3).
 */
final class TermRuns {
  private long[] firstIndexes = new long[8];
  private long[] terms = new long[8];
  private int size;

  /** Adds an entry at the end. */
  void append(long index, long term) {
    if (size > 0 && terms[size - 1] == term) {
      return;
    } else if (size == terms.length) {
      firstIndexes = Arrays.copyOf(firstIndexes, 2 * size);
      terms = Arrays.copyOf(terms, 2 * size);
    }
    firstIndexes[size] = index;
    terms[size++] = term;
  }

  /** Returns the term at an index that lies within the log. */
  long termAt(long index) {
    int found = Arrays.binarySearch(firstIndexes, 0, size, index);
    // Without an exact match, the index belongs to the run before the insertion point.
    int run = found >= 0 ? found : -found - 2;
    return terms[run];
  }

  /** Removes the entries from an index on. */
  void truncate(long firstRemoved) {
    while (size > 0 && firstIndexes[size - 1] >= firstRemoved) {
      size--;
    }
  }

  /** Removes the entries before an index that lies within the log. */
  void forget(long firstKept) {
    int dropped = 0;
    while (dropped + 1 < size && firstIndexes[dropped + 1] <= firstKept) {
      dropped++;
    }
    System.arraycopy(firstIndexes, dropped, firstIndexes, 0, size - dropped);
    System.arraycopy(terms, dropped, terms, 0, size - dropped);
    size -= dropped;
    firstIndexes[0] = Math.max(firstIndexes[0], firstKept);
  }

  /**
   * Returns the last index, up to a given one, whose term is at most the given term; the first
   * index of the log if all terms are newer.
   */
  long lastWithTermAtMost(long index, long term) {
    long last = index;
    for (int run = size - 1; run > 0; run--) {
      if (firstIndexes[run] <= last) {
        if (terms[run] <= term) {
          return last;
        }
        last = firstIndexes[run] - 1;
      }
    }
    return terms[0] <= term ? last : firstIndexes[0];
  }
}
