package io.ashlar.loadbalancer.health;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ActiveChecksTest {
  private final ActiveChecks checks = ActiveChecks.by(new TcpProbe());

  @Test
  void rejectsInvalidOptions() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> checks.within(Duration.ZERO))
        .withMessage("timeout=PT0S, must be above 0");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> checks.thresholds(0, 1))
        .withMessageContaining("rise=0");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> checks.jitter(1.5))
        .withMessageContaining("jitter=1.5");
  }
}
