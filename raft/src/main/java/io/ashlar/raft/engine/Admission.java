package io.ashlar.raft.engine;

import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.core.Role;
import io.ashlar.raft.wire.Reply;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Admission control: limits the queueing delay of a leader's commands.
 *
 * <p>An appended entry cannot be withdrawn when its caller gives up. With a limit in bytes alone,
 * sustained overload would keep the queue longer than the timeout: the group would commit at its
 * full rate, and every call would time out (congestion collapse). Two limits prevent that:
 *
 * <ul>
 *   <li>A round trip commits at most one replication window, so only {@value #MAX_WINDOWS} windows
 *       may wait, including the entries of earlier leaders. This limits a burst, whose delay cannot
 *       be measured yet.
 *   <li>No command is admitted while an entry has waited for half the timeout, whether for disks,
 *       the network or the state machine. The limit is at least an election timeout, because other
 *       callers may have longer timeouts than this member.
 * </ul>
 *
 * <p>Commands are also rejected while a full log is waiting for a snapshot, or while the unapplied
 * commands fill the leader's share of the heap.
 *
 * <p>Time is counted in ticks, so a command reads no clock. Confined to the event loop.
 */
final class Admission {
  /** Matches the ratio of the default limits for uncommitted bytes and in-flight bytes. */
  private static final int MAX_WINDOWS = 16;

  private final RaftCore core;
  private final SnapshotSchedule snapshots;
  private final LogLimits limits;
  private final long maxUncommitted;
  private final long maxWaitingTicks;
  private final long electionTicks;

  /** When the unapplied entries were appended: at most one mark for each tick, the oldest first. */
  private final Queue<Mark> marks = new ArrayDeque<>();

  /** The last entry that is covered by a mark or has been applied. */
  private long markedIndex;

  private long currentTick;

  /** The last tick at which this member did not lead. */
  private long leadsSince;

  /** Records that the entries up to {@code lastIndex} had been appended by the given tick. */
  private record Mark(long lastIndex, long tick) {}

  Admission(
      RaftCore core,
      SnapshotSchedule snapshots,
      LogLimits limits,
      RaftSettings settings,
      int window) {
    this.limits = limits;
    this.core = core;
    this.snapshots = snapshots;
    this.electionTicks = settings.electionTimeout().toNanos() / settings.tickNanos();
    this.maxUncommitted = (long) MAX_WINDOWS * window;
    this.maxWaitingTicks =
        Math.max(settings.timeout().toNanos() / 2, settings.electionTimeout().toNanos())
            / settings.tickNanos();
  }

  void tick() {
    currentTick++;
    if (core.role() != Role.LEADER) {
      marks.clear();
      markedIndex = 0;
      leadsSince = currentTick;
    } else if (core.lastIndex() > markedIndex) {
      markedIndex = core.lastIndex();
      marks.add(new Mark(markedIndex, currentTick));
    }
  }

  /** Removes the entries up to an index, which are applied. */
  void onApplied(long index) {
    markedIndex = Math.max(markedIndex, index);
    while (!marks.isEmpty() && marks.element().lastIndex <= index) {
      marks.remove();
    }
  }

  /**
   * Returns the rejection of a new command, or null if it is admitted.
   *
   * @param uncommitted the number of commands that this leader has appended and not committed
   */
  @Nullable Reply rejection(int uncommitted) {
    if (!snapshots.admitsCommands()) {
      return Reply.of(Reply.Status.BUSY, "the leader's log is full until it has made a snapshot");
    } else if (core.lastIndex() - core.commitIndex() >= maxUncommitted) {
      // After a restart, a new leader only needs a round trip to learn that its log is committed.
      boolean mayWait = uncommitted < maxUncommitted && currentTick - leadsSince < electionTicks;
      return Reply.of(
          mayWait ? Reply.Status.RETRY : Reply.Status.BUSY,
          "too many commands are waiting for a majority");
    } else if (core.unappliedBytes() > limits.maxUnappliedBytes()) {
      return Reply.of(Reply.Status.BUSY, "too many commands are waiting for the state machine");
    }
    return !marks.isEmpty() && currentTick - marks.element().tick > maxWaitingTicks
        ? Reply.of(
            Reply.Status.BUSY,
            "the leader is overloaded: earlier commands have waited for half the timeout")
        : null;
  }
}
