package io.ashlar.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimitExceededException;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** What counts against a service, and what does not, whichever guard records it. */
@Tag("jdk")
class OutcomeTest {
  private static final Duration SHORT = Duration.ofMillis(20);

  private static Stream<Arguments> failures() {
    CallRejectedException rejection = new CallRejectedException("door", "full", 0);
    return Stream.of(
        Arguments.of(rejection, Outcome.NONE),
        Arguments.of(new IllegalStateException("not loaded", rejection), Outcome.NONE),
        Arguments.of(new CompletionException(rejection), Outcome.NONE),
        Arguments.of(new CallAbandonedException("left", null), Outcome.NONE),
        Arguments.of(new InterruptedException(), Outcome.NONE),
        Arguments.of(new UncheckedIOException(new ClosedByInterruptException()), Outcome.NONE),
        Arguments.of(new CancellationException(), Outcome.NONE),
        Arguments.of(new RejectedExecutionException("own pool"), Outcome.NONE),
        Arguments.of(new TimeLimitExceededException("stock", SHORT), Outcome.TIMEOUT),
        Arguments.of(new ExecutionException(new TimeoutException()), Outcome.TIMEOUT),
        Arguments.of(new HttpTimeoutException("request timed out"), Outcome.FAILURE),
        Arguments.of(new UncheckedIOException(new SocketTimeoutException()), Outcome.TIMEOUT),
        Arguments.of(new InterruptedIOException("timeout"), Outcome.TIMEOUT),
        Arguments.of(new IOException("connection refused"), Outcome.FAILURE),
        Arguments.of(new AssertionError("broken"), Outcome.FAILURE));
  }

  @ParameterizedTest
  @MethodSource("failures")
  void isDerivedFromTheException(Throwable failure, Outcome outcome) {
    assertThat(Outcome.of(failure)).isEqualTo(outcome);
  }

