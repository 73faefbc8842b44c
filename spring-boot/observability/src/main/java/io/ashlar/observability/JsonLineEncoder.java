package io.ashlar.observability;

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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.event.KeyValuePair;

/**
 * A Logback encoder that writes each event as one line of JSON, with its secrets masked.
 *
 * <p>A line has the fields {@code @timestamp}, {@code level}, {@code service}, {@code logger},
 * {@code thread} and {@code message}. Where they exist, {@code trace_id}, {@code span_id}, the MDC,
 * SLF4J's key-value pairs and {@code exception} follow. A key that equals one of these names gets
 * an underscore appended. The middle of a string above 32,000 characters is omitted.
 *
 * <p>The trace comes from the MDC, as Micrometer Tracing, OpenTelemetry or an inbox sets it.
 *
 * <p>A value is masked if its name contains a word such as {@code password}, {@code secret} or
 * {@code token}. This applies to keys, and to {@code name=value} and {@code "name":"value"} inside
 * strings. Bearer tokens, JSON Web Tokens, private keys and passwords in URLs are masked, too. A
 * secret without a name or a known shape is not recognized.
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
      Set.of("@timestamp", "level", "service", "logger", "thread", "message", "exception");

  private final List<String> furtherSecrets = new ArrayList<>();
  private volatile Secrets secrets = new Secrets(List.of());
  private volatile String service = "";

  /** Creates an encoder. Logback calls this. */
  public JsonLineEncoder() {}

  /**
   * Sets the field {@code service} of all lines.
   *
   * @param service the name of this process; empty by default
   */
  public void setService(String service) {
    this.service = service;
  }

  /**
   * Masks the values whose names contain a further word. In XML: {@code <secret>iban</secret>}.
   *
   * @param word matches whole words of a name in any spelling: {@code card_number} also matches
   *     {@code newCardNumber}, and {@code pin} does not match {@code shipping}
   * @throws IllegalArgumentException if the word is blank
   */
  public void addSecret(String word) {
    if (word.isBlank()) {
      throw new IllegalArgumentException("secret is blank, which would mask every value");
    }
    furtherSecrets.add(word.strip());
    secrets = new Secrets(furtherSecrets);
  }

  @Override
  public byte[] encode(ILoggingEvent event) {
    StringBuilder line = new StringBuilder(512);
    add(line, "@timestamp", TIME.format(event.getInstant()));
    add(line, "level", event.getLevel().toString());
    add(line, "service", service);
    add(line, "logger", event.getLoggerName());
    add(line, "thread", event.getThreadName());
    add(line, "message", masked(event.getFormattedMessage()));
    fields(event).forEach((key, value) -> add(line, key, value));
    IThrowableProxy failure = event.getThrowableProxy();
    if (failure != null) {
      add(line, "exception", masked(ThrowableProxyUtil.asString(failure)));
    }
    return line.append("}\n").toString().getBytes(UTF_8);
  }

  /** Returns each key once, because log stores reject a line with duplicates. */
  private Map<String, @Nullable Object> fields(ILoggingEvent event) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    Map<String, String> mdc = event.getMDCPropertyMap();
    addTrace(fields, mdc);
    if (event.getMarkerList() != null) {
      fields.put(
          "markers",
          event.getMarkerList().stream().map(Marker::getName).collect(Collectors.joining(",")));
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
    return fields;
  }

  private static void addTrace(Map<String, @Nullable Object> fields, Map<String, String> mdc) {
    String trace = mdc.getOrDefault("traceId", mdc.get("trace_id"));
    Matcher parent = TRACEPARENT.matcher(String.valueOf(mdc.get("traceparent")));
    if (trace != null) {
      fields.put("trace_id", trace);
      fields.put("span_id", mdc.getOrDefault("spanId", mdc.get("span_id")));
    } else if (parent.matches()) {
      fields.put("trace_id", parent.group(1));
      fields.put("span_id", parent.group(2));
    }
  }

  private void put(
      Map<String, @Nullable Object> fields, @Nullable String key, @Nullable Object value) {
    String name = String.valueOf(key);
    fields.put(
        RESERVED.contains(name) || name.isBlank() ? name + "_" : name,
        secrets.isSecret(name, value) ? Secrets.MASK : masked(value));
  }

  private @Nullable Object masked(@Nullable Object value) {
    Object snapshot = Values.snapshot(value);
    return snapshot instanceof String text ? secrets.mask(text) : snapshot;
  }

  private static void add(StringBuilder line, String key, @Nullable Object value) {
    Values.quote(line.append(line.isEmpty() ? '{' : ','), key).append(':');
    if (value instanceof String text) {
      Values.quote(line, text);
    } else {
      line.append(value);
    }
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
