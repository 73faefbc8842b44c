package io.ashlar.raft.map;

import io.ashlar.raft.RaftException;
import io.ashlar.resilience.Outcome;

/** A call had no effect, because its {@link Lease} has ended. */
public final class LeaseExpiredException extends RaftException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param message names the lease
   */
  public LeaseExpiredException(String message) {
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
