package io.ashlar.observability;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.recovery.RecoveryListener;
import ch.qos.logback.core.recovery.ResilientOutputStreamBase;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * An appender whose failures are visible. Logback's file appenders swallow the exception of a full
 * disk, and discard lines until they have reopened the file. Confined to the writer's thread.
 */
final class Destination implements RecoveryListener {
  private final Appender<ILoggingEvent> appender;
  private @Nullable ResilientOutputStreamBase stream;
  private boolean isFailing;

  Destination(Appender<ILoggingEvent> appender) {
    this.appender = appender;
  }

  /** Returns whether the event was written. In doubt, it counts as lost. */
  boolean write(ILoggingEvent event) {
    followStream();
    boolean wasFailing = isFailing;
    try {
      appender.doAppend(event);
    } catch (Throwable e) { // The writer must survive any appender.
      appender.addError("cannot write a line", e);
      return false;
    }
    return appender.isStarted() && !wasFailing && !isFailing;
  }

  /** Each rollover creates a new stream. */
  @SuppressWarnings("ReferenceEquality")
  private void followStream() {
    if (appender instanceof OutputStreamAppender<?> writer
        && writer.getOutputStream() instanceof ResilientOutputStreamBase current
        && current != stream) {
      stream = current;
      isFailing = false;
      current.addRecoveryListener(this);
    }
  }

  @Override
  public void newFailure(IOException e) {
    isFailing = true;
  }

  @Override
  public void recoveryOccured() {
    isFailing = false;
  }
}
