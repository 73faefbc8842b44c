package io.ashlar.loadbalancer;

import io.ashlar.resilience.Outcome;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * Permission for one call to an endpoint. The caller closes it with the outcome of the call.
 *
 * <p>While a lease is open, its call counts as running. Only the first outcome counts, whichever
 * thread reports it. So one thread may report a timeout while another one reports the response.
 *
 * <pre>{@code
 * try (Lease lease = balancer.lease()) {
 *   response = client.get(lease.endpoint().address());
 *   lease.close(Outcome.SUCCESS);
 * }
 * }</pre>
 *
 * <p>Thread-safe.
 */
public final class Lease implements AutoCloseable {
  /** The value of the start time after the lease was closed. */
  private static final long CLOSED = Long.MIN_VALUE;

  /**
   * Passed instead of a latency when the caller has not reported one. {@link Member#recordOutcome}
   * then measures the time since the lease began.
   */
  private static final long LATENCY_NOT_REPORTED = -1;

  private static final VarHandle START;

  static {
    try {
      START = MethodHandles.lookup().findVarHandle(Lease.class, "startNanos", long.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final Member member;

  /** The permit of the circuit breaker. */
  private final long permit;

  /** When the call began. The thread that closes the lease replaces it with {@link #CLOSED}. */
  private volatile long startNanos;

  /** Changed only before the call is made, by the thread that took the lease. */
  private CallOrigin origin;

  Lease(Member member, long startNanos, long permit, CallOrigin origin) {
    this.member = member;
    // The ticker may return any value, including the one that marks a closed lease.
    this.startNanos = startNanos == CLOSED ? CLOSED + 1 : startNanos;
    this.permit = permit;
    this.origin = origin;
  }

  /**
   * Returns the endpoint for the call.
   *
   * @return the endpoint, even after the lease was closed
   */
  public Endpoint endpoint() {
    return member.endpoint();
  }

  /** {@return the endpoint with its state} */
  public Member member() {
    return member;
  }

  /**
   * Declares that this call repeats one that has failed, so that it is left out when the errors of
   * endpoints are compared. Otherwise an endpoint that gets mostly the retries of bad requests
   * would look broken. Call this method before you make the call. {@link LoadBalancer#call} does so
   * by itself.
   */
  public void markRetry() {
    origin = CallOrigin.RETRY;
  }

  CallOrigin origin() {
    return origin;
  }

  long permit() {
    return permit;
  }

  /**
   * Reports the outcome of the call. Its latency is the time since the lease began.
   *
   * @param outcome the outcome
   * @return false if the lease was already closed
   */
  public boolean close(Outcome outcome) {
    return end(outcome, /* isErrorReply= */ false, LATENCY_NOT_REPORTED);
  }

  /**
   * Reports the outcome and the latency of the call. For streamed responses, use the time to the
   * first byte, because it shows the load of the endpoint.
   *
   * @param outcome the outcome
   * @param latencyNanos the latency, not negative
   * @return false if the lease was already closed
   * @throws IllegalArgumentException if the latency is negative; the lease stays open
   */
  public boolean close(Outcome outcome, long latencyNanos) {
    return end(outcome, /* isErrorReply= */ false, checked(latencyNanos));
  }

  /**
   * Reports that the endpoint has responded with an error, such as an HTTP 404 or 500. An error
   * reply is not evidence of speed, and dynamic policies avoid an endpoint that returns more of
   * them than its peers.
   *
   * @param outcome what the endpoint's circuit breaker counts: usually {@link Outcome#SUCCESS} for
   *     a 404 and {@link Outcome#NONE} for a 500, neither of which ejects the endpoint. With a
   *     failure, this method is the same as {@link #close(Outcome)}
   * @return false if the lease was already closed
   */
  public boolean closeWithErrorReply(Outcome outcome) {
    return end(outcome, !outcome.isFailure(), LATENCY_NOT_REPORTED);
  }

  /**
   * Reports an {@linkplain #closeWithErrorReply(Outcome) error reply} and its latency.
   *
   * @param outcome what the endpoint's circuit breaker counts
   * @param latencyNanos the latency, not negative
   * @return false if the lease was already closed
   * @throws IllegalArgumentException if the latency is negative; the lease stays open
   */
  public boolean closeWithErrorReply(Outcome outcome, long latencyNanos) {
    return end(outcome, !outcome.isFailure(), checked(latencyNanos));
  }

  private static long checked(long latencyNanos) {
    if (latencyNanos < 0) {
      throw new IllegalArgumentException("latencyNanos=" + latencyNanos + ", is negative");
    }
    return latencyNanos;
  }

  private boolean end(Outcome outcome, boolean isErrorReply, long latencyNanos) {
    long start = (long) START.getAndSet(this, CLOSED);
    if (start == CLOSED) {
      return false;
    }
    member.endInFlight(); // first, before anything that may throw
    member.recordOutcome(this, outcome, isErrorReply, start, latencyNanos);
    return true;
  }

  /**
   * Reports the outcome of a call that may still be running, for example after a timeout. The call
   * counts as in flight until {@link #endInFlight} is called.
   */
  void report(Outcome outcome, boolean isErrorReply) {
    long start = (long) START.getAndSet(this, CLOSED);
    if (start != CLOSED) {
      member.recordOutcome(this, outcome, isErrorReply, start, LATENCY_NOT_REPORTED);
    }
  }

  /** Stops counting the call as in flight. Its outcome is passed separately to {@link #report}. */
  void endInFlight() {
    member.endInFlight();
  }

  /**
   * Closes the lease if it is still open. A call without a reported outcome counts as failed, on
   * the assumption that it threw an exception.
   */
  @Override
  public void close() {
    if (startNanos != CLOSED) {
      close(Outcome.FAILURE);
    }
  }

  @Override
  public String toString() {
    return (startNanos == CLOSED ? "closed lease of " : "lease of ") + member;
  }
}
