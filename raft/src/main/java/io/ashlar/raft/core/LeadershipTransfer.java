package io.ashlar.raft.core;

import static io.ashlar.raft.protocol.Member.NO_MEMBER;

import io.ashlar.raft.protocol.TimeoutNow;

/**
 * A transfer of leadership (thesis, section 3.10). The leader stops accepting proposals, applies
 * those that it has, brings its successor up to date, and sends it {@link TimeoutNow}. No proposal
 * is left with an unknown outcome.
 */
final class LeadershipTransfer {
  private final MemberState state;

  private int successor = NO_MEMBER;

  private long begunAt;
  private boolean isSent;

  LeadershipTransfer(MemberState state) {
    this.state = state;
  }

  int successor() {
    return successor;
  }

  boolean isInProgress() {
    return successor != NO_MEMBER;
  }

  void begin(int member) {
    successor = member;
    begunAt = state.now();
    isSent = false;
  }

  void cancel() {
    successor = NO_MEMBER;
  }

  /** Returns whether a transfer is in progress, and has taken more than an election timeout. */
  boolean isOverdue() {
    return isInProgress() && state.now() - begunAt > state.options.maxElectionTicks();
  }

  /**
   * Sends {@link TimeoutNow} once the whole log is applied here and durable at the successor.
   *
   * @param isRepeated whether to send it again, because it may have been lost
   */
  void maybeSendTimeoutNow(long applied, long successorMatch, boolean isRepeated) {
    if (Math.min(applied, successorMatch) == state.log.lastIndex() && (isRepeated || !isSent)) {
      isSent = true;
      state.send(new TimeoutNow(state.self(), successor, state.term()));
    }
  }
}
