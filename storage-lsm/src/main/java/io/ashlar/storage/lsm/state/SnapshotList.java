package io.ashlar.storage.lsm.state;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * The sequence numbers of open snapshots. Compactions keep the versions that these snapshots can
 * see.
 *
 * <p>A snapshot reads its sequence number and is added to the list in one atomic step. Consider a
 * compaction that copies the list after its input is fixed. Either the copy includes the snapshot,
 * or the snapshot's number is at least that of every entry in the input. In the second case the
 * snapshot sees the newest version of each key, which is never dropped.
 */
public final class SnapshotList {
  private final ReentrantLock lock = new ReentrantLock();

  /** The number of snapshots for each sequence number. */
  @GuardedBy("lock")
  private final TreeMap<Long, Integer> counts = new TreeMap<>();

  @GuardedBy("lock")
  private int size;

  /** Adds a snapshot of everything that is visible now, and returns its sequence number. */
  public long add(LongSupplier visible) {
    lock.lock();
    try {
      long sequence = visible.getAsLong();
      counts.merge(sequence, 1, Integer::sum);
      size++;
      return sequence;
    } finally {
      lock.unlock();
    }
  }

  public void remove(long sequence) {
    lock.lock();
    try {
      counts.merge(sequence, -1, (count, delta) -> count + delta == 0 ? null : count + delta);
      size--;
    } finally {
      lock.unlock();
    }
  }

  /** Returns all sequence numbers, ascending. */
  public long[] sequences() {
    lock.lock();
    try {
      return counts.keySet().stream().mapToLong(Long::longValue).toArray();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the number of snapshots. */
  public int size() {
    lock.lock();
    try {
      return size;
    } finally {
      lock.unlock();
    }
  }
}
