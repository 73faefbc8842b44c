package io.ashlar.resilience;

import io.ashlar.resilience.call.DeadlineCancellation;

/**
 * Thrown when a call is rejected because its {@link Deadline} passed before it started. Its cause
 * is a {@link java.util.concurrent.CancellationException}, so a cache does not share this failure
 * with other callers.
 */
public final class DeadlineExceededException extends CallRejectedException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates a rejection.
   *
   * @param name the guard that rejected the call
   */
  public DeadlineExceededException(String name) {
    super(name, "", Long.MAX_VALUE, new DeadlineCancellation());
  }

  @Override
  public String getMessage() {
    return "the deadline passed before " + name() + " made the call";
  }
}
