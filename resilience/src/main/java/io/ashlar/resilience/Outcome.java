package io.ashlar.resilience;

/**
 * The outcome of a call, as evidence about the service that was called.
 *
 * <p>All guards and the load balancer use the same classification. A predicate such as {@code
 * failureIf} overrides it for one guard, except for rejected and cancelled calls. {@link
 * FailureKind#register} adapts it to the exceptions of a client.
 */
public enum Outcome {
  /** The service responded. */
  SUCCESS,

  /** The service failed, or the connection to it did. */
  FAILURE,

  /** The service did not respond in time. Counts as a failure, and as a sign of overload. */
  TIMEOUT,

  /**
   * Nothing is known about the service: the call was rejected, cancelled or interrupted on the
   * caller's side, or its exception is classified as an {@link FailureKind#APPLICATION_ERROR}.
   */
  NONE;

  /**
   * Returns whether the outcome counts against the service.
   *
   * @return true for {@link #FAILURE} and {@link #TIMEOUT}
   */
  public boolean isFailure() {
    return this == FAILURE || this == TIMEOUT;
  }

  /**
   * Returns the outcome of a call that threw an exception, see {@link FailureKind#of}.
   *
   * @param failure the exception
   * @return the outcome, never {@link #SUCCESS}
   */
  public static Outcome of(Throwable failure) {
    return FailureKind.of(failure).outcome();
  }
}
