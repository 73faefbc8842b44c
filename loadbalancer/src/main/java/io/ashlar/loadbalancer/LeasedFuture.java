package io.ashlar.loadbalancer;

import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.call.ReportingFuture;
import org.jspecify.annotations.Nullable;

/**
 * The future of an asynchronous call to an endpoint. It reports the outcome when it is known, and
 * closes the lease when the work has ended: an endpoint that never responds must be noticed.
 *
 * @param <T> the type of the result
 */
final class LeasedFuture<T extends @Nullable Object> extends ReportingFuture<T> {
  private final Lease lease;

  LeasedFuture(Lease lease) {
    this.lease = lease;
  }

  @Override
  protected void report(Outcome outcome, @Nullable Object result, @Nullable Throwable failure) {
    lease.report(lease.member().classify(outcome, result, failure, this::attempt));
  }

  @Override
  protected void onEnd() {
    lease.leave();
  }
}
