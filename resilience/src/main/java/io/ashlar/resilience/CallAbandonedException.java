package io.ashlar.resilience;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the caller stops waiting for a call, because the calling thread was interrupted, or
 * the caller's {@link Deadline} passed. It is also thrown if a call has used up its own limit by
 * waiting for a permit. The call may still have taken effect.
 *
 * <p>It says nothing about the service, so no guard counts it as a failure. It has no stack trace.
 */
public final class CallAbandonedException extends ResilienceException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception.
   *
   * @param message the reason
   * @param cause the cause, for example an {@link InterruptedException}, or null
   */
  public CallAbandonedException(String message, @Nullable Throwable cause) {
    super(message, cause, /* stackTrace= */ false);
  }

  @Override
  public Outcome outcome() {
    return Outcome.NONE;
  }

  @Override
  public boolean isErrorReply() {
    return false;
  }
}
