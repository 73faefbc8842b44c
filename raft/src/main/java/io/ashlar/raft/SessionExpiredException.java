package io.ashlar.raft;

/**
 * The session of a client has expired before its command got a response. The command may have been
 * executed or not, and was certainly not executed twice.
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
