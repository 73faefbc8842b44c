package io.ashlar.conventions;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A recording of the events that any thread sends to a logger or its descendants. Thread-safe.
 *
 * <pre>{@code
 * try (LogCapture log = LogCapture.of(Peers.class).quiet().level(Level.WARN)) {
 *   connectToUnknownPeer();
 *   assertThat(log.messages()).hasSize(1);
 * }
 * }</pre>
 *
 * <p>Loggers are global, so a capture also sees the events of tests that run in parallel. Close
 * overlapping captures of one logger in reverse order. This class uses only the API of Logback 1.2,
 * because the storage tests also run on that version.
 */
public final class LogCapture implements AutoCloseable {
  private final Logger logger;
  private final @Nullable Level originalLevel;
  private final boolean wasAdditive;
  private final Queue<ILoggingEvent> events = new ConcurrentLinkedQueue<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          event.getFormattedMessage(); // caches the message before its arguments can change
          events.add(event);
        }
      };

  private LogCapture(Logger logger) {
    this.logger = logger;
    originalLevel = logger.getLevel();
    wasAdditive = logger.isAdditive();
    appender.start();
    logger.addAppender(appender);
  }

  /** Starts capturing the logger of a class. */
  public static LogCapture of(Class<?> source) {
    return of(source.getName());
  }

  /** Starts capturing the logger with a name, such as the name of a package. */
  public static LogCapture of(String loggerName) {
    return of((Logger) LoggerFactory.getLogger(loggerName));
  }

  /** Starts capturing a logger, which may belong to the test's own logger context. */
  public static LogCapture of(Logger logger) {
    return new LogCapture(logger);
  }

  /** Keeps the events from the parent loggers, and thus the console, until the capture closes. */
  public LogCapture quiet() {
    logger.setAdditive(false);
    return this;
  }

  /** Overrides the logger's configured level until the capture closes. */
  public LogCapture level(Level level) {
    logger.setLevel(level);
    return this;
  }

  /** Returns a snapshot of the events, oldest first. */
  public List<ILoggingEvent> events() {
    return List.copyOf(events);
  }

  /** Returns a snapshot of the formatted messages, oldest first. */
  public List<String> messages() {
    return events.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  /** Returns the lines of the form {@code "WARN message"} that contain a phrase. */
  public List<String> linesWith(String phrase) {
    return events.stream()
        .map(event -> event.getLevel() + " " + event.getFormattedMessage())
        .filter(line -> line.contains(phrase))
        .toList();
  }

  /** Returns one line for each event: its message, followed by its exception's message if any. */
  public String text() {
    StringBuilder text = new StringBuilder();
    for (ILoggingEvent event : events) {
      text.append(event.getFormattedMessage());
      if (event.getThrowableProxy() != null) {
        text.append(": ").append(event.getThrowableProxy().getMessage());
      }
      text.append('\n');
    }
    return text.toString();
  }

  /** Waits for a message that contains a phrase, with the timeout of {@link AwaitDefaults}. */
  public void awaitMessage(String phrase) {
    Awaitility.await("a log message with: " + phrase)
        .until(() -> messages().stream().anyMatch(message -> message.contains(phrase)));
  }

  /** Discards the events that have been captured so far. */
  public void clear() {
    events.clear();
  }

  /** Stops capturing, and restores the logger's level and additivity. Events remain readable. */
  @Override
  public void close() {
    logger.setLevel(originalLevel);
    logger.setAdditive(wasAdditive);
    logger.detachAppender(appender);
  }
}
