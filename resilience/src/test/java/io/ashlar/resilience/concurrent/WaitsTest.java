package io.ashlar.resilience.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class WaitsTest {
  private static final Duration FOREVER = Duration.ofSeconds(Long.MAX_VALUE);

  @Test
  void everyDurationHasADeadline() {
    assertThat(Waits.within(FOREVER).hasPassed()).isFalse();
    assertThat(Waits.within(Duration.ofDays(1)).hasPassed()).isFalse();
    assertThat(Waits.within(Duration.ZERO).hasPassed()).isTrue();
    assertThat(Waits.within(FOREVER.negated()).hasPassed()).isTrue();
  }

  @Test
  void currentDeadlineShortensEveryWait() throws InterruptedException {
    AtomicLong now = new AtomicLong();
    Waits.requireTimeLeft("store");

    Deadline.at(100, now::get)
        .call(() -> {
          Waits.requireTimeLeft("store");
          assertThat(Waits.timeout(500, "store")).isEqualTo(100);

          now.set(101);
          Waits.sleep(Long.MAX_VALUE);
          assertThat(Waits.await(new CountDownLatch(1), FOREVER, "read")).isFalse();
          assertThatThrownBy(() -> Waits.timeout(500, "store"))
              .isInstanceOf(DeadlineExceededException.class);
          assertThatThrownBy(() -> Waits.requireTimeLeft("store"))
              .isInstanceOf(DeadlineExceededException.class);
          return null;
        });
  }

  @Test
  void interruptAbandonsAWaitAndStaysSet() {
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> Waits.sleep(Long.MAX_VALUE))
        .isInstanceOf(CallAbandonedException.class);
    assertThatThrownBy(() -> Waits.await(new CountDownLatch(1), FOREVER, "read"))
        .hasMessageContaining("interrupted while waiting to read");
    assertThat(Thread.interrupted()).isTrue();
  }
}
