package io.ashlar.raft.engine;

import io.ashlar.raft.core.Entry;
import io.ashlar.raft.core.StoredState;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Decides when a snapshot is due, and when the log is full for lack of one.
 *
 * <p>A snapshot that is larger than the log would cost more than it saves. The <i>interval</i>
 * between snapshots is therefore the configured log size or the size of the last snapshot, within a
 * limit. All members apply the same entries, so with equal intervals they would all pause together.
 * Each snapshot therefore begins at a random point in the second half of its interval.
 *
 * <p>Entries stay on the heap until a snapshot covers them. If snapshots hang or fail, the log
 * eventually becomes <i>full</i>, and the member must accept no further commands.
 *
 * <p>A position is the heap size of all entries that were committed since the member started.
 * Confined to the event loop.
 */
final class SnapshotSchedule {
  /** An interval is at most this many times the configured log size. */
  private static final double MAX_GROWTH = 4;

  /** The object headers and references of an entry, which outweigh a small command. */
  private static final int HEAP_OVERHEAD_BYTES = 48;

  private final long maxLogBytes;
  private final long overdueBytes;
  private final RandomGenerator random;

  /** The last entry that the log had at the start, and the heap size of that log. */
  private final long storedIndex;

  private final long storedBytes;

  private long commitIndex;
  private long position;
  private long attemptPosition;
  private long coveredPosition;
  private long snapshotBytes;

  /** The part of the interval after which the next snapshot is due. */
  private double fraction;

  SnapshotSchedule(
      long maxLogBytes, long overdueBytes, StoredState stored, RandomGenerator random) {
    this.maxLogBytes = maxLogBytes;
    this.overdueBytes = overdueBytes;
    this.random = random;
    storedIndex = stored.snapshotIndex() + stored.entries().size();
    storedBytes = heapBytes(stored.entries());
    beginInterval();
  }

  private static long heapBytes(List<Entry> entries) {
    long bytes = 0;
    for (Entry entry : entries) {
      bytes += entry.bytes() + HEAP_OVERHEAD_BYTES;
    }
    return bytes;
  }

  void onCommitted(List<Entry> entries) {
    position += heapBytes(entries);
    commitIndex = entries.get(entries.size() - 1).index();
  }

  /** Notes that a snapshot of all committed entries begins, which may still fail. */
  void beginInterval() {
    attemptPosition = position;
    fraction = random.nextDouble(0.5, 1);
  }

  /** Notes that the snapshot that began last is durable. */
  void onSnapshot(long bytes) {
    coveredPosition = attemptPosition;
    snapshotBytes = bytes;
  }

  /**
   * Returns whether the next snapshot should begin.
   *
   * @param isUploading whether a follower is downloading the last snapshot. It would have to start
   *     again, so the next one is postponed, but not until the log is full
   */
  boolean isDue(boolean isUploading) {
    double latest = Math.min(MAX_GROWTH * maxLogBytes, interval() + overdueBytes / 2.0);
    return position - attemptPosition > (isUploading ? latest : fraction * interval());
  }

  /**
   * Returns whether the log is full. It never is before the stored entries are committed, because a
   * durable state machine cannot take a snapshot until the member has caught up with it.
   */
  boolean isFull() {
    return commitIndex >= storedIndex && exceedsLimit(position - coveredPosition);
  }

  /**
   * Returns whether a leader may append a command. A log that was full before a restart counts
   * before it is committed again, because it would otherwise grow with each restart.
   */
  boolean admitsCommands() {
    return commitIndex == 0 ? !exceedsLimit(storedBytes) : !isFull();
  }

  private boolean exceedsLimit(long logBytes) {
    return logBytes > interval() + overdueBytes;
  }

  private double interval() {
    return Math.min((double) Math.max(maxLogBytes, snapshotBytes), MAX_GROWTH * maxLogBytes);
  }
}
