package io.ashlar.logging;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.encoder.EncoderBase;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.event.KeyValuePair;

/**
 * A Logback encoder that writes each event as one line of JSON, and masks the values of secret
 * keys.
 *
 * <p>Lines follow the Elastic Common Schema (ECS). Each has the fields {@code @timestamp}, {@code
 * log.level}, {@code message}, {@code ecs.version}, {@code service.name}, {@code log.logger} and
 * {@code process.thread.name}. Where they exist, {@code trace.id}, {@code span.id}, the markers as
 * {@code tags}, the MDC, SLF4J's key-value pairs and the {@code error} fields follow. A key that
 * would collide with these fields, such as {@code service}, gets an underscore appended. Only the
 * keys {@code trace.id} and {@code span.id} replace their fields.
 *
 * <p>Maps become JSON objects, and collections and arrays become JSON arrays, except that a {@code
 * byte[]} is not expanded and a {@code char[]} is masked. Other objects, including records, are
 * converted by {@code toString()}, which may hide fields on purpose. A value is cut off at about
 * 32,000 characters or eight levels.
 *
 * <p>The trace comes from the MDC, as Micrometer Tracing, OpenTelemetry or an inbox sets it.
 *
 * <p>A value is masked if its key contains a listed word, such as {@code password}, {@code secret}
 * or {@code token}. This applies to the MDC, to key-value pairs, and to the maps and records inside
 * them and among a message's arguments, at any depth. Other text is never searched, so a secret in
 * an exception or in the {@code toString()} of another class is written as it is.
 *
 * <p>Thread-safe once it is started. Needs {@code ch.qos.logback:logback-classic}.
 */
public final class JsonLineEncoder extends EncoderBase<ILoggingEvent> {
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder().appendInstant(6).toFormatter(Locale.ROOT);
  private static final Pattern TRACEPARENT =
      Pattern.compile("[0-9a-f]{2}-([0-9a-f]{32})-([0-9a-f]{16})-.*");
  private static final Set<String> TRACE_KEYS =
      Set.of("trace_id", "span_id", "trace_flags", "traceId", "spanId", "traceparent");
  private static final Set<String> RESERVED =
      Set.of(
          "@timestamp",
          "message",
          "tags",
          "ecs",
          "ecs.version",
          "log",
          "log.level",
          "log.logger",
          "service",
          "service.name",
          "process",
          "process.thread",
          "process.thread.name",
          "trace",
          "span",
          "error",
          "error.type",
          "error.message",
          "error.stack_trace");
  private static final String ECS_VERSION = "8.11";

  private final List<String> additionalSecrets = new ArrayList<>();
  private volatile Secrets secrets = new Secrets(List.of());
  private volatile String service = "";

  /** Creates an encoder. Logback calls this. */
  public JsonLineEncoder() {}

  /**
   * Sets the field {@code service.name} of all lines.
   *
   * @param service the name of this process; empty by default
   */
  public void setService(String service) {
    this.service = service;
  }

  /**
   * Masks the values whose names contain the given word, in addition to the default words. In XML:
   * {@code <secret>iban</secret>}.
   *
   * @param word matches whole words of a name in any spelling: {@code card_number} also matches
   *     {@code newCardNumber}, and {@code pin} does not match {@code shipping}
   * @throws IllegalArgumentException if the word is blank
   */
  public void addSecret(String word) {
    if (word.isBlank()) {
      throw new IllegalArgumentException("secret is blank, which would mask every value");
    }
    additionalSecrets.add(word.strip());
    secrets = new Secrets(additionalSecrets);
  }

  @Override
  public byte[] encode(ILoggingEvent event) {
    // A map, because log stores reject a line with duplicate keys.
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("@timestamp", TIME.format(event.getInstant()));
    fields.put("log.level", event.getLevel().toString());
    fields.put("message", sanitize(messageOf(event)));
    fields.put("ecs.version", ECS_VERSION);
    fields.put("service.name", service);
    fields.put("log.logger", event.getLoggerName());
    fields.put("process.thread.name", event.getThreadName());
    addContext(fields, event);
    IThrowableProxy failure = event.getThrowableProxy();
    if (failure != null) {
      fields.put("error.type", failure.getClassName());
      fields.put("error.message", sanitize(failure.getMessage()));
      fields.put("error.stack_trace", sanitize(ThrowableProxyUtil.asString(failure)));
    }
    StringBuilder line = new StringBuilder(512);
    JsonFormat.append(line, fields);
    return line.append('\n').toString().getBytes(UTF_8);
  }

  private @Nullable String messageOf(ILoggingEvent event) {
    String message = event.getFormattedMessage();
    try {
      return message == null ? null : SecretFinder.mask(message, event.getArgumentArray(), secrets);
    } catch (Throwable e) { // Logging must not fail the caller.
      return event.getMessage() + " [an argument threw " + e.getClass() + "]";
    }
  }

  private void addContext(Map<String, @Nullable Object> fields, ILoggingEvent event) {
    Map<String, String> mdc = event.getMDCPropertyMap();
    addTrace(fields, mdc);
    if (event.getMarkerList() != null) {
      fields.put("tags", event.getMarkerList().stream().map(Marker::getName).toList());
    }
    mdc.forEach((key, value) -> {
      if (!TRACE_KEYS.contains(String.valueOf(key))) {
        put(fields, key, value);
      }
    });
    List<KeyValuePair> pairs = event.getKeyValuePairs();
    if (pairs != null) {
      pairs.forEach(pair -> put(fields, pair.key, pair.value));
    }
  }

  private static void addTrace(Map<String, @Nullable Object> fields, Map<String, String> mdc) {
    String trace = mdc.getOrDefault("traceId", mdc.get("trace_id"));
    String traceparent = mdc.get("traceparent");
    if (trace != null) {
      fields.put("trace.id", trace);
      fields.put("span.id", mdc.getOrDefault("spanId", mdc.get("span_id")));
    } else if (traceparent != null) {
      Matcher parent = TRACEPARENT.matcher(traceparent);
      if (parent.matches()) {
        fields.put("trace.id", parent.group(1));
        fields.put("span.id", parent.group(2));
      }
    }
  }

  private void put(
      Map<String, @Nullable Object> fields, @Nullable String key, @Nullable Object value) {
    String name = String.valueOf(key);
    fields.put(
        RESERVED.contains(name) || name.isBlank() ? name + "_" : name,
        secrets.isSecret(name, value) ? Secrets.MASK : sanitize(value));
  }

  private @Nullable Object sanitize(@Nullable Object value) {
    return new ValueSanitizer(secrets).sanitize(value);
  }

  @Override
  public byte[] headerBytes() {
    return new byte[0];
  }

  @Override
  public byte[] footerBytes() {
    return new byte[0];
  }
}
