package io.ashlar.raft.map;

import io.ashlar.raft.RaftException;
import io.ashlar.resilience.Outcome;

/**
 * A write, a new lease or a lock request had no effect, because the map has reached its {@linkplain
 * ReplicatedMap#setQuota quota}. Reads, deletions and lease renewals continue.
 */
public final class QuotaExceededException extends RaftException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param message says what happened and what to do
   */
  public QuotaExceededException(String message) {
    super(message);
  }

  @Override
  public Outcome outcome() {
    return Outcome.NONE;
  }

  @Override
  public boolean maybeExecuted() {
    return false;
  }

  @Override
  public boolean isRetryable() {
    return false;
  }
}
