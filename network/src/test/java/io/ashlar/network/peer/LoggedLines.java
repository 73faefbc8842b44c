package io.ashlar.network.peer;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** The warnings of {@link Peers} while a test runs. They do not reach the console. */
final class LoggedLines implements AutoCloseable {
  private final Logger logger = (Logger) LoggerFactory.getLogger(Peers.class);
  private final Level before = logger.getLevel();
  private final ListAppender<ILoggingEvent> events = new ListAppender<>();

  LoggedLines() {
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
