package io.ashlar.kv;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.awaitility.Awaitility;
import org.slf4j.LoggerFactory;

/** The warnings of a class while a test runs. */
public final class LoggedLines implements AutoCloseable {
  private final Logger logger;
  private final Level before;
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

  public LoggedLines(Class<?> source) {
    this(source.getName());
  }

  public LoggedLines(String source) {
    logger = (Logger) LoggerFactory.getLogger(source);
    before = logger.getLevel();
    lines.start();
    logger.setLevel(Level.WARN);
    logger.setAdditive(false);
    logger.addAppender(lines);
  }

  /** Waits for a line that contains a string, and returns all such lines. */
  List<String> await(String part) {
    return Awaitility.await()
        .atMost(LocalCluster.PATIENCE)
        .until(
            () ->
                List.copyOf(lines.list).stream()
                    .map(ILoggingEvent::getFormattedMessage)
                    .filter(line -> line.contains(part))
                    .toList(),
            found -> !found.isEmpty());
  }

  public List<String> all() {
    return List.copyOf(lines.list).stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  @Override
  public void close() {
    logger.detachAppender(lines);
    logger.setAdditive(true);
    logger.setLevel(before);
  }
}
