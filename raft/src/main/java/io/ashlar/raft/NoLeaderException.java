package io.ashlar.raft;

/**
 * Thrown when no leader served a call in time, or when the group is too overloaded to do so. The
 * call had no effect and can be retried. After an overload, back off first.
 */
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
