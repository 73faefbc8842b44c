package io.ashlar.network.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import io.ashlar.conventions.LogCapture;
import java.util.List;
import org.junit.jupiter.api.Test;

class ThrottledLogTest {
  @Test
  void logsAFewDifferentLinesInEachPeriodAndCountsTheOthers() {
    Logger logger = new LoggerContext().getLogger("test");
    LogCapture lines = LogCapture.of(logger);
    ThrottledLog log = new ThrottledLog(logger, "n1", 2);

    List.of("a", "a", "b", "c", "d").forEach(line -> log.warn(line, null));
    log.info("e");
    log.startPeriod();
    log.info("a");

    assertThat(lines.messages())
        .containsExactly(
            "n1: a", "n1: b", "n1: 2 further warnings about connections were suppressed", "n1: a");
  }
}
