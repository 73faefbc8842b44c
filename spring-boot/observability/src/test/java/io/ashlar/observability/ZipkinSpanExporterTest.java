package io.ashlar.observability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.sun.net.httpserver.HttpServer;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The wire format. The shop's {@code ObservedShopTest} sends it to Zipkin and Jaeger. */
class ZipkinSpanExporterTest {
  private final List<JsonNode> received = new CopyOnWriteArrayList<>();
  private final List<String> authorizations = new CopyOnWriteArrayList<>();
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final ZipkinSpanExporter exporter;
  private final SdkTracerProvider provider;
  private final Tracer tracer;
  private volatile int status = 202;

  ZipkinSpanExporterTest() throws IOException {
    server.createContext(
        "/api/v2/spans",
        exchange -> {
          try (exchange) {
            byte[] body = new GZIPInputStream(exchange.getRequestBody()).readAllBytes();
            if (body.length > 1_000_000) {
              exchange.sendResponseHeaders(413, -1);
              return;
            }
            Logs.JSON.readTree(body).forEach(received::add);
            authorizations.add(exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.sendResponseHeaders(status, -1);
          }
        });
    server.start();
    URI endpoint =
        URI.create("http://me:a%2Fb@127.0.0.1:" + server.getAddress().getPort() + "/api/v2/spans");
    Resource resource =
        Resource.getDefault().toBuilder().put("service.name", "orders").put("zone", "a").build();
    // snippet: exporter
    exporter = ZipkinSpanExporter.create(endpoint);
    provider =
        SdkTracerProvider.builder()
            .setResource(resource)
            .addSpanProcessor(BatchSpanProcessor.builder(exporter).build())
            .build();
    // end
    tracer = provider.get("test");
  }

  private void flush() {
    provider.forceFlush().join(1, TimeUnit.MINUTES);
  }

  @AfterEach
  void stop() {
    provider.close();
    server.stop(0);
  }

  @Test
  void spanKeepsItsParentTimesTagsAndFailure() {
    Span parent = tracer.spanBuilder("order").startSpan();
    tracer
        .spanBuilder("pay")
        .setParent(Context.root().with(parent))
        .setSpanKind(SpanKind.CLIENT)
        .setStartTimestamp(Instant.ofEpochSecond(7))
        .setAttribute("peer.service", "payments")
        .setAttribute("attempt", 2)
        .setAttribute(AttributeKey.stringArrayKey("items"), List.of("a,b"))
        .startSpan()
        .addEvent("sent", Instant.ofEpochSecond(7))
        .addEvent(
            "retry", Attributes.of(AttributeKey.longKey("after"), 5L), Instant.ofEpochSecond(8))
        .setStatus(StatusCode.ERROR, "unavailable")
        .end(Instant.ofEpochSecond(9));
    flush();

    JsonNode span = received.get(0);
    assertThat(span.get("traceId").asString()).isEqualTo(parent.getSpanContext().getTraceId());
    assertThat(span.get("parentId").asString()).isEqualTo(parent.getSpanContext().getSpanId());
    assertThat(span.toString())
        .contains(
            "\"kind\":\"CLIENT\"",
            "\"timestamp\":7000000,\"duration\":2000000",
            "retry\\\":{\\\"after\\\":5}",
            "[\\\"a,b\\\"]")
        .contains(
            "\"localEndpoint\":{\"serviceName\":\"orders\"}",
            "\"remoteEndpoint\":{\"serviceName\":\"payments\"}")
        .contains("\"attempt\":\"2\"", "\"error\":\"unavailable\"", "\"zone\":\"a\"")
        .doesNotContain("telemetry");
  }

  @Test
  void eachKindHasItsCounterpart() {
    for (SpanKind kind : SpanKind.values()) {
      tracer.spanBuilder("a").setSpanKind(kind).startSpan().setStatus(StatusCode.ERROR).end();
    }
    flush();

    assertThat(received)
        .map(span -> span.path("kind").asString(""))
        .containsExactly("", "SERVER", "CLIENT", "PRODUCER", "CONSUMER");
    assertThat(received).allMatch(span -> !span.has("parentId") && span.get("tags").has("error"));
  }

  @Test
  void spansOfAFailedExportAreCounted() {
    // A second flush of a BatchSpanProcessor may return the result of the first.
    Tracer direct =
        SdkTracerProvider.builder()
            .addSpanProcessor(SimpleSpanProcessor.create(exporter))
            .build()
            .get("test");
    for (int code : new int[] {503, 308, 202}) {
      status = code;
      direct.spanBuilder("a").startSpan().end();
    }

    assertThat(exporter.lostSpans()).isEqualTo(2);
    assertThat(exporter.flush().isSuccess()).isTrue();
    assertThat(exporter.toString()).contains("/api/v2/spans");
  }

  @Test
  void rejectsTheAddressOfTheUserInterface() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ZipkinSpanExporter.create(URI.create("http://localhost:9411/")))
        .withMessageContaining("/api/v2/spans");
  }

  @Test
  void largeBatchIsSplitAndCredentialsAreSentButNotShown() {
    for (int i = 0; i < 4; i++) {
      tracer.spanBuilder("a").setAttribute("body", "x".repeat(300_000)).startSpan().end();
    }
    flush();

    assertThat(received).hasSize(4);
    assertThat(authorizations).hasSizeGreaterThan(1).containsOnly("Basic bWU6YS9i");
    assertThat(exporter.toString()).doesNotContain("me:");
  }

  @Test
  void oversizedSpanIsLostWithoutItsNeighbours() {
    for (int size : new int[] {1, 1_000_000, 1, 1}) {
      tracer.spanBuilder("a").setAttribute("body", "x".repeat(size)).startSpan().end();
    }
    flush();

    assertThat(received).hasSize(3);
    assertThat(exporter.lostSpans()).isEqualTo(1);
  }

  @Test
  void successfulSpanHasNoErrorTag() {
    tracer.spanBuilder("a").setAttribute("error", false).startSpan().setStatus(StatusCode.OK).end();
    flush();

    assertThat(received.get(0).get("tags").has("error")).isFalse();
    assertThat(received.get(0).at("/tags/otel.status_code").asString()).isEqualTo("OK");
  }

  @Test
  void passwordThatIsNotEncodedIsRejectedButNotShown() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ZipkinSpanExporter.create(URI.create("http://me:S3/CR@a/api/v2/spans")))
        .withMessageContaining("percent-encode")
        .withMessageNotContaining("S3");
  }
}
