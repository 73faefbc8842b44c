package io.ashlar.resilience.generated;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitBreakerBuilder;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.Criticality;
import io.ashlar.resilience.call.Calls;
import io.ashlar.resilience.limiter.KeyedLimiter;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Hedge;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.retry.RetryBuilder;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.ashlar.testkit.simulation.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** The guards, deliveries and endings that {@link GuardSweepTest} combines, in virtual time. */
abstract class GuardSetups {
  static final Duration LIMIT = Duration.ofSeconds(1);

  /** Longer than the limit, so that a caller can leave while a guard waits. */
  static final Duration WAIT = Duration.ofSeconds(2);

  static final Duration LONG = Duration.ofHours(1);

  enum Setup {
    NONE,
    RETRY,
    RETRY_OF_RESULTS,
    BREAKER,
    HALF_OPEN_BREAKER,
    SLOW_CALL_BREAKER,
    RATE_LIMITER,
    KEYED_LIMITER,
    BULKHEAD,
    TIME_LIMITER,
    WORKER,
    HAND_OVER,
    DEADLINE,
    PIPELINE,
    // The following only take asynchronous calls here. All but the first make them wait.
    HEDGE,
    BUSY_RATE_LIMITER,
    BUSY_BULKHEAD,
    BUSY_HAND_OVER;

    boolean canBlock() {
      return compareTo(HEDGE) < 0;
    }
  }

  /** How an asynchronous call delivers its exception. */
  enum Delivery {
    THROWN,
    ALREADY_FAILED,
    LATER,
    LATER_IN_A_DERIVED_STAGE
  }

  /** How a request with a limit of one second ends. */
  enum Ending {
    CANCELLED,
    FAILED_BY_THE_CALLER,
    ASYNC_TIMEOUT,
    BLOCKING_TIMEOUT,
    BLOCKING_IN_TIME,
    ASYNC_AT_ONCE,
    ASYNC_IN_TIME,
    ASYNC_FAILURE_IN_TIME;

    boolean isInTime() {
      return compareTo(BLOCKING_IN_TIME) >= 0;
    }
  }

  final Simulation simulation = Simulation.of(1);

  /** The guards that were created last. */
  Bulkhead bulkhead;

  CircuitBreaker breaker;

  Guard create(Setup setup) {
    bulkhead =
        Bulkhead.builder(1)
            .queue(5)
            .maxWait(LONG)
            .ticker(simulation.ticker())
            .scheduler(simulation.executor())
            .executor(Runnable::run)
            .build();
    breaker = breaker().build();
    RateLimiter rateLimiter =
        RateLimiter.builder(Limit.tokenBucket(Rate.of(1, WAIT), 1))
            .maxWait(LONG)
            .ticker(simulation.ticker())
            .scheduler(simulation.executor())
            .build();
    if (setup == Setup.BUSY_RATE_LIMITER) {
      rateLimiter.acquire();
    } else if (setup == Setup.BUSY_BULKHEAD || setup == Setup.BUSY_HAND_OVER) {
      bulkhead.acquire();
      later(WAIT, bulkhead::release);
    } else if (setup == Setup.HALF_OPEN_BREAKER) {
      breaker.transitionTo(CircuitState.HALF_OPEN);
    } else if (setup == Setup.SLOW_CALL_BREAKER) {
      breaker = breaker().slowCallRate(1, LONG).build();
    }
    return switch (setup) {
      case NONE -> Guard.none();
      case RETRY -> retry().build();
      case RETRY_OF_RESULTS -> retry().retryIfResult(result -> false).build();
      case BREAKER, HALF_OPEN_BREAKER -> breaker;
      case SLOW_CALL_BREAKER -> breaker.around(bulkhead);
      case RATE_LIMITER, BUSY_RATE_LIMITER -> rateLimiter;
      case KEYED_LIMITER ->
          KeyedLimiter.builder(Limit.tokenBucket(Rate.perSecond(9), 9)).build().forKey("ada");
      case BULKHEAD, BUSY_BULKHEAD -> bulkhead;
      case TIME_LIMITER -> timeLimiter(LONG);
      case WORKER -> TimeLimiter.builder(LONG).scheduler(simulation.executor()).build();
      case HAND_OVER, BUSY_HAND_OVER ->
          bulkhead.withTimeLimit(timeLimiter(LONG), Criticality.NORMAL);
      case DEADLINE -> Pipeline.builder().deadline(LONG).ticker(simulation.ticker()).build();
      case PIPELINE ->
          Pipeline.builder()
              .retry(retry().build())
              .breaker(breaker)
              .bulkhead(bulkhead)
              .timeLimiter(timeLimiter(LONG))
              .build();
      case HEDGE -> hedge();
    };
  }

