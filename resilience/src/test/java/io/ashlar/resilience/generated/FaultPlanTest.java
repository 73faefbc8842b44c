package io.ashlar.resilience.generated;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.ResilienceException;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitBreakerBuilder;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.BulkheadBuilder;
import io.ashlar.resilience.bulkhead.Criticality;
import io.ashlar.resilience.call.Calls;
import io.ashlar.resilience.call.NestedGuards;
import io.ashlar.resilience.limiter.KeyedLimiter;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Hedge;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.retry.RetryBuilder;
import io.ashlar.resilience.timeout.TimeLimitExceededException;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import io.ashlar.testkit.simulation.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

/**
 * Random nestings of guards in virtual time, around blocking and asynchronous calls that succeed,
 * fail or hang. Callers cancel, and the callbacks of the guards throw. A spy around each guard
 * checks the guard's own promise after every event.
 */
@Tag("jdk")
@Tag("generated")
class FaultPlanTest {
  private static final int REQUESTS = 40;
  private static final int MAX_ATTEMPTS = 3;
  private static final Duration LIMIT = Duration.ofSeconds(1);
  private static final Set<String> DRAWN = ConcurrentHashMap.newKeySet();
  private static final AtomicInteger PLANS = new AtomicInteger();

  private enum Kind {
    RETRY,
    HEDGE,
    BREAKER,
    RATE_LIMITER,
    KEYED_LIMITER,
    BULKHEAD,
    TIME_LIMITER,
    PIPELINE
  }

