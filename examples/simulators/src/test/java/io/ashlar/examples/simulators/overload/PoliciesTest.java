package io.ashlar.examples.simulators.overload;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.simulators.overload.Policies.Retries;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PoliciesTest {
  @ParameterizedTest
  @CsvSource({"0.025, 2.5", "0.1, 10", "0.33333, 33.3", "1, 100", "20, 2000"})
  void descriptionShowsTheRetryBudgetInPercent(double share, String percent) {
    Retries retries = new Retries(3, Retries.OFF.waits(), Payment.SUCCESSES, share, 10);
    Policies policies =
        new Policies(
            Duration.ofSeconds(1), retries, Optional.empty(), Optional.empty(), Optional.empty());

    assertThat(policies.text()).isEqualTo("3 attempts, " + percent + " % of successes");
  }
}
