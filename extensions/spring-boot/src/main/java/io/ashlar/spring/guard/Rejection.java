package io.ashlar.spring.guard;

import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.resilience.ResilienceException;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.resilience.timeout.TimeLimitExceededException;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;

/**
 * The HTTP response for an exception of a guard.
 *
 * @param retryAfter the value of {@code Retry-After}, or null
 */
record Rejection(HttpStatus status, @Nullable String retryAfter) {
  private static final int MAX_CAUSES = 16;

  /** Returns null if no guard has caused the failure. */
  static @Nullable Rejection of(Throwable failure) {
    Throwable cause = failure;
    for (int i = 0;
        i < MAX_CAUSES && cause != null && !(cause instanceof ResilienceException);
        i++) {
      cause = cause.getCause();
    }
    if (cause instanceof TimeLimitExceededException
        || cause instanceof DeadlineExceededException
        || cause instanceof CallAbandonedException) {
      return new Rejection(HttpStatus.GATEWAY_TIMEOUT, null);
    }
    if (cause instanceof ResilienceException reply
        && reply.isErrorReply()
        && reply.getCause() instanceof RateLimitedException remoteLimit) { // of an rpc handler
      cause = remoteLimit;
    }
    if (!(cause instanceof CallRejectedException rejected)) {
      return null;
    }
    // Retry-After takes whole seconds, so round up. Long.MAX_VALUE means that no retry can succeed.
    return new Rejection(
        cause instanceof RateLimitedException
            ? HttpStatus.TOO_MANY_REQUESTS
            : HttpStatus.SERVICE_UNAVAILABLE,
        rejected.retryAfterNanos() == Long.MAX_VALUE
            ? null
            : Long.toString(Math.max(1, rejected.retryAfter().plusNanos(999_999_999).toSeconds())));
  }
}
