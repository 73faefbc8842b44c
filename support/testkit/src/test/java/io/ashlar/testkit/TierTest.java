package io.ashlar.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TierTest {
  private final Tier original = Tier.current();

  @AfterEach
  void restoreTheTier() {
    System.setProperty("ashlar.tier", original.name());
  }

  @ParameterizedTest
  @CsvSource({"quick, 1", "long, 10", "soak, 1000"})
  void propertySelectsTheCount(String tier, int count) {
    System.setProperty("ashlar.tier", tier);

    assertThat(Tier.select(1, 10, 1_000)).isEqualTo(count);
  }

  @Test
  void misspeltTierIsRejected() {
    System.setProperty("ashlar.tier", "sock");

    assertThatThrownBy(Tier::current).hasMessage("ashlar.tier=sock, must be quick, long or soak");
  }
}
