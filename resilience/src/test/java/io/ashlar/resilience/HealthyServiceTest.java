package io.ashlar.resilience;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.Criticality;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimitExceededException;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.ashlar.testkit.simulation.Simulation;
import io.micrometer.context.ContextRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Client-side problems must not make a healthy service unavailable. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HealthyServiceTest {

  private static final long MILLISECOND = 1_000_000;

  private final AtomicLong nanos = new AtomicLong(1);

  @Test
  void contextThatCannotBeCapturedCostsNoPermit() {
    Thread caller = Thread.currentThread();
    ContextRegistry.getInstance()
        .<String>registerThreadLocalAccessor(
            "broken",
            () -> {
              if (Thread.currentThread().equals(caller)) {
                throw new IllegalStateException("no tenant");
              }
              return "tenant";
            },
            value -> {},
            () -> {});
    try {
      Bulkhead bulkhead = Bulkhead.builder(1).build();
      Guard guard = bulkhead.withTimeLimit(TimeLimiter.of(Duration.ofHours(1)), Criticality.NORMAL);
      assertThatThrownBy(() -> guard.call(() -> 1)).hasMessage("no tenant");
      assertThat(bulkhead.inFlight()).isZero();
    } finally {
      ContextRegistry.getInstance().removeThreadLocalAccessor("broken");
    }
  }

  @Test
  void lateRequestDoesNotCountAgainstItsCalls() {
    CircuitBreaker breaker = CircuitBreaker.ofDefaults("stock");
    CompletableFuture<Integer> response = new CompletableFuture<>();
    Simulation simulation = Simulation.of(1);
    CompletableFuture<Integer> request =
        limiter(simulation, 1)
            .callAsync(() -> {
              for (int i = 0; i < 60; i++) {
                breaker.callAsync(() -> response);
              }
              return response;
            });
    simulation.runFor(Duration.ofSeconds(1));
    assertThatThrownBy(request::join).hasCauseInstanceOf(TimeLimitExceededException.class);
    response.complete(1);
    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
    assertThat(breaker.stats().failed()).isZero();
  }

  @Test
  void circuitClosesAlthoughItsProbesWaitInAQueue() {
    CircuitBreaker breaker =
        CircuitBreaker.builder()
            .slowCallRate(0.5, Duration.ofSeconds(5))
            .ticker(nanos::get)
            .build();
    Guard guard =
        breaker
            .around(Guard.none())
            .around(Bulkhead.builder(1).queue(50).executor(Runnable::run).build());
    breaker.transitionTo(CircuitState.OPEN);
    ArrayDeque<CompletableFuture<Integer>> running = new ArrayDeque<>();
    List<CompletableFuture<Integer>> workers =
        new ArrayList<>(Collections.nCopies(12, CompletableFuture.completedFuture(0)));
    for (int step = 0; step < 400; step++) {
      nanos.addAndGet(3_000 * MILLISECOND);
      if (!running.isEmpty()) {
        running.remove().complete(1);
      }
      workers.replaceAll(last ->
          !last.isDone()
              ? last
              : guard.callAsync(() -> {
                running.add(new CompletableFuture<>());
                return running.getLast();
              }));
    }
    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
  }

  private static TimeLimiter limiter(Simulation simulation, int millis) {
    return TimeLimiter.builder(Duration.ofMillis(millis))
        .ticker(simulation.ticker())
        .scheduler(simulation.executor())
        .build();
  }

  /**
   * A slow service uses most or all of a request's time, and then the request calls a healthy one.
   */
  @ParameterizedTest
  @ValueSource(ints = {50, 60, 99, 150})
  void slowServiceDoesNotOpenAnotherCircuit(int slowMillis) {
    CircuitBreaker breaker = CircuitBreaker.ofDefaults("prices");
    TimeLimiter request =
        TimeLimiter.builder(Duration.ofMillis(100))
            .ticker(nanos::get)
            .executor(Runnable::run)
            .build();

    assertThatThrownBy(() ->
            request.run(() -> {
              nanos.addAndGet(slowMillis * MILLISECOND);
              breaker.run(() -> {
                nanos.addAndGet(50 * MILLISECOND);
                throw new TimeoutException("the rest of the request's time is up");
              });
            }))
        .isInstanceOf(TimeoutException.class);

    assertThat(breaker.stats().calls()).isZero();
  }

  @Test
  void deadlineOfAPipelineEndsWithItsCall() {
    Simulation simulation = Simulation.of(1);
    Retry retry =
        Retry.builder()
            .backoff(Backoff.fixed(Duration.ofSeconds(2)))
            .scheduler(simulation.executor())
            .build();
    Iterator<CompletableFuture<Integer>> attempts =
        List.<CompletableFuture<Integer>>of(failedFuture(new IOException()), completedFuture(1))
            .iterator();
    List<CompletableFuture<Integer>> audits = new ArrayList<>();

    Pipeline.builder()
        .deadline(Duration.ofSeconds(1))
        .ticker(simulation.ticker())
        .build()
        .run(() -> audits.add(retry.callAsync(attempts::next)));
    simulation.runFor(Duration.ofSeconds(3));

    assertThat(audits.get(0)).isCompletedWithValue(1);
  }
}
