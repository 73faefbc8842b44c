package io.ashlar.resilience.breaker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Outcome;
import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Checks that an invalid option is rejected immediately, with its value in the message. */
class CircuitBreakerOptionsTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final CircuitBreakerBuilder builder = CircuitBreaker.builder();

  private static void assertRejected(String message, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(message);
  }

  @Test
  void rejectsInvalidWindows() {
    assertRejected("countWindow=0, must be from 1 to 1000000", () -> builder.countWindow(0));
    assertRejected("countWindow=1000001", () -> builder.countWindow(1_000_001));
    assertRejected(
        "timeWindow=PT0.000999S", () -> builder.timeWindow(Duration.ofNanos(999_000), 1));
    assertRejected("timeWindow=PT0S", () -> builder.timeWindow(Duration.ZERO, 1));
    assertRejected("slices=0", () -> builder.timeWindow(SECOND, 0));
    assertRejected("slices=1001", () -> builder.timeWindow(SECOND, 1_001));
    assertRejected("minimumCalls=0", () -> builder.minimumCalls(0));
  }

  @Test
  void rejectsFractionsOutOfRange() {
    for (double share : new double[] {0, -1, 1.1, 50, Double.NaN}) {
      assertRejected("failureRate=" + share, () -> builder.failureRate(share));
      assertRejected("slowCallRate=" + share, () -> builder.slowCallRate(share, SECOND));
    }
    assertRejected("waitJitter=1.5", () -> builder.waitJitter(1.5));
    assertRejected("waitJitter=-0.1", () -> builder.waitJitter(-0.1));
    assertRejected("waitJitter=NaN", () -> builder.waitJitter(Double.NaN));
  }

  @Test
  void rejectsInvalidDurationsAndCounts() {
    assertRejected("probes=0", () -> builder.probes(0));
    assertRejected("probes=1001", () -> builder.probes(1_001));
    assertRejected("probeLease=PT0S", () -> builder.probeLease(Duration.ZERO));
    assertRejected("stableAfter=PT-1S", () -> builder.stableAfter(SECOND.negated()));
    assertRejected("slowCallDuration=PT0S", () -> builder.slowCallRate(0.5, Duration.ZERO));
    assertRejected("initialWait=PT0S", () -> builder.openWait(Duration.ZERO, 1, SECOND));
    assertRejected("factor=0.9", () -> builder.openWait(SECOND, 0.9, SECOND));
    assertRejected("factor=NaN", () -> builder.openWait(SECOND, Double.NaN, SECOND));
    assertRejected("factor=101.0", () -> builder.openWait(SECOND, 101, SECOND));
    assertRejected("maxWait=PT1S", () -> builder.openWait(SECOND.plusNanos(1), 1, SECOND));
    assertRejected("name=\" \"", () -> builder.name(" "));
  }

  @Test
  void rejectsNull() {
    assertThatThrownBy(() -> builder.name(null)).hasMessage("name");
    assertThatThrownBy(() -> builder.ticker(null)).hasMessage("ticker");
    assertThatThrownBy(() -> builder.random(null)).hasMessage("random");
    assertThatThrownBy(() -> builder.onTransition(null)).hasMessage("listener");
    assertThatThrownBy(() -> builder.failureIf(null)).hasMessage("predicate");
    assertThatThrownBy(() -> builder.failureIfResult(null)).hasMessage("predicate");
    assertThatThrownBy(() -> builder.probeLease(null)).hasMessage("probeLease");
    CircuitBreaker breaker = builder.build();
    assertThatThrownBy(() -> breaker.call(null)).hasMessage("call");
    assertThatThrownBy(() -> breaker.call(null)).hasMessage("call");
    assertThatThrownBy(() -> breaker.transitionTo(null)).hasMessage("state");
  }

  @Test
  void leasesProbesForLongerThanASlowCall() {
    CircuitBreaker breaker =
        builder.probes(1).slowCallRate(0.5, Duration.ofSeconds(30)).ticker(() -> 0).build();
    breaker.transitionTo(CircuitState.HALF_OPEN);
    assertThat(breaker.retryAfterNanos()).isZero();

    breaker.tryAcquire();

    assertThat(breaker.retryAfterNanos()).isEqualTo(Duration.ofSeconds(60).toNanos());
  }

  @Test
  void usesTheSystemClockAndRandomnessByDefault() {
    CircuitBreaker breaker = CircuitBreaker.builder().countWindow(1).build();

    breaker.release(breaker.tryAcquire(), breaker.startNanos(), Outcome.FAILURE);

    assertThat(breaker.retryAfterNanos())
        .isPositive()
        .isLessThanOrEqualTo(Duration.ofSeconds(30).toNanos());
  }

  /** The reader of another's clock reads none twice. */
  @Test
  void measuresLatencyFromTheCallersStartTime() {
    CircuitBreaker breaker = builder.countWindow(2).slowCallRate(1, SECOND).ticker(() -> 0).build();
    long second = SECOND.toNanos();

    breaker.release(breaker.tryAcquire(), -5 * second, Outcome.SUCCESS);
    assertThat(breaker.stats().slow()).isEqualTo(1);
    breaker.release(breaker.tryAcquire(), -5 * second, Outcome.FAILURE);

    assertThat(breaker.state()).isEqualTo(CircuitState.OPEN);
  }
}
