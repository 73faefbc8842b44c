package io.ashlar.resilience.generated;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.Criticality;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.pipeline.Fallback;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.pipeline.PipelineBuilder;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Hedge;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.retry.RetryBudget;
import io.ashlar.resilience.retry.RetryBuilder;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import io.ashlar.testkit.simulation.Simulation;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

/**
 * Pipelines with random parts and scripted services in virtual time. Unlike {@link FaultPlanTest},
 * these tests know the exact outcome: which attempts are made and when, what is counted, and what
 * the caller gets.
 */
@Tag("generated")
class PipelineModelTest {
  private static final Duration LIMIT = Duration.ofSeconds(1);

  private static final Set<String> DRAWN = ConcurrentHashMap.newKeySet();
  private static final AtomicInteger SCRIPTS = new AtomicInteger();

  private final Simulation simulation = Simulation.of(1);
  private final CircuitBreaker breaker =
      CircuitBreaker.builder().countWindow(1_000).ticker(simulation.ticker()).build();

  @AfterAll
  static void drewEverySituation() {
    if (SCRIPTS.get() >= 100) {
      assertThat(DRAWN)
          .contains("blocking", "asynchronous", "empty budget", "last attempt", "retried success")
          .contains("CallRejectedException", "CancellationException", "InterruptedException");
    }
  }

  PipelineModelTest() {
    breaker.transitionTo(CircuitState.METRICS_ONLY);
  }

  private enum Ending {
    REJECTION,
    CANCELLATION,
    INTERRUPT,
    @Weight(3)
    SUCCESS,
    UNCHECKED_EXCEPTION,
    @Weight(3)
    CHECKED_EXCEPTION
  }

  /** Returns a failure of the service, or one that says nothing about it. Null is a success. */
  private static Exception anyOutcome(SeededRandom random) {
    return switch (Choices.sample(random, Ending.class)) {
      case REJECTION -> new CallRejectedException("inner", "rejected", 0);
      case CANCELLATION -> new CancellationException();
      case INTERRUPT -> new InterruptedException();
      case SUCCESS -> null;
      case UNCHECKED_EXCEPTION -> new IllegalStateException("unchecked");
      case CHECKED_EXCEPTION -> new IOException("checked");
    };
  }

  private static boolean isFailure(Exception outcome) {
    return outcome instanceof IOException
        || outcome != null && outcome.getClass() == IllegalStateException.class;
  }

  @Seeds(200)
  void retriesCountsAndFallsBackAsTheScriptSays(SeededRandom random) {
    boolean blocks = random.nextBoolean();
    SCRIPTS.incrementAndGet();
    DRAWN.add(blocks ? "blocking" : "asynchronous");
    int most = random.nextInt(1, 5);
    int capacity = random.nextInt(1, 6);
    long backoff = blocks ? 0 : random.nextInt(300);
    long hint = blocks ? 0 : random.nextInt(300);
    RetryBuilder retry =
        Retry.builder()
            .maxAttempts(most)
            .retryIf(failure -> true)
            .backoff(Backoff.fixed(Duration.ofMillis(backoff)))
            .retryAfter(failure -> Duration.ofMillis(hint))
            .budget(
                RetryBudget.builder()
                    .capacity(capacity)
                    .perSuccess(0.5)
                    .oneFreeEvery(Duration.ZERO)
                    .build())
            .ticker(simulation.ticker())
            .scheduler(simulation.executor());
    Bulkhead bulkhead = Bulkhead.builder(1).build();
    PipelineBuilder parts = Pipeline.builder().retry(retry.build()).breaker(breaker);
    if (random.nextBoolean()) {
      parts.bulkhead(bulkhead);
    }
    if (random.nextBoolean()) {
      parts.timeLimiter(timeLimiter(LIMIT));
    }
    if (random.nextBoolean()) {
      parts.rateLimiter(RateLimiter.builder(Limit.tokenBucket(Rate.perSecond(1), 1_000)).build());
    }
    if (random.nextBoolean()) {
      parts.deadline(Duration.ofHours(1)).ticker(simulation.ticker());
    }
    Pipeline pipeline = parts.build();
    double balance = capacity;
    int failed = 0;
    int succeeded = 0;

    for (int request = 0; request < 20; request++) {
      List<Exception> script = new ArrayList<>();
      while (true) {
        Exception outcome = anyOutcome(random);
        script.add(outcome);
        failed += isFailure(outcome) ? 1 : 0;
        succeeded += outcome == null ? 1 : 0;
        balance = Math.min(capacity, balance + (outcome == null ? 0.5 : 0));
        if (!isFailure(outcome) || script.size() == most || balance < 1) {
          break;
        }
        balance--;
      }
      List<Long> starts = new ArrayList<>();
      long begin = simulation.elapsed().toMillis();
      Call<Integer, Exception> service =
          () -> {
            starts.add(simulation.elapsed().toMillis() - begin);
            Exception outcome = script.get(starts.size() - 1);
            if (outcome != null) {
              throw outcome;
            }
            return 7;
          };

      Throwable thrown =
          blocks ? catchThrowable(() -> pipeline.call(service)) : callAsync(pipeline, service);

      Exception last = script.get(script.size() - 1);
      if (isFailure(last)) {
        DRAWN.add(script.size() == most ? "last attempt" : "empty budget");
      } else if (script.size() > 1) {
        DRAWN.add(last == null ? "retried success" : last.getClass().getSimpleName());
      }
      boolean hasFlag = Thread.interrupted();
      if (last instanceof InterruptedException) {
        assertThat(thrown).isInstanceOf(CallAbandonedException.class);
        assertThat(hasFlag || !blocks).as("the interrupt flag stays set").isTrue();
      } else {
        boolean hidesAnAttempt = last instanceof CallRejectedException && script.size() > 1;
        assertThat(thrown).isSameAs(hidesAnAttempt ? script.get(script.size() - 2) : last);
      }
      assertThat(starts)
          .isEqualTo(
              IntStream.range(0, script.size())
                  .mapToObj(i -> i * Math.max(backoff, hint))
                  .toList());
      assertThat(breaker.stats().failed()).isEqualTo(failed);
      assertThat(breaker.stats().calls()).isEqualTo(failed + succeeded);
      assertThat(bulkhead.inFlight()).isZero();
      if (isFailure(last)) {
        checkFallback(last, blocks, random.nextBoolean());
      }
    }
  }

