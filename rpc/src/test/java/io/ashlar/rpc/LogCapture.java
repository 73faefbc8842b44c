package io.ashlar.rpc;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import org.slf4j.LoggerFactory;

/** Keeps the module's log lines from the console until it is closed. */
final class LogCapture extends AppenderBase<ILoggingEvent> implements AutoCloseable {
  private final Logger logger = (Logger) LoggerFactory.getLogger("io.ashlar.rpc");
  private final StringBuffer text = new StringBuffer();

  LogCapture() {
    start();
    logger.setAdditive(false);
    logger.addAppender(this);
  }

  @Override
  protected void append(ILoggingEvent event) {
    text.append(event.getFormattedMessage())
        .append(
            event.getThrowableProxy() == null ? "" : ": " + event.getThrowableProxy().getMessage())
        .append('\n');
  }

  String text() {
    return text.toString();
  }

  @Override
  public void close() {
    logger.detachAppender(this);
    logger.setAdditive(true);
  }
}
