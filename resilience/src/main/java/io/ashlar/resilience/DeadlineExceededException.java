package io.ashlar.resilience;

import io.ashlar.resilience.call.DeadlineCancellation;

/**
 * Thrown when a call is rejected because its {@link Deadline} passed before it started, or when the
 * timeout of a call that only waits, such as a long poll, expires. Its cause is a {@link
 * java.util.concurrent.CancellationException}, so a cache does not share this failure with other
 * callers.
 */
public final class DeadlineExceededException extends CallRejectedException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates a rejection.
   *
   * @param name the guard that rejected the call
   */
  public DeadlineExceededException(String name) {
    this(name, "the deadline passed before " + name + " made the call");
  }

  /**
   * Creates an exception with a message of its own.
   *
   * @param name the guard or client that ended the call
   * @param message says what the call was waiting for
   */
  public DeadlineExceededException(String name, String message) {
    super(name, message, Long.MAX_VALUE, new DeadlineCancellation());
  }
}
