package io.ashlar.raft.engine;

import io.ashlar.raft.ProposalResult;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A command on its way into the log.
 *
 * @param command the bytes for the state machine
 * @param isForwarded whether another member has passed it to this one
 * @param timeoutNanos how long a caller of this member waits
 * @param result is completed in the thread of the state machine
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Proposal(
    byte[] command,
    boolean isForwarded,
    long timeoutNanos,
    CompletableFuture<ProposalResult> result)
    implements Timeouts.Call {
  @Override
  public boolean isDone() {
    return result.isDone();
  }

  @Override
  public void expire() {
    long millis = TimeUnit.NANOSECONDS.toMillis(timeoutNanos);
    result.complete(new ProposalResult.Unknown("no result within " + millis + " ms"));
  }

  /**
   * A proposal that has a place in the log of this leader.
   *
   * @param index the place
   * @param term the leader's term
   */
  record Appended(long index, long term, CompletableFuture<ProposalResult> result) {}
}
