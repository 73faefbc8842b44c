package io.ashlar.raft.core;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The state of a member's disk while writes are in progress: which term, vote and entries it holds
 * (thesis, section 10.2.1).
 *
 * <p>The member continues while its disk works, so a write can be confirmed after its entries were
 * replaced in memory. The index alone cannot show that, nor can index and term: an entry may be
 * replaced and come back (the ABA problem). So each write has a number, and its confirmation counts
 * only up to the first entry that any later write replaces.
 */
final class DiskProgress {
  /** Means that no entry is waiting to be written. It is greater than every index. */
  private static final long NONE = Long.MAX_VALUE;

  private final Deque<Write> writes = new ArrayDeque<>();
  private long durableIndex;
  private long firstUnwritten = NONE;
  private boolean stateUnwritten;
  private long lastNumber;
  private long confirmedNumber;

  /** The number of the latest write that changed the term or the vote. */
  private long stateNumber;

  /** A write in progress: it replaces the log from one index on, and ends at another. */
  private record Write(long number, long firstIndex, long lastIndex, long beganAt) {}

  DiskProgress(long durableIndex) {
    this.durableIndex = durableIndex;
  }

  /** Records that the log has changed from an index on. */
  void onLogChange(long firstIndex) {
    firstUnwritten = Math.min(firstUnwritten, firstIndex);
    durableIndex = Math.min(durableIndex, firstIndex - 1);
  }

  /** Records that term or vote have changed. */
  void onStateChange() {
    stateUnwritten = true;
  }

  boolean hasUnwritten() {
    return stateUnwritten || firstUnwritten != NONE;
  }

  /** Returns the first entry that has to be written, or {@link #NONE}. */
  long firstUnwritten() {
    return firstUnwritten;
  }

  /** Begins a write of everything that has changed, and returns its number. */
  long begin(long lastIndex, long now) {
    lastNumber++;
    writes.add(new Write(lastNumber, firstUnwritten, lastIndex, now));
    stateNumber = stateUnwritten ? lastNumber : stateNumber;
    firstUnwritten = NONE;
    stateUnwritten = false;
    return lastNumber;
  }

  /** Ends all writes up to a number. */
  void confirm(long number) {
    if (number > lastNumber) {
      throw new IllegalArgumentException(
          "write " + number + " was never started; the last one is " + lastNumber);
    }
    Write last = null;
    while (!writes.isEmpty() && writes.element().number <= number) {
      last = writes.remove();
    }
    if (last == null) {
      return;
    }
    confirmedNumber = last.number;
    long index = Math.min(last.lastIndex, firstUnwritten - 1);
    for (Write later : writes) {
      index = Math.min(index, later.firstIndex - 1);
    }
    durableIndex = Math.max(durableIndex, index);
  }

  /** Returns the last entry of the current log that the disk holds, with all before it. */
  long durableIndex() {
    return durableIndex;
  }

  /** Returns whether the disk holds the current term and vote. */
  boolean isStateDurable() {
    return !stateUnwritten && stateNumber <= confirmedNumber;
  }

  /** Returns how long the oldest write has been in progress, 0 if there is none. */
  long waitingTicks(long now) {
    return writes.isEmpty() ? 0 : now - writes.element().beganAt;
  }
}
