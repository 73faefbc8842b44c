package io.ashlar.resilience.call;

import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Determines the outcome of one call for a load balancer. The time limiter for a balancer's
 * endpoints has to be outside the balancer. Unlike a circuit breaker, the balancer must therefore
 * take enclosing time limits into account. Each call is reported exactly once, usually with its own
 * result or exception, but an enclosing time limit may end the call first:
 *
 * <ul>
 *   <li>A call that had at least half of that limit is reported as timed out as soon as the limit
 *       expires, even if it never returns. Of several such calls, each endpoint counts one.
 *   <li>A call that had less is not blamed for the expiry, because other work has used up the time.
 *   <li>A call that had no time left when it began says nothing about the service.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class Observation {
  /**
   * Receives the outcome of a call. If the call is not to blame for the expiry of a time limit, the
   * reported failure is a {@link CallAbandonedException}.
   */
  @FunctionalInterface
  public interface Report {
    /** Called once, and must not throw. */
    void accept(@Nullable Object result, @Nullable Throwable failure);
  }

  private final CallContext context = CallContext.current();
  private final Object guard;
  private final Report report;
  private final AtomicBoolean reported = new AtomicBoolean();

  /** The enclosing attempts whose expiry is the fault of this call. */
  private final List<Attempt> answerableFor = new ArrayList<>(0);

  @SuppressWarnings("UnnecessaryLambda") // removed by identity
  private final Consumer<Attempt> onStop = this::blame;

  /** Begins to observe a call of the current thread. */
  public Observation(Object guard, Report report) {
    this.guard = guard;
    this.report = report;
    watchAttempts();
  }

  private void watchAttempts() {
    if (context.hasExpired()) {
      finish(null, excuse());
      return;
    }
    for (Attempt each = context.attempt(); each != null; each = each.outer()) {
      if (!each.hasEnded() && each.hasHalfOfItsTime()) {
        answerableFor.add(each);
      }
    }
    answerableFor.forEach(attempt -> attempt.addListener(onStop));
  }

  private void blame(Attempt expired) {
    if (!reported.get()) {
      finish(null, expired.claim(guard) ? expired.reason() : excuse());
    }
  }

  /** Reports the end of the call, unless a time limit has ended it before. */
  public void end(@Nullable Object result, @Nullable Throwable failure) {
    Attempt expired =
        failure == null || failure instanceof CallRejectedException ? null : expiredAttempt();
    if (expired == null) {
      finish(result, failure);
    } else if (!answerableFor.contains(expired)) {
      finish(null, excuse());
    } else if (expired.stopsItsCall() && expired.reason().outcome() == Outcome.TIMEOUT) {
      blame(expired);
    } else {
      finish(result, failure); // A deadline ends no call, so this failure is the call's own.
    }
  }

  /**
   * Returns the outermost enclosing attempt that has expired, or null if none has. The outermost
   * one matters because its expiry also ends the attempts inside it.
   */
  private @Nullable Attempt expiredAttempt() {
    Attempt expired = null;
    for (Attempt each = context.attempt(); each != null; each = each.outer()) {
      expired = each.hasExpired() ? each : expired;
    }
    return expired;
  }

  private void finish(@Nullable Object result, @Nullable Throwable failure) {
    if (reported.compareAndSet(false, true)) {
      answerableFor.forEach(attempt -> attempt.removeListener(onStop));
      report.accept(result, failure);
    }
  }

  private static CallAbandonedException excuse() {
    return new CallAbandonedException("the caller had no time left for the call", null);
  }
}
