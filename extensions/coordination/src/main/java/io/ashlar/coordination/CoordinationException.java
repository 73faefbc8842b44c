package io.ashlar.coordination;

import io.ashlar.resilience.ResilienceException;
import org.jspecify.annotations.Nullable;

/** The root of this module's exceptions. */
public abstract class CoordinationException extends ResilienceException {
  private static final long serialVersionUID = 1;

  CoordinationException(String message, @Nullable Throwable cause) {
    super(message, cause, true);
  }

  @Override
  public boolean maybeExecuted() {
    return false;
  }
}
