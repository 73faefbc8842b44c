package io.ashlar.observability;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.KeyValuePair;

/**
 * An event that is detached from its thread and its arguments, which may change or be large.
 *
 * @param bytes an estimate of the memory that it retains
 */
record Line(ILoggingEvent event, Severity severity, long bytes) {
  private static final int EVENT_BYTES = 200;
  private static final int ENTRY_BYTES = 80;

  static Line of(ILoggingEvent original) {
    LoggingEvent copy = new LoggingEvent();
    copy.setInstant(original.getInstant());
    copy.setLevel(original.getLevel());
    copy.setLoggerName(original.getLoggerName());
    copy.setThreadName(original.getThreadName());
    copy.setLoggerContextRemoteView(original.getLoggerContextVO());
    copy.setCallerData(new StackTraceElement[0]);
    copy.setMessage(Values.truncate(String.valueOf(original.getFormattedMessage())));
    long bytes = EVENT_BYTES + sizeOf(copy.getMessage());

    Map<String, String> mdc = original.getMDCPropertyMap();
    copy.setMDCPropertyMap(mdc);
    for (String value : mdc.values()) {
      bytes += sizeOf(value);
    }
    List<KeyValuePair> pairs = original.getKeyValuePairs();
    for (KeyValuePair pair : pairs == null ? List.<KeyValuePair>of() : pairs) {
      Object value = Values.snapshot(pair.value);
      copy.addKeyValuePair(new KeyValuePair(pair.key, value));
      bytes += sizeOf(value);
    }
    if (original.getMarkerList() != null) {
      original.getMarkerList().forEach(copy::addMarker);
    }
    if (original.getThrowableProxy() instanceof ThrowableProxy failure) {
      copy.setThrowableProxy(failure);
      for (IThrowableProxy cause = failure; cause != null; cause = cause.getCause()) {
        bytes += sizeOf(cause.getMessage());
        bytes += (long) ENTRY_BYTES * cause.getStackTraceElementProxyArray().length;
      }
    }
    return new Line(copy, Severity.of(original.getLevel()), bytes);
  }

  private static long sizeOf(@Nullable Object value) {
    return ENTRY_BYTES + (value instanceof String text ? 2L * text.length() : 0);
  }
}
