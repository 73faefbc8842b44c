package io.ashlar.loadbalancer.health;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutlierRulesTest {
  /** One value out of range in each line. */
  @ParameterizedTest
  @CsvSource({
    "consecutiveFailures, -1, 0.5, 20, 1000, 1.9, 0, 1000, 2000, 0.3, 3",
    "failureShare, 5, 0, 20, 1000, 1.9, 0, 1000, 2000, 0.3, 3",
    "minimumCalls, 5, 0.5, 0, 1000, 1.9, 0, 1000, 2000, 0.3, 3",
    "window, 5, 0.5, 20, 0, 1.9, 0, 1000, 2000, 0.3, 3",
    "deviations, 5, 0.5, 20, 1000, -1, 0, 1000, 2000, 0.3, 3",
    "latencyFactor, 5, 0.5, 20, 1000, 1.9, 1, 1000, 2000, 0.3, 3",
    "baseEjection, 5, 0.5, 20, 1000, 1.9, 0, 0, 2000, 0.3, 3",
    "maxEjection, 5, 0.5, 20, 1000, 1.9, 0, 1000, 999, 0.3, 3",
    "maxEjectedShare, 5, 0.5, 20, 1000, 1.9, 0, 1000, 2000, 1.1, 3",
    "maxEjectedShare, 5, 0.5, 20, 1000, 1.9, 0, 1000, 2000, -0.1, 3",
    "trialCalls, 5, 0.5, 20, 1000, 1.9, 0, 1000, 2000, 0.3, 0",
  })
  void rejectsValuesOutOfRange(
      String name,
      int inRow,
      double share,
      int calls,
      long window,
      double deviations,
      double latency,
      long base,
      long longest,
      double most,
      int trial) {
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            new OutlierRules(
                inRow,
                share,
                calls,
                Duration.ofMillis(window),
                deviations,
                latency,
                Duration.ofMillis(base),
                Duration.ofMillis(longest),
                most,
                trial))
        .withMessageStartingWith(name + "=");
  }
}
