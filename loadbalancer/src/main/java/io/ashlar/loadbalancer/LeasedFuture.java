package io.ashlar.loadbalancer;

import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.call.Attempt;
import io.ashlar.resilience.call.GuardedFuture;
import org.jspecify.annotations.Nullable;

/**
 * The future of an asynchronous call to an endpoint. It reports the outcome when it is known, and
 * closes the lease when the work has ended: an endpoint that never responds must be noticed.
 *
 * @param <T> the type of the result
 */
final class LeasedFuture<T extends @Nullable Object> extends GuardedFuture<T> {
  private final Lease lease;
  private final @Nullable Attempt attempt = Attempt.current();
  private volatile Outcome outcome = Outcome.NONE;

  LeasedFuture(Lease lease) {
    this.lease = lease;
  }

  @Override
  protected void onResult(@Nullable Object result, @Nullable Throwable failure) {
    outcome = Attempt.outcome(attempt, failure);
  }

  @Override
  protected boolean give(@Nullable T result, @Nullable Throwable failure, boolean ended) {
    if (!ended) {
      lease.report(outcome);
    }
    return super.give(result, failure, ended);
  }

  @Override
  protected void onEnd() {
    if (!lease.close(outcome)) {
      lease.leave();
    }
  }
}
