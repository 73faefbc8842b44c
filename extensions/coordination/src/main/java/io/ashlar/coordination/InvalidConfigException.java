package io.ashlar.coordination;

import io.ashlar.resilience.Outcome;
import org.jspecify.annotations.Nullable;

/** A version of a configuration has failed validation, and was not applied. */
public final class InvalidConfigException extends CoordinationException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param message names the key, the value and the requirement
   * @param cause the exception of the parser or validator, or null
   */
  public InvalidConfigException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  @Override
  public Outcome outcome() {
    return Outcome.NONE;
  }
}
