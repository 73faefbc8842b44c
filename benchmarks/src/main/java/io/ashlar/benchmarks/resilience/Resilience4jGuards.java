package io.ashlar.benchmarks.resilience;

import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.bulkhead.BulkheadConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.ratelimiter.RateLimiter;
import io.github.resilience4j.ratelimiter.RateLimiterConfig;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.retry.RetryConfig;
import io.github.resilience4j.timelimiter.TimeLimiter;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Resilience4j. Each call is decorated once, and not again for every invocation. */
final class Resilience4jGuards implements MeasuredGuards, MeasuredAsyncGuards {
  private static final String NAME = "measured";

  /** Starts its thread with the first asynchronous call. */
  private final ScheduledExecutorService scheduler = newScheduler();

  private static ScheduledExecutorService newScheduler() {
    var scheduler = new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().daemon().factory());
    // By default, the timer of each completed call would stay in the queue until it is due.
    scheduler.setRemoveOnCancelPolicy(true);
    return scheduler;
  }

  @Override
  public Supplier<String> breaker(Supplier<String> call) {
    return CircuitBreaker.decorateSupplier(newBreaker(), call);
  }

  @Override
  public Supplier<String> pipeline(Supplier<String> call) {
    return Retry.decorateSupplier(
        newRetry(), breaker(Bulkhead.decorateSupplier(newBulkhead(), call)));
  }

  @Override
  public Supplier<CompletionStage<String>> timeLimit(
      Duration limit, Supplier<CompletionStage<String>> call) {
    return TimeLimiter.of(limit).decorateCompletionStage(scheduler, call);
  }

  @Override
  public Supplier<CompletionStage<String>> asyncPipeline(
      Duration limit, Supplier<CompletionStage<String>> call) {
    Supplier<CompletionStage<String>> limited =
        timeLimit(limit, Bulkhead.decorateCompletionStage(newBulkhead(), call));
    return Retry.decorateCompletionStage(
        newRetry(), scheduler, CircuitBreaker.decorateCompletionStage(newBreaker(), limited));
  }

  private static CircuitBreaker newBreaker() {
    CircuitBreakerConfig config =
        CircuitBreakerConfig.custom()
            .slidingWindowSize(WINDOW_CALLS)
            .minimumNumberOfCalls(WINDOW_CALLS)
            .failureRateThreshold(50)
            .build();
    return CircuitBreaker.of(NAME, config);
  }

  private static Retry newRetry() {
    return Retry.of(NAME, RetryConfig.custom().maxAttempts(ATTEMPTS).waitDuration(BACKOFF).build());
  }

  private static Bulkhead newBulkhead() {
    return Bulkhead.of(NAME, BulkheadConfig.custom().maxConcurrentCalls(CONCURRENT_CALLS).build());
  }

  @Override
  public BooleanSupplier rateLimiter(int permits, Duration period) {
    RateLimiterConfig config =
        RateLimiterConfig.custom()
            .limitForPeriod(permits)
            .limitRefreshPeriod(period)
            .timeoutDuration(Duration.ZERO)
            .build();
    return RateLimiter.of(NAME, config)::acquirePermission;
  }
}
