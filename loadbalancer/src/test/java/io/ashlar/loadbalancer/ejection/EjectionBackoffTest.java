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
  @Test
  void ejectionsDoubleUpToThirtySeconds() {
    assertThat(ejectionSeconds(EjectionBackoff.DEFAULT_FIRST, 7))
        .containsExactly(1L, 2L, 4L, 8L, 16L, 30L, 30L);
  }

  @Test
  void longFirstEjectionDoublesOnce() {
    assertThat(ejectionSeconds(Duration.ofMinutes(1), 3)).containsExactly(60L, 120L, 120L);
  }

  /** Returns the durations of successive ejections of an endpoint whose calls all fail. */
  private static List<Long> ejectionSeconds(Duration first, int count) {
    AtomicLong nanos = new AtomicLong();
    CircuitBreaker breaker =
        EjectionBackoff.configure(CircuitBreaker.builder(), first)
            .countWindow(1)
            .probes(1)
            .waitJitter(0)
            .ticker(nanos::get)
            .build();
    List<Long> seconds = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      breaker.release(breaker.acquire(), breaker.startNanos(), Outcome.FAILURE);
      long ejectionNanos = breaker.retryAfterNanos();
      seconds.add(Duration.ofNanos(ejectionNanos).toSeconds());
      nanos.addAndGet(ejectionNanos);
    }
    return seconds;
  }
}
