package io.ashlar.raft.map;

import io.ashlar.raft.RaftException;
import io.ashlar.resilience.Outcome;

/**
 * A listing of several pages has failed, because the map changed so much in the meantime that the
 * revision of its first page is no longer known. List again, if necessary with a longer prefix.
 */
public final class RevisionExpiredException extends RaftException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param message says what happened and what to do
   */
  public RevisionExpiredException(String message) {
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
    return true;
  }
}
