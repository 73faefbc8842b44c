package io.ashlar.testkit;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class EventuallyTest {
  private final AtomicInteger attempts = new AtomicInteger();

  @Test
  void repeatsTheAssertionUntilItPasses() {
    eventually(() -> assertThat(attempts.incrementAndGet()).isEqualTo(3));

    assertThat(attempts).hasValue(3);
  }

  @Test
  void throwsTheLastFailureAfterTheTimeout() {
    assertThatThrownBy(() -> eventually(Duration.ZERO, () -> fail("not yet")))
        .hasMessage("not yet");
  }

  @Test
  void doesNotRetryAfterAnException() {
    assertThatThrownBy(() ->
            eventually(() -> {
              throw new IOException("attempt " + attempts.incrementAndGet());
            }))
        .hasRootCauseMessage("attempt 1");
  }

  @Test
  void interruptEndsTheWait() {
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> eventually(() -> fail("not yet")))
        .hasCauseInstanceOf(InterruptedException.class);
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void waitForACounterEndsOnlyWhenItStalls() {
    AtomicLong counter = new AtomicLong();

    assertThatThrownBy(() ->
            Eventually.eventuallyReaches(
                Duration.ZERO, 263, () -> Math.min(250, counter.incrementAndGet())))
        .hasMessage("The counter has stalled at 250 of 263");
    Eventually.eventuallyReaches(Duration.ZERO, 263, counter::incrementAndGet);
    assertThat(counter).hasValue(263);
  }
}
