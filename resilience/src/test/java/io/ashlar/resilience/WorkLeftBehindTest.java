package io.ashlar.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.BulkheadFullException;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.MDC;

/** Tests what happens to permits and results when work continues after its caller has given up. */
@Tag("jdk")
class WorkLeftBehindTest {
  private static final Duration SHORT = Duration.ofMillis(10);

  /** The ways in which a client may return its stage. */
  private static Stream<UnaryOperator<CompletionStage<Integer>>> stages() {
    return Stream.of(
        stage -> stage,
        stage -> stage.thenApply(number -> number + 1),
        stage -> stage.toCompletableFuture().minimalCompletionStage(),
        stage -> stage.toCompletableFuture().copy());
  }

  /** Fails if the time limiter cancels what the bulkhead watches. */
  @ParameterizedTest
  @MethodSource("stages")
  void holdsThePermitsOfAsynchronousCallsThatTimedOut(
      UnaryOperator<CompletionStage<Integer>> client) {
    Bulkhead bulkhead = Bulkhead.builder(2).build();
    Pipeline pipeline =
        Pipeline.builder().timeLimiter(TimeLimiter.of(SHORT)).bulkhead(bulkhead).build();
    Queue<CompletableFuture<Integer>> works = new ConcurrentLinkedQueue<>();

    for (int i = 0; i < 20; i++) {
      CompletableFuture<Integer> future =
          pipeline.callAsync(() -> {
            CompletableFuture<Integer> work = new CompletableFuture<>();
            works.add(work);
            return client.apply(work);
          });
      assertThatThrownBy(future::join).hasCauseInstanceOf(ResilienceException.class);
    }

    assertThat(works).hasSize(2);
    assertThat(bulkhead.inFlight()).isEqualTo(2);
    works.forEach(work -> work.complete(1));
    assertThat(bulkhead.inFlight()).isZero();
  }

  /** A further situation: the guards are nested by hand. */
  @Test
  void holdsThePermitsOfBlockingCallsThatOutlastTheirTimeLimit() {
    Bulkhead bulkhead = Bulkhead.builder(2).build();
    Guard guard =
        Retry.builder()
            .maxAttempts(2)
            .backoff(Backoff.none())
            .build()
            .around(TimeLimiter.of(SHORT))
            .around(bulkhead);
    CompletableFuture<Integer> end = new CompletableFuture<>();
    AtomicInteger begun = new AtomicInteger();

    for (int i = 0; i < 10; i++) {
      assertThatThrownBy(() ->
              guard.call(() -> {
                begun.incrementAndGet();
                while (!end.isDone()) {
                  Thread.onSpinWait(); // ignores interrupts
                }
                return 1;
              }))
          .isInstanceOf(ResilienceException.class);
    }

    assertThat(begun.get()).as("two calls with two attempts each").isBetween(1, 4);
    assertThatThrownBy(() -> guard.call(() -> 1)).isInstanceOf(BulkheadFullException.class);
    end.complete(1);
    Awaitility.await().atMost(Duration.ofSeconds(20)).until(() -> bulkhead.inFlight() == 0);
  }

  /** Fails if one caller's time limit cancels the future that another one waits for. */
  @Test
  void doesNotCancelASharedFuture() {
    CompletableFuture<String> page = new CompletableFuture<>();
    CompletableFuture<String> patient = TimeLimiter.of(Duration.ofMinutes(1)).callAsync(() -> page);
    CompletableFuture<String> hurried = TimeLimiter.of(SHORT).callAsync(() -> page);
    assertThatThrownBy(hurried::join).hasCauseInstanceOf(ResilienceException.class);

    page.complete("page");

    assertThat(patient.join()).isEqualTo("page");
  }

  @Test
  void givesRejectedResultsOfARetryToTheListener() throws Exception {
    List<Object> closed = new ArrayList<>();
    AtomicInteger attempts = new AtomicInteger();
    Retry retry =
        Retry.builder()
            .backoff(Backoff.none())
            .retryIfResult(status -> Integer.valueOf(503).equals(status))
            .onRetry(event -> closed.add(event.result()))
            .build();

    int status = retry.call(() -> attempts.incrementAndGet() < 3 ? 503 : 200);
    attempts.set(0);
    int later =
        retry
            .callAsync(
                () -> CompletableFuture.completedFuture(attempts.incrementAndGet() < 2 ? 503 : 200))
            .get();

    assertThat(status).isEqualTo(200);
    assertThat(later).isEqualTo(200);
    assertThat(closed).containsExactly(503, 503, 503);
  }

  /** Fails if the lease of a probe does not follow the latency of the service. */
  @Test
  void closesTheCircuitOfAServiceWithLongCalls() {
    VirtualTime time = new VirtualTime();
    CircuitBreaker breaker = CircuitBreaker.builder().ticker(time).build();
    breaker.transitionTo(CircuitState.OPEN);
    record Running(long permit, long start, long end) {}
    Queue<Running> running = new ArrayDeque<>();

    for (int second = 0; second < 3_600 && breaker.state() != CircuitState.CLOSED; second++) {
      time.advance(Duration.ofSeconds(1));
      while (!running.isEmpty() && running.element().end - time.now() <= 0) {
        Running call = running.remove();
        breaker.release(call.permit, call.start, Outcome.SUCCESS);
      }
      long permit = breaker.tryAcquire();
      if (permit != 0) {
        running.add(new Running(permit, time.now(), time.now() + Duration.ofSeconds(45).toNanos()));
      }
    }

    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
  }

  /** A further situation: a call that has waited in a queue is started by another caller. */
  @Test
  void startsQueuedCallsInTheContextOfTheirOwnCallers() {
    Bulkhead bulkhead = Bulkhead.builder(1).queue(2).build();
    CompletableFuture<String> first = new CompletableFuture<>();
    CompletableFuture<String> running = bulkhead.callAsync(() -> first);
    List<CompletableFuture<String>> queued = new ArrayList<>();
    for (String user : List.of("Alice", "Bob")) {
      MDC.put("user", user);
      queued.add(bulkhead.callAsync(() -> CompletableFuture.completedFuture(MDC.get("user"))));
    }
    MDC.clear();

    first.complete("done");

    assertThat(running).isCompletedWithValue("done");
    assertThat(queued.stream().map(CompletableFuture::join)).containsExactly("Alice", "Bob");
    assertThat(MDC.get("user")).isNull();
  }

  @Test
  void inheritsNoContextOfAnotherCaller() {
    InheritableThreadLocal<String> user = new InheritableThreadLocal<>();
    Guard guard = TimeLimiter.of(Duration.ofMinutes(1));

    for (int i = 0; i < 3; i++) {
      String name = "user " + i;
      String seen =
          Background.run(
                  () -> {
                    user.set(name);
                    return String.valueOf(guard.<String, RuntimeException>call(user::get));
                  })
              .result();
      assertThat(seen).isEqualTo("null");
    }
  }

  /** The client is guarded itself, and its response is lost. */
  @Test
  void cancellableCallStopsTheGuardsOfItsClient() {
    Bulkhead bulkhead = Bulkhead.builder(1).build();
    CompletableFuture<String> lost = new CompletableFuture<>();
    Guard client = Retry.ofDefaults("client");
    CompletableFuture<String> future =
        bulkhead.callAsync(Call.cancellable(() -> client.callAsync(Call.cancellable(() -> lost))));

    future.cancel(true);

    assertThat(lost).isCancelled();
    assertThat(bulkhead.inFlight()).isZero();
  }
}
