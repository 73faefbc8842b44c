package io.ashlar.examples.shop.observe;

import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The servers that accept spans in Zipkin's format. The proxy has no tracing library, but a line of
 * its access log has everything that its span needs. Thread-safe.
 */
public record SpanCollectors(List<URI> urls) {
  /** Sends the span of a program that has no tracer. Like any span, it may be lost. */
  public void send(String traceparent, String service, String name, Instant start, long micros) {
    post(List.of(span(traceparent, service, name, start, micros)));
  }

  /** Sends a span for each sampled trace that the proxy has started. */
  void sendSpansOfProxy(List<LogTail.Line> accessLog) {
    List<ObjectNode> spans = new ArrayList<>();
    for (LogTail.Line line : accessLog) {
      JsonNode entry = LogIndex.document(line);
      String traceparent = entry.path("traceparent").asString("");
      // In a trace that the proxy has started, the span id begins with the first 15 digits of the
      // trace id. The flags 01 mean that the trace is sampled.
      if (traceparent.matches("00-(.{15}).{17}-\\1.-01")) {
        long micros = Math.round(entry.path("millis").asDouble() * 1_000);
        Instant start =
            Instant.parse(entry.path("@timestamp").asString()).minus(micros, ChronoUnit.MICROS);
        String name = entry.path("method").asString() + " " + entry.path("cluster").asString();
        ObjectNode span = span(traceparent, "proxy", name, start, micros).put("kind", "SERVER");
        ObjectNode tags = span.putObject("tags");
        List.of("target", "status", "endpoint", "attempts")
            .forEach(key -> tags.put(key, entry.path(key).asString()));
        if (entry.path("status").asInt() >= 500) {
          tags.put("error", entry.path("cause").asString("true"));
        }
        spans.add(span);
      }
    }
    if (!spans.isEmpty()) {
      post(spans);
    }
  }

  private static ObjectNode span(
      String traceparent, String service, String name, Instant start, long micros) {
    return JsonMapper.shared()
        .valueToTree(
            Map.of(
                "traceId", traceparent.substring(3, 35),
                "id", traceparent.substring(36, 52),
                "name", name,
                "timestamp", ChronoUnit.MICROS.between(Instant.EPOCH, start),
                "duration", Math.max(1, micros),
                "localEndpoint", Map.of("serviceName", service)));
  }

  void post(List<ObjectNode> spans) {
    for (URI url : urls) {
      try {
        Http.send("POST", url, spans.toString());
      } catch (IOException e) {
        LoggerFactory.getLogger(SpanCollectors.class)
            .warn("{} spans are lost: {}", spans.size(), e.toString());
      }
    }
  }
}
