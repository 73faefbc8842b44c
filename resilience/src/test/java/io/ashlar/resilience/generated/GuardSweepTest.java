package io.ashlar.resilience.generated;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.resilience.Action;
import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.Criticality;
import io.ashlar.resilience.call.Calls;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimitExceededException;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.ashlar.resilience.timeout.TimeLimiterBuilder;
import io.ashlar.testkit.Tier;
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
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tries every guard with every kind of outcome, on each path that a call can take through it.
 * Random nestings rarely reach a particular cell of these tables.
 */
@Timeout(60)
@Tag("generated")
class GuardSweepTest extends GuardSetups {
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

          fail(guard, delivery, wrapped, attempts);

          Thread.interrupted();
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

  /**
   * The caller leaves while a later attempt is being started, before that has returned its stage.
   */
  @ParameterizedTest
  @EnumSource(names = {"RETRY", "BUSY_RATE_LIMITER", "BUSY_BULKHEAD", "BUSY_HAND_OVER"})
  void sharedStageThatArrivesAfterTheCallerHasLeftIsNotCancelled(Setup setup) {
    CompletableFuture<Integer> shared = new CompletableFuture<>();
    List<CompletableFuture<Integer>> response = new ArrayList<>();

    response.add(
        create(setup)
            .callAsync(() ->
                response.isEmpty()
                    ? failedFuture(new IOException())
                    : response.get(0).cancel(true) ? shared : null));
    simulation.runFor(Duration.ofSeconds(10));

    assertThat(response.get(0)).isCancelled();
    assertThat(shared).isNotDone();
    shared.complete(7);
    assertNoPermitIsHeld(setup.name());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void rejectionOfOneHedgedAttemptNeverHidesTheFailureOfTheOther(boolean isRejectedFirst) {
    for (int rejected = 0; rejected < 2; rejected++) {
      List<CompletableFuture<Integer>> attempts =
          List.of(new CompletableFuture<>(), new CompletableFuture<>());
      CompletableFuture<Integer> response = hedge().callAsync(attempts.iterator()::next);
      simulation.runFor(WAIT.plusMillis(1));
      IOException own = new IOException("reset");

      for (int index :
          isRejectedFirst ? List.of(rejected, 1 - rejected) : List.of(1 - rejected, rejected)) {
        attempts
            .get(index)
            .completeExceptionally(
                index == rejected ? new CallRejectedException("inner", "full", 0) : own);
      }

      assertThat(response.handle((result, failure) -> failure).getNow(null)).isSameAs(own);
    }
  }

  /** The service fails or succeeds at each time around the request's limit. */
  @ParameterizedTest
  @EnumSource(names = {"ASYNC_TIMEOUT", "BLOCKING_TIMEOUT", "BLOCKING_IN_TIME", "ASYNC_AT_ONCE"})
  void failureCountsUnlessTheRequestHasTimedOutBefore(Ending ending) {
    List<Setup> between =
        List.of(Setup.NONE, Setup.DEADLINE, Setup.TIME_LIMITER, Setup.RETRY, Setup.BULKHEAD);
    for (int variant = 0; variant < 2 * between.size(); variant++) {
      Setup setup = variant % 2 == 0 ? Setup.BREAKER : Setup.SLOW_CALL_BREAKER;
      Setup outer = between.get(variant / 2);
      for (int millis : List.of(1, 400, 999, 1_001, 1_400, 5_000)) {
        Guard around = outer == Setup.RETRY ? retry().maxAttempts(1).build() : create(outer);
        Guard guard = create(setup);
        CompletableFuture<Integer> work = new CompletableFuture<>();
        later(
            Duration.ofMillis(millis), () -> work.completeExceptionally(new IOException("closed")));

        request(ending, () -> around.callAsync(() -> guard.callAsync(() -> work)));

        assertThat(breaker.stats().failed())
            .as("%s in %s fails after %d ms", setup, outer, millis)
            .isEqualTo(ending.isInTime() || millis < 1_000 ? 1 : 0);
      }
    }
  }

  /**
   * The same for a blocking call, whose driver turns the interrupt into an exception of its own.
   */
  @ParameterizedTest
  @EnumSource(names = {"NONE", "DEADLINE", "TIME_LIMITER", "BULKHEAD", "RATE_LIMITER"})
  void driversExceptionDoesNotCountAfterAnInterruptOrATimeout(Setup between) {
    for (int variant = 0; variant < 8; variant++) {
      boolean timesOut = (variant & 1) > 0;
      boolean keepsTheFlag = (variant & 2) > 0 || !timesOut;
      boolean hasPredicate = (variant & 4) > 0;
      Guard around = create(between);
      breaker = (hasPredicate ? breaker().failureIf(failure -> true) : breaker()).build();
      Guard guard =
          (hasPredicate ? retry().retryIf(failure -> true) : retry()).build().around(breaker);
      AtomicInteger attempts = new AtomicInteger();
      Action<IOException> driver =
          () -> {
            attempts.incrementAndGet();
            simulation.runFor(timesOut ? WAIT : Duration.ZERO);
            Thread.interrupted();
            if (keepsTheFlag) {
              Thread.currentThread().interrupt();
            }
            throw new IOException("the socket was closed");
          };

      Throwable thrown =
          catchThrowable(() -> timeLimiter(LIMIT).run(() -> around.run(() -> guard.run(driver))));

      assertThat(Thread.interrupted())
          .as("only the caller's own interrupt stays")
          .isEqualTo(!timesOut);
      assertThat(thrown)
          .isInstanceOf(timesOut ? TimeLimitExceededException.class : IOException.class);
      assertThat(attempts).as("variant %d", variant).hasValue(1);
      assertThat(breaker.stats().failed()).as("variant %d", variant).isZero();
    }
  }

  /** The caller leaves after its call has got a permit, but before a thread has begun the call. */
  @ParameterizedTest
  @EnumSource(names = {"CANCELLED", "FAILED_BY_THE_CALLER", "ASYNC_TIMEOUT", "BLOCKING_TIMEOUT"})
  void permitOfACallThatNeverBeginsIsReturned(Ending ending) {
    for (boolean handsOver : List.of(false, true)) {
      create(Setup.HALF_OPEN_BREAKER);
      bulkhead =
          Bulkhead.builder(1)
              .queue(1)
              .maxWait(LONG)
              .ticker(simulation.ticker())
              .scheduler(simulation.executor())
              .executor(task -> later(WAIT, task))
              .build();
      Guard guard =
          breaker.around(
              handsOver ? bulkhead.withTimeLimit(timeLimiter(LONG), Criticality.NORMAL) : bulkhead);
      bulkhead.acquire();
      later(Duration.ofMillis(1), bulkhead::release);
      AtomicInteger attempts = new AtomicInteger();

      request(ending, () -> guard.callAsync(() -> completedFuture(attempts.incrementAndGet())));

      assertThat(attempts).hasValue(0);
      assertThat(breaker.state()).isEqualTo(CircuitState.HALF_OPEN);
      assertNoPermitIsHeld("handsOver=" + handsOver);
    }
  }

  /**
   * A time limiter refuses a call if its caller has no time left, or if it has no thread or timer.
   */
  @ParameterizedTest
  @ValueSource(strings = {"late", "no thread", "no timer"})
  void callThatATimeLimiterRefusesLeaksNothingAndCountsForNothing(String reason) {
    ScheduledExecutorService closed = Executors.newSingleThreadScheduledExecutor();
    closed.shutdown();
    TimeLimiterBuilder limiter = TimeLimiter.builder(LIMIT).ticker(simulation.ticker());
    limiter = reason.equals("no thread") ? limiter.executor(closed) : limiter.inCallerThread();
    limiter.scheduler(reason.equals("no timer") ? closed : simulation.executor());
    Deadline deadline =
        Deadline.after(reason.equals("late") ? Duration.ofMillis(1) : LONG, simulation.ticker());
    simulation.runFor(LIMIT);
    for (boolean blocks : List.of(true, false)) {
      create(Setup.HALF_OPEN_BREAKER);
      Guard guard =
          Pipeline.builder()
              .breaker(breaker)
              .bulkhead(bulkhead)
              .timeLimiter(limiter.build())
              .build();
      CompletableFuture<Integer> work = new CompletableFuture<>();

      if (blocks) {
        assertThat(catchThrowable(() -> deadline.call(() -> guard.call(() -> 7)))).isNotNull();
      } else {
        deadline.callAsync(() -> guard.callAsync(() -> work));
        work.complete(7);
      }

      assertThat(breaker.stats().failed()).isZero();
      assertNoPermitIsHeld(reason + ", blocks=" + blocks);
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
        create(Setup.BULKHEAD);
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
      // The wait takes real time, so it may be over before this thread has seen it.
      while (single.waiting() == 0 && waiter.isAlive()) {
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
