package io.ashlar.resilience.pipeline;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.CallRejectedException;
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
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Hedge;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.retry.RetryBuilder;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.simulation.Simulation;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tries every guard with every kind of outcome, on each path that a call can take through it.
 * Random nestings rarely reach a particular cell of these tables.
 */
@Timeout(60)
class GuardSweepTest {
  private static final Duration LIMIT = Duration.ofSeconds(1);

  /** Longer than the limit, so that a caller can leave while a guard waits. */
  private static final Duration WAIT = Duration.ofSeconds(2);

  private static final Duration LONG = Duration.ofHours(1);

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

  private final Simulation simulation = Simulation.of(1);

  /** The guards that were created last. */
  private Bulkhead bulkhead;

  private CircuitBreaker breaker;

  private Guard create(Setup setup) {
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

  private RetryBuilder retry() {
    return Retry.builder()
        .maxAttempts(3)
        .withoutBudget()
        .backoff(Backoff.none())
        .ticker(simulation.ticker())
        .scheduler(simulation.executor());
  }

  private CircuitBreakerBuilder breaker() {
    return CircuitBreaker.builder().probes(3).ticker(simulation.ticker());
  }

  private Hedge hedge() {
    return Hedge.builder(simulation.executor()).after(WAIT).ticker(simulation.ticker()).build();
  }

  private TimeLimiter timeLimiter(Duration limit) {
    return TimeLimiter.builder(limit)
        .inCallerThread()
        .ticker(simulation.ticker())
        .scheduler(simulation.executor())
        .build();
  }

  private void later(Duration delay, Runnable task) {
    var unused = simulation.executor().schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  private void assertNoPermitIsHeld(String story) {
    assertThat(bulkhead.inFlight() + bulkhead.waiting()).as("bulkhead permits: " + story).isZero();
    assertThat(breaker.stats().probes()).as("probes: " + story).isZero();
    assertThat(Deadline.current()).as(story).isNull();
  }

  /**
   * Makes a call that fails, and returns what its caller gets. A null delivery means a blocking
   * call.
   */
  private Throwable fail(
      Guard guard, Delivery delivery, Throwable failure, AtomicInteger attempts) {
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
    boolean unused = Thread.interrupted();
    simulation.runFor(Duration.ofSeconds(10));
    assertThat(response).isCompletedExceptionally();
    return response.handle((result, thrown) -> thrown).join();
  }

  private static List<Delivery> deliveries(boolean withBlocking) {
    List<Delivery> all = new ArrayList<>(List.of(Delivery.values()));
    if (withBlocking) {
      all.add(null);
    }
    return all;
  }

  @ParameterizedTest
  @EnumSource
  void callersGetTheCallsOwnException(Setup setup) {
    for (Delivery delivery : deliveries(setup.canBlock())) {
      for (Throwable own :
          List.of(
              new IOException("checked", new CompletionException(new IOException())),
              new IllegalStateException("unchecked"),
              new LinkageError("error"),
              new TimeoutException("the client's own"),
              new RejectedExecutionException("the client's own pool"),
              new CancellationException(),
              new CallRejectedException("inner", "rejected", 0),
              new ExecutionException(new IOException("from a future")),
              new CompletionException(new IOException("from a stage")))) {
        String story = delivery + " " + own;

        Throwable thrown = fail(create(setup), delivery, own, new AtomicInteger());

        // A future wraps exceptions itself, so only there may wrappers be removed.
        assertThat(delivery == null ? thrown : Calls.cause(thrown))
            .as(story)
            .isSameAs(delivery == null ? own : Calls.cause(own));
        assertNoPermitIsHeld(story);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void predicatesDecideAboutEverythingButTheCallersOwnDoing(boolean verdict) {
    List<Supplier<Exception>> ofTheCaller =
        List.of(
            () -> new CallRejectedException("inner", "rejected", 0),
            () -> new CallAbandonedException("left", null),
            CancellationException::new,
            InterruptedException::new,
            ClosedByInterruptException::new);
    List<Supplier<Exception>> ofTheService =
        List.of(
            IOException::new,
            SocketTimeoutException::new,
            TimeoutException::new,
            IllegalArgumentException::new,
            RejectedExecutionException::new);
    List<UnaryOperator<Exception>> wrappers =
        List.of(
            own -> own,
            CompletionException::new,
            ExecutionException::new,
            own -> new CompletionException(new ExecutionException(own)));
    for (Delivery delivery : deliveries(true)) {
      for (UnaryOperator<Exception> wrapper : wrappers) {
        for (Supplier<Exception> kind :
            Stream.concat(ofTheCaller.stream(), ofTheService.stream()).toList()) {
          Exception own = kind.get();
          Exception wrapped = wrapper.apply(own);
          List<Throwable> seen = new ArrayList<>();
          breaker = breaker().failureIf(failure -> seen.add(failure) && verdict).build();
          Guard guard =
              retry().retryIf(failure -> seen.add(failure) && verdict).build().around(breaker);
          AtomicInteger attempts = new AtomicInteger();

          Throwable unused = fail(guard, delivery, wrapped, attempts);

          boolean unusedFlag = Thread.interrupted();
          boolean isAsked = ofTheService.contains(kind);
          String story = delivery + " " + wrapped;
          assertThat(attempts).as(story).hasValue(isAsked && verdict ? 3 : 1);
          assertThat(breaker.stats().failed()).as(story).isEqualTo(isAsked && verdict ? 3 : 0);
          assertThat(breaker.stats().calls()).as(story).isEqualTo(isAsked ? attempts.get() : 0);
          assertThat(seen)
              .as(story)
              .hasSize(isAsked ? 2 * attempts.get() : 0)
              .allMatch(own::equals);
        }
      }
    }
  }

  /** Starts some asynchronous work within a request, and ends that request. */
  private void request(Ending ending, Supplier<CompletableFuture<Integer>> work) {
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
        var unused = timeLimiter(LIMIT).callAsync(work::get);
      }
      case BLOCKING_TIMEOUT, BLOCKING_IN_TIME -> {
        Throwable unused =
            catchThrowable(() ->
                timeLimiter(LIMIT)
                    .run(() -> {
                      var unusedBackground = work.get();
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
        var unused =
            timeLimiter(LIMIT)
                .callAsync(() -> {
                  var unusedBackground = work.get();
                  return result;
                });
      }
    }
    simulation.runFor(Duration.ofSeconds(10));
  }

  @ParameterizedTest
  @EnumSource
  void laterAttemptBeginsOnlyIfItsRequestHasEndedInTime(Ending ending) {
    for (Setup setup :
        List.of(
            Setup.RETRY,
            Setup.HEDGE,
            Setup.BUSY_RATE_LIMITER,
            Setup.BUSY_BULKHEAD,
            Setup.BUSY_HAND_OVER)) {
      for (Setup outer :
          List.of(
              Setup.NONE,
              Setup.BREAKER,
              Setup.RETRY_OF_RESULTS,
              Setup.KEYED_LIMITER,
              Setup.DEADLINE,
              Setup.RATE_LIMITER,
              Setup.HEDGE)) {
        if (outer == Setup.HEDGE && ending.isInTime()) {
          continue; // Its own second attempt would be counted too.
        }
        Guard around = create(outer);
        Guard waiting =
            setup == Setup.RETRY ? retry().backoff(Backoff.fixed(WAIT)).build() : create(setup);
        Duration begin = simulation.elapsed();
        AtomicInteger laterAttempts = new AtomicInteger();
        Call<CompletionStage<Integer>, RuntimeException> call =
            () -> {
              if (simulation.elapsed().equals(begin)) {
                return setup == Setup.RETRY
                    ? failedFuture(new IOException())
                    : new CompletableFuture<>();
              }
              return completedFuture(laterAttempts.incrementAndGet());
            };

        request(ending, () -> around.around(waiting).callAsync(call));

        assertThat(laterAttempts)
            .as("%s around %s", outer, setup)
            .hasValue(ending.isInTime() ? 1 : 0);
        assertNoPermitIsHeld(outer + " around " + setup);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void leavingCancelsOnlyCancellableWorkAndFreesItsPermitOnlyWhenItEnds(Setup setup) {
    for (Ending ending :
        List.of(Ending.CANCELLED, Ending.FAILED_BY_THE_CALLER, Ending.ASYNC_TIMEOUT)) {
      for (boolean isCancellable : List.of(false, true)) {
        Guard guard = create(setup);
        CompletableFuture<Integer> work = new CompletableFuture<>();
        Call<CompletionStage<Integer>, RuntimeException> call = () -> work;
        CompletableFuture<Integer> response =
            guard.callAsync(isCancellable ? Call.cancellable(call) : call);
        simulation.runFor(WAIT.plusMillis(1));
        int permits = bulkhead.inFlight();

        request(ending, () -> response);

        String story = ending + (isCancellable ? " cancellable" : " shared");
        assertThat(work.isDone()).as(story).isEqualTo(isCancellable);
        assertThat(bulkhead.inFlight()).as(story).isEqualTo(isCancellable ? 0 : permits);
        work.complete(7);
        assertThat(breaker.stats().failed()).as(story).isZero();
        assertNoPermitIsHeld(story);
      }
    }
  }

  /** The service fails or succeeds at each time around the request's limit. */
  @ParameterizedTest
  @EnumSource(names = {"ASYNC_TIMEOUT", "BLOCKING_TIMEOUT", "BLOCKING_IN_TIME", "ASYNC_AT_ONCE"})
  void failureCountsUnlessTheRequestHasTimedOutBefore(Ending ending) {
    for (Setup setup : List.of(Setup.BREAKER, Setup.SLOW_CALL_BREAKER)) {
      for (int millis : List.of(1, 400, 999, 1_001, 1_400, 5_000)) {
        Guard guard = create(setup);
        CompletableFuture<Integer> work = new CompletableFuture<>();
        later(
            Duration.ofMillis(millis), () -> work.completeExceptionally(new IOException("closed")));

        request(ending, () -> guard.callAsync(() -> work));

        assertThat(breaker.stats().failed())
            .as("%s fails after %d ms", setup, millis)
            .isEqualTo(ending.isInTime() || millis < 1_000 ? 1 : 0);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void throwingCallbacksLeakNoPermit(boolean isError) {
    Function<Object, Boolean> broken =
        any -> {
          if (isError) {
            throw new LinkageError("broken");
          }
          throw new IllegalStateException("broken");
        };
    for (Delivery delivery : deliveries(true)) {
      for (boolean succeeds : List.of(false, true)) {
        Guard unused = create(Setup.BULKHEAD);
        breaker =
            breaker()
                .failureIf(broken::apply)
                .failureIfResult(broken::apply)
                .onTransition(broken::apply)
                .build();
        breaker.transitionTo(CircuitState.HALF_OPEN);
        Retry retry =
            retry()
                .retryIf(failure -> true)
                .retryIfResult(broken::apply)
                .onRetry(broken::apply)
                .build();
        Guard guard = bulkhead.around(retry).around(breaker);
        for (int call = 0; call < 3; call++) {
          if (!succeeds) {
            assertThat(fail(guard, delivery, new IOException(), new AtomicInteger()))
                .isInstanceOfAny(IOException.class, CallRejectedException.class);
          } else if (delivery == null) {
            assertThat(guard.<Integer, RuntimeException>call(() -> 7)).isEqualTo(7);
          } else {
            CompletableFuture<Integer> work =
                delivery == Delivery.LATER ? new CompletableFuture<>() : completedFuture(7);
            CompletableFuture<Integer> response = guard.callAsync(() -> work);
            work.complete(7);
            assertThat(response).isCompletedWithValue(7);
          }
          assertNoPermitIsHeld(delivery + " " + succeeds);
        }
        assertThat(breaker.state()).isEqualTo(succeeds ? CircuitState.CLOSED : CircuitState.OPEN);
      }
    }
  }

  /** A waiting thread gets its permit at about the moment in which it gives up. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void waiterThatGivesUpReturnsThePermitThatItHasJustGot(boolean isInterrupted)
      throws InterruptedException {
    AtomicLong nanos = new AtomicLong();
    Bulkhead single =
        Bulkhead.builder(1)
            .queue(1)
            .maxWait(isInterrupted ? LONG : Duration.ofNanos(50_000))
            .ticker(nanos::get)
            .build();
    for (int round = Tier.select(20, 300, 5_000); round > 0; round--) {
      single.acquire();
      Thread waiter = new Thread(() -> catchThrowable(() -> single.run(() -> {})));
      waiter.start();
      while (single.waiting() == 0) {
        Thread.yield();
      }
      List<Runnable> steps =
          new ArrayList<>(
              List.of(
                  single::release,
                  isInterrupted ? waiter::interrupt : () -> nanos.addAndGet(LONG.toNanos())));
      Collections.rotate(steps, round);

      steps.forEach(Runnable::run);

      waiter.join();
      assertThat(single.inFlight() + single.waiting()).isZero();
    }
  }
}
