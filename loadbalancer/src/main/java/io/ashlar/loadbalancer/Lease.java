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

  /** Stands for the time since the beginning of the call. */
  private static final long MEASURED = -1;

  private static final VarHandle START;

  static {
    try {
      START = MethodHandles.lookup().findVarHandle(Lease.class, "startNanos", long.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final Member member;

  /** The permit of the circuit breaker . */
  private final long permit;

  /** Replaced by the thread that closes the lease. */
  private volatile long startNanos;

  Lease(Member member, long startNanos, long permit) {
    this.member = member;
    this.startNanos = startNanos == CLOSED ? CLOSED + 1 : startNanos;
    this.permit = permit;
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
   * Reports the outcome of the call. Its latency is the time since the lease began.
   *
   * @param outcome the outcome
   * @return false if the lease was already closed
   */
  public boolean close(Outcome outcome) {
    long start = (long) START.getAndSet(this, CLOSED);
    if (start == CLOSED) {
      return false;
    }
    member.end(outcome, start, MEASURED, permit);
    return true;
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
    if (latencyNanos < 0) {
      throw new IllegalArgumentException("latencyNanos=" + latencyNanos + ", is negative");
    }
    long start = (long) START.getAndSet(this, CLOSED);
    if (start == CLOSED) {
      return false;
    }
    member.end(outcome, start, latencyNanos, permit);
    return true;
  }

  /**
   * Reports the outcome of a call whose work goes on. The call counts as running until {@link
   * #leave}.
   */
  void report(Outcome outcome) {
    long start = (long) START.getAndSet(this, CLOSED);
    if (start != CLOSED) {
      member.recordOutcome(outcome, start, MEASURED, permit);
    }
  }

  /** Ends the work of a call whose outcome was {@linkplain #report reported}. */
  void leave() {
    member.leave();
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