  /** Each run tries every kind of backoff against a service that always fails. */
  @Seeds(50)
  void waitsFollowTheBackoffAndEndWithinMaxElapsed(SeededRandom random) {
    Duration first = Duration.ofMillis(random.nextInt(1, 50));
    Duration most = first.multipliedBy(random.nextInt(1, 8));
    Duration maxElapsed = Duration.ofMillis(random.nextInt(1, 2_000));
    List<Backoff> backoffs =
        List.of(
            Backoff.exponential(first, most),
            Backoff.equalJitter(first, most),
            Backoff.fullJitter(first, most),
            Backoff.decorrelatedJitter(first, most));
    for (int kind = 0; kind < backoffs.size(); kind++) {
      Retry retry =
          Retry.builder()
              .maxAttempts(10)
              .withoutBudget()
              .backoff(backoffs.get(kind))
              .maxElapsed(maxElapsed)
              .random(random)
              .ticker(simulation.ticker())
              .scheduler(simulation.executor())
              .build();
      Duration begin = simulation.elapsed();
      List<Duration> starts = new ArrayList<>();

      Throwable thrown =
          callAsync(
              retry,
              () -> {
                starts.add(simulation.elapsed().minus(begin));
                throw new IOException("refused");
              });

      Duration lastStart = starts.get(starts.size() - 1);
      assertThat(thrown).hasMessage("refused");
      assertThat(lastStart).isLessThanOrEqualTo(maxElapsed);
      assertThat(starts.size() == 10 || lastStart.plus(most).compareTo(maxElapsed) >= 0).isTrue();
      for (int i = 1; i < starts.size(); i++) {
        Duration ceiling = Collections.min(List.of(first.multipliedBy(1L << (i - 1)), most));
        Duration floor = List.of(ceiling, ceiling.dividedBy(2), Duration.ZERO, first).get(kind);
        assertThat(starts.get(i).minus(starts.get(i - 1)))
            .isBetween(floor, kind == 3 ? most : ceiling);
      }
    }
  }

  @Seeds(20)
  void hedgeRepeatsOnlyCallsThatAreSlowerThanTheQuantile(SeededRandom random) {
    double share = random.nextDouble(0.5, 0.9);
    int usualMillis = random.nextInt(10, 100);
    Hedge hedge =
        Hedge.builder(simulation.executor())
            .afterQuantile(share, 20)
            .ticker(simulation.ticker())
            .build();

    for (int call = 0; call < 100; call++) {
      boolean isSlow = call > 40 && call % 20 == 10;
      AtomicInteger attempts = new AtomicInteger();
      CompletableFuture<Integer> response =
          hedge.callAsync(() ->
              respondAfter(
                  Duration.ofMillis(
                      attempts.incrementAndGet() == 1 && isSlow ? 100_000 : usualMillis)));
      simulation.runFor(Duration.ofMillis(3L * usualMillis));

      assertThat(response).isCompletedWithValue(7);
      assertThat(attempts).as("attempts of call %d", call).hasValue(isSlow ? 2 : 1);
    }
  }

