package io.ashlar.storage.lsm.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class WriteLimiterTest {
  private static final long SECOND = 1_000_000_000L;

  private long now = Long.MAX_VALUE - SECOND;
  private long slept;

  private void sleep(long nanos) {
    slept += nanos;
    now += nanos;
  }

  @Test
  void writesNoFasterThanItsRate() {
    WriteLimiter limiter = new WriteLimiter(1000, () -> now, this::sleep);

    for (int i = 0; i < 10; i++) {
      limiter.await(500);
    }

    assertThat(slept).isEqualTo(5 * SECOND);
  }

  @Test
  void accumulatesNoCreditWhileIdle() {
    WriteLimiter limiter = new WriteLimiter(1000, () -> now, this::sleep);
    now += 100 * SECOND;

    limiter.await(1000);

    assertThat(slept).isEqualTo(SECOND);
  }

  @Test
  void hasCompactionsWaitForFlushes() {
    WriteLimiter limiter = new WriteLimiter(1000, () -> now, this::sleep);

    limiter.count(2000);
    assertThat(slept).isZero();
    limiter.await(1000);

    assertThat(slept).isEqualTo(3 * SECOND);
  }

  @Test
  void rejectsAZeroRate() {
    assertThatThrownBy(() -> new WriteLimiter(0, () -> now, this::sleep))
        .hasMessageContaining("bytesPerSecond=0");
  }
}
