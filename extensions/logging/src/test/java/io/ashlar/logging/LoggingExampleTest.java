package io.ashlar.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.status.Status;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

/** The configuration of the README. */
class LoggingExampleTest {
  static final String CONFIGURATION =
      """
      <configuration>
        <include resource="io/ashlar/logging/json-file.xml"/>
        <root level="INFO">
          <appender-ref ref="JSON"/>
        </root>
      </configuration>
      """;

  @TempDir Path folder;

  private LoggerContext start(String configuration) throws JoranException {
    // An application puts the configuration into logback.xml, and Logback does the following.
    LoggerContext context = new LoggerContext();
    context.setMDCAdapter(new LogbackMDCAdapter());
    context.start();
    context.putProperty("SERVICE", "orders");
    context.putProperty("LOG_FILE", folder.resolve("orders.json").toString());
    context.putProperty("LOG_MAX_FILE_SIZE", "10KB");
    JoranConfigurator configurator = new JoranConfigurator();
    configurator.setContext(context);
    configurator.doConfigure(new ByteArrayInputStream(configuration.getBytes(UTF_8)));
    return context;
  }

  @Test
  void logsTheTraceIdAndKeyValuePairsButMasksSecrets() throws Exception {
    LoggerContext context = start(CONFIGURATION);
    Logger log = context.getLogger("shop.Orders");
    context.getMDCAdapter().put("traceId", "4bf92f3577b34da6a3ce929d0e0e4736");

    log.atInfo().addKeyValue("cents", 1_900).addKeyValue("cardToken", "tok_1").log("Order placed");
    context.stop();

    assertThat(Files.readString(folder.resolve("orders.json")))
        .hasLineCount(1)
        .contains("\"service.name\":\"orders\"")
        .contains("\"message\":\"Order placed\"")
        .contains("\"trace.id\":\"4bf92f3577b34da6a3ce929d0e0e4736\"")
        .contains("\"cents\":1900")
        .contains("\"cardToken\":\"***\"");
  }

  @Test
  void rotationLosesNoLine() throws Exception {
    // These files fill within milliseconds, which is too fast for Logback's cleanup of old ones.
    String keepAllFiles = "<property name='LOG_MAX_DAYS' value='0'/>";
    LoggerContext context = start(CONFIGURATION.replace("<include", keepAllFiles + "<include"));

    for (int i = 0; i < 300; i++) {
      context.getLogger("shop.Orders").info("line {}", i);
    }
    context.stop();

    int lines = 0;
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.toList()) {
        List<String> inFile = Files.readAllLines(file);
        assertThat(inFile).allMatch(line -> line.startsWith("{") && line.endsWith("}"));
        lines += inFile.size();
      }
    }
    assertThat(lines).isEqualTo(300);
    assertThat(folder).isDirectoryContaining("glob:**.0");
  }

  /** A cleanup at the start must not race with the first rotation, and delete today's log. */
  @Test
  void restartWithAFullFileKeepsItsLines() throws Exception {
    Files.writeString(folder.resolve("orders.json"), "{}\n".repeat(5_000));
    LoggerContext context = start(CONFIGURATION);

    context.getLogger("shop.Orders").info("restarted");
    context.stop();

    assertThat(folder).isDirectoryContaining("glob:**.0");
    assertThat(context.getStatusManager().getCopyOfStatusList())
        .extracting(Status::getMessage)
        .doesNotContain("Cleaning on start up");
  }

  @Test
  void consoleConfigurationStartsWithoutWarnings() throws JoranException {
    LoggerContext context = start(CONFIGURATION.replace("json-file", "json-console"));

    assertThat(context.getLogger("ROOT").getAppender("JSON").isStarted()).isTrue();
    assertThat(context.getStatusManager().getCopyOfStatusList())
        .allMatch(status -> status.getLevel() == Status.INFO);
    context.stop();
  }
}
