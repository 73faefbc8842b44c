package io.ashlar.raft;

import io.ashlar.resilience.ResilienceException;

/**
 * The root of this module's exceptions. {@link #maybeExecuted} says whether the operation may have
 * had its effect, and {@link #isRetryable} whether to try again.
 */
public abstract class RaftException extends ResilienceException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param message says what happened, with the values that matter
   */
  protected RaftException(String message) {
    super(message, /* cause= */ null, /* stackTrace= */ true);
  }
}
