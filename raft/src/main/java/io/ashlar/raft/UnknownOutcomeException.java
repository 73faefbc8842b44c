package io.ashlar.raft;

import io.ashlar.resilience.Outcome;

/**
 * Thrown when a change gets no result in time. It may take effect, now or later, but at most once.
 * Read the state before you retry a change that is not idempotent.
 */
public final class UnknownOutcomeException extends RaftException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param message says what is known about the change
   */
  public UnknownOutcomeException(String message) {
    super(message);
  }

  @Override
  public Outcome outcome() {
    return Outcome.TIMEOUT;
  }

  @Override
  public boolean isRetryable() {
    return false;
  }
}
