package io.ashlar.resilience.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitOpenException;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.resilience.breaker.CircuitStats;
import io.ashlar.resilience.pipeline.Fallback;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The most common uses of a circuit breaker. Begin reading here. */
@Tag("jdk")
class CircuitBreakerExampleTest {
  /** The time in these tests, which passes only when a test advances it. */
  private final AtomicLong nanos = new AtomicLong();

  private static int fail() {
    throw new UncheckedIOException(new IOException("down"));
  }

  private static void failQuietly(CircuitBreaker breaker) {
    assertThatThrownBy(() -> breaker.call(CircuitBreakerExampleTest::fail))
        .isInstanceOf(UncheckedIOException.class);
  }

  @Test
  void servesAFallbackWhileTheCircuitIsOpenAndClosesWhenTheServiceIsBack() throws IOException {
    CircuitBreaker breaker =
        CircuitBreaker.builder()
            .countWindow(4)
            .failureRate(0.5)
            .openWait(Duration.ofSeconds(5))
            .probes(2)
            .ticker(nanos::get)
            .build();
    Fallback<String> fallback = Fallback.<String>builder().toValue("cached price").build();
    AtomicBoolean isUp = new AtomicBoolean(false);
    Call<String, IOException> service =
        () -> {
          if (!isUp.get()) {
            throw new IOException("connection refused");
          }
          return "live price";
        };

    // Closed: calls reach the service, until too many of them have failed.
    for (int i = 0; i < 4; i++) {
      assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
      assertThat(fallback.call(() -> breaker.call(service))).isEqualTo("cached price");
    }

    // Open: the service is not called, even if it is back.
    isUp.set(true);
    assertThat(breaker.state()).isEqualTo(CircuitState.OPEN);
    assertThat(fallback.call(() -> breaker.call(service))).isEqualTo("cached price");

    // Half-open: after the wait, two probes find out whether the service has recovered.
    nanos.addAndGet(Duration.ofSeconds(5).toNanos());
    assertThat(fallback.call(() -> breaker.call(service))).isEqualTo("live price");
    assertThat(breaker.state()).isEqualTo(CircuitState.HALF_OPEN);
    assertThat(fallback.call(() -> breaker.call(service))).isEqualTo("live price");
    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
  }

  @Test
  void opensWhenTooManyCallsFailAndRejectsImmediately() {
    CircuitBreaker breaker =
        CircuitBreaker.builder("stock").countWindow(4).waitJitter(0).ticker(nanos::get).build();

    breaker.call(() -> 1);
    breaker.call(() -> 2);
    failQuietly(breaker);
    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
    failQuietly(breaker);

    assertThat(breaker.state()).isEqualTo(CircuitState.OPEN);
    assertThatThrownBy(() -> breaker.call(() -> 3))
        .isInstanceOfSatisfying(
            CircuitOpenException.class,
            rejection -> {
              assertThat(rejection.state()).isEqualTo(CircuitState.OPEN);
              assertThat(rejection.retryAfter()).isEqualTo(Duration.ofSeconds(30));
              assertThat(rejection.getStackTrace()).isEmpty();
            })
        .hasMessage("circuit stock rejected the call, state=OPEN, retryAfter=PT30S");
  }

  @Test
  void probesAfterAWaitAndClosesWhenTheServiceIsBack() {
    List<String> log = new ArrayList<>();
    CircuitBreaker breaker =
        CircuitBreaker.builder("stock")
            .countWindow(2)
            .probes(2)
            .openWait(Duration.ofSeconds(5), 2, Duration.ofMinutes(1))
            .waitJitter(0)
            .onTransition(t -> log.add(t.from() + " -> " + t.to()))
            .ticker(nanos::get)
            .build();
    failQuietly(breaker);
    failQuietly(breaker);

    nanos.addAndGet(Duration.ofSeconds(5).toNanos());
    failQuietly(breaker); // one of two failed: that is half of them
    nanos.addAndGet(Duration.ofSeconds(9).toNanos());
    assertThatThrownBy(() -> breaker.call(() -> 1)).isInstanceOf(CircuitOpenException.class);
    nanos.addAndGet(Duration.ofSeconds(1).toNanos());
    breaker.call(() -> 1);
    breaker.call(() -> 2);

    assertThat(log)
        .containsExactly(
            "CLOSED -> OPEN",
            "OPEN -> HALF_OPEN",
            "HALF_OPEN -> OPEN",
            "OPEN -> HALF_OPEN",
            "HALF_OPEN -> CLOSED");
  }

  @Test
  void permitsGuardACallWithoutALambda() {
    // snippet: breaker
    CircuitBreaker breaker = CircuitBreaker.ofDefaults("stock");
    long permit = breaker.tryAcquire(); // 0: do not call
    if (permit != 0) {
      long start = breaker.startNanos();
      breaker.release(permit, start, Outcome.SUCCESS); // or FAILURE, TIMEOUT, NONE
    }
    // end

    assertThat(breaker.stats().calls()).isEqualTo(1);
    assertThat(breaker.stats().failureRate()).isZero();
    assertThat(breaker).hasToString("CircuitBreaker[name=stock, state=CLOSED]");
  }

  @Test
  void opensOnSlowCallsToo() {
    CircuitBreaker breaker =
        CircuitBreaker.builder()
            .timeWindow(Duration.ofSeconds(10))
            .minimumCalls(5)
            .slowCallRate(0.6, Duration.ofMillis(200))
            .ticker(nanos::get)
            .build();

    for (int i = 0; i < 5; i++) {
      long millis = i < 2 ? 10 : 250;
      breaker.call(() -> {
        nanos.addAndGet(Duration.ofMillis(millis).toNanos());
        return millis;
      });
    }

    assertThat(breaker.state()).isEqualTo(CircuitState.OPEN);
  }

  @Test
  void predicatesDecideWhichOutcomesAreFailures() throws Exception {
    CircuitBreaker breaker =
        CircuitBreaker.builder()
            .countWindow(10)
            .failureIf(e -> e instanceof IOException)
            .failureIfResult(result -> Integer.valueOf(503).equals(result))
            .build();

    assertThatThrownBy(() ->
            breaker.call(() -> {
              throw new CancellationException("ours");
            }))
        .isInstanceOf(CancellationException.class);
    assertThatThrownBy(() ->
            breaker.call(() -> {
              throw new IOException("theirs");
            }))
        .isInstanceOf(IOException.class);
    assertThatThrownBy(() ->
            breaker.call(() -> {
              throw new IllegalStateException("neither");
            }))
        .isInstanceOf(IllegalStateException.class);
    breaker.call(() -> 503);
    breaker.call(() -> 200);

    CircuitStats stats = breaker.stats();
    assertThat(stats.calls()).isEqualTo(4);
    assertThat(stats.failed()).isEqualTo(2);
    assertThat(stats.ignored()).isEqualTo(1);
    assertThat(stats.failureRate()).isEqualTo(0.5);
  }

  @Test
  void ignoredExceptionsDoNotHideAnOutage() {
    CircuitBreaker breaker =
        CircuitBreaker.builder().ignoreIf(e -> e instanceof IllegalArgumentException).build();

    // Three of four requests are invalid, and the service fails all the others.
    for (int i = 1; i <= 40; i++) {
      Exception failure = i % 4 == 0 ? new IOException("reset") : new IllegalArgumentException();
      assertThatThrownBy(() ->
              breaker.run(() -> {
                throw failure;
              }))
          .isSameAs(failure);
    }

    assertThat(breaker.state()).isEqualTo(CircuitState.OPEN);
    assertThat(breaker.stats().ignored()).isEqualTo(30);
  }
}
