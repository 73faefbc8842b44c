package io.ashlar.network.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.junit.jupiter.api.Test;

class ThrottledLogTest {
  @Test
  void logsAFewDifferentLinesInEachPeriodAndCountsTheOthers() {
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    Logger logger = new LoggerContext().getLogger("test");
    logger.addAppender(lines);
    ThrottledLog log = new ThrottledLog(logger, "n1", 2);

    List.of("a", "a", "b", "c", "d").forEach(line -> log.warn(line, null));
    log.info("e");
    log.startPeriod();
    log.info("a");

    assertThat(lines.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .containsExactly(
            "n1: a", "n1: b", "n1: 2 further warnings about connections were suppressed", "n1: a");
  }
}
