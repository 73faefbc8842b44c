package io.ashlar.conventions;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LogCaptureTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger(LogCaptureTest.class);

  @Test
  void capturesAtTheConfiguredLevelUntilItIsClosed() {
    LogCapture log = LogCapture.of(LogCaptureTest.class);
    try (log) {
      logger.info("below the level");
      logger.warn("attempt {}", 1);
    }
    logger.warn("after closing");

    assertThat(log.messages()).containsExactly("attempt 1");
  }

  @Test
  void overridesLevelAndAdditivityUntilItIsClosed() {
    try (LogCapture parent = LogCapture.of("io.ashlar.conventions").quiet()) {
      try (LogCapture log = LogCapture.of(logger).quiet().level(Level.INFO)) {
        logger.info("hidden from the parent");

        assertThat(log.messages()).containsExactly("hidden from the parent");
      }
      logger.info("below the level");
      logger.warn("visible");

      assertThat(parent.messages()).containsExactly("visible");
    }
  }

  @Test
  void formatsAMessageBeforeItsArgumentsChange() {
    try (LogCapture log = LogCapture.of(logger).quiet()) {
      StringBuilder state = new StringBuilder("open");
      logger.warn("state={}", state);
      state.setLength(0);

      assertThat(log.messages()).containsExactly("state=open");
    }
  }

  @Test
  void linesBeginWithTheirLevel() {
    try (LogCapture log = LogCapture.of(logger).quiet()) {
      logger.warn("slow disk");
      logger.warn("slow peer");
      logger.error("full disk");

      assertThat(log.linesWith("disk")).containsExactly("WARN slow disk", "ERROR full disk");
    }
  }

  @Test
  void textIncludesExceptionMessages() {
    try (LogCapture log = LogCapture.of(logger).quiet()) {
      logger.warn("failed", new IllegalStateException("deadlock"));
      logger.warn("recovered");

      assertThat(log.text()).isEqualTo("failed: deadlock\nrecovered\n");
    }
  }

  @Test
  void clearDiscardsEarlierEvents() {
    try (LogCapture log = LogCapture.of(logger).quiet()) {
      logger.warn("old");
      log.clear();
      logger.warn("new");

      assertThat(log.messages()).containsExactly("new");
    }
  }

  @Test
  void awaitsAMessageWhileOtherThreadsLog() {
    try (LogCapture log = LogCapture.of(logger).quiet()) {
      Runnable work =
          () -> {
            IntStream.range(0, 1000).parallel().forEach(i -> logger.warn("step {}", i));
            logger.warn("all done");
          };
      new Thread(work).start();

      log.awaitMessage("done");

      assertThat(log.events()).hasSize(1001);
    }
  }
}
