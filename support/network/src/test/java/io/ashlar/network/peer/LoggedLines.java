package io.ashlar.network.peer;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/**
 * The warnings of a class, by default {@link Peers}, while a test runs. They do not reach the
 * console.
 */
final class LoggedLines implements AutoCloseable {
  private final Logger logger;
  private final Level before;
  private final ListAppender<ILoggingEvent> events = new ListAppender<>();

  LoggedLines() {
    this(Peers.class);
  }

  LoggedLines(Class<?> source) {
    logger = (Logger) LoggerFactory.getLogger(source);
    before = logger.getLevel();
    events.list = new CopyOnWriteArrayList<>();
    events.start();
    logger.setAdditive(false);
    logger.addAppender(events);
    logger.setLevel(Level.WARN);
  }

  List<String> lines() {
    return events.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  @Override
  public void close() {
    logger.setLevel(before);
    logger.detachAppender(events);
    logger.setAdditive(true);
  }
}
