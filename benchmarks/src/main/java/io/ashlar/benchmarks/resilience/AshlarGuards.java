package io.ashlar.benchmarks.resilience;

import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Retry;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Ashlar's guards. The retry keeps its default budget, which the other libraries do not have. */
final class AshlarGuards implements MeasuredGuards {
  @Override
  public Supplier<String> breaker(Supplier<String> call) {
    CircuitBreaker breaker = newBreaker();
    return () -> breaker.call(call::get);
  }

  @Override
  public Supplier<String> pipeline(Supplier<String> call) {
    Pipeline pipeline =
        Pipeline.builder()
            .retry(Retry.builder().maxAttempts(ATTEMPTS).backoff(Backoff.fixed(BACKOFF)).build())
            .breaker(newBreaker())
            .bulkhead(Bulkhead.builder(CONCURRENT_CALLS).build())
            .build();
    return () -> pipeline.call(call::get);
  }

  @Override
  public BooleanSupplier rateLimiter(int permits, Duration period) {
    return RateLimiter.of(Limit.tokenBucket(Rate.of(permits, period), permits))::tryAcquire;
  }

  private static CircuitBreaker newBreaker() {
    return CircuitBreaker.builder()
        .countWindow(WINDOW_CALLS)
        .minimumCalls(WINDOW_CALLS)
        .failureRate(0.5)
        .build();
  }
}
