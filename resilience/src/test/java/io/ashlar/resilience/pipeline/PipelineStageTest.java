package io.ashlar.resilience.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.VirtualTime;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitOpenException;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.BulkheadFullException;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pipelines around asynchronous calls. */
@Tag("jdk")
class PipelineStageTest {
  private final VirtualTime clock = new VirtualTime();
  private final CircuitBreaker breaker =
      CircuitBreaker.builder().countWindow(2).probes(1).ticker(clock).build();
  private final Bulkhead bulkhead = Bulkhead.builder(1).build();
  private final Pipeline pipeline =
      Pipeline.builder()
          .breaker(breaker)
          .timeLimiter(TimeLimiter.of(Duration.ofHours(1)))
          .bulkhead(bulkhead)
          .ticker(clock)
          .build();

  @Test
  void passesOutcomesOnAndCountsThem() {
    IOException failure = new IOException("down");

    assertThat(pipeline.callAsync(() -> CompletableFuture.completedFuture(1)).join()).isEqualTo(1);
    assertThatThrownBy(
            () -> pipeline.callAsync(() -> CompletableFuture.failedFuture(failure)).join())
        .hasCause(failure);

    assertThat(breaker.state()).isEqualTo(CircuitState.OPEN);
    assertThatThrownBy(() -> pipeline.callAsync(() -> CompletableFuture.completedFuture(1)).join())
        .hasCauseInstanceOf(CircuitOpenException.class);
    assertThat(bulkhead.inFlight()).isZero();
  }

  /** What has ended already takes a shorter way through all parts. */
  @Test
  void countsAStageThatHasEndedAlready() {
    Pipeline plain =
        Pipeline.builder()
            .retry(Retry.ofDefaults("retry"))
            .breaker(breaker)
            .bulkhead(bulkhead)
            .build();
    CompletableFuture<Integer> users = CompletableFuture.completedFuture(1);

    CompletableFuture<Integer> future = plain.callAsync(() -> users);

    assertThat(future).isCompletedWithValue(1);
    assertThat(breaker.stats().calls()).isEqualTo(1);
    assertThat(bulkhead.inFlight()).isZero();
  }

  @Test
  void holdsAPermitUntilTheStageHasEnded() {
    CompletableFuture<Integer> users = new CompletableFuture<>();
    CompletableFuture<Integer> future = pipeline.callAsync(() -> users);

    assertThat(bulkhead.inFlight()).isEqualTo(1);
    assertThatThrownBy(() -> pipeline.callAsync(CompletableFuture::new).join())
        .hasCauseInstanceOf(BulkheadFullException.class);
    users.complete(7);

    assertThat(future.join()).isEqualTo(7);
    assertThat(bulkhead.inFlight()).isZero();
  }

  @Test
  void cancelsTheStageAndGivesTheProbeBack() {
    breaker.transitionTo(CircuitState.HALF_OPEN);
    CompletableFuture<Integer> users = new CompletableFuture<>();
    CompletableFuture<Integer> future = pipeline.callAsync(Call.cancellable(() -> users));
    assertThat(breaker.stats().probes()).isEqualTo(1);

    future.cancel(true);

    assertThat(users).isCancelled();
    assertThat(breaker.stats().probes()).isZero();
    assertThat(breaker.state()).isEqualTo(CircuitState.HALF_OPEN);
    assertThat(bulkhead.inFlight()).isZero();
  }

  /** A stage that runs on when it is cancelled keeps its place. */
  @Test
  void keepsThePermitOfAStageThatRunsOn() {
    CompletableFuture<Integer> stubborn =
        new CompletableFuture<>() {
          @Override
          public boolean cancel(boolean mayInterrupt) {
            return false;
          }
        };
    CompletableFuture<Integer> future = pipeline.callAsync(() -> stubborn);

    future.cancel(true);

    assertThat(bulkhead.inFlight()).isEqualTo(1);
    stubborn.complete(1);
    assertThat(bulkhead.inFlight()).isZero();
  }

  @Test
  void releasesThePermitWhenTheCallDoesNotBegin() {
    assertThatThrownBy(() ->
            pipeline
                .callAsync(() -> {
                  throw new IllegalStateException("broken");
                })
                .join())
        .hasCauseInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> pipeline.callAsync(() -> null).join())
        .hasCauseInstanceOf(NullPointerException.class);

    assertThat(bulkhead.inFlight()).isZero();
  }

  @Test
  void rejectsWithoutThrowing() {
    RateLimiter bucket =
        RateLimiter.builder(Limit.tokenBucket(Rate.perSecond(1), 1)).ticker(clock).build();
    Pipeline limited = Pipeline.builder().rateLimiter(bucket).ticker(clock).build();
    limited.callAsync(() -> CompletableFuture.completedFuture(1)).join();

    assertThatThrownBy(() -> limited.callAsync(() -> CompletableFuture.completedFuture(1)).join())
        .hasCauseInstanceOf(RateLimitedException.class);
    assertThatThrownBy(() -> limited.callAsync(null)).hasMessage("call");
  }
}
