package io.ashlar.raft.map;

import io.ashlar.raft.RaftException;
import io.ashlar.resilience.Outcome;

/**
 * A {@link Watch} has fallen so far behind that changes are no longer known, or the group was
 * restored from a backup. List the prefix again, and watch after the revision of that listing.
 */
public final class WatchLaggedException extends RaftException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param message names the prefix and the revision
   */
  public WatchLaggedException(String message) {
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
