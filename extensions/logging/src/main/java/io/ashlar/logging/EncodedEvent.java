package io.ashlar.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.util.Map;

/**
 * The output of an encoder, in the form of an event that an appender accepts. It does not retain
 * the original's arguments and exception, which may refer to any amount of memory.
 */
final class EncodedEvent extends LoggingEvent {
  private final byte[] bytes;

  EncodedEvent(ILoggingEvent original, byte[] bytes) {
    this.bytes = bytes;
    setInstant(original.getInstant());
    setLevel(original.getLevel());
    setLoggerName(original.getLoggerName());
    setMDCPropertyMap(Map.of());
  }

  byte[] bytes() {
    return bytes;
  }
}
