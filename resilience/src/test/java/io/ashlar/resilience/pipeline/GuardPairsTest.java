package io.ashlar.resilience.pipeline;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.BulkheadFullException;
import io.ashlar.resilience.call.SharedThreads;
import io.ashlar.resilience.limiter.KeyedLimiter;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.retry.Hedge;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.retry.RetryBudget;
import io.ashlar.resilience.timeout.TimeLimitExceededException;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Regression tests for interactions between guards, and between concurrent callers. */
@Timeout(60)
class GuardPairsTest {
  private final AtomicLong nanos = new AtomicLong();

  static Stream<Guard> queues() {
    return Stream.of(
        Bulkhead.builder(1).queue(5).build(),
        Bulkhead.builder(1).targetDelay(Duration.ofMillis(5)).queue(5).ticker(() -> 0).build());
  }

  @ParameterizedTest
  @MethodSource("queues")
  void queuedCallInheritsNothingFromTheCallBeforeIt(Guard guard) {
    ThreadLocal<String> user = new ThreadLocal<>();
    CompletableFuture<String> first = new CompletableFuture<>();
    guard.callAsync(() -> first);
    CompletableFuture<String> queued =
        guard.callAsync(() ->
            completedFuture(
                user.get()
                    + " "
                    + Deadline.current()
                    + " "
                    + Thread.currentThread().isInterrupted()));

    user.set("alice");
    Thread.currentThread().interrupt();
    Deadline.after(Duration.ofNanos(1)).call(() -> first.complete(""));
    assertThat(Thread.interrupted()).isTrue();

    assertThat(queued.join()).isEqualTo("null null false");
  }

  @ParameterizedTest
  @MethodSource("queues")
  void callbackOfAQueuedCallCanWaitForTheNextOne(Guard guard) {
    CompletableFuture<Integer> first = new CompletableFuture<>();
    guard.callAsync(() -> first);
    CompletableFuture<Integer> second = guard.callAsync(() -> completedFuture(2));
    CompletableFuture<Integer> third = guard.callAsync(() -> completedFuture(3));
    CompletableFuture<Integer> sum =
        second.thenApply(two -> two + third.orTimeout(30, TimeUnit.SECONDS).join());
    first.complete(1);

    assertThat(sum.join()).isEqualTo(5);
  }

  @Test
  void rejectedRetryDoesNotHideThatTheCallWasExecuted() {
    Retry retry =
        Retry.builder().backoff((attempt, last, random) -> 0).retryIfResult("busy"::equals).build();
    Supplier<Guard> oneAttempt =
        () -> retry.around(RateLimiter.of(Limit.tokenBucket(Rate.perMinute(1), 1)));
    IOException lost = new IOException("the response was lost");

    assertThatThrownBy(() ->
            oneAttempt
                .get()
                .run(() -> {
                  throw lost;
                }))
        .isSameAs(lost);
    assertThat(lost.getSuppressed()).singleElement().isInstanceOf(CallRejectedException.class);
    assertThatThrownBy(oneAttempt.get().callAsync(() -> CompletableFuture.failedFuture(lost))::join)
        .hasCause(lost);
    assertThatThrownBy(() -> oneAttempt.get().call(() -> "busy"))
        .isInstanceOf(CallAbandonedException.class);
  }

  @Test
  void rejectedHedgeDoesNotHideThatTheCallWasExecuted() {
    CompletableFuture<String> slow = new CompletableFuture<>();
    CompletableFuture<String> extra = new CompletableFuture<>();
    Iterator<CompletableFuture<String>> attempts = List.of(slow, extra).iterator();
    CompletableFuture<String> call =
        Hedge.builder(SharedThreads.TIMER)
            .budget(
                RetryBudget.builder().perSuccess(1).capacity(1).oneFreeEvery(Duration.ZERO).build())
            .after(Duration.ofMillis(1))
            .build()
            .callAsync(attempts::next);
    await().until(() -> extra.getNumberOfDependents() > 0);
    extra.completeExceptionally(new CallRejectedException("bulkhead", "full", 0));
    slow.completeExceptionally(new IOException());

    assertThatThrownBy(call::join).hasCauseInstanceOf(IOException.class);
  }

  @Test
  void waitForAPermitMakesACallNeitherSlowNorLate() {
    Duration limit = Duration.ofMinutes(10);
    CircuitBreaker breaker =
        CircuitBreaker.builder()
            .slowCallRate(0.5, Duration.ofSeconds(1))
            .minimumCalls(1)
            .ticker(nanos::get)
            .build();
    Bulkhead bulkhead = Bulkhead.builder(1).queue(1).ticker(nanos::get).build();
    Pipeline pipeline =
        Pipeline.builder()
            .breaker(breaker)
            .bulkhead(bulkhead)
            .timeLimiter(TimeLimiter.builder(limit).ticker(nanos::get).build())
            .build();
    bulkhead.acquire();
    CompletableFuture<Long> timeLeft =
        pipeline.callAsync(() -> completedFuture(Deadline.current().leftNanos()));
    nanos.addAndGet(limit.toNanos() - 1);
    bulkhead.release();

    assertThat(timeLeft.join()).isEqualTo(limit.toNanos());
    assertThat(pipeline.call(() -> 7)).isEqualTo(7);
    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
  }

  @Test
  void timeLimitAlsoBoundsTheWaitInAQueue() {
    Bulkhead bulkhead = Bulkhead.builder(1).queue(1).build();
    bulkhead.acquire();
    Pipeline pipeline =
        Pipeline.builder()
            .bulkhead(bulkhead)
            .timeLimiter(TimeLimiter.of(Duration.ofMillis(1)))
            .build();

    assertThatThrownBy(() -> pipeline.call(() -> 7)).isInstanceOf(BulkheadFullException.class);
  }

  @Test
  void breakerMustBeOutsideTheTimeLimitToNoticeAStageThatNeverCompletes() {
    CircuitBreaker breaker = CircuitBreaker.builder().minimumCalls(1).build();
    TimeLimiter limiter = TimeLimiter.builder(Duration.ofMillis(1)).ticker(nanos::get).build();

    assertThatThrownBy(() -> limiter.around(breaker))
        .hasMessageContaining("Use breaker.around(timeLimiter)");
    assertThatThrownBy(breaker.around(limiter).callAsync(CompletableFuture::new)::join)
        .hasCauseInstanceOf(TimeLimitExceededException.class);
    assertThat(breaker.state()).isEqualTo(CircuitState.OPEN);
  }

  @Test
  void floodOfInventedKeysNeitherLocksOutNewUsersNorFreesAHeavyOne() {
    KeyedLimiter logins =
        KeyedLimiter.builder(Limit.tokenBucket(Rate.perMinute(5), 5))
            .capacity(100)
            .seeds(new SplittableRandom(1))
            .ticker(nanos::get)
            .build();
    assertThat(logins.request("victim", 5, 0)).isZero();

    assertThat(LongStream.range(0, 10_000).allMatch(logins::tryAcquire)).isTrue();
    assertThat(logins.tryAcquire("victim")).isFalse();
    assertThat(logins.forgottenKeys()).isPositive();
  }
}
