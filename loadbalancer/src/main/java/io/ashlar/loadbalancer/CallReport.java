package io.ashlar.loadbalancer;

import io.ashlar.resilience.FailureKind;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.call.CallContext;
import io.ashlar.resilience.call.Observation;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Classifies the end of a call that the balancer makes, and reports it on the call's lease.
 *
 * @param isErrorResult tests whether a result is an error reply
 */
record CallReport<T extends @Nullable Object>(Lease lease, Predicate<? super T> isErrorResult) {
  private static final Logger LOG = LoggerFactory.getLogger(LoadBalancer.class);

  /**
   * Returns the callback that closes the lease when its call has ended. If an enclosing time limit
   * expires first, the outcome may be reported before that callback runs.
   */
  Observation.Report begin() {
    Observation.Report outcome =
        CallContext.current().isTimed()
            ? new Observation(lease.member(), this::report)::end
            : this::report;
    return (result, failure) -> {
      lease.endInFlight();
      outcome.accept(result, failure);
    };
  }

  private void report(@Nullable Object result, @Nullable Throwable failure) {
    Outcome outcome = lease.member().classify(result, failure);
    lease.report(
        outcome,
        !outcome.isFailure() && (failure == null ? testResult(result) : isErrorReply(failure)));
  }

  /**
   * An exception that would be a failure gets here only if the breaker's predicates have excluded
   * it.
   */
  private static boolean isErrorReply(Throwable failure) {
    FailureKind kind = FailureKind.of(failure);
    return kind.errorReply() || kind.outcome().isFailure();
  }

  @SuppressWarnings({"unchecked", "NullAway"}) // it is the result of the call
  private boolean testResult(@Nullable Object result) {
    try {
      return isErrorResult.test((T) result);
    } catch (Throwable broken) { // The caller must still get its result.
      BestEffort.run(() -> LOG.warn("the predicate for error replies failed", broken));
      return false;
    }
  }
}
