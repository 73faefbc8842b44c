package io.ashlar.benchmarks.resilience;

import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.bulkhead.BulkheadConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.ratelimiter.RateLimiter;
import io.github.resilience4j.ratelimiter.RateLimiterConfig;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.retry.RetryConfig;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Resilience4j. Each call is decorated once, and not again for every invocation. */
final class Resilience4jGuards implements MeasuredGuards {
  private static final String NAME = "measured";

  @Override
  public Supplier<String> breaker(Supplier<String> call) {
    CircuitBreakerConfig config =
        CircuitBreakerConfig.custom()
            .slidingWindowSize(WINDOW_CALLS)
            .minimumNumberOfCalls(WINDOW_CALLS)
            .failureRateThreshold(50)
            .build();
    return CircuitBreaker.decorateSupplier(CircuitBreaker.of(NAME, config), call);
  }

  @Override
  public Supplier<String> pipeline(Supplier<String> call) {
    Retry retry =
        Retry.of(NAME, RetryConfig.custom().maxAttempts(ATTEMPTS).waitDuration(BACKOFF).build());
    Bulkhead bulkhead =
        Bulkhead.of(NAME, BulkheadConfig.custom().maxConcurrentCalls(CONCURRENT_CALLS).build());
    return Retry.decorateSupplier(retry, breaker(Bulkhead.decorateSupplier(bulkhead, call)));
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
