package io.ashlar.raft.engine;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Decides when a learner has caught up, so that it may vote (thesis, section 4.2.1).
 *
 * <p>While writes continue, a distant learner always lacks the entries of the last round trip. The
 * leader therefore measures the lag in time. The goal of a <i>round</i> is the commit index at its
 * start, and a learner that reaches the goal within an election timeout has caught up. Otherwise
 * the next round begins, with a new goal.
 *
 * <p>A round belongs to one incarnation and one term, so an outdated goal never promotes a learner.
 * {@link Replay} applies the same rule to a member's own state machine. Confined to the event loop.
 */
final class CatchUpRounds {
  private record Round(long term, long goalIndex, long startNanos) {}

  private final LongSupplier ticker;
  private final long roundNanos;
  private final Map<Integer, Round> roundsByLearner = new HashMap<>();

  CatchUpRounds(LongSupplier ticker, Duration electionTimeout) {
    this.ticker = ticker;
    this.roundNanos = electionTimeout.toNanos();
  }

  /**
   * Ends the outdated rounds, and starts a round for each learner that has none.
   *
   * @param learners the ids of the members that wait for their vote
   * @param commitIndex an entry of the current term, because a new leader's commit index can be far
   *     behind until it has committed one
   */
  void advance(List<Integer> learners, long term, long commitIndex) {
    long now = ticker.getAsLong();
    roundsByLearner.keySet().retainAll(learners);
    roundsByLearner
        .values()
        .removeIf(round -> round.term != term || now - round.startNanos > roundNanos);
    for (int learner : learners) {
      roundsByLearner.putIfAbsent(learner, new Round(term, commitIndex, now));
    }
  }

  /** Returns whether a member has reached the goal of its round. Call {@link #advance} first. */
  boolean hasCaughtUp(int member, long matchIndex) {
    Round round = roundsByLearner.get(member);
    return round != null && matchIndex >= round.goalIndex;
  }
}
