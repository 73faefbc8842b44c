package io.ashlar.raft.engine;

import io.ashlar.raft.core.SnapshotMark;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Detects when the state machine has caught up with the leader since this member has got its vote,
 * or has started with one.
 *
 * <p>Under load, the applied index always trails the commit index, so the lag is measured in time,
 * as it is for a learner. The goal of a round must be the <i>leader's</i> current commit index. A
 * follower's own one covers only the entries that it has received, and a new leader's can be far
 * behind until it has committed an entry of its term.
 *
 * <p>Confined to the event loop, except for {@link #isComplete}.
 */
final class Replay {
  /** The key of this member's rounds. Its real id changes if it becomes a new incarnation. */
  private static final int SELF = 0;

  private final CatchUpRounds rounds;
  private final BooleanSupplier isVoter;
  private SnapshotMark applied = new SnapshotMark(/* index= */ 0, /* term= */ 0);
  private volatile boolean isComplete;

  Replay(CatchUpRounds rounds, BooleanSupplier isVoter) {
    this.rounds = rounds;
    this.isVoter = isVoter;
  }

  /** Starts again if this member has lost its vote, because the group goes on without it. */
  void onMembershipChange() {
    if (!isVoter.getAsBoolean()) {
      isComplete = false;
    }
  }

  void onApplied(SnapshotMark last) {
    applied = last;
  }

  /** Compares the progress of the state machine with the commit index that a leader has now. */
  void onLeaderCommit(long term, long commitIndex) {
    if (!isComplete) {
      rounds.advance(List.of(SELF), term, commitIndex);
      isComplete =
          isVoter.getAsBoolean()
              && applied.term() == term
              && rounds.hasCaughtUp(SELF, applied.index());
    }
  }

  /** Returns whether the state machine has caught up. It stays true while this member votes. */
  boolean isComplete() {
    return isComplete;
  }
}
