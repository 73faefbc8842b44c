package io.ashlar.messaging;

import io.ashlar.resilience.ResilienceException;
import org.jspecify.annotations.Nullable;

/**
 * The root of this module's exceptions. This class itself is thrown when the database, the broker
 * or Redis has failed; the operation may then have taken effect.
 */
public class MessagingException extends ResilienceException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception.
   *
   * @param message describes what failed, with the values that matter
   * @param cause the cause, or null
   */
  public MessagingException(String message, @Nullable Throwable cause) {
    super(message, cause, true);
  }

  /**
   * {@inheritDoc}
   *
   * @return false: a send or submission is not idempotent, and a failed statement has aborted the
   *     caller's transaction
   */
  @Override
  public boolean isRetryable() {
    return false;
  }
}
