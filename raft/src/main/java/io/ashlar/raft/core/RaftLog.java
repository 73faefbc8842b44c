package io.ashlar.raft.core;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/**
 * The entries of a member that no snapshot covers, in memory (paper, section 5.3).
 *
 * <p>The log remembers the index and term of the entry just before its first one: the last
 * compacted entry, or index 0 with term 0. Entries are stored in a ring buffer whose length is a
 * power of two, so the low bits of an index select its slot.
 */
final class RaftLog {
  final Memberships memberships = new Memberships();
  private final TermRuns terms = new TermRuns();
  private Entry[] ring = new Entry[64];
  private long startIndex;
  private long startTerm;
  private long lastIndex;

  /** The last result of {@link #slice}: both followers and the disk usually want the same one. */
  private Slice recent = new Slice(1, new Entry[0]);

  RaftLog(long startIndex, long startTerm, Membership membership) {
    restart(startIndex, startTerm, membership);
  }

  /** Returns the index after which the log begins. */
  long startIndex() {
    return startIndex;
  }

  long startTerm() {
    return startTerm;
  }

  long lastIndex() {
    return lastIndex;
  }

  long lastTerm() {
    return termAt(lastIndex);
  }

  /** Returns the term at an index, -1 if the log does not know it. */
  long termAt(long index) {
    if (index == startIndex) {
      return startTerm;
    }
    return index > startIndex && index <= lastIndex ? entry(index).term() : -1;
  }

  private Entry entry(long index) {
    return ring[slot(index)];
  }

  private int slot(long index) {
    return (int) index & (ring.length - 1);
  }

  void append(Entry entry) {
    if (entry.index() != lastIndex + 1) {
      throw new IllegalArgumentException("entry " + entry + " does not follow index " + lastIndex);
    } else if (lastIndex - startIndex == ring.length) {
      grow();
    }
    lastIndex++;
    ring[slot(lastIndex)] = entry;
    terms.append(lastIndex, entry.term());
    if (entry.type() == Entry.Type.MEMBERSHIP) {
      memberships.append(lastIndex, Membership.decode(entry.command()));
    }
  }

  private void grow() {
    Entry[] old = ring;
    ring = new Entry[2 * old.length];
    for (long index = startIndex + 1; index <= lastIndex; index++) {
      ring[slot(index)] = old[(int) index & (old.length - 1)];
    }
  }

  /** Removes the entries from an index on. */
  void truncate(long firstRemoved) {
    memberships.truncate(firstRemoved);
    removeFrom(firstRemoved);
  }

  private void removeFrom(long firstRemoved) {
    for (; lastIndex >= firstRemoved; lastIndex--) {
      ring[slot(lastIndex)] = null;
    }
    terms.truncate(firstRemoved);
    recent = new Slice(1, new Entry[0]);
  }

  /** Forgets the entries up to an index that the log holds: a snapshot covers them (section 7). */
  void forget(long index) {
    startTerm = termAt(index);
    while (startIndex < index) {
      startIndex++;
      ring[slot(startIndex)] = null;
    }
    terms.forget(index);
    memberships.forget(index);
  }

  /** Begins again after a snapshot, without entries. */
  void restart(long index, long term, Membership membership) {
    removeFrom(startIndex + 1);
    memberships.restart(index, membership);
    startIndex = index;
    startTerm = term;
    lastIndex = index;
    terms.truncate(0);
    terms.append(index, term);
  }

  /**
   * Returns the last index, up to a given one, at which a log with the given term there can agree
   * with this one: terms never decrease along a log.
   */
  long lastWithTermAtMost(long index, long term) {
    return terms.lastWithTermAtMost(Math.min(index, lastIndex), term);
  }

  /** Returns the size of the entries of a range, without those that the log has forgotten. */
  long bytes(long first, long last) {
    long bytes = 0;
    for (long index = Math.max(first, startIndex + 1); index <= last; index++) {
      bytes += entry(index).bytes();
    }
    return bytes;
  }

  /** Returns the lowest index whose successors, up to a given entry, have at most so many bytes. */
  long startOfSuffix(long last, long maxBytes) {
    long index = last;
    long bytes = 0;
    while (index > startIndex && (bytes += entry(index).bytes()) <= maxBytes) {
      index--;
    }
    return index;
  }

  /** Returns the last entry of a message that begins with a given one and obeys both limits. */
  long endOfBatch(long first, int maxEntries, long maxBytes) {
    long limit = Math.min(lastIndex, first - 1 + maxEntries);
    long last = first;
    long bytes = entry(first).bytes();
    while (last < limit && (bytes += entry(last + 1).bytes()) <= maxBytes) {
      last++;
    }
    return last;
  }

  /** Returns the entries of a range; never changes, whatever becomes of the log. */
  List<Entry> slice(long first, long last) {
    if (last < first) {
      return List.of();
    }
    int length = (int) (last - first + 1);
    if (recent.first != first || recent.size() != length) {
      Entry[] entries = new Entry[length];
      for (int i = 0; i < length; i++) {
        entries[i] = entry(first + i);
      }
      recent = new Slice(first, entries);
    }
    return recent;
  }

  private static final class Slice extends AbstractList<Entry> implements RandomAccess {
    private final long first;
    private final Entry[] entries;

    Slice(long first, Entry[] entries) {
      this.first = first;
      this.entries = entries;
    }

    @Override
    public Entry get(int position) {
      return entries[position];
    }

    @Override
    public int size() {
      return entries.length;
    }
  }
}
