package io.ashlar.benchmarks.resilience;

import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.pipeline.PipelineBuilder;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Ashlar's guards. The retry keeps its default budget, which the other libraries do not have. */
final class AshlarGuards implements MeasuredGuards, MeasuredAsyncGuards {
  @Override
  public Supplier<String> breaker(Supplier<String> call) {
    CircuitBreaker breaker = newBreaker();
    return () -> breaker.call(call::get);
  }

  @Override
  public Supplier<String> pipeline(Supplier<String> call) {
    Pipeline pipeline = newPipeline().build();
    return () -> pipeline.call(call::get);
  }

  @Override
  public Supplier<CompletionStage<String>> timeLimit(
      Duration limit, Supplier<CompletionStage<String>> call) {
    TimeLimiter limiter = TimeLimiter.of(limit);
    return () -> limiter.callAsync(call::get);
  }

  @Override
  public Supplier<CompletionStage<String>> asyncPipeline(
      Duration limit, Supplier<CompletionStage<String>> call) {
    Pipeline pipeline = newPipeline().timeLimiter(TimeLimiter.of(limit)).build();
    return () -> pipeline.callAsync(call::get);
  }

  private static PipelineBuilder newPipeline() {
    return Pipeline.builder()
        .retry(Retry.builder().maxAttempts(ATTEMPTS).backoff(Backoff.fixed(BACKOFF)).build())
        .breaker(newBreaker())
        .bulkhead(Bulkhead.builder(CONCURRENT_CALLS).build());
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
