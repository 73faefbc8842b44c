package io.ashlar.resilience.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import io.ashlar.conventions.LogCapture;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class FailureLogTest {
  private final LogCapture lines;
  private final FailureLog log;
  private Instant now = Instant.EPOCH;

  FailureLogTest() {
    Logger logger = new LoggerContext().getLogger("test");
    lines = LogCapture.of(logger);
    log = new FailureLog(logger, "relay", Throwable::getMessage, () -> now);
  }

  @Test
  void logsTheFirstFailureThenOneAMinuteAndTheRecovery() {
    for (int i = 1; i <= 100; i++) {
      assertThat(log.failed(new IllegalStateException("down"))).isEqualTo(i);
      now = now.plusSeconds(1);
    }
    log.succeeded();
    log.succeeded();

    assertThat(lines.messages())
        .containsExactly(
            "relay has failed and will retry",
            "relay has failed 62 times since 1970-01-01T00:00:00Z: down",
            "relay has recovered after 100 failures");
    assertThat(log.isFailing()).isFalse();
    assertThat(log).hasToString("relay works");
  }

  @Test
  void alternatingCausesAreEachLoggedOnce() {
    for (int i = 0; i < 10; i++) {
      log.failed(new IllegalStateException());
      log.failed(new IllegalArgumentException());
    }

    assertThat(lines.events()).hasSize(2);
    assertThat(log.isFailing()).isTrue();
  }
}
