package io.ashlar.testkit.random;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SeedRangeTest {
  @BeforeEach
  @AfterEach
  void clearProperty() {
    System.clearProperty("ashlar.seed");
  }

  @Test
  void onePropertyAsksForFreshSeedsOrForAReplay() {
    assertThat(SeedRange.select(5, 3).stream()).containsExactly(5L, 6L, 7L);

    System.setProperty("ashlar.seed", "fresh");
    assertThat(SeedRange.select(5, 3).stream()).hasSize(3).doesNotContain(5L);

    System.setProperty("ashlar.seed", "0x10");
    assertThat(SeedRange.select(5, 3).stream()).containsExactly(16L);
  }

  @Test
  void aFailureSaysHowToReplayItsSeed() {
    assertThatThrownBy(() -> new SeedRange(5, 3).forEach(seed -> assertThat(seed).isEqualTo(5)))
        .hasMessage("seed 6: replay with -Dashlar.seed=6");
  }
}