  RetryBuilder retry() {
    return Retry.builder()
        .maxAttempts(3)
        .withoutBudget()
        .backoff(Backoff.none())
        .ticker(simulation.ticker())
        .scheduler(simulation.executor());
  }

  CircuitBreakerBuilder breaker() {
    return CircuitBreaker.builder().probes(3).ticker(simulation.ticker());
  }

  Hedge hedge() {
    return Hedge.builder(simulation.executor()).after(WAIT).ticker(simulation.ticker()).build();
  }

  TimeLimiter timeLimiter(Duration limit) {
    return TimeLimiter.builder(limit)
        .inCallerThread()
        .ticker(simulation.ticker())
        .scheduler(simulation.executor())
        .build();
  }

  void later(Duration delay, Runnable task) {
    simulation.executor().schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  void assertNoPermitIsHeld(String story) {
    assertThat(bulkhead.inFlight() + bulkhead.waiting()).as("bulkhead permits: " + story).isZero();
    assertThat(breaker.stats().probes()).as("probes: " + story).isZero();
    assertThat(Deadline.current()).as(story).isNull();
  }

  /**
   * Makes a call that fails, and returns what its caller gets. A null delivery means a blocking
   * call.
   */
  Throwable fail(Guard guard, Delivery delivery, Throwable failure, AtomicInteger attempts) {
    if (delivery == null) {
      return catchThrowable(() ->
          guard.run(() -> {
            attempts.incrementAndGet();
            throw Calls.<Exception>rethrow(failure);
          }));
    }
    CompletableFuture<Integer> response =
        guard.callAsync(() -> {
          attempts.incrementAndGet();
          CompletableFuture<Integer> work = new CompletableFuture<>();
          switch (delivery) {
            case THROWN -> throw Calls.<Exception>rethrow(failure);
            case ALREADY_FAILED -> work.completeExceptionally(failure);
            default -> later(Duration.ofMillis(1), () -> work.completeExceptionally(failure));
          }
          return delivery == Delivery.LATER_IN_A_DERIVED_STAGE
              ? work.thenApply(result -> result)
              : work;
        });
    Thread.interrupted();
    simulation.runFor(Duration.ofSeconds(10));
    assertThat(response).isCompletedExceptionally();
    return response.handle((result, thrown) -> thrown).join();
  }

  static List<Delivery> deliveries(boolean withBlocking) {
    List<Delivery> all = new ArrayList<>(List.of(Delivery.values()));
    if (withBlocking) {
      all.add(null);
    }
    return all;
  }

  /** Starts some asynchronous work within a request, and ends that request. */
  void request(Ending ending, Supplier<CompletableFuture<Integer>> work) {
    Duration half = LIMIT.dividedBy(2);
    switch (ending) {
      case CANCELLED, FAILED_BY_THE_CALLER -> {
        CompletableFuture<Integer> response = work.get();
        simulation.runFor(half);
        boolean unused =
            ending == Ending.CANCELLED
                ? response.cancel(true)
                : response.completeExceptionally(new TimeoutException());
      }
      case ASYNC_TIMEOUT -> {
        timeLimiter(LIMIT).callAsync(work::get);
      }
      case BLOCKING_TIMEOUT, BLOCKING_IN_TIME -> {
        catchThrowable(() ->
            timeLimiter(LIMIT)
                .run(() -> {
                  work.get();
                  simulation.runFor(ending.isInTime() ? half : LIMIT.plus(half));
                }));
      }
      default -> {
        CompletableFuture<Integer> result =
            ending == Ending.ASYNC_AT_ONCE ? completedFuture(7) : new CompletableFuture<>();
        later(
            half,
            ending == Ending.ASYNC_IN_TIME
                ? () -> result.complete(7)
                : () -> result.completeExceptionally(new IOException()));
        timeLimiter(LIMIT)
            .callAsync(() -> {
              work.get();
              return result;
            });
      }
    }
    simulation.runFor(Duration.ofSeconds(10));
  }
}
