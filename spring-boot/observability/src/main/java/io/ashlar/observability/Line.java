package io.ashlar.observability;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyVO;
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

  /** An event with the text of an exception, but not the objects that the exception refers to. */
  private static final class Copy extends LoggingEvent {
    private final @Nullable IThrowableProxy failure;

    Copy(@Nullable IThrowableProxy failure) {
      this.failure = ThrowableProxyVO.build(failure);
    }

    @Override
    public @Nullable IThrowableProxy getThrowableProxy() {
      return failure;
    }
  }

  static Line of(ILoggingEvent original, StackTraceElement[] caller) {
    LoggingEvent copy = new Copy(original.getThrowableProxy());
    copy.setInstant(original.getInstant());
    copy.setLevel(original.getLevel());
    copy.setLoggerName(original.getLoggerName());
    copy.setThreadName(original.getThreadName());
    copy.setLoggerContextRemoteView(original.getLoggerContextVO());
    copy.setCallerData(caller);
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
    for (IThrowableProxy cause = copy.getThrowableProxy();
        cause != null;
        cause = cause.getCause()) {
      bytes += sizeOf(cause.getMessage());
      bytes += (long) ENTRY_BYTES * cause.getStackTraceElementProxyArray().length;
    }
    return new Line(copy, Severity.of(original.getLevel()), bytes);
  }

  private static long sizeOf(@Nullable Object value) {
    return ENTRY_BYTES + (value instanceof String text ? 2L * text.length() : 0);
  }
}
