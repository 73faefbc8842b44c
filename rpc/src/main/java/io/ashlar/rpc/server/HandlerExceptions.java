package io.ashlar.rpc.server;

import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.Format;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.resilience.FailureKind;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.ResilienceException;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.Failure;
import io.ashlar.rpc.call.HiddenFields;
import io.ashlar.rpc.call.MethodFormats;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns the exceptions of handlers into the failures that their callers see. */
final class HandlerExceptions {
  private static final Logger LOG = LoggerFactory.getLogger(HandlerExceptions.class);

  private static final ClassValue<Format<Object>> DETAIL_FORMATS =
      new ClassValue<>() {
        @Override
        protected Format<Object> computeValue(Class<?> type) {
          HiddenFields.requireNoneInDetail(type);
          return CompactCodec.ofDefaults().format((Type) type);
        }
      };
  private static final int MAX_CAUSES = 16;

  private HandlerExceptions() {}

  /**
   * Returns what the caller learns about an exception of a handler. Only the exceptions that are
   * made for the caller are shown to it: names of classes and stack traces help attackers.
   */
  static Failure classify(Throwable thrown, MethodFormats formats, String method) {
    Failure declared = formats.declaredFailureOf(thrown, method);
    if (declared != null) {
      return declared;
    }
    Throwable cause = thrown;
    for (int i = 0; i < MAX_CAUSES && cause != null; i++) {
      if (cause instanceof RpcException exception) {
        // An exception with attempts comes from an outgoing call. The handler created any other.
        return exception.attempts() > 0 ? nested(exception, method) : ofHandler(exception, cause);
      }
      if (cause instanceof RateLimitedException limit) {
        return Failure.rateLimited(method, limit.retryAfterNanos());
      }
      if (isPassedDeadline(cause)) {
        return Failure.of(StatusCode.DEADLINE_EXCEEDED, method + " timed out", thrown);
      }
      if (cause instanceof CallAbandonedException || cause instanceof InterruptedException) {
        return Failure.of(StatusCode.CANCELLED, method + " was interrupted", thrown);
      }
      if (cause instanceof ResilienceException) {
        break;
      }
      cause = cause.getCause();
    }
    FailureKind kind = FailureKind.of(thrown);
    if (kind.outcome() == Outcome.TIMEOUT) {
      return Failure.of(StatusCode.DEADLINE_EXCEEDED, method + " timed out", thrown);
    }
    // Other Ashlar exceptions also have the kind REJECTED when the request itself was invalid.
    // Those must not be reported as overload.
    boolean isLackOfCapacity = cause == null || cause instanceof CallRejectedException;
    if (kind.equals(FailureKind.REJECTED) && isLackOfCapacity) {
      return Failure.of(StatusCode.RESOURCE_EXHAUSTED, method + " rejected the call", thrown);
    }
    return kind.equals(FailureKind.UNAVAILABLE)
        ? Failure.of(StatusCode.UNAVAILABLE, method + " is unavailable; try again later", thrown)
        : Failure.of(
            StatusCode.UNKNOWN, method + " failed; the server's log has the cause", thrown);
  }

  /**
   * Returns whether a guard has given up at a deadline, which is usually that of the remote caller.
   * That caller must get the same code whichever side notices the expiry first.
   */
  private static boolean isPassedDeadline(Throwable failure) {
    return failure instanceof DeadlineExceededException
        || (failure instanceof CallAbandonedException
            && failure.getCause() instanceof CancellationException);
  }

  private static Failure ofHandler(RpcException exception, Throwable cause) {
    Object detail = exception.detail(Object.class).orElse(null);
    byte[] encoded = detail == null ? null : encoded(detail);
    String type = detail == null || encoded == null ? null : detail.getClass().getSimpleName();
    return new Failure(exception.code(), exception.reason(), true, type, encoded, cause);
  }

  /**
   * Encodes a detail, or returns null if that fails, so that the caller still gets code and reason.
   */
  private static byte @Nullable [] encoded(Object detail) {
    try {
      return Failure.describedValue(DETAIL_FORMATS.get(detail.getClass()), detail);
    } catch (RuntimeException e) {
      LOG.error("the detail of an RpcException cannot be sent: {}", detail.getClass(), e);
      return null;
    }
  }

  /**
   * Returns the failure for a handler whose own call to another service failed. Most codes become
   * {@code INTERNAL}, so that the caller neither attributes them to this service nor repeats the
   * retries that were already made here. A rate limit stays one, because this service is working
   * too.
   */
  private static Failure nested(RpcException exception, String method) {
    Optional<Duration> delay = exception.retryAfter();
    if (delay.isPresent()) {
      return Failure.rateLimited(method, delay.get().toNanos());
    }
    StatusCode code =
        switch (exception.code()) {
          case CANCELLED, DEADLINE_EXCEEDED -> exception.code();
          default -> StatusCode.INTERNAL;
        };
    return Failure.of(code, method + " failed, because a call that it made failed", exception);
  }

  /** Returns whether the caller gets only a code, so that the server's log must have the rest. */
  static boolean hidesItsCause(Failure failure) {
    Throwable cause = failure.cause();
    return cause != null && !(cause instanceof RpcException own && own.attempts() == 0);
  }
}
