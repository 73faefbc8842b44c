package io.ashlar.messaging;

import io.ashlar.resilience.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * A message is too large or cannot be serialized or deserialized. A retry fails in the same way.
 */
public final class InvalidMessageException extends MessagingException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception.
   *
   * @param message describes what is wrong with the message
   * @param cause the cause, or null
   */
  public InvalidMessageException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  @Override
  public Outcome outcome() {
    return Outcome.NONE;
  }
}
