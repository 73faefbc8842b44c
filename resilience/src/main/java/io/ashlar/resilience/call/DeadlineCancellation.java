package io.ashlar.resilience.call;

import java.util.concurrent.CancellationException;

/**
 * The cause of a failure that is due to the caller's deadline. Code that shares one call among
 * several callers, such as a cache, can thus tell from a JDK type that the others should try again.
 * It has no stack trace, because an overload creates many.
 */
public final class DeadlineCancellation extends CancellationException {
  private static final long serialVersionUID = 1L;

  public DeadlineCancellation() {
    super("the caller's deadline has passed");
  }

  @Override
  @SuppressWarnings("UnsynchronizedOverridesSynchronized") // it touches no state
  public Throwable fillInStackTrace() {
    return this;
  }
}
