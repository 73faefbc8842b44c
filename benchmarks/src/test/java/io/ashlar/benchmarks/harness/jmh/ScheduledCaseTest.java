package io.ashlar.benchmarks.harness.jmh;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScheduledCaseTest {
  private static final CountCase WORK =
      new CountCase("suite", "name", "title", "a", "b", "c", List.of(), List.of(), List.of());

  @ParameterizedTest
  @ValueSource(doubles = {0, -0.5, 1.01, Double.NaN})
  void noSubjectCanBearMoreThanItsHighestRate(double share) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new ScheduledCase(WORK, share))
        .withMessage("share=" + share + ", must be in (0, 1]");
  }
}
