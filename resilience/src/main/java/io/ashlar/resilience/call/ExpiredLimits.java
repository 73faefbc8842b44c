package io.ashlar.resilience.call;

import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Outcome;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * The rule for a limit that expires, which time limiters and pipelines share. To everything outside
 * a limit, its expiry is a timeout. If the caller's earlier limit expires, the call is abandoned.
 *
 * <p>A client inside sees only the earliest deadline, and cannot tell whose it is. It always
 * reports that its caller gave up, so the guard that owns a limit must translate that report.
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

  /** Returns an exception that takes the place of the call's own, if it has one, and keeps it. */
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
