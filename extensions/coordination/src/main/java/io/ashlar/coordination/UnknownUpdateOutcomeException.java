package io.ashlar.coordination;

import org.jspecify.annotations.Nullable;

/** An update got no response, so it may have been stored. Read the value before a retry. */
public final class UnknownUpdateOutcomeException extends CoordinationException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param message names the backend and the reason
   * @param cause the exception of its client, or null
   */
  public UnknownUpdateOutcomeException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  @Override
  public boolean maybeExecuted() {
    return true;
  }

  @Override
  public boolean isRetryable() {
    return false;
  }
}
