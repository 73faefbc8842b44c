package io.ashlar.loadbalancer.health;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProbeOptionsTest {
  @ParameterizedTest
  @ValueSource(strings = {"health", "/a b", "/größe"})
  void rejectsAPathThatCannotBeSent(String path) {
    assertThatIllegalArgumentException().isThrownBy(() -> new HttpProbe(path));
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, 0})
  void rejectsAnIntervalThatIsNotPositive(long seconds) {
    ActiveChecks checks = ActiveChecks.by(new TcpProbe());

    assertThatIllegalArgumentException()
        .isThrownBy(() -> checks.every(Duration.ofSeconds(seconds), Duration.ofSeconds(1)))
        .withMessageContaining("interval=");
  }

  @ParameterizedTest
  @CsvSource({"0, 1, 0", "1, 0, 0", "1, 1, -0.1", "1, 1, 10"})
  void rejectsCountsAndJitterOutOfRange(int rise, int fall, double jitter) {
    Duration second = Duration.ofSeconds(1);

    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            ActiveChecks.by(new HttpProbe("/"))
                .every(second, second)
                .thresholds(rise, fall)
                .jitter(jitter));
  }
}
