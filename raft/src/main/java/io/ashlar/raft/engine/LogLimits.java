package io.ashlar.raft.engine;

import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.protocol.Entry;

/**
 * The limits of a member's log, on the heap and on the disk.
 *
 * <p>A log on disk needs the heap only as a cache, so its length depends on the size of the state.
 * A log in memory must also fit the member's share of the {@link HeapBudget}, which changes as
 * other groups become busy or idle.
 *
 * <p>Confined to the event loop.
 */
final class LogLimits {
  /** A larger cache saves no reads, because the leader admits only half as many bytes. */
  private static final long MAX_CACHE_BYTES = 128L << 20;

  /** This many bytes of entries may wait for the state machine of a follower. */
  private static final long MAX_BACKLOG_BYTES = 64L << 20;

  /** A group needs some commands in flight however many others share its heap. */
  private static final long MIN_IN_FLIGHT_BYTES = 256L << 10;

  private static final long MIN_PIECE_BYTES = 128L << 10;

  private final long maxLogBytes;
  private final Tuning tuning;
  private final boolean isInMemory;
  private final HeapBudget.Share share;

  LogLimits(long maxLogBytes, Tuning tuning, HeapBudget heap, boolean isInMemory) {
    this.maxLogBytes = maxLogBytes;
    this.tuning = tuning;
    this.isInMemory = isInMemory;
    this.share = heap.newShare();
  }

  /** Keeps the core within this member's share of the heap. Called before each iteration. */
  void enforce(RaftCore core) {
    core.limitInflight(Math.max(MIN_IN_FLIGHT_BYTES, share.bytes() / 2));
    if (!isInMemory) {
      core.limitHeap(Math.min(MAX_CACHE_BYTES, share.bytes()));
    }
  }

  /** Reports the heap size of this member's entries, which is 0 once it has ended. */
  void use(long heapBytes) {
    share.use(heapBytes);
  }

  /** Returns the length of the log between two snapshots that cost this many bytes each. */
  double intervalBytes(long snapshotCost) {
    return withinShare((double) Math.max(maxLogBytes, snapshotCost), 0.5);
  }

  /** Returns the length at which the log after a snapshot of some size is full. */
  double fullBytes(long snapshotBytes) {
    return withinShare(
        Math.max((double) maxLogBytes, 2.0 * snapshotBytes) + tuning.overdueBytes(), 1);
  }

  /**
   * Returns whether entries that a snapshot covers may be kept for another member.
   *
   * @param count the number of these entries
   * @param bytes their size
   */
  boolean mayKeep(long count, long bytes, long snapshotBytes) {
    long size = isInMemory ? bytes + count * Entry.HEAP_OVERHEAD_BYTES : bytes;
    return size <= withinShare(2.0 * snapshotBytes + tuning.keptBytes(), 0.5);
  }

  /** Returns the size of the entries that may wait for the state machine of a follower. */
  long backlogBytes() {
    return (long) withinShare((double) MAX_BACKLOG_BYTES, 0.5);
  }

  /** Returns the size of the commands that a leader may hold until it has applied them. */
  long unappliedBytes() {
    return Math.max(MIN_IN_FLIGHT_BYTES, share.bytes() / 2);
  }

  /**
   * Returns the size of the entries that may wait for a follower's disk, each with its encoding.
   */
  long unwrittenBytes() {
    return Math.max(MIN_IN_FLIGHT_BYTES, share.bytes() / 4);
  }

  /**
   * Returns the size of the next piece of a snapshot, of which the receiver holds several copies on
   * its heap.
   */
  int pieceBytes() {
    return (int) Math.min(tuning.pieceBytes(), Math.max(MIN_PIECE_BYTES, share.bytes() / 8));
  }

  private double withinShare(double bytes, double fraction) {
    return isInMemory ? Math.min(bytes, fraction * share.bytes()) : bytes;
  }
}
