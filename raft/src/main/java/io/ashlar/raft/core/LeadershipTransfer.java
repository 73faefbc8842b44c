package io.ashlar.raft.core;

import io.ashlar.raft.protocol.TimeoutNow;

/**
 * A transfer of leadership (thesis, section 3.10). The leader stops accepting proposals, applies
 * those that it has, brings its successor up to date, and sends it {@link TimeoutNow}. No proposal
 * is left with an unknown outcome.
 */
final class LeadershipTransfer {
  private final MemberState state;

  /** The successor, 0 if no transfer is in progress. */
  private int successor;

  private long begunAt;
  private boolean isSent;

  LeadershipTransfer(MemberState state) {
    this.state = state;
  }

  int successor() {
    return successor;
  }

  /** Starts a transfer, or cancels it with 0. */
  void begin(int member) {
    successor = member;
    begunAt = state.now();
    isSent = false;
  }

  /** Cancels a transfer that has taken an election timeout, and returns whether it did. */
  boolean expires() {
    boolean isLate = successor != 0 && state.now() - begunAt > state.options.maxElectionTicks();
    if (isLate) {
      successor = 0;
    }
    return isLate;
  }

  /**
   * Sends the signal if everything is applied here and durable at the successor.
   *
   * @param isRepeated whether to send it again, because it may have been lost
   */
  void signal(long applied, long successorMatch, boolean isRepeated) {
    if (Math.min(applied, successorMatch) == state.log.lastIndex() && (isRepeated || !isSent)) {
      isSent = true;
      state.send(new TimeoutNow(state.self(), successor, state.term()));
    }
  }
}
