package io.ashlar.resilience.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.limiter.KeyedLimiter;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.metrics.ResilienceMetrics;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.steady.SteadyState;
import io.ashlar.testkit.steady.VirtualThreads;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

/**
 * Pipelines for a healthy and a frozen service, with users that never return. The limits are long,
 * so whatever a caller leaves behind when it gives up would still be there.
 */
@Tag("long")
@Tag("generated")
class SteadyStateTest {
  private static final int USERS_PER_ROUND = Tier.select(500, 500, 50_000);
  private static final Duration LONG = Duration.ofDays(300);

  private final KeyedLimiter users =
      KeyedLimiter.builder(Limit.tokenBucket(Rate.perSecond(10), 10)).capacity(1_000).build();
  private final RateLimiter exhausted =
      RateLimiter.builder(Limit.tokenBucket(Rate.perSecond(1), 1)).maxWait(LONG).build();
  private final Retry slowRetry = Retry.builder().backoff(Backoff.exponential(LONG, LONG)).build();
  private final Pipeline healthy = pipeline("healthy");
  private final Pipeline frozen = pipeline("frozen");

  private static Pipeline pipeline(String name) {
    return Pipeline.builder()
        .retry(Retry.ofDefaults(name))
        .breaker(CircuitBreaker.ofDefaults(name))
        .bulkhead(Bulkhead.builder(8).name(name).maxWait(LONG).build())
        .timeLimiter(TimeLimiter.builder(LONG).name(name).build())
        .build();
  }

  @Seeds(1)
  void nothingGrows(SeededRandom random) throws Exception {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    new ResilienceMetrics().pipeline(healthy).pipeline(frozen).keyedLimiter(users).bindTo(registry);

    SteadyState.ofProcess(256 << 10)
        .gauge("meters", () -> registry.getMeters().size(), 0)
        .verify(round -> {
          Pipeline shortLived = pipeline("service-" + round);
          try (ResilienceMetrics metrics = new ResilienceMetrics().pipeline(shortLived)) {
            metrics.bindTo(registry);
            ThreadFactory threads =
                random.nextBoolean() ? Thread.ofVirtual().factory() : Thread::new;
            CompletableFuture.runAsync(
                    () -> {
                      for (int i = 0; i < USERS_PER_ROUND; i++) {
                        Guard guard =
                            users
                                .forKey(random.nextLong())
                                .around(i % 2 == 0 ? healthy : shortLived);
                        assertThat(guard.<String, RuntimeException>call(() -> "tea"))
                            .isEqualTo("tea");
                        assertThat(
                                guard.callAsync(() -> CompletableFuture.completedFuture(7)).join())
                            .isEqualTo(7);
                        giveUp(random.nextInt(5));
                      }
                    },
                    task -> threads.newThread(task).start())
                .get();
          }
        });

    VirtualThreads.assertSchedulable();
  }

  private void giveUp(int way) {
    switch (way) {
      case 0 -> frozen.callAsync(CompletableFuture::new).cancel(true);
      case 1 ->
          frozen.callAsync(CompletableFuture::new).completeExceptionally(new TimeoutException());
      case 2 ->
          exhausted.callAsync(CompletableFuture::new).completeExceptionally(new TimeoutException());
      case 3 -> {
        // Successes pay for the retry, in whose backoff the caller gives up.
        IntStream.range(0, 10).forEach(i -> slowRetry.run(() -> {}));
        slowRetry.callAsync(() -> CompletableFuture.failedFuture(new IOException())).cancel(true);
      }
      default -> {
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> frozen.run(new CountDownLatch(1)::await))
            .isInstanceOf(CallAbandonedException.class);
        assertThat(Thread.interrupted()).isTrue();
      }
    }
  }
}
