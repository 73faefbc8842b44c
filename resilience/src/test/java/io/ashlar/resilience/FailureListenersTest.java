package io.ashlar.resilience;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitBreakerBuilder;
import io.ashlar.resilience.breaker.CircuitFailure;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.GiveUpEvent;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.retry.RetryBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The central listeners of a retry and a circuit breaker hear of each failure exactly once. */
@Timeout(60)
class FailureListenersTest {
  private static final IOException DOWN = new IOException("down");
  private static final IllegalStateException FATAL = new IllegalStateException("fatal");

  enum Style {
    BLOCKING,
    ASYNC;

    /** Makes a call whose attempts return or throw the responses, and returns its outcome. */
    Object call(Guard guard, Object... responses) {
      Iterator<Object> next = List.of(responses).iterator();
      Call<Object, Exception> attempt =
          () -> {
            Object response = next.next();
            if (response instanceof Exception failure) {
              throw failure;
            }
            return response;
          };
      if (this == ASYNC) {
        return guard
            .callAsync(() -> completedFuture(attempt.call()))
            .exceptionally(failure -> failure)
            .join();
      }
      try {
        return guard.call(attempt);
      } catch (Exception failure) {
        return failure;
      }
    }
  }

  private final List<ResilienceEvent> events = new CopyOnWriteArrayList<>();

  private RetryBuilder retry() {
    return Retry.builder()
        .backoff(Backoff.none())
        .retryIf(IOException.class::isInstance)
        .retryIfResult("busy"::equals)
        .onGiveUp(events::add);
  }

  private CircuitBreakerBuilder breaker() {
    return CircuitBreaker.builder()
        .ignoreIf(FATAL::equals)
        .failureIfResult("busy"::equals)
        .onFailure(events::add);
  }

  @ParameterizedTest
  @EnumSource
  void retryReportsOnlyTheCallsThatItGivesUp(Style style) {
    Retry retry = retry().build();

    style.call(retry, "ok");
    style.call(retry, DOWN, "busy", "ok");
    style.call(retry, DOWN, DOWN, DOWN);
    style.call(retry, DOWN, DOWN, "busy");
    style.call(retry, FATAL);
    style.call(retry, DOWN, FATAL);

    assertThat(events)
        .containsExactly(
            new GiveUpEvent("retry", 3, null, DOWN),
            new GiveUpEvent("retry", 3, "busy", null),
            new GiveUpEvent("retry", 1, null, FATAL),
            new GiveUpEvent("retry", 2, null, FATAL));
  }

  @Test
  void retryReportsACallerThatLeavesDuringTheBackoff() {
    Retry retry = retry().backoff(Backoff.fixed(Duration.ofHours(1))).build();

    retry.callAsync(() -> CompletableFuture.failedFuture(DOWN)).cancel(true);

    assertThat(events)
        .singleElement()
        .isInstanceOfSatisfying(
            GiveUpEvent.class,
            event -> {
              assertThat(event.attempts()).isOne();
              assertThat(event.failure()).isInstanceOf(CallAbandonedException.class);
            });
  }

  @ParameterizedTest
  @EnumSource
  void breakerReportsOnlyTheFailuresThatItRecords(Style style) {
    CircuitBreaker breaker = breaker().build();

    for (Object response : List.of("ok", DOWN, FATAL, "busy")) {
      style.call(breaker, response);
    }
    for (CircuitState state : List.of(CircuitState.OPEN, CircuitState.DISABLED)) {
      breaker.transitionTo(state);
      style.call(breaker, DOWN);
    }

    assertThat(events)
        .containsExactly(
            new CircuitFailure("circuit", Outcome.FAILURE, null, DOWN),
            new CircuitFailure("circuit", Outcome.FAILURE, "busy", null));
  }

  @Test
  void breakerReportsAFailedProbeButNoCallFromBeforeTheTransition() {
    CircuitBreaker breaker = breaker().build();
    long stale = breaker.acquire();
    breaker.transitionTo(CircuitState.HALF_OPEN);

    breaker.release(stale, breaker.startNanos(), Outcome.FAILURE);
    breaker.release(breaker.acquire(), breaker.startNanos(), Outcome.FAILURE);

    assertThat(events).containsExactly(new CircuitFailure("circuit", Outcome.FAILURE, null, null));
  }

  @ParameterizedTest
  @EnumSource
  void listenersThatThrowDoNotChangeTheOutcome(Style style) {
    Retry retry =
        retry()
            .onGiveUp(event -> {
              throw FATAL;
            })
            .build();
    CircuitBreaker breaker =
        breaker()
            .onFailure(event -> {
              throw FATAL;
            })
            .build();

    assertThat(style.call(retry.around(breaker), DOWN, DOWN, "busy")).isEqualTo("busy");
    assertThat(retry.stats().failedCallbacks()).isOne();
    assertThat(breaker.stats().failedCallbacks()).isEqualTo(3);
  }

  @ParameterizedTest
  @EnumSource
  void listenersOfARetryAddUpEvenIfOneThrows(Style style) {
    List<String> heard = new CopyOnWriteArrayList<>();
    Retry retry =
        Retry.builder()
            .maxAttempts(2)
            .backoff(Backoff.none())
            .onRetry(event -> heard.add("first retry"))
            .onRetry(event -> {
              throw FATAL;
            })
            .onRetry(event -> heard.add("last retry"))
            .onGiveUp(event -> heard.add("first give-up"))
            .onGiveUp(event -> heard.add("last give-up"))
            .build();

    style.call(retry, DOWN, DOWN);

    assertThat(heard).containsExactly("first retry", "last retry", "first give-up", "last give-up");
  }
}
