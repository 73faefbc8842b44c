package io.ashlar.cache.protection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.cache.expiry.Jitter;
import io.ashlar.testkit.random.SeededRandom;
import org.junit.jupiter.api.Test;

/** Tests the random distributions of early refresh and jitter. */
class EarlyRefreshTest {
  private static final long LIFE = 1_000_000;

  /** The pitfall: with delta 0 there is no gap, whatever u is, and no NaN. */
  @Test
  void neverRefreshesEarlyIfTheLoadTookNoTime() {
    EarlyRefresh smallest = new EarlyRefresh(1, () -> -1L); // u as small as it gets

    assertThat(smallest.isDue(1, LIFE, 0)).isFalse();
    assertThat(smallest.isDue(0, LIFE, 0)).isFalse();
  }

  /** The pitfall: a value that takes longer to load than it lives is not loaded all the time. */
  @Test
  void neverRefreshesInTheFirstHalfOfTheLifetime() {
    EarlyRefresh smallest = new EarlyRefresh(1, () -> -1L);

    assertThat(smallest.isDue(LIFE, LIFE, 10 * LIFE)).isFalse();
    assertThat(smallest.isDue(LIFE / 2 + 1, LIFE, Long.MAX_VALUE)).isFalse();
    assertThat(smallest.isDue(LIFE / 2, LIFE, Long.MAX_VALUE)).isTrue();
  }

  @Test
  void gapsAreExponentiallyDistributed() {
    EarlyRefresh early = new EarlyRefresh(2, SeededRandom.of(3));
    int due = 0;
    for (int i = 0; i < 100_000; i++) {
      due += early.isDue(2_000, LIFE, 1_000) ? 1 : 0;
    }

    assertThat(due / 100_000.0).as("P(gap >= mean) = 1/e").isCloseTo(0.3679, within(0.005));
  }

  @Test
  void jittersEvenlyAroundTheMean() {
    Jitter jitter = new Jitter(0.1, SeededRandom.of(4));
    long least = Long.MAX_VALUE;
    long most = 0;
    double sum = 0;
    for (int i = 0; i < 100_000; i++) {
      long nanos = jitter.of(LIFE);
      least = Math.min(least, nanos);
      most = Math.max(most, nanos);
      sum += nanos;
    }

    assertThat(least).isBetween(900_000L, 901_000L);
    assertThat(most).isBetween(1_099_000L, 1_100_000L);
    assertThat(sum / 100_000).isCloseTo(LIFE, within(1_000.0));
  }

  /** The pitfall: no jitter makes a lifetime of zero or less. Red without the {@code Math.max}. */
  @Test
  void jitteredLifetimeIsAtLeastOneNanosecond() {
    Jitter jitter = new Jitter(0.99, SeededRandom.of(5));

    for (int i = 0; i < 1_000; i++) {
      assertThat(jitter.of(1)).isEqualTo(1);
    }
  }

  @Test
  void doesNotOverflow() {
    assertThat(new Jitter(0.9, () -> -1L).of(1L << 62)).isEqualTo(1L << 62);
    assertThat(new Jitter(0, () -> -1L).of(7)).isEqualTo(7);
    assertThatThrownBy(() -> Jitter.checkedShare(-0.1))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("jitter=-0.1, must be >= 0 and < 1");
  }
}
