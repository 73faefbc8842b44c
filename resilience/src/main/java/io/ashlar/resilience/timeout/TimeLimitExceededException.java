package io.ashlar.resilience.timeout;

import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.ResilienceException;
import io.ashlar.resilience.call.ExpiredLimits;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a call exceeds the limit of a {@link TimeLimiter}, or the deadline of a pipeline. The
 * call may still be running, so it is unknown whether it took effect. This exception has no stack
 * trace.
 *
 * <p>If the call had already thrown an exception, the message names it, and it is {@linkplain
 * #getSuppressed suppressed}. It is never the cause, because it says that the caller gave up, and a
 * cache that found it there would not share the timeout among its callers.
 */
public final class TimeLimitExceededException extends ResilienceException {
  private static final long serialVersionUID = 1L;

  /** The time limiter. */
  private final String name;

  /** The limit. */
  private final Duration limit;

  /** False if the limit was for all attempts together, or the call must not be repeated. */
  private final boolean retryable;

  /**
   * Creates an exception.
   *
   * @param name the time limiter
   * @param limit the limit
   */
  public TimeLimitExceededException(String name, Duration limit) {
    this(name, limit, /* retryable= */ true, /* failure= */ null);
  }

  TimeLimitExceededException(
      String name, Duration limit, boolean retryable, @Nullable Throwable failure) {
    super(
        ExpiredLimits.describe("time limit " + name + " exceeded, limit=" + limit, failure),
        /* cause= */ null,
        /* stackTrace= */ false);
    this.name = Objects.requireNonNull(name, "name");
    this.limit = limit;
    this.retryable = retryable;
    if (failure != null) {
      addSuppressed(failure);
    }
  }

  /**
   * {@return the exception for a pipeline's deadline, which is not retried by default}
   *
   * @param limit the time for all attempts together
   * @param failure the exception with which the call has ended
   */
  public static TimeLimitExceededException ofPipeline(Duration limit, Throwable failure) {
    return new TimeLimitExceededException(
        "pipeline", limit, /* retryable= */ false, Objects.requireNonNull(failure, "failure"));
  }

  /** Returns the same timeout for a call that has ended with an exception. */
  TimeLimitExceededException withFailure(Throwable failure) {
    return new TimeLimitExceededException(name, limit, retryable, failure);
  }

  /**
   * Returns the name of the time limiter.
   *
   * @return the name given to the builder, or {@code "pipeline"} for a pipeline's deadline
   */
  public String name() {
    return name;
  }

  /**
   * Returns the limit.
   *
   * @return a positive time
   */
  public Duration limit() {
    return limit;
  }

  @Override
  public Outcome outcome() {
    return Outcome.TIMEOUT;
  }

  /**
   * Returns true for a time limiter, unless its call has sent an rpc request that is not
   * idempotent. Returns false for a pipeline's deadline, which covers all attempts.
   */
  @Override
  public boolean isRetryable() {
    return retryable;
  }
}
