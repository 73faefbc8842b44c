package io.ashlar.resilience.breaker;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.VirtualTime;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The description of a breaker in words. */
@Tag("jdk")
class BreakerFormatterTest {
  private final CircuitBreaker breaker =
      CircuitBreaker.builder()
          .name("stock <&\"> 1")
          .timeWindow(Duration.ofMinutes(1), 12)
          .failureRate(0.125)
          .slowCallRate(0.8, Duration.ofMillis(250))
          .minimumCalls(20)
          .probes(3)
          .waitJitter(0)
          .ramp(0.1, Duration.ofSeconds(30))
          .ticker(new VirtualTime())
          .build();

  @Test
  void describesConfigurationAndState() {
    breaker.transitionTo(CircuitState.OPEN);
    breaker.tryAcquire();

    assertThat(breaker.describe())
        .isEqualTo(
            """
            circuit breaker stock <&"> 1
            state: OPEN, calls again in 30s
            window: the calls of the last 1m in 12 slices
            opens: when 12.5 % have failed or 80 % took 0.25s, of at least 20 calls
            waits: 30s, times 2 each time, up to 5m
            probes: 3, each reported within 10s
            ramp: from 10 % in 30s
            counts: 0 calls in the window, 0 failed, 0 slow; 1 rejected, opened 1 times
            """);
  }

  @Test
  void describesAForcedOpenCircuit() {
    breaker.transitionTo(CircuitState.FORCED_OPEN);

    assertThat(breaker.describe()).contains("state: FORCED_OPEN, until it is set otherwise");
  }

  @Test
  void omitsUnsetOptions() {
    CircuitBreaker plain =
        CircuitBreaker.builder().openWait(Duration.ofSeconds(5), 1, Duration.ofSeconds(5)).build();

    assertThat(plain.describe())
        .contains("state: CLOSED\n")
        .contains("window: the last 100 calls\n")
        .contains("opens: when 50 % have failed, of at least 10 calls\n")
        .contains("waits: 5s\n")
        .contains("ramp: none, all pass immediately\n");
  }
}
