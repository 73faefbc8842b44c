package io.ashlar.raft.map;

import io.ashlar.raft.RaftException;

/**
 * The session of a client has expired before its command was answered. The command may have been
 * executed or not, and was certainly not executed twice.
 */
public final class SessionExpiredException extends RaftException {
  private static final long serialVersionUID = 1;

  SessionExpiredException(String message) {
    super(message);
  }

  @Override
  public boolean isRetryable() {
    return false;
  }
}
