package io.ashlar.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ashlar.loadbalancer.health.OutlierRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutlierDetectorTest {
  private final OutlierDetector detector =
      new OutlierDetector(OutlierRules.ofDefaults().latency(3));

  @Test
  void findsAnEndpointThatFailsHalfOfItsCalls() {
    assertThat(detector.reasons(List.of(window(10, 10, 5), window(11, 9, 5))))
        .containsExactly("10 of 20 calls failed", null);
  }

  @Test
  void ignoresEndpointsWithTooFewCalls() {
    assertThat(detector.reasons(List.of(window(0, 19, 5)))).containsOnlyNulls();
  }

  @Test
  void findsAnEndpointThatFailsMoreThanTheOthers() {
    List<CallTotals> windows = same(9, window(99, 1, 5));
    windows.add(window(75, 25, 5));

    assertThat(detector.reasons(windows).get(9))
        .isEqualTo("25 of 100 calls failed, more than elsewhere");
    assertThat(detector.reasons(windows).subList(0, 9)).containsOnlyNulls();
  }

  /** Red without the least gap: among those that hardly ever fail, one failure stands out. */
  @Test
  void singleFailureDoesNotMakeAnOutlier() {
    List<CallTotals> windows = same(9, window(100, 0, 5));
    windows.add(window(99, 1, 5));

    assertThat(detector.reasons(windows)).containsOnlyNulls();
  }

  @Test
  void findsAnEndpointThatIsMuchSlower() {
    List<CallTotals> windows = same(4, window(50, 0, 10));
    windows.add(window(50, 0, 31));
    windows.add(window(50, 0, 29));

    assertThat(detector.reasons(windows).get(4)).startsWith("responses take 31 ms");
    assertThat(detector.reasons(windows).get(5)).isNull();
    assertThat(new OutlierDetector(OutlierRules.ofDefaults()).reasons(windows)).containsOnlyNulls();
  }

  @Test
  void rejectsInvalidRules() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> OutlierRules.ofDefaults().latency(0.5))
        .withMessage("latencyFactor=0.5 is out of range");
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            OutlierRules.ofDefaults()
                .ejections(Duration.ofSeconds(30), Duration.ofSeconds(10), 0.1))
        .withMessageContaining("maxEjection=PT10S");
  }

  private static List<CallTotals> same(int number, CallTotals window) {
    List<CallTotals> windows = new ArrayList<>();
    for (int i = 0; i < number; i++) {
      windows.add(window);
    }
    return windows;
  }

  private static CallTotals window(long succeeded, long failed, long meanMillis) {
    return new CallTotals(succeeded, failed, succeeded * meanMillis * 1_000_000);
  }
}