  /** Some libraries turn an interrupt into an exception of their own. */
  @Test
  void isNoneWhileTheThreadIsInterrupted() {
    Thread.currentThread().interrupt();
    try {
      assertThat(Outcome.of(new IllegalStateException("query failed"))).isEqualTo(Outcome.NONE);
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  @Test
  void classificationTerminatesOnACyclicCauseChain() {
    IOException one = new IOException("one");
    IOException two = new IOException("two", one);
    one.initCause(two);

    assertThat(Outcome.of(two)).isEqualTo(Outcome.FAILURE);
  }

  @Test
  void breakerIgnoresRateLimiterRejectionsRegardlessOfItsPredicate() {
    CircuitBreaker breaker =
        CircuitBreaker.builder().countWindow(10).minimumCalls(1).failureIf(any -> true).build();
    Pipeline pipeline =
        Pipeline.builder()
            .breaker(breaker)
            .rateLimiter(RateLimiter.of(Limit.tokenBucket(Rate.of(1, Duration.ofHours(1)), 1)))
            .build();
    pipeline.call(() -> 1);

    for (int i = 0; i < 40; i++) {
      assertThatThrownBy(() -> pipeline.call(() -> 1)).isInstanceOf(RateLimitedException.class);
      assertThatThrownBy(
              () -> pipeline.callAsync(() -> CompletableFuture.completedFuture(1)).join())
          .hasCauseInstanceOf(RateLimitedException.class);
    }

    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
  }

  @Test
  void breakerIgnoresAFullClientThreadPool() {
    ThreadPoolExecutor none =
        new ThreadPoolExecutor(1, 1, 1, TimeUnit.MINUTES, new SynchronousQueue<>());
    none.shutdown();
    CircuitBreaker breaker = CircuitBreaker.builder().countWindow(20).build();
    Pipeline pipeline =
        Pipeline.builder()
            .breaker(breaker)
            .timeLimiter(TimeLimiter.builder(Duration.ofSeconds(5)).executor(none).build())
            .build();

    for (int i = 0; i < 20; i++) {
      assertThatThrownBy(() -> pipeline.call(() -> 1)).isInstanceOf(CallRejectedException.class);
    }

    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
    assertThat(breaker.stats().failed()).isZero();
  }

  @Test
  void breakerIgnoresInterruptedCallers() {
    CircuitBreaker breaker = CircuitBreaker.builder().countWindow(4).build();
    Guard client = TimeLimiter.of(Duration.ofSeconds(5));

    for (int i = 0; i < 4; i++) {
      Thread.currentThread().interrupt();
      assertThatThrownBy(
              () -> breaker.call(() -> client.call(() -> new CompletableFuture<Integer>().get())))
          .isInstanceOf(CallAbandonedException.class);
      assertThat(Thread.interrupted()).isTrue();
    }

    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
  }

  @Test
  void breakerIgnoresFuturesThatTheCallerCompletes() {
    CircuitBreaker breaker = CircuitBreaker.builder().probes(1).build();
    breaker.transitionTo(CircuitState.HALF_OPEN);
    CompletableFuture<Integer> service = new CompletableFuture<>();

    CompletableFuture<Integer> future =
        breaker.callAsync(() -> service).completeOnTimeout(0, 1, TimeUnit.MILLISECONDS);

    assertThat(future.join()).isZero();
    assertThat(breaker.state()).isEqualTo(CircuitState.HALF_OPEN);
    service.completeExceptionally(new IOException("down"));
    assertThat(breaker.state()).as("the service's own response").isEqualTo(CircuitState.OPEN);
  }

  @Test
  void retryDoesNotWaitForAnOpenCircuit() {
    List<Long> waits = new ArrayList<>();
    CircuitBreaker breaker = CircuitBreaker.ofDefaults("stock");
    breaker.transitionTo(CircuitState.OPEN);
    Retry retry =
        Retry.builder()
            .retryIf(any -> true)
            .onRetry(event -> waits.add(event.delay().toNanos()))
            .build();
    Pipeline pipeline = Pipeline.builder().retry(retry).breaker(breaker).build();

    assertThatThrownBy(() -> pipeline.call(() -> 1)).isInstanceOf(CallRejectedException.class);

    assertThat(waits).isEmpty();
  }

  @Test
  void timeoutsOfBlockingAndAsynchronousCallsOpenACircuit() {
    CircuitBreaker breaker = CircuitBreaker.builder().countWindow(4).minimumCalls(4).build();
    Guard blocking = breaker.around(TimeLimiter.builder(SHORT).inCallerThread().build());
    Guard other = breaker.around(TimeLimiter.of(SHORT));

    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> blocking.call(() -> new CompletableFuture<Integer>().get()))
          .isInstanceOf(TimeLimitExceededException.class);
      assertThatThrownBy(
              () -> other.callAsync(Call.cancellable(CompletableFuture<Integer>::new)).join())
          .hasCauseInstanceOf(TimeLimitExceededException.class);
    }

    Awaitility.await()
        .atMost(Duration.ofSeconds(20))
        .until(() -> breaker.state() == CircuitState.OPEN);
  }

  @Test
  void namesTheBudgetThatEndsARetry() {
    AtomicInteger attempts = new AtomicInteger();
    Retry retry = Retry.builder().maxAttempts(200).backoff(Backoff.none()).build();
    Bulkhead any = Bulkhead.builder(1).build();

    int made =
        Pipeline.builder()
            .retry(retry)
            .bulkhead(any)
            .build()
            .call(() -> {
              if (attempts.incrementAndGet() < 150) {
                throw new IllegalStateException("connection refused");
              }
              return attempts.get();
            });

    assertThat(made).isEqualTo(150);
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 200; i++) {
                retry.call(() -> {
                  throw new IllegalStateException("connection refused");
                });
              }
            })
        .satisfies(failure ->
            assertThat(failure.getSuppressed())
                .anySatisfy(reason -> assertThat(reason).hasMessageContaining("budget")));
  }
}
