package io.ashlar.benchmarks.resilience;

import dev.failsafe.Bulkhead;
import dev.failsafe.CircuitBreaker;
import dev.failsafe.Failsafe;
import dev.failsafe.FailsafeExecutor;
import dev.failsafe.RateLimiter;
import dev.failsafe.RetryPolicy;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Failsafe, with its bursty rate limiter. */
final class FailsafeGuards implements MeasuredGuards {
  @Override
  public Supplier<String> breaker(Supplier<String> call) {
    FailsafeExecutor<String> executor = Failsafe.with(List.of(newBreaker()));
    return () -> executor.get(call::get);
  }

  @Override
  public Supplier<String> pipeline(Supplier<String> call) {
    RetryPolicy<String> retry =
        RetryPolicy.<String>builder().withMaxAttempts(ATTEMPTS).withDelay(BACKOFF).build();
    FailsafeExecutor<String> executor =
        Failsafe.with(List.of(retry))
            .compose(newBreaker())
            .compose(Bulkhead.<String>of(CONCURRENT_CALLS));
    return () -> executor.get(call::get);
  }

  @Override
  public BooleanSupplier rateLimiter(int permits, Duration period) {
    return RateLimiter.burstyBuilder(permits, period).build()::tryAcquirePermit;
  }

  private static CircuitBreaker<String> newBreaker() {
    return CircuitBreaker.<String>builder()
        .withFailureThreshold(WINDOW_CALLS / 2, WINDOW_CALLS)
        .build();
  }
}
