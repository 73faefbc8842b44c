package io.ashlar.resilience.timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.pipeline.Pipeline;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A client that inherits a limit as its deadline may notice the expiry first, and then reports that
 * its caller gave up. If a cache believed that, all its waiters would load one after the other.
 */
class OwnLimitTest {
  private static final Duration LIMIT = Duration.ofHours(1);

  enum Limit {
    TIME_LIMITER,
    TIME_LIMITER_IN_CALLER_THREAD,
    ASYNC_TIME_LIMITER,
    PIPELINE_DEADLINE,
    ASYNC_PIPELINE_DEADLINE
  }

  private final AtomicLong now = new AtomicLong();
  private final IOException callerGaveUp = new IOException(new CancellationException());

  @ParameterizedTest
  @EnumSource
  void expiryOfTheOwnLimitIsATimeoutThatKeepsTheCallsException(Limit limit) {
    assertThat(failureAfter(LIMIT, limit))
        .isInstanceOf(TimeLimitExceededException.class)
        .hasMessageContaining(callerGaveUp.toString())
        .hasSuppressedException(callerGaveUp)
        .hasNoCause();
  }

  @ParameterizedTest
  @EnumSource
  void cancellationBeforeTheLimitStaysOne(Limit limit) {
    assertThat(failureAfter(LIMIT.dividedBy(2), limit)).isSameAs(callerGaveUp);
  }

  @ParameterizedTest
  @EnumSource
  void expiryOfTheCallersDeadlineStaysACancellation(Limit limit) {
    Deadline callers = Deadline.after(LIMIT.dividedBy(2), now::get);

    assertThat(callers.call(() -> failureAfter(LIMIT, limit)))
        .hasCauseInstanceOf(CancellationException.class);
  }

  @ParameterizedTest
  @EnumSource
  void callThatHadItsWholeLimitTimesOutAlthoughItsCallerHasLeftSince(Limit limit) {
    Deadline callers = Deadline.after(LIMIT.multipliedBy(2), now::get);

    assertThat(callers.call(() -> failureAfter(LIMIT.multipliedBy(3), limit)))
        .isInstanceOf(TimeLimitExceededException.class);
  }

  private Throwable failureAfter(Duration time, Limit limit) {
    TimeLimiterBuilder limiter = TimeLimiter.builder(LIMIT).ticker(now::get);
    Pipeline pipeline = Pipeline.builder().deadline(LIMIT).ticker(now::get).build();
    return switch (limit) {
      case TIME_LIMITER -> call(limiter.build(), time);
      case TIME_LIMITER_IN_CALLER_THREAD -> call(limiter.inCallerThread().build(), time);
      case ASYNC_TIME_LIMITER -> callAsync(limiter.build(), time);
      case PIPELINE_DEADLINE -> call(pipeline, time);
      case ASYNC_PIPELINE_DEADLINE -> callAsync(pipeline, time);
    };
  }

  private Throwable call(Guard guard, Duration time) {
    return catchThrowable(() ->
        guard.run(() -> {
          now.addAndGet(time.toNanos());
          throw callerGaveUp;
        }));
  }

  private Throwable callAsync(Guard guard, Duration time) {
    CompletableFuture<String> response = new CompletableFuture<>();
    CompletableFuture<String> call = guard.callAsync(() -> response);
    now.addAndGet(time.toNanos());
    response.completeExceptionally(callerGaveUp);
    return call.handle((result, failure) -> failure).join();
  }
}
