package io.ashlar.loadbalancer.ejection;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.breaker.CircuitBreaker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class EjectionBackoffTest {
  private static final long ROUNDING_MILLIS = 2;

  @Test
  void ejectionsGrowByATenthUpToThirtySeconds() {
    assertThat(ejectionMillis(EjectionBackoff.DEFAULT_FIRST, 38))
        .startsWith(1_000L, 1_100L, 1_210L, 1_331L)
        .endsWith(28_102L, 30_000L, 30_000L);
  }

  /** This is the pause that the README asks for between two restarts. */
  @Test
  void ejectionLastsAtMostASecondPlusATenthOfTheDowntimeBeforeIt() {
    long downtimeMillis = 0;
    for (long millis : ejectionMillis(EjectionBackoff.DEFAULT_FIRST, 50)) {
      assertThat(millis).isLessThanOrEqualTo(1_000 + downtimeMillis / 10 + ROUNDING_MILLIS);
      downtimeMillis += millis;
    }
  }

  @Test
  void longFirstEjectionGrowsToTwiceItsDuration() {
    assertThat(ejectionMillis(Duration.ofMinutes(1), 10))
        .startsWith(60_000L, 66_000L)
        .endsWith(116_923L, 120_000L, 120_000L);
  }

  /** Returns the durations of successive ejections of an endpoint whose calls all fail. */
  private static List<Long> ejectionMillis(Duration first, int count) {
    AtomicLong nanos = new AtomicLong();
    CircuitBreaker breaker =
        EjectionBackoff.configure(CircuitBreaker.builder(), first)
            .countWindow(1)
            .probes(1)
            .waitJitter(0)
            .ticker(nanos::get)
            .build();
    List<Long> millis = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      breaker.release(breaker.acquire(), breaker.startNanos(), Outcome.FAILURE);
      long ejectionNanos = breaker.retryAfterNanos();
      millis.add(Math.round(ejectionNanos / 1e6));
      nanos.addAndGet(ejectionNanos);
    }
    return millis;
  }
}
