package io.ashlar.resilience;

import org.jspecify.annotations.Nullable;

/**
 * The superclass of the exceptions that guards throw, which other Ashlar modules also extend. Each
 * exception determines its own {@link FailureKind}. Invalid options are reported with standard
 * exceptions instead.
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
    super(message, cause, /* enableSuppression= */ true, stackTrace);
  }

  /** Creates a rejection, which has neither a stack trace nor suppressed exceptions. */
  ResilienceException(String message, @Nullable Throwable cause) {
    super(message, cause, /* enableSuppression= */ false, /* writableStackTrace= */ false);
  }

  /**
   * Returns what this exception says about the service that was called.
   *
   * @return {@link Outcome#FAILURE} unless a subclass overrides this method
   */
  public Outcome outcome() {
    return Outcome.FAILURE;
  }

  /**
   * Returns whether it is safe and worthwhile to retry the call. By default, only such calls are
   * retried.
   *
   * @return whether the outcome is a failure or a timeout, unless a subclass overrides this method
   */
  public boolean isRetryable() {
    return outcome().isFailure();
  }

  /**
   * Returns whether the operation may have taken effect.
   *
   * @return false only if it certainly has not
   */
  public boolean maybeExecuted() {
    return true;
  }

  /**
   * Returns whether the service has responded with an error that does not count against it.
   *
   * @return whether the operation may have been executed and its outcome is not a failure, unless a
   *     subclass overrides this method
   */
  public boolean isErrorReply() {
    return !outcome().isFailure() && maybeExecuted();
  }
}
