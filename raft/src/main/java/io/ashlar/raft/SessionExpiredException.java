package io.ashlar.raft;

/**
 * Thrown when a client's session expires before its command gets a response. The command may or may
 * not have been executed, but it was not executed twice.
 */
public final class SessionExpiredException extends RaftException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param message names the session
   */
  public SessionExpiredException(String message) {
    super(message);
  }

  @Override
  public boolean isRetryable() {
    return false;
  }
}
