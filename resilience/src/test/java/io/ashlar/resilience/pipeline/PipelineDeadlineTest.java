package io.ashlar.resilience.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimitExceededException;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.ashlar.resilience.timeout.TimeLimiterBuilder;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a breaker around a pipeline learns from the pipeline's deadline, in virtual time. */
class PipelineDeadlineTest {
  private static final Duration DEADLINE = Duration.ofSeconds(1);
  private static final Duration HEALTHY = Duration.ofMillis(300);
  private static final Duration HANGING = Duration.ofDays(1);

  enum Queue {
    BULKHEAD,
    RATE_LIMITER
  }

  private final Simulation simulation = Simulation.of(1);
  private final CircuitBreaker breaker =
      CircuitBreaker.builder().ticker(simulation.ticker()).build();
  private final PipelineBuilder parts =
      Pipeline.builder().deadline(DEADLINE).ticker(simulation.ticker());

  @Test
  void hangingServiceOpensTheCircuitIfTheDeadlineEndsTheLastAttempt() {
    parts.retry(Retry.builder().backoff(Backoff.none()).scheduler(simulation.executor()).build());
    Guard guard =
        breaker.around(parts.timeLimiter(limiter(Duration.ofMillis(600)).build()).build());

    for (int call = 0; call < 10; call++) {
      assertThat(failureOf(guard.callAsync(CompletableFuture::new)))
          .isInstanceOf(TimeLimitExceededException.class);
    }

    assertThat(breaker.state()).isEqualTo(CircuitState.OPEN);
  }

  @Seeds(50)
  @Tag("generated")
  void overloadedQueueNeverCountsAgainstAHealthyService(SeededRandom random) {
    addQueue(Choices.sample(random, Queue.class));
    if (random.nextBoolean()) {
      parts.timeLimiter(limiter(Duration.ofMillis(random.nextInt(501, 2_000))).build());
    }
    Guard guard = breaker.around(parts.build());
    List<CompletableFuture<Integer>> calls = new ArrayList<>();

    for (int call = 0; call < 200; call++) {
      calls.add(guard.callAsync(() -> send(Duration.ofMillis(random.nextInt(100, 500)))));
      simulation.runFor(Duration.ofMillis(random.nextInt(100)));
    }

    assertThat(calls).map(this::failureOf).anyMatch(CallAbandonedException.class::isInstance);
    assertThat(breaker.stats().failed()).isZero();
    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
  }

  @ParameterizedTest
  @CsvSource({
    "BULKHEAD, 500, TimeLimitExceededException",
    "BULKHEAD, 501, CallAbandonedException",
    "RATE_LIMITER, 500, TimeLimitExceededException",
    "RATE_LIMITER, 501, CallAbandonedException"
  })
  void hangingCallCountsUnlessItWaitedForMostOfTheDeadline(
      Queue queue, int waitMillis, String expected) {
    addQueue(queue);
    Pipeline pipeline = parts.build();
    pipeline.callAsync(() -> send(HANGING));
    simulation.runFor(DEADLINE.minusMillis(waitMillis));

    Throwable failure = failureOf(pipeline.callAsync(() -> send(HANGING)));

    assertThat(failure.getClass().getSimpleName()).isEqualTo(expected);
    assertThat(failure).hasNoCause().hasMessageContaining("no response");
  }

  @Test
  void waitForAWorkerCountsForAllEnclosingPipelines() {
    Executor busy =
        task -> {
          simulation.runFor(Duration.ofMillis(900));
          task.run();
        };
    Pipeline inner =
        Pipeline.builder()
            .deadline(HANGING)
            .timeLimiter(limiter(HANGING).executor(busy).build())
            .build();

    assertThatThrownBy(() ->
            parts
                .build()
                .around(inner)
                .run(() -> {
                  throw new CompletionException(failureOf(send(HEALTHY)));
                }))
        .isInstanceOf(CallAbandonedException.class)
        .hasMessageContaining("most of its deadline");
  }

  @ParameterizedTest
  @CsvSource({"1800, CallAbandonedException", "2000, DeadlineExceededException"})
  void anotherServiceThatUsesUpTheRequestsDeadlineOpensNoCircuit(
      int elsewhereMillis, String expected) {
    Guard guard = breaker.around(parts.build());

    for (int call = 0; call < 20; call++) {
      Deadline request = Deadline.after(Duration.ofSeconds(2), simulation.ticker());
      simulation.runFor(Duration.ofMillis(elsewhereMillis));
      Throwable failure = failureOf(request.callAsync(() -> guard.callAsync(() -> send(HEALTHY))));
      assertThat(failure.getClass().getSimpleName()).isEqualTo(expected);
    }

    assertThat(breaker.stats().calls()).isZero();
  }

  @Test
  void lateResultAndLateRejectionPass() {
    Pipeline pipeline = parts.build();

    assertThat(pipeline.call(() -> afterTheDeadline(() -> 7))).isEqualTo(7);
    assertThatThrownBy(() -> pipeline.call(() -> afterTheDeadline(() -> pipeline.call(() -> 7))))
        .isInstanceOf(DeadlineExceededException.class);
  }

  @Test
  void interruptAfterTheDeadlineIsStillAnAbandonedCall() {
    Throwable failure =
        catchThrowable(() ->
            parts
                .build()
                .call(() ->
                    afterTheDeadline(() -> {
                      throw new InterruptedException();
                    })));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(failure).isInstanceOf(CallAbandonedException.class);
  }

  @Test
  void cancellationAfterTheDeadlineStillDoesNotCount() {
    CompletableFuture<Integer> call =
        breaker
            .around(parts.build())
            .callAsync(Call.cancellable(() -> new CompletableFuture<Integer>()));

    afterTheDeadline(() -> call.cancel(true));

    assertThat(breaker.stats().ignored()).isEqualTo(1);
  }

  private <T, X extends Exception> T afterTheDeadline(Call<T, X> call) throws X {
    simulation.runFor(DEADLINE);
    return Guard.none().call(call);
  }

  private void addQueue(Queue queue) {
    switch (queue) {
      case BULKHEAD ->
          parts.bulkhead(
              Bulkhead.builder(1)
                  .queue(100)
                  .maxWait(HANGING)
                  .ticker(simulation.ticker())
                  .scheduler(simulation.executor())
                  .executor(Runnable::run)
                  .build());
      case RATE_LIMITER ->
          parts.rateLimiter(
              RateLimiter.builder(Limit.tokenBucket(Rate.perSecond(1), 1))
                  .maxWait(HANGING)
                  .ticker(simulation.ticker())
                  .scheduler(simulation.executor())
                  .build());
    }
  }

  private TimeLimiterBuilder limiter(Duration limit) {
    return TimeLimiter.builder(limit).ticker(simulation.ticker()).scheduler(simulation.executor());
  }

  /** Acts as an rpc client does, which reports a timeout at the deadline that it has inherited. */
  private CompletableFuture<Integer> send(Duration latency) {
    CompletableFuture<Integer> response = new CompletableFuture<>();
    Throwable timeout = new TimeoutException("no response").initCause(new CancellationException());
    simulation
        .executor()
        .schedule(() -> response.complete(7), latency.toNanos(), TimeUnit.NANOSECONDS);
    simulation
        .executor()
        .schedule(
            () -> response.completeExceptionally(timeout),
            Deadline.current().leftNanos(),
            TimeUnit.NANOSECONDS);
    return response;
  }

  private Throwable failureOf(CompletableFuture<?> call) {
    assertThat(simulation.runUntil(call::isDone, Duration.ofMinutes(1))).isTrue();
    return call.handle((result, failure) -> failure).join();
  }
}
