package io.ashlar.resilience;

import org.jspecify.annotations.Nullable;

/**
 * An exception that knows its {@link FailureKind}: the root of all exceptions that this module and
 * the modules above it throw, except for invalid options.
 */
public abstract class ResilienceException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception with or without a stack trace.
   *
   * @param message describes what happened, with the values that matter
   * @param cause the cause, or null
   * @param stackTrace whether to fill in the stack trace, which takes microseconds and a kilobyte
   */
  protected ResilienceException(String message, @Nullable Throwable cause, boolean stackTrace) {
    super(message, cause, stackTrace, stackTrace);
  }

  /**
   * Returns what this exception says about the service that was called.
   *
   * @return {@link Outcome#FAILURE} unless a subclass knows better
   */
  public Outcome outcome() {
    return Outcome.FAILURE;
  }

  /**
   * Returns whether another attempt may succeed and does no harm, as far as this exception knows. A
   * retry with default options repeats only such calls.
   *
   * @return whether the outcome is a failure or a time-out, unless a subclass knows better
   */
  public boolean isRetryable() {
    return outcome().isFailure();
  }

  /**
   * Returns whether the operation may have had its effect.
   *
   * @return false only if it certainly has not
   */
  public boolean maybeExecuted() {
    return true;
  }
}
