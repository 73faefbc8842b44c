package io.ashlar.raft.engine;

import io.ashlar.raft.core.Persist;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.storage.MemberStorage;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * Decides when a snapshot is due, and when the log is full for lack of one.
 *
 * <p>The <i>interval</i> between two snapshots is measured in bytes of log, and is normally the
 * configured log size. If the last snapshot wrote more bytes than that (its <i>cost</i>), the
 * interval grows to that cost, so that snapshots do not write much more than the log itself. All
 * members apply the same entries, so with equal intervals they would all pause together. Each
 * snapshot therefore begins at a random point in the second half of its interval.
 *
 * <p>If snapshots hang or fail, the log eventually becomes <i>full</i>, and the member must accept
 * no further commands. {@link LogLimits} has both sizes.
 *
 * <p>A position is the heap size of all entries that the state machine was given since the member
 * started. Confined to the event loop.
 */
final class SnapshotSchedule {
  /** The earliest point in an interval at which a snapshot can be due. */
  private static final double MIN_DUE_FRACTION = 0.5;

  private final LogLimits limits;
  private final BooleanSupplier isStateAhead;
  private final RandomGenerator random;

  /** The heap size of the log at the start. */
  private final long storedBytes;

  /** The last entry that was in the log at the start and has not been replaced since. */
  private long storedIndex;

  /** The last entry that the state machine was given. */
  private long handedOut;

  private long position;

  /** The position at which the latest snapshot attempt began. */
  private long attemptPosition;

  /** The position that the latest durable snapshot covers. */
  private long coveredPosition;

  private long snapshotBytes;
  private long snapshotCost;

  /** The part of the interval after which the next snapshot is due. */
  private double dueFraction;

  /**
   * Creates a schedule.
   *
   * @param isStateAhead whether the state machine may contain entries that the member has not
   *     applied yet. No snapshot is possible then, so the member must keep accepting entries
   */
  SnapshotSchedule(
      LogLimits limits,
      MemberStorage storage,
      BooleanSupplier isStateAhead,
      RandomGenerator random) {
    this.limits = limits;
    this.isStateAhead = isStateAhead;
    this.random = random;
    handedOut = storage.stored().snapshotIndex();
    storedIndex = storage.stored().lastIndex();
    storedBytes =
        storage.bytesBetween(handedOut, storedIndex)
            + (storedIndex - handedOut) * Entry.HEAP_OVERHEAD_BYTES;
    beginInterval();
  }

  /** Records a write, which can replace a part of the log that the member had at its start. */
  void onPersist(Persist persist) {
    if (persist.snapshot() != null) {
      storedIndex = 0;
    } else if (!persist.entries().isEmpty()) {
      storedIndex = Math.min(storedIndex, persist.entries().get(0).index() - 1);
    }
  }

  void onCommitted(List<Entry> entries) {
    for (int i = 0; i < entries.size(); i++) {
      position += entries.get(i).heapBytes();
    }
    handedOut = entries.getLast().index();
  }

  /** Records that a snapshot of all committed entries begins, which may still fail. */
  void beginInterval() {
    attemptPosition = position;
    dueFraction = random.nextDouble(MIN_DUE_FRACTION, 1);
  }

  /** Records that the snapshot that began last is durable. */
  void onSnapshot(long bytes, long cost) {
    coveredPosition = attemptPosition;
    snapshotBytes = bytes;
    snapshotCost = cost;
  }

  /** Returns whether the next snapshot should begin. */
  boolean isDue() {
    return position - attemptPosition > dueFraction * limits.intervalBytes(snapshotCost)
        && hasCaughtUp();
  }

  boolean isFull() {
    return exceedsLimit(position) && hasCaughtUp();
  }

  /**
   * Returns whether the stored log has been replayed and the state machine is not ahead of it. A
   * snapshot during the replay would only delay the start.
   */
  private boolean hasCaughtUp() {
    return handedOut >= storedIndex && !isStateAhead.getAsBoolean();
  }

  /**
   * Returns whether a leader may append a command. During the replay after a restart, the whole
   * stored log counts toward the limit. Otherwise a full log would grow with each restart.
   */
  boolean admitsCommands() {
    return !exceedsLimit(handedOut < storedIndex ? storedBytes : position);
  }

  private boolean exceedsLimit(long end) {
    return end - coveredPosition > limits.fullBytes(snapshotBytes);
  }
}