  /** The user's predicates count this exception, whatever its cause. */
  private static final class OutageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    OutageException(Throwable cause) {
      super("outage", cause, false, false);
    }
  }

  /** A callback's failure. */
  private static final class BrokenException extends RejectedExecutionException {
    private static final long serialVersionUID = 1L;
  }

  /** One call of a guard, and the calls that the guard has made for it. */
  private record Visit(long nanos, List<CompletableFuture<?>> attempts, List<Long> starts) {}

  private final List<String> violations = new ArrayList<>();
  private final List<Runnable> invariants = new ArrayList<>();
  private final List<Runnable> finalChecks = new ArrayList<>();
  private final List<Kind> kinds = new ArrayList<>();
  private SeededRandom random;
  private Simulation simulation;

  /** Whether some calls block. No guard may then wait, because one thread runs everything. */
  private boolean blocks;

  /** How often a callback throws. */
  private double frailty;

  /** Whether callers cancel or have deadlines. */
  private boolean isImpatient;

  @Seeds(400)
  void eachGuardKeepsItsPromiseInEveryNesting(SeededRandom seeded) {
    random = seeded;
    simulation = Simulation.of(random.nextLong());
    blocks = random.nextBoolean();
    isImpatient = random.nextBoolean();
    Guard guard = Guard.none();
    Guard bare = Guard.none();
    for (int depth = random.nextInt(1, 5); depth > 0; depth--) {
      Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
      Spy spy = spy(blocks && kind == Kind.HEDGE ? Kind.BREAKER : kind);
      bare = nest(bare, spy.guard);
      guard = guard.around(spy);
    }
    frailty = random.nextInt(3) == 0 ? random.nextDouble(0.4) : 0;
    boolean isFrail = frailty > 0;
    simulation.always(
        "promises of " + kinds,
        () -> {
          invariants.forEach(Runnable::run);
          assertThat(violations).isEmpty();
          return true;
        });

    List<CompletableFuture<?>> responses = new ArrayList<>();
    for (int i = 0; i < REQUESTS; i++) {
      simulation.runFor(Duration.ofMillis(random.nextInt(400)));
      responses.add(blocks && random.nextBoolean() ? requestBlocking(guard) : requestAsync(guard));
      if (isImpatient && random.nextInt(8) == 0) {
        leaveWithSlowCallback(responses.get(i));
      }
      assertThat(Deadline.current()).isNull();
      assertThat(Thread.interrupted()).isFalse();
    }
    simulation.runUntilIdle(Duration.ofDays(30));

    assertThat(responses).as("%s", kinds).allMatch(CompletableFuture::isDone);
    invariants.forEach(Runnable::run);
    if (!isFrail) {
      finalChecks.forEach(Runnable::run);
    }
    assertThat(violations).as("%s", kinds).isEmpty();
    PLANS.incrementAndGet();
  }

  @AfterAll
  static void drewEverySituation() {
    if (PLANS.get() >= 100) {
      assertThat(DRAWN)
          .contains(
              "rejected nesting",
              "rejected breaker",
              "broken callback",
              "cancellation",
              "slow callback",
              "interrupt",
              "queue",
              "timeout",
              "retry",
              "hedge",
              "own exception",
              "background",
              "open circuit",
              "exact count");
    }
  }

  private enum Departure {
    CANCEL,
    COMPLETE,
    TIME_OUT
  }

  /** The caller's own outcome must win, and nothing may begin while its callback runs. */
  private void leaveWithSlowCallback(CompletableFuture<?> response) {
    if (response.isDone()) {
      return;
    }
    DRAWN.add("slow callback");
    CompletableFuture<?> callback =
        response.handle((result, failure) -> {
          simulation.runFor(LIMIT);
          return true;
        });
    assertThat(
            switch (Choices.sample(random, Departure.class)) {
              case CANCEL -> response.cancel(true);
              case COMPLETE -> response.complete(null);
              case TIME_OUT ->
                  response.completeExceptionally(new IOException("the caller's timeout"));
            })
        .isTrue();
    callback.join();
  }

  private void check(boolean holds, String promise) {
    if (!holds) {
      violations.add(promise + " at " + simulation.elapsed());
    }
  }

  private long now() {
    return simulation.ticker().getAsLong();
  }

  private void mayBreak() {
    if (random.nextDouble() < frailty) {
      DRAWN.add("broken callback");
      throw new BrokenException();
    }
  }

  /** Listeners and predicates may also throw errors. */
  private void mayBreakBadly() {
    if (random.nextDouble() < frailty / 2) {
      throw new LinkageError("a broken callback");
    }
    mayBreak();
  }

  /** Excludes all other exceptions, including timeouts that are not those of a time limiter. */
  private static boolean counts(Throwable failure) {
    return failure instanceof OutageException || failure instanceof TimeLimitExceededException;
  }

  private boolean predicate(Throwable failure) {
    check(!(failure instanceof CompletionException), "a predicate sees no wrapper");
    check(
        !(failure instanceof CallRejectedException
            || failure instanceof CallAbandonedException
            || failure instanceof CancellationException
            || failure instanceof InterruptedException),
        "a predicate sees no rejection or cancellation");
    mayBreakBadly();
    return counts(failure);
  }

  private static boolean hasCountingFailure(CompletableFuture<?> future) {
    return future.isCompletedExceptionally() && counts(failureOf(future));
  }

  private static Throwable failureOf(CompletableFuture<?> future) {
    Throwable failure = future.handle((result, thrown) -> thrown).join();
    return failure instanceof CompletionException ? failure.getCause() : failure;
  }

  /**
   * Nests the guards without their spies, to see whether the two impossible orders are rejected.
   */
  private Guard nest(Guard outer, Guard inner) {
    boolean leaksPermits =
        inner instanceof TimeLimiter
            && (kinds.contains(Kind.BULKHEAD) || kinds.contains(Kind.PIPELINE));
    if (leaksPermits) {
      DRAWN.add("rejected nesting");
      assertThatThrownBy(() -> outer.around(inner))
          .hasMessageContaining("timeLimiter.around(bulkhead)");
      return outer;
    }
    if (inner instanceof CircuitBreaker && NestedGuards.contains(outer, TimeLimiter.class)) {
      DRAWN.add("rejected breaker");
      assertThatThrownBy(() -> outer.around(inner))
          .hasMessageContaining("breaker.around(timeLimiter)");
      return outer;
    }
    return outer.around(inner);
  }

  private Spy spy(Kind kind) {
    boolean isUndisturbed =
        !isImpatient
            && kinds.stream()
                .noneMatch(EnumSet.of(Kind.TIME_LIMITER, Kind.PIPELINE, Kind.HEDGE)::contains);
    kinds.add(kind);
    Spy spy = new Spy();
    spy.guard =
        switch (kind) {
          case RETRY -> retry(spy, isUndisturbed);
          case HEDGE -> hedge(spy);
          case KEYED_LIMITER -> keyedLimiter(spy);
          case BREAKER -> breaker(spy, isUndisturbed);
          case RATE_LIMITER -> rateLimiter(spy);
          case BULKHEAD -> bulkhead(spy).forCriticality(Criticality.values()[random.nextInt(3)]);
          case TIME_LIMITER -> timeLimiter(spy);
          case PIPELINE ->
              Pipeline.builder()
                  .bulkhead(bulkhead(spy))
                  .timeLimiter(timeLimiter(new Spy()))
                  .build();
        };
    return spy;
  }

  private Retry retry(Spy spy, boolean isUndisturbed) {
    finalChecks.add(() -> {
      for (Visit visit : spy.visits) {
        List<CompletableFuture<?>> attempts = visit.attempts;
        check(attempts.size() <= MAX_ATTEMPTS, "a retry keeps to its attempts");
        for (int i = 0; i < attempts.size() - 1; i++) {
          DRAWN.add("retry");
          check(
              hasCountingFailure(attempts.get(i)), "a retry repeats only what its predicate says");
        }
        check(
            !isUndisturbed
                || attempts.size() == MAX_ATTEMPTS
                || !hasCountingFailure(attempts.get(attempts.size() - 1)),
            "a retry repeats all that its predicate says");
      }
    });
    RetryBuilder builder = Retry.builder();
    if (random.nextBoolean()) {
      builder.retryIfResult(result -> {
        mayBreakBadly();
        return false;
      });
    }
    return builder
        .maxAttempts(MAX_ATTEMPTS)
        .withoutBudget()
        .retryIf(this::predicate)
        .backoff((attempt, last, chance) -> {
          mayBreak();
          return blocks ? 0 : random.nextLong(LIMIT.toNanos());
        })
        .onRetry(event -> mayBreakBadly())
        .ticker(simulation.ticker())
        .scheduler(simulation.executor())
        .build();
  }

  private Hedge hedge(Spy spy) {
    int most = random.nextInt(2, 4);
    Duration delay = Duration.ofMillis(400);
    finalChecks.add(() -> {
      for (Visit visit : spy.visits) {
        check(visit.starts.size() <= most, "a hedge keeps to its attempts");
        for (int i = 1; i < visit.starts.size(); i++) {
          DRAWN.add("hedge");
          check(
              visit.starts.get(i) - visit.starts.get(i - 1) == delay.toNanos(),
              "a hedge waits for its delay");
        }
      }
    });
    return Hedge.builder(simulation.executor())
        .maxAttempts(most)
        .after(delay)
        .ticker(simulation.ticker())
        .build();
  }

  private Guard keyedLimiter(Spy spy) {
    invariants.add(() ->
        check(
            spy.starts.stream().filter(start -> now() - start < LIMIT.toNanos()).count() <= 4,
            "a keyed limiter keeps its bound"));
    KeyedLimiter limiter =
        KeyedLimiter.builder(Limit.tokenBucket(Rate.perSecond(2), 2))
            .ticker(simulation.ticker())
            .build();
    return random.nextBoolean() ? limiter.forKey("alice") : limiter.forKey(7);
  }

  private CircuitBreaker breaker(Spy spy, boolean isUndisturbed) {
    boolean onlyCounts = random.nextBoolean();
    CircuitBreakerBuilder builder =
        CircuitBreaker.builder()
            .countWindow(onlyCounts ? 100_000 : 6)
            .probes(2)
            .openWait(Duration.ofMillis(500))
            .failureIf(this::predicate)
            .failureIfResult(result -> {
              mayBreakBadly();
              return false;
            })
            .onTransition(transition -> mayBreakBadly())
            .ticker(simulation.ticker());
    CircuitBreaker breaker =
        (random.nextBoolean() ? builder.slowCallRate(0.9, LIMIT) : builder).build();
    if (onlyCounts) {
      breaker.transitionTo(CircuitState.METRICS_ONLY);
    }
    invariants.add(() -> {
      check(
          breaker.stats().probes() <= Math.min(2, spy.running()), "only running calls are probes");
      DRAWN.add(breaker.state() == CircuitState.OPEN ? "open circuit" : "");
    });
    finalChecks.add(() -> {
      long own = spy.attempts().filter(FaultPlanTest::hasCountingFailure).count();
      long failed = breaker.stats().failed();
      check(failed <= own, "a breaker counts only its own calls");
      if (onlyCounts && isUndisturbed) {
        DRAWN.add("exact count");
        check(failed == own, "a breaker counts what its predicate says");
      }
    });
    return breaker;
  }

  private RateLimiter rateLimiter(Spy spy) {
    Rate rate = Rate.perSecond(3);
    record Bound(Limit limit, int maxCalls) {}
    List<Bound> bounds =
        List.of(
            new Bound(Limit.slidingLog(rate), 3),
            new Bound(Limit.leakyBucket(rate, 2), 4),
            new Bound(Limit.tokenBucket(rate, 2), 5));
    Bound bound = bounds.get(random.nextInt(bounds.size()));
    invariants.add(() ->
        check(
            spy.starts.stream().filter(start -> now() - start < LIMIT.toNanos()).count()
                <= bound.maxCalls(),
            "a rate limiter keeps its bound"));
    return RateLimiter.builder(bound.limit())
        .maxWait(blocks ? Duration.ZERO : LIMIT)
        .ticker(simulation.ticker())
        .scheduler(simulation.executor())
        .build();
  }

  private Bulkhead bulkhead(Spy spy) {
    int limit = random.nextInt(1, 8);
    BulkheadBuilder builder =
        Bulkhead.builder(limit)
            .queue(blocks ? 0 : 3)
            .maxWait(LIMIT)
            .ticker(simulation.ticker())
            .scheduler(simulation.executor())
            .executor(task -> {
              mayBreak();
              task.run();
            });
    Bulkhead bulkhead =
        (random.nextBoolean() ? builder.targetDelay(Duration.ofMillis(50)) : builder).build();
    invariants.add(() -> {
      check(bulkhead.inFlight() == spy.running(), "a permit is held exactly while its call runs");
      check(bulkhead.inFlight() <= limit && bulkhead.waiting() <= 3, "a bulkhead keeps its limits");
      check(
          bulkhead.waiting() == 0 || bulkhead.inFlight() == limit,
          "no caller waits for a free permit");
      DRAWN.add(bulkhead.waiting() > 0 ? "queue" : "");
    });
    return bulkhead;
  }

  private TimeLimiter timeLimiter(Spy spy) {
    TimeLimiter limiter =
        TimeLimiter.builder(LIMIT)
            .inCallerThread()
            .ticker(simulation.ticker())
            .scheduler(simulation.executor())
            .build();
    invariants.add(() -> {
      spy.pending.values().removeIf(CompletableFuture::isDone);
      check(
          spy.pending.keySet().stream().allMatch(visit -> now() - visit.nanos <= LIMIT.toNanos()),
          "a caller gets a response in time");
      DRAWN.add(limiter.exceeded() > 0 ? "timeout" : "");
    });
    return limiter;
  }

  /** Records what a guard does, and passes its futures on unchanged. */
  private final class Spy implements Guard {
    private final List<Visit> visits = new ArrayList<>();
    private final List<Long> starts = new ArrayList<>();
    private final List<CompletableFuture<?>> unfinished = new ArrayList<>();
    private final Map<Visit, CompletableFuture<?>> pending = new IdentityHashMap<>();
    private Guard guard;

    Stream<CompletableFuture<?>> attempts() {
      return visits.stream().flatMap(visit -> visit.attempts.stream());
    }

    int running() {
      unfinished.removeIf(CompletableFuture::isDone);
      return unfinished.size();
    }

    private Visit visit() {
      Visit visit = new Visit(now(), new ArrayList<>(), new ArrayList<>());
      visits.add(visit);
      return visit;
    }

    /** A guard passes on the outcome of one of its attempts, or one of its own exceptions. */
    private void checkResponse(Visit visit, Throwable failure) {
      boolean isOwn =
          visit.attempts.stream()
              .filter(CompletableFuture::isDone)
              .anyMatch(attempt -> Objects.equals(failureOf(attempt), failure));
      DRAWN.add(isOwn && failure != null ? "own exception" : "");
      check(
          isOwn
              || isImpatient
              || frailty > 0
              || failure instanceof ResilienceException
              || failure instanceof CancellationException,
          "a guard passes on the call's own outcome, but gave " + failure);
    }

    private <T> CompletableFuture<T> watch(Visit visit, long start, CompletableFuture<T> attempt) {
      visit.attempts.add(attempt);
      visit.starts.add(start);
      unfinished.add(attempt);
      starts.add(start);
      return attempt;
    }

    @Override
    public <T, X extends Exception> T call(Call<T, X> call) throws X {
      Visit visit = visit();
      return guard.<T, X>call(() -> {
        CompletableFuture<T> attempt = watch(visit, now(), new CompletableFuture<>());
        try {
          T result = call.call();
          attempt.complete(result);
          return result;
        } catch (Exception e) {
          attempt.completeExceptionally(e);
          throw e;
        }
      });
    }

    @Override
    public <T> CompletableFuture<T> callAsync(Call<? extends CompletionStage<T>, ?> call) {
      Visit visit = visit();
      CompletableFuture<T> future =
          guard.callAsync(() -> watch(visit, now(), Calls.<T>begin(call).toCompletableFuture()));
      pending.put(visit, future);
      future.handle((result, failure) -> {
        finalChecks.add(() -> checkResponse(visit, failure));
        return true;
      });
      return future;
    }
  }

  private enum ServiceFault {
    OUTAGE,
    FULL_POOL,
    SOCKET_TIMEOUT,
    @Weight(5)
    NONE
  }

  private int respond() {
    RuntimeException failure =
        switch (Choices.sample(random, ServiceFault.class)) {
          case OUTAGE -> new OutageException(null);
          case FULL_POOL ->
              new OutageException(new RejectedExecutionException("the service's own pool"));
          case SOCKET_TIMEOUT ->
              new UncheckedIOException(new SocketTimeoutException("an expired session"));
          case NONE -> null;
        };
    if (failure != null) {
      throw random.nextBoolean() ? failure : new CompletionException(failure);
    }
    return 7;
  }

  private CompletableFuture<?> requestBlocking(Guard guard) {
    List<CompletableFuture<Integer>> audits = new ArrayList<>();
    long start = now();
    try {
      guard.run(() -> {
        audits.add(startBackgroundWork());
        Duration latency = Duration.ofMillis(random.nextInt(3) == 0 ? random.nextInt(1_500) : 0);
        if (simulation.runUntil(Thread.currentThread()::isInterrupted, latency)) {
          DRAWN.add("interrupt");
          Thread.interrupted();
          throw new InterruptedException();
        }
        respond();
      });
      if (now() - start < LIMIT.toNanos()) {
        DRAWN.add("background");
        finalChecks.add(
            () -> assertThat(audits).as("background work").allMatch(audit -> audit.join() == 7));
      }
      return completedFuture(7);
    } catch (RuntimeException failure) {
      return failedFuture(failure);
    }
  }

  /** Its second attempt begins after every time limit of the request. */
  private CompletableFuture<Integer> startBackgroundWork() {
    Iterator<CompletableFuture<Integer>> attempts =
        List.<CompletableFuture<Integer>>of(failedFuture(new IOException()), completedFuture(7))
            .iterator();
    return Retry.builder()
        .backoff(Backoff.fixed(LIMIT.multipliedBy(2)))
        .scheduler(simulation.executor())
        .build()
        .callAsync(attempts::next);
  }

  private CompletableFuture<?> requestAsync(Guard guard) {
    boolean isCancellable = random.nextBoolean();
    Deadline deadline =
        isImpatient && random.nextInt(4) == 0
            ? Deadline.after(Duration.ofMillis(random.nextInt(1, 2_000)), simulation.ticker())
            : null;
    List<CompletableFuture<Integer>> works = new ArrayList<>();
    AtomicReference<CompletableFuture<Integer>> response =
        new AtomicReference<>(new CompletableFuture<>());
    Call<CompletionStage<Integer>, RuntimeException> call =
        () -> {
          check(!response.get().isDone(), "no call begins after its caller has left");
          check(deadline == null || Deadline.current() != null, "every attempt sees the deadline");
          works.add(begin());
          return works.get(works.size() - 1);
        };
    Call<CompletionStage<Integer>, RuntimeException> guarded =
        () -> guard.callAsync(isCancellable ? Call.cancellable(call) : call);
    response.set(deadline == null ? Guard.none().callAsync(guarded) : deadline.callAsync(guarded));
    if (isImpatient && random.nextInt(3) == 0) {
      later(
          random.nextInt(1_500),
          () -> DRAWN.add(response.get().cancel(true) ? "cancellation" : ""));
    }
    invariants.add(() ->
        check(
            isCancellable
                ? !response.get().isDone() || works.stream().allMatch(CompletableFuture::isDone)
                : works.stream().noneMatch(CompletableFuture::isCancelled),
            "unwanted work is cancelled if and only if it is cancellable"));
    return response.get();
  }

  private enum ResponseTime {
    @Weight(2)
    IMMEDIATE,
    A_DAY,
    @Weight(7)
    RANDOM
  }

  /** Responds immediately, soon, late or after a day. */
  private CompletableFuture<Integer> begin() {
    ResponseTime choice = Choices.sample(random, ResponseTime.class);
    if (choice == ResponseTime.IMMEDIATE) {
      return completedFuture(respond());
    }
    CompletableFuture<Integer> work = new CompletableFuture<>();
    later(
        choice == ResponseTime.A_DAY ? 86_400_000 : random.nextInt(1_500),
        () -> {
          try {
            work.complete(respond());
          } catch (RuntimeException failure) {
            work.completeExceptionally(failure);
          }
        });
    return work;
  }

  private void later(int millis, Runnable task) {
    simulation.executor().schedule(task, millis, TimeUnit.MILLISECONDS);
  }
}
