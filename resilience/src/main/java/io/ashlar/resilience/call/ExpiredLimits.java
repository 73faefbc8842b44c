package io.ashlar.resilience.call;

import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Outcome;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * Decides how the expiry of a time limit is reported. Time limiters and pipelines share these
 * rules. If a guard's own limit expires, the code outside that guard sees a timeout. If an earlier
 * limit of the guard's caller expires instead, the call is reported as abandoned.
 *
 * <p>A client that runs inside several limits sees only the earliest deadline, and cannot tell
 * which guard has set it. The client therefore always reports that its caller gave up, and the
 * guard that owns the limit must translate that report into a timeout.
 */
public final class ExpiredLimits {
  private ExpiredLimits() {}

  /** Returns whether a guard or a client reports that its caller no longer waited for it. */
  public static boolean saysThatTheCallerGaveUp(Throwable failure) {
    return Calls.cause(failure) instanceof CallAbandonedException
        || Calls.isCausedBy(failure, CancellationException.class);
  }

  /**
   * Returns the exception for a call whose own limit has not ended it. That is the call's
   * exception, unless it would count the expiry of the caller's limit against the service, as an
   * rpc client's does.
   */
  public static Throwable abandonedIfCutShort(Throwable failure, CallContext callers) {
    boolean isCutShort =
        callers.hasExpired() && saysThatTheCallerGaveUp(failure) && Outcome.of(failure).isFailure();
    return isCutShort ? cutShort(failure) : failure;
  }

  /**
   * Returns the exception for a call that its caller's earlier limit has ended.
   *
   * @param failure what the call has thrown, or null if it is still running
   */
  public static CallAbandonedException cutShort(@Nullable Throwable failure) {
    return abandoned("the deadline passed during the call", new DeadlineCancellation(), failure);
  }

  /**
   * Returns an exception that reports a call as abandoned. If the call has thrown an exception of
   * its own, that {@code failure} is attached as a suppressed exception.
   */
  public static CallAbandonedException abandoned(
      String reason, @Nullable Throwable cause, @Nullable Throwable failure) {
    CallAbandonedException abandoned = new CallAbandonedException(describe(reason, failure), cause);
    if (failure != null) {
      abandoned.addSuppressed(failure);
    }
    return abandoned;
  }

  /** Returns a message that names the call's own exception, if it has one. */
  public static String describe(String reason, @Nullable Throwable failure) {
    return failure == null ? reason : reason + "; the call ended with " + Calls.cause(failure);
  }
}
