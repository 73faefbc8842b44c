package io.ashlar.raft;

/** Thrown when no leader served a call in time. The call had no effect and can be retried. */
public final class NoLeaderException extends RaftException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param message the reason why no leader was available
   */
  public NoLeaderException(String message) {
    super(message);
  }

  @Override
  public boolean maybeExecuted() {
    return false;
  }
}
