package io.ashlar.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.adaptive.AdaptiveBulkhead;
import io.ashlar.resilience.adaptive.ConcurrencyLimit;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.PoolBulkhead;
import io.ashlar.resilience.timeout.TimeLimitExceededException;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.micrometer.context.ContextRegistry;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Client-side problems must not make a healthy service unavailable. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HealthyServiceTest {

  private static final long MILLISECOND = 1_000_000;

  private final AtomicLong nanos = new AtomicLong(1);

  @Test
  void callbackOfAPoolCanMakeAnotherCallOutsideTheOldDeadline() {
    try (PoolBulkhead pool = PoolBulkhead.builder(1).build()) {
      CompletableFuture<Boolean> go = new CompletableFuture<>();
      CompletableFuture<Boolean> second =
          Deadline.after(Duration.ofHours(1))
              .call(() -> pool.callAsync(() -> CompletableFuture.completedFuture(go.join())))
              .thenApply(first -> pool.call(() -> Deadline.current() == null));
      go.complete(true);
      assertThat(second.join()).isTrue();
    }
  }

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
    try (PoolBulkhead pool = PoolBulkhead.builder(1).build()) {
      assertThatThrownBy(() -> pool.call(() -> 1)).hasMessage("no tenant");
      assertThat(pool.inFlight()).isZero();
    } finally {
      ContextRegistry.getInstance().removeThreadLocalAccessor("broken");
    }
  }

  @Test
  void oneLateRequestCountsOnceHoweverManyCallsItMakes() {
    CircuitBreaker breaker = CircuitBreaker.ofDefaults("stock");
    CompletableFuture<Integer> response = new CompletableFuture<>();
    CompletableFuture<Integer> request =
        TimeLimiter.of(Duration.ofMillis(1))
            .callAsync(() -> {
              for (int i = 0; i < 60; i++) {
                var unused = breaker.callAsync(() -> response);
              }
              return response;
            });
    assertThatThrownBy(request::join).hasCauseInstanceOf(TimeLimitExceededException.class);
    response.complete(1);
    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
    assertThat(breaker.stats().ignored()).isEqualTo(59);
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

  @Test
  void adaptiveLimitRecoversIfTheServiceReturnsSlower() {
    record Response(long due, long permit, Outcome outcome) {}
    AdaptiveBulkhead bulkhead =
        AdaptiveBulkhead.builder(ConcurrencyLimit.shortQueue())
            .window(Duration.ofMillis(200), Duration.ofSeconds(1))
            .minimumSamples(50)
            .ticker(nanos::get)
            .build();
    PriorityQueue<Response> responses =
        new PriorityQueue<>(Comparator.comparingLong(Response::due));
    Random random = new Random(1);
    int rejected = 0;
    for (int call = 0; call < 40_000; call++) {
      long now = nanos.get() + (long) (random.nextExponential() * 50 * MILLISECOND);
      while (!responses.isEmpty() && responses.element().due() <= now) {
        Response response = responses.remove();
        nanos.set(response.due());
        bulkhead.release(response.permit(), response.outcome());
      }
      nanos.set(now);
      long permit = bulkhead.tryAcquire();
      if (permit != 0) {
        boolean timesOut = call > 1_000 && call < 5_000 && call % 4 == 0;
        responses.add(
            new Response(
                now + (call < 5_000 ? 10 : 30) * MILLISECOND,
                permit,
                timesOut ? Outcome.TIMEOUT : Outcome.SUCCESS));
      } else if (call >= 30_000) {
        rejected++;
      }
    }
    assertThat(rejected).isLessThan(300);
  }
}
