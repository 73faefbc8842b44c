package io.ashlar.raft.core;

import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Membership;
import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/**
 * A member's log (paper, section 5.3), of which only the newest entries need to be on the heap.
 *
 * <pre>
 *   compacted   |   on the disk only   |   on the heap
 *          startIndex            evictedIndex       lastIndex
 * </pre>
 *
 * <p>The terms and the memberships of all entries after the start stay on the heap, so elections
 * and consistency checks never wait for the disk. The log also remembers the term at its start:
 * that of the last compacted entry, or 0 at index 0. Entries are stored in a ring buffer whose
 * length is a power of two, so the low bits of an index select its slot.
 */
final class RaftLog {
  private static final long UNKNOWN_TERM = -1;

  private static final Slice NO_SLICE = new Slice(1, new Entry[0]);

  final Memberships memberships = new Memberships();
  private final TermRuns terms = new TermRuns();
  private Entry[] ring = new Entry[64];
  private long startIndex;
  private long startTerm;
  private long evictedIndex;
  private long lastIndex;
  private long heapBytes;

  /**
   * The last result of {@link #slice}, which is cached because the followers and the disk usually
   * need the same range.
   */
  private Slice recent = NO_SLICE;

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

  /** Returns the index after which the entries are on the heap. */
  long evictedIndex() {
    return evictedIndex;
  }

  /** Returns the {@linkplain Entry#heapBytes size} of the entries on the heap. */
  long heapBytes() {
    return heapBytes;
  }

  long lastIndex() {
    return lastIndex;
  }

  long lastTerm() {
    return termAt(lastIndex);
  }

  /** Returns the term at an index, or {@link #UNKNOWN_TERM} if the index is outside the log. */
  long termAt(long index) {
    if (index < startIndex || index > lastIndex) {
      return UNKNOWN_TERM;
    }
    return index > evictedIndex ? entry(index).term() : terms.termAt(index);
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
    } else if (lastIndex - evictedIndex == ring.length) {
      grow();
    }
    lastIndex++;
    ring[slot(lastIndex)] = entry;
    heapBytes += entry.heapBytes();
    terms.append(lastIndex, entry.term());
    if (entry.type() == Entry.Type.MEMBERSHIP) {
      memberships.append(lastIndex, Membership.decode(entry.command()));
    }
  }

  /**
   * Extends the log up to an index without loading the entries. They must be on the disk, have the
   * same term as the current last entry, and contain no membership.
   */
  void skipTo(long index) {
    if (index > lastIndex) {
      evict(lastIndex);
      evictedIndex = index;
      lastIndex = index;
    }
  }

  private void grow() {
    Entry[] old = ring;
    ring = new Entry[2 * old.length];
    for (long index = evictedIndex + 1; index <= lastIndex; index++) {
      ring[slot(index)] = old[(int) index & (old.length - 1)];
    }
  }

  /** Removes the entries from an index on. */
  void truncate(long firstRemoved) {
    memberships.truncate(firstRemoved);
    removeFrom(firstRemoved);
  }

  private void removeFrom(long firstRemoved) {
    for (long index = Math.max(firstRemoved, evictedIndex + 1); index <= lastIndex; index++) {
      clearSlot(index);
    }
    lastIndex = Math.min(lastIndex, firstRemoved - 1);
    evictedIndex = Math.min(evictedIndex, lastIndex);
    terms.truncate(firstRemoved);
    recent = NO_SLICE;
  }

  private void clearSlot(long index) {
    heapBytes -= entry(index).heapBytes();
    ring[slot(index)] = null;
  }

  /** Removes the entries up to an index from the heap. */
  void evict(long index) {
    while (evictedIndex < index) {
      clearSlot(++evictedIndex);
    }
    if (recent.first <= evictedIndex) {
      recent = NO_SLICE;
    }
  }

  /** Removes the oldest entries from the heap, at most up to an index, until the rest fits. */
  void evictBeyond(long maxBytes, long index) {
    while (heapBytes > maxBytes && evictedIndex < index) {
      evict(evictedIndex + 1);
    }
  }

  /** Forgets the entries up to an index that the log holds: a snapshot covers them (section 7). */
  void forget(long index) {
    startTerm = termAt(index);
    evict(index);
    startIndex = index;
    terms.forget(index);
    memberships.forget(index);
  }

  /** Begins again after a snapshot, without entries. */
  void restart(long index, long term, Membership membership) {
    removeFrom(startIndex + 1);
    memberships.restart(index, membership);
    startIndex = index;
    startTerm = term;
    evictedIndex = index;
    lastIndex = index;
    terms.truncate(0);
    terms.append(index, term);
  }

  /**
   * Returns the last index, up to the given one, whose term is at most the given term. Terms never
   * decrease along a log, so a log that has this term at the given index cannot match any entry in
   * between.
   */
  long lastWithTermAtMost(long index, long term) {
    return terms.lastWithTermAtMost(Math.min(index, lastIndex), term);
  }

  /** Returns the size of those entries after an index that are on the heap. */
  long bytesAfter(long index) {
    long bytes = 0;
    for (long next = Math.max(index, evictedIndex) + 1; next <= lastIndex; next++) {
      bytes += entry(next).bytes();
    }
    return bytes;
  }

  /**
   * Returns the last index of a batch of cached entries that fits in {@code maxBytes}. The batch
   * always includes {@code first}, and ends at {@code limit} at the latest.
   */
  long endOfBatch(long first, long limit, long maxBytes) {
    long last = first;
    long bytes = entry(first).bytes();
    while (last < limit && (bytes += entry(last + 1).bytes()) <= maxBytes) {
      last++;
    }
    return last;
  }

  /** Returns an immutable copy of a range of cached entries. */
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
