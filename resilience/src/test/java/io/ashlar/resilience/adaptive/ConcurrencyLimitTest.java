package io.ashlar.resilience.adaptive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The rules of AIMD, by numbers that can be checked manually. */
class ConcurrencyLimitTest {
  private static final long MILLI = 1_000_000;

  private static WindowSample sample(long rttMillis, int inFlight) {
    return WindowSample.ofCall(rttMillis * MILLI, inFlight, false);
  }

  private static WindowSample drop(int inFlight) {
    return WindowSample.ofCall(MILLI, inFlight, true);
  }

  @Test
  void aimdGoesUpByOneAndDownByATenth() {
    ConcurrencyLimit limit = ConcurrencyLimit.aimd().maxLatency(Duration.ofSeconds(5)).build();

    assertThat(limit.update(sample(1, 10))).isEqualTo(21);
    assertThat(limit.update(drop(10))).isEqualTo(18);
    assertThat(limit.update(sample(5_001, 10))).isEqualTo(16);
    assertThat(limit).hasToString("AimdLimit[limit=16]");
  }

  /** Red when a latency that suits fast services counts as a time-out of slow ones. */
  @Test
  void aimdKeepsTheLimitOfAHealthyServiceWithLongCalls() {
    ConcurrencyLimit limit = ConcurrencyLimit.aimd().build();

    for (int i = 0; i < 100; i++) {
      limit.update(sample(15_000, limit.limit()));
    }

    assertThat(limit.limit()).isEqualTo(120);
    assertThat(limit.update(drop(120))).isEqualTo(108);
  }

  /** "Runs away" when half of it is not even in use. */
  @Test
  void unusedLimitDoesNotGrow() {
    ConcurrencyLimit limit = ConcurrencyLimit.aimd().build();
    for (int i = 0; i < 1_000; i++) {
      limit.update(sample(10, 9));
    }
    assertThat(limit.limit()).as(limit.toString()).isEqualTo(20);
  }

  @Test
  void limitStaysWithinItsBounds() {
    ConcurrencyLimit limit = ConcurrencyLimit.aimd().build();
    for (int i = 0; i < 20_000; i++) {
      limit.update(drop(limit.limit()));
    }
    assertThat(limit.limit()).as(limit.toString()).isBetween(1, 200);
    for (int i = 0; i < 20_000; i++) {
      limit.update(sample(10, limit.limit()));
    }
    assertThat(limit.limit()).as(limit.toString()).isBetween(20, 1_000);
  }

  @Test
  void toleratesZeroLatency() {
    ConcurrencyLimit limit = ConcurrencyLimit.aimd().build();
    for (int i = 0; i < 100; i++) {
      limit.update(WindowSample.ofCall(0, 20, false));
    }
    assertThat(limit.limit()).as(limit.toString()).isBetween(20, 1_000);
    assertThat(WindowSample.ofCall(-5, 1, false).rttNanos()).isEqualTo(1);
  }

  @Test
  void rejectsInvalidOptions() {
    assertThatThrownBy(() -> ConcurrencyLimit.aimd().minLimit(0))
        .hasMessage("minLimit=0, must be from 1 to 65535");
    assertThatThrownBy(() -> ConcurrencyLimit.aimd().maxLimit(65_536))
        .hasMessage("maxLimit=65536, must be from 1 to 65535");
    assertThatThrownBy(() -> ConcurrencyLimit.aimd().minLimit(20).initialLimit(10).build())
        .hasMessage("initialLimit=10, must be from minLimit=20 to maxLimit=200");
    assertThatThrownBy(() -> ConcurrencyLimit.aimd().initialLimit(300).build())
        .hasMessageContaining("initialLimit=300");
    assertThatThrownBy(() -> ConcurrencyLimit.aimd().backoff(1))
        .hasMessage("backoff=1.0, must be from 0.5 to below 1");
    assertThatThrownBy(() -> ConcurrencyLimit.aimd().backoff(0.4)).hasMessageContaining("0.4");
    assertThatThrownBy(() -> ConcurrencyLimit.aimd().maxLatency(Duration.ZERO))
        .hasMessageContaining("maxLatency=PT0S");
    assertThatThrownBy(() -> ConcurrencyLimit.aimd().maxLatency(Duration.ofDays(2)))
        .hasMessageContaining("maxLatency=PT48H");
    assertThatThrownBy(() -> ConcurrencyLimit.aimd().maxLatency(Duration.ofNanos(-1)))
        .hasMessageContaining("maxLatency=");
  }

  @Test
  void aimdToleratesRareTimeouts() {
    ConcurrencyLimit limit = ConcurrencyLimit.aimd().build();

    assertThat(limit.update(new WindowSample(MILLI, MILLI, 200, 20, 2, 200 * MILLI))).isEqualTo(21);
    assertThat(limit.update(new WindowSample(MILLI, MILLI, 200, 20, 10, 200 * MILLI)))
        .isEqualTo(18);
  }
}
