package io.ashlar.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import org.jspecify.annotations.Nullable;

/**
 * An event in the queue.
 *
 * @param bytes an estimate of the memory that it retains
 */
record Line(ILoggingEvent event, Severity severity, long bytes) {
  private static final int EVENT_BYTES = 200;
  private static final int ENTRY_BYTES = 80;

  static Line of(ILoggingEvent event) {
    event.prepareForDeferredProcessing();
    long bytes = EVENT_BYTES + sizeOf(event.getFormattedMessage());
    if (event instanceof EncodedEvent encoded) {
      bytes += encoded.bytes().length;
    }
    for (String value : event.getMDCPropertyMap().values()) {
      bytes += sizeOf(value);
    }
    if (event.getKeyValuePairs() != null) {
      bytes += event.getKeyValuePairs().stream().mapToLong(pair -> sizeOf(pair.value)).sum();
    }
    for (IThrowableProxy cause = event.getThrowableProxy();
        cause != null;
        cause = cause.getCause()) {
      bytes += sizeOf(cause.getMessage());
      bytes += (long) ENTRY_BYTES * cause.getStackTraceElementProxyArray().length;
    }
    return new Line(event, Severity.of(event.getLevel()), bytes);
  }

  private static long sizeOf(@Nullable Object value) {
    return ENTRY_BYTES + (value instanceof String text ? 2L * text.length() : 0);
  }
}