  private Throwable callAsync(Guard guard, Call<Integer, Exception> service) {
    CompletableFuture<Integer> response = guard.callAsync(() -> completedFuture(service.call()));
    Thread.interrupted();
    simulation.runFor(Duration.ofSeconds(5));
    assertThat(response).isDone();
    return response.handle((result, failure) -> failure).join();
  }

  private static void checkFallback(Exception failure, boolean blocks, boolean translates) {
    RuntimeException translated = new IllegalStateException("translated");
    Fallback<Integer> fallback =
        Fallback.<Integer>builder()
            .to(IOException.class::isInstance, any -> 0)
            .to(
                any -> translates,
                any -> {
                  throw translated;
                })
            .build();
    CompletableFuture<Integer> response;
    try {
      response =
          blocks
              ? completedFuture(
                  fallback.call(() -> {
                    throw failure;
                  }))
              : fallback.callAsync(() -> failedFuture(new CompletionException(failure)));
    } catch (Exception thrown) {
      response = failedFuture(thrown);
    }
    assertThat(response.<Object>handle((result, thrown) -> thrown == null ? result : thrown).join())
        .isEqualTo(failure instanceof IOException ? 0 : translates ? translated : failure);
  }

  /** A request spends a random part of its time elsewhere, and then calls a healthy service. */
  @Seeds(200)
  void requestsLimitNeverCountsAgainstAService(SeededRandom random) {
    PipelineBuilder parts = Pipeline.builder().breaker(breaker);
    if (random.nextBoolean()) {
      parts.timeLimiter(timeLimiter(LIMIT.multipliedBy(3)));
    }
    Pipeline service = parts.build();
    Duration elsewhere = Duration.ofMillis(random.nextInt(1_200));
    Duration latency = Duration.ofMillis(random.nextInt(1_000, 1_500));
    boolean blocks = random.nextBoolean();
    Exception onInterrupt =
        List.of(
                new InterruptedException(),
                new ClosedByInterruptException(),
                new SocketTimeoutException(),
                new IOException("closed"))
            .get(random.nextInt(4));
    TimeLimiter request = timeLimiter(LIMIT);

    catchThrowable(() ->
        request.run(() -> {
          simulation.runFor(elsewhere);
          if (blocks) {
            service.run(() -> {
              simulation.runFor(latency);
              throw onInterrupt;
            });
          } else {
            service.callAsync(() -> respondAfter(latency));
            simulation.runFor(LIMIT);
          }
        }));
    simulation.runFor(Duration.ofSeconds(5));

    assertThat(request.exceeded()).isEqualTo(1);
    assertThat(breaker.stats().failed()).isZero();
    assertThat(Thread.interrupted()).isFalse();
  }

  /** The service's own limit counts, unless the call only waited for a permit. */
  @Seeds(100)
  void ownLimitCountsOnlyAgainstCallsThatWereMade(SeededRandom random) {
    int limit = random.nextInt(1, 4);
    int calls = random.nextInt(1, 8);
    boolean hasMaxWait = random.nextBoolean();
    Bulkhead bulkhead =
        hasMaxWait
            ? queueing(limit)
            : Bulkhead.builder(limit)
                .queue(calls)
                .ticker(simulation.ticker())
                .scheduler(simulation.executor())
                .executor(Runnable::run)
                .build();
    boolean isPipeline = random.nextBoolean();
    Guard guard =
        isPipeline
            ? Pipeline.builder()
                .breaker(breaker)
                .bulkhead(bulkhead)
                .timeLimiter(timeLimiter(LIMIT))
                .build()
            : breaker.around(timeLimiter(LIMIT)).around(bulkhead);
    List<CompletableFuture<Integer>> works = new ArrayList<>();
    for (int i = 0; i < calls; i++) {
      guard.callAsync(() -> {
        works.add(new CompletableFuture<>());
        return works.get(works.size() - 1);
      });
    }

    simulation.runFor(Duration.ofSeconds(5));

    assertThat(breaker.stats().failed()).isEqualTo(Math.min(limit, calls));
    assertThat(bulkhead.inFlight()).isEqualTo(Math.min(limit, calls));
    assertThat(works).noneMatch(CompletableFuture::isDone);
    for (int i = 0; i < works.size(); i++) {
      works.get(i).complete(7);
    }
    // A pipeline's time limit does not shorten an explicit maxWait.
    assertThat(works).hasSize(isPipeline && hasMaxWait ? calls : Math.min(limit, calls));
    assertThat(bulkhead.inFlight()).isZero();
  }

