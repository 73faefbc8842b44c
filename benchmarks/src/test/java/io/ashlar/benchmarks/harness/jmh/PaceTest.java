package io.ashlar.benchmarks.harness.jmh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ashlar.benchmarks.harness.Effort;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PaceTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration LONG = Duration.ofSeconds(8);

  private final Effort little = new Effort("little", 7, 7, 1.1, SECOND, SECOND);
  private final Effort much = new Effort("much", 7, 7, 1.1, LONG, Duration.ofSeconds(2));

  @Test
  void warmsUpLongerThanTheEffortWhereTheWorkNeedsIt() {
    Pace pace = Pace.ofEffort(Duration.ofSeconds(5));

    assertThat(pace.warmUp(little)).isEqualTo(Duration.ofSeconds(5));
    assertThat(pace.warmUp(much)).isEqualTo(LONG);
    assertThat(pace.measuring(much)).isEqualTo(Duration.ofSeconds(2));
  }

  @Test
  void endsTheWarmUpOfAStableFork() {
    Pace pace = new Pace(SECOND, Duration.ofSeconds(2), SECOND);

    assertThat(pace.warmUp(much)).isEqualTo(Duration.ofSeconds(2));
    assertThat(pace.measuring(much)).isEqualTo(SECOND);
  }

  @Test
  void rejectsBoundsThatExcludeEachOther() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Pace(LONG, SECOND, SECOND))
        .withMessageContaining("leastWarmUp=PT8S, mostWarmUp=PT1S");
    assertThatIllegalArgumentException().isThrownBy(() -> new Pace(SECOND, LONG, Duration.ZERO));
    Duration negative = SECOND.negated();
    assertThatIllegalArgumentException().isThrownBy(() -> new Pace(negative, LONG, SECOND));
    assertThatIllegalArgumentException().isThrownBy(() -> new Pace(SECOND, LONG, negative));
  }
}
