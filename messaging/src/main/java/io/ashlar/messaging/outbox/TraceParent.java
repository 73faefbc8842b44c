package io.ashlar.messaging.outbox;

import io.ashlar.messaging.Envelope;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.slf4j.MDC;

/** The W3C trace context of the current thread, as tracers publish it in SLF4J's MDC. */
final class TraceParent {
  private static final Pattern VALID =
      Pattern.compile("[0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}");

  private TraceParent() {}

  /** Returns the current context, or that of a new trace named after the message. */
  static String current(UUID id) {
    return ofSpan("traceId", "spanId") // Micrometer Tracing
        .or(() -> ofSpan("trace_id", "span_id")) // OpenTelemetry
        .or(() ->
            Optional.ofNullable(MDC.get(Envelope.TRACEPARENT)).filter(VALID.asMatchPredicate()))
        .orElseGet(() -> {
          String low = HexFormat.of().toHexDigits(id.getLeastSignificantBits());
          return "00-"
              + HexFormat.of().toHexDigits(id.getMostSignificantBits())
              + low
              + "-"
              + low
              + "-00";
        });
  }

  private static Optional<String> ofSpan(String traceKey, String spanKey) {
    return Optional.ofNullable(MDC.get(traceKey))
        .map(trace -> "00-" + trace + "-" + MDC.get(spanKey) + "-01")
        .filter(VALID.asMatchPredicate());
  }
}