  /**
   * Its retry, or its turn in a queue, comes after the limit of the request that has started it.
   */
  @Seeds(100)
  void backgroundWorkGoesOnOnlyIfItsRequestReturnsInTime(SeededRandom random) {
    boolean isInTime = random.nextBoolean();
    boolean blocks = random.nextBoolean();
    Duration latency = Duration.ofMillis(isInTime ? random.nextInt(2) * 900 : 1_100);
    Guard request =
        blocks && random.nextBoolean()
            ? Pipeline.builder().deadline(LIMIT).ticker(simulation.ticker()).build()
            : timeLimiter(LIMIT);
    Iterator<CompletableFuture<Integer>> attempts =
        List.<CompletableFuture<Integer>>of(failedFuture(new IOException()), completedFuture(7))
            .iterator();
    boolean queues = random.nextBoolean();
    Guard audit =
        queues
            ? queueing(1)
            : Retry.builder()
                .backoff(Backoff.fixed(Duration.ofMillis(1_050)))
                .scheduler(simulation.executor())
                .build();
    if (queues) {
      audit.callAsync(
          () -> respondAfter(Duration.ofMillis(1_050)).thenCompose(any -> attempts.next()));
    }

    if (blocks) {
      catchThrowable(() ->
          request.run(() -> {
            audit.callAsync(attempts::next);
            simulation.runFor(latency);
          }));
    } else {
      request.callAsync(() -> {
        audit.callAsync(attempts::next);
        return latency.isZero() ? completedFuture(7) : respondAfter(latency);
      });
    }
    simulation.runFor(Duration.ofSeconds(5));

    assertThat(attempts.hasNext()).isEqualTo(!isInTime);
  }

  @Seeds(100)
  void waitingCallsBeginInOrder(SeededRandom random) {
    Bulkhead bulkhead = queueing(1);
    RateLimiter limiter =
        RateLimiter.builder(
                random.nextBoolean()
                    ? Limit.slidingLog(Rate.perSecond(1))
                    : Limit.tokenBucket(Rate.perSecond(1), 1))
            .maxWait(Duration.ofHours(1))
            .ticker(simulation.ticker())
            .scheduler(simulation.executor())
            .build();
    boolean limitsRate = random.nextBoolean();
    List<Criticality> classes = new ArrayList<>();
    List<Integer> expected = new ArrayList<>();
    List<Integer> begun = new ArrayList<>();
    List<CompletableFuture<Integer>> responses = new ArrayList<>();
    responses.add((limitsRate ? limiter : bulkhead).callAsync(() -> respondAfter(LIMIT)));
    for (int i = 0; i < 8; i++) {
      int number = i;
      classes.add(limitsRate ? Criticality.NORMAL : Criticality.values()[random.nextInt(3)]);
      CompletableFuture<Integer> response =
          (limitsRate ? limiter : bulkhead.forCriticality(classes.get(i)))
              .callAsync(() -> {
                begun.add(number);
                assertThat(simulation.elapsed())
                    .isEqualTo(LIMIT.multipliedBy(limitsRate ? number + 1 : begun.size()));
                return respondAfter(LIMIT);
              });
      if (random.nextInt(4) == 0) {
        response.cancel(true);
      } else {
        expected.add(number);
        responses.add(response);
      }
    }

    simulation.runFor(Duration.ofMinutes(1));

    expected.sort(Comparator.comparing(classes::get, Comparator.reverseOrder()));
    assertThat(begun).isEqualTo(expected);
    assertThat(responses).allSatisfy(response -> assertThat(response).isCompletedWithValue(7));
  }

  private Bulkhead queueing(int limit) {
    return Bulkhead.builder(limit)
        .queue(10)
        .maxWait(Duration.ofHours(1))
        .ticker(simulation.ticker())
        .scheduler(simulation.executor())
        .executor(Runnable::run)
        .build();
  }

  private TimeLimiter timeLimiter(Duration limit) {
    return TimeLimiter.builder(limit)
        .inCallerThread()
        .ticker(simulation.ticker())
        .scheduler(simulation.executor())
        .build();
  }

  private CompletableFuture<Integer> respondAfter(Duration latency) {
    CompletableFuture<Integer> response = new CompletableFuture<>();
    simulation
        .executor()
        .schedule(() -> response.complete(7), latency.toNanos(), TimeUnit.NANOSECONDS);
    return response;
  }
}
