package io.ashlar.resilience.retry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.ashlar.conventions.LogCapture;
import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.VirtualTime;
import io.ashlar.resilience.breaker.CircuitOpenException;
import io.ashlar.resilience.breaker.CircuitState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a retry does, and the mistakes that retries are known for. */
@Tag("jdk")
class RetryTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final VirtualTime clock = new VirtualTime();
  private final AtomicInteger calls = new AtomicInteger();

  private RetryBuilder builder() {
    return Retry.builder()
        .name("stock")
        .backoff(Backoff.exponential(SECOND, Duration.ofMinutes(1)))
        .ticker(clock)
        .park(clock.park());
  }

  /** Fails a number of times, then succeeds. */
  private Call<String, Exception> failing(int times, Exception failure) {
    return () -> {
      if (calls.incrementAndGet() <= times) {
        throw failure;
      }
      return "result";
    };
  }

  @Test
  void closesEachDiscardedResultAfterOnRetryAndBeforeTheWait() {
    List<String> events = new ArrayList<>();
    AutoCloseable returned = () -> events.add("closed the returned one");
    AutoCloseable discarded =
        () -> {
          events.add("closed");
          throw new IOException("a failure to close does not reach the caller");
        };
    Iterator<AutoCloseable> results = List.of(discarded, discarded, returned).iterator();
    Retry retry =
        builder()
            .retryIfResult(result -> true)
            .onRetry(event -> events.add("retry"))
            .park(nanos -> events.add("wait"))
            .build();

    try (LogCapture log = LogCapture.of(Retry.class).level(Level.WARN).quiet()) {
      assertThat(retry.<AutoCloseable, RuntimeException>call(results::next)).isSameAs(returned);
      log.awaitMessage("could not be closed");
    }

    assertThat(events).containsExactly("retry", "closed", "wait", "retry", "closed", "wait");
  }

  @Test
  void interruptedWaitDoesNotReturnTheClosedResult() {
    AtomicInteger closes = new AtomicInteger();
    AutoCloseable response = closes::incrementAndGet;
    Retry retry =
        builder()
            .retryIfResult(result -> true)
            .park(nanos -> Thread.currentThread().interrupt())
            .build();

    assertThatThrownBy(() -> retry.call(() -> response)).isInstanceOf(CallAbandonedException.class);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(closes).hasValue(1);
  }

  @Test
  void retriesWithGrowingDelays() throws Exception {
    List<RetryEvent> events = new ArrayList<>();
    IOException failure = new IOException("down");
    Retry retry = builder().maxAttempts(4).onRetry(events::add).build();
    long begin = clock.now();

    String result = retry.call(failing(3, failure));

    assertThat(result).isEqualTo("result");
    assertThat(Duration.ofNanos(clock.now() - begin)).isEqualTo(Duration.ofSeconds(1 + 2 + 4));
    assertThat(events)
        .containsExactly(
            new RetryEvent("stock", 1, SECOND, null, failure),
            new RetryEvent("stock", 2, Duration.ofSeconds(2), null, failure),
            new RetryEvent("stock", 3, Duration.ofSeconds(4), null, failure));
    assertThat(retry.stats()).isEqualTo(new RetryStats(3, 1, 0, 0, 0));
    assertThat(retry).hasToString("Retry[name=stock, maxAttempts=4]");
    assertThat(retry.name()).isEqualTo("stock");
  }

  /** The function expects seconds, but the {@code Retry-After} header holds a date. */
  @Test
  void keepsTheBackoffIfTheRetryAfterFunctionThrows() throws Exception {
    List<Duration> delays = new ArrayList<>();
    Retry retry =
        builder()
            .retryAfter(failure -> Duration.ofSeconds(Long.parseLong(failure.getMessage())))
            .onRetry(event -> delays.add(event.delay()))
            .build();

    retry.call(failing(2, new IOException("Wed, 21 Oct 2026 07:28:00 GMT")));

    assertThat(delays).containsExactly(SECOND, Duration.ofSeconds(2));
  }

  @Test
  void propagatesTheLastFailureUnchanged() {
    IOException failure = new IOException("down");
    Retry retry = builder().build();

    assertThatThrownBy(() -> retry.call(failing(9, failure))).isSameAs(failure);

    assertThat(calls).hasValue(3);
    assertThat(failure.getSuppressed()).isEmpty();
    assertThat(retry.stats().exhausted()).isEqualTo(1);
  }

  @Test
  void returnsTheLastResultIfAllAreRejected() {
    Retry retry = builder().retryIfResult(result -> result.equals(503)).build();

    assertThat(retry.call(() -> calls.incrementAndGet() < 9 ? 503 : 200)).isEqualTo(503);
    assertThat(calls).hasValue(3);
    calls.set(7);
    assertThat(retry.call(() -> calls.incrementAndGet() < 9 ? 503 : 200)).isEqualTo(200);
  }

  @Test
  void neverRetriesAnInterrupt() {
    Retry retry = builder().retryIf(failure -> true).build();

    assertThatThrownBy(() -> retry.call(failing(9, new InterruptedException("ours"))))
        .isInstanceOf(CallAbandonedException.class)
        .hasRootCauseMessage("ours");
    assertThat(Thread.interrupted()).isTrue();

    assertThat(calls).hasValue(1);
  }

  @Test
  void retriesErrorsOnlyIfThePredicateSaysSo() {
    Retry asked = builder().retryIf(failure -> true).build();

    assertThatThrownBy(() -> builder().build().call(() -> fail(new AssertionError())))
        .isInstanceOf(AssertionError.class);
    assertThat(calls).hasValue(1);
    assertThatThrownBy(() -> asked.call(() -> fail(new StackOverflowError())))
        .isInstanceOf(StackOverflowError.class);
    assertThat(calls).hasValue(4);
  }

  private String fail(Error error) {
    calls.incrementAndGet();
    throw error;
  }

  @Test
  void neverRetriesARejection() {
    CircuitOpenException rejection =
        new CircuitOpenException("inner", CircuitState.OPEN, 9 * SECOND.toNanos());
    assertThatThrownBy(() -> builder().build().call(failing(9, rejection))).isSameAs(rejection);
    Retry eager = builder().retryIf(failure -> true).build();

    assertThatThrownBy(() -> eager.call(failing(9, rejection))).isSameAs(rejection);

    assertThat(calls).as("one call each").hasValue(2);
  }

  @Test
  void acceptsAnInfiniteRetryAfter() {
    CircuitOpenException never =
        new CircuitOpenException("inner", CircuitState.FORCED_OPEN, Long.MAX_VALUE);
    long begin = clock.now();

    assertThatThrownBy(() -> builder().retryIf(f -> true).build().call(failing(9, never)))
        .isSameAs(never);

    assertThat(clock.now()).isEqualTo(begin);
  }

  @Test
  void honorsTheRetryAfterOfAResult() {
    List<Duration> delays = new ArrayList<>();
    Iterator<Integer> statuses = List.of(429, 503, 200).iterator();
    Retry retry =
        builder()
            .retryIfResult(status -> !status.equals(200))
            .retryAfterResult(status -> status.equals(429) ? Duration.ofSeconds(7) : null)
            .onRetry(event -> delays.add(event.delay()))
            .build();

    int status = retry.call(statuses::next);

    assertThat(status).isEqualTo(200);
    assertThat(delays).containsExactly(Duration.ofSeconds(7), Duration.ofSeconds(2));
  }

  @Test
  void honorsRetryAfter() throws Exception {
    Retry retry =
        builder()
            .retryAfter(failure -> failure.getMessage() == null ? null : Duration.ofSeconds(7))
            .build();
    long begin = clock.now();

    retry.call(failing(1, new IOException("Retry-After: 7")));
    assertThat(clock.now() - begin).isEqualTo(7 * SECOND.toNanos());
    calls.set(0);
    retry.call(failing(1, new IOException()));

    assertThat(clock.now() - begin).isEqualTo(8 * SECOND.toNanos());
  }

  @Test
  void triesUntilTheTimeHasExpiredIfOnlyATimeIsSet() throws Exception {
    Retry retry = builder().maxElapsed(Duration.ofMinutes(1)).build();

    assertThat(retry.call(failing(5, new IOException("down")))).isEqualTo("result");
  }

  @Test
  void doesNotBeginAWaitThatWouldTakeTooLong() {
    Retry retry = builder().maxAttempts(100).maxElapsed(Duration.ofSeconds(8)).build();
    long begin = clock.now();

    assertThatThrownBy(() -> retry.call(failing(99, new IOException("down"))))
        .isInstanceOf(IOException.class);

    assertThat(calls).hasValue(4);
    assertThat(clock.now() - begin).isEqualTo(7 * SECOND.toNanos());
    assertThat(retry.stats().exhausted()).isEqualTo(1);
  }

  @Test
  void interruptEndsTheBackoffAndPreservesTheFlagAndTheFailure() {
    IOException failure = new IOException("down");
    Retry retry = builder().park(nanos -> Thread.currentThread().interrupt()).build();

    assertThatThrownBy(() -> retry.call(failing(9, failure))).isSameAs(failure);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(calls).hasValue(1);
  }

  @Test
  void retriesConsumeTheBudget() throws Exception {
    RetryBudget budget =
        RetryBudget.builder().capacity(2).perSuccess(0.5).oneFreeEvery(Duration.ZERO).build();
    Retry retry = builder().maxAttempts(9).budget(budget).build();

    assertThatThrownBy(() -> retry.call(failing(9, new IOException("down"))))
        .isInstanceOf(IOException.class);

    assertThat(calls).hasValue(3);
    assertThat(retry.stats().unaffordable()).isEqualTo(1);
    assertThat(budget.balance()).isZero();
    retry.call(() -> 1);
    retry.call(() -> 1);
    assertThat(budget.balance()).isEqualTo(1);
    calls.set(0);
    retry.call(failing(1, new IOException("down")));
    assertThat(budget.balance()).isEqualTo(0.5);
  }

  @Test
  void makesAllAttemptsWithoutABudget() {
    Retry retry = builder().maxAttempts(500).backoff(Backoff.none()).withoutBudget().build();

    assertThatThrownBy(() -> retry.call(failing(999, new IOException("down"))))
        .isInstanceOf(IOException.class);

    assertThat(calls).hasValue(500);
  }

  @Test
  void survivesExceptionsFromCallbacks() throws Exception {
    Retry retry =
        builder()
            .onRetry(event -> {
              throw new IllegalStateException("broken");
            })
            .backoff((attempt, last, random) -> {
              throw new IllegalStateException("broken");
            })
            .retryIfResult(result -> {
              throw new IllegalStateException("broken");
            })
            .build();

    assertThat(retry.call(failing(1, new IOException("down")))).isEqualTo("result");
    assertThat(retry.stats().failedCallbacks()).isEqualTo(3);

    calls.set(0);
    Retry broken =
        builder()
            .retryIf(failure -> {
              throw new IllegalStateException("broken");
            })
            .build();
    assertThatThrownBy(() -> broken.call(failing(1, new IOException("down"))))
        .isInstanceOf(IOException.class);
    assertThat(calls).hasValue(1);
  }

  @Test
  void readsNoClockForACallThatSucceeds() {
    Retry retry = builder().build();
    long before = clock.reads();

    retry.call(() -> 1);

    assertThat(clock.reads()).isEqualTo(before);
  }

  @Test
  void waitsInRealTimeByDefault() throws Exception {
    Retry retry = Retry.builder().backoff(Backoff.fixed(Duration.ofMillis(1))).build();

    assertThat(retry.call(failing(2, new IOException("down")))).isEqualTo("result");
    assertThat(Retry.ofDefaults("retry").call(() -> 1)).isEqualTo(1);
  }

  @Test
  void rejectsInvalidOptions() {
    assertThatThrownBy(() -> Retry.builder().maxAttempts(0)).hasMessageContaining("maxAttempts=0");
    assertThatThrownBy(() -> Retry.builder().maxAttempts(1001)).hasMessageContaining("=1001");
    assertThatThrownBy(() -> Retry.builder().maxElapsed(Duration.ZERO))
        .hasMessageContaining("maxElapsed=PT0S");
    assertThatThrownBy(() -> Retry.builder().name(" ")).hasMessageContaining("blank");
    assertThatThrownBy(() -> Retry.builder().backoff(null)).hasMessage("backoff");
    assertThatThrownBy(() -> Retry.builder().budget(null)).hasMessage("budget");
    assertThatThrownBy(() -> Retry.builder().retryIf(null)).hasMessage("predicate");
    assertThatThrownBy(() -> Retry.builder().retryIfResult(null)).hasMessage("predicate");
    assertThatThrownBy(() -> Retry.builder().retryAfter(null)).hasMessage("hint");
    assertThatThrownBy(() -> Retry.builder().onRetry(null)).hasMessage("listener");
    assertThatThrownBy(() -> Retry.builder().ticker(null)).hasMessage("ticker");
    assertThatThrownBy(() -> Retry.builder().random(null)).hasMessage("random");
    assertThatThrownBy(() -> Retry.ofDefaults("retry").call(null)).hasMessage("call");
    assertThatThrownBy(() -> Retry.ofDefaults("retry").call(null)).hasMessage("call");
  }

  @Test
  void givesUpIfRetryAfterIsTooLong() {
    IOException busy = new IOException("come again never");
    Retry retry = builder().retryAfter(failure -> Duration.ofSeconds(Long.MAX_VALUE)).build();

    assertThatThrownBy(() -> retry.call(failing(1, busy))).isSameAs(busy);

    assertThat(calls).hasValue(1);
    assertThat(retry.stats().failedCallbacks()).isZero();
  }
}
