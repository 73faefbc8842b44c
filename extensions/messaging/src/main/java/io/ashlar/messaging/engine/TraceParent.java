package io.ashlar.messaging.engine;

import io.ashlar.messaging.Envelope;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.slf4j.MDC;

/** The W3C trace context of the current thread, as tracers publish it in SLF4J's MDC. */
public final class TraceParent {
  private static final Pattern VALID =
      Pattern.compile("[0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}");

  private TraceParent() {}

  /** Returns the current context. */
  public static Optional<String> current() {
    return ofSpan("traceId", "spanId") // Micrometer Tracing
        .or(() -> ofSpan("trace_id", "span_id")) // OpenTelemetry
        .or(() ->
            Optional.ofNullable(MDC.get(Envelope.TRACEPARENT)).filter(VALID.asMatchPredicate()));
  }

  /** Runs code that logs about a message or a task, so that its lines belong to that trace. */
  public static void logIn(String traceparent, Runnable logging) {
    MDC.put(Envelope.TRACEPARENT, traceparent);
    try {
      logging.run();
    } finally {
      MDC.remove(Envelope.TRACEPARENT);
    }
  }

  /** Returns the current context, or else the context of a new trace whose id is the message id. */
  public static String currentOrNew(UUID id) {
    return current()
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

  /** Builds a traceparent, {@code version-trace-span-flags}, with the "sampled" flag 01. */
  private static Optional<String> ofSpan(String traceKey, String spanKey) {
    return Optional.ofNullable(MDC.get(traceKey))
        .map(trace -> "00-" + trace + "-" + MDC.get(spanKey) + "-01")
        .filter(VALID.asMatchPredicate());
  }
}
