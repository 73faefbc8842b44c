package io.ashlar.observability;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.data.EventData;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import zipkin2.Endpoint;
import zipkin2.Span;
import zipkin2.codec.SpanBytesEncoder;
import zipkin2.reporter.BytesMessageSender;

/**
 * Sends OpenTelemetry's spans in Zipkin's JSON format, which Jaeger accepts, too. Prefer OTLP if
 * your server has it.
 *
 * <pre>{@code
 * SpanExporter exporter = ZipkinSpanExporter.create(URI.create("http://zipkin:9411/api/v2/spans"));
 * SdkTracerProvider.builder().addSpanProcessor(BatchSpanProcessor.builder(exporter).build());
 * }</pre>
 *
 * <p>An export blocks, so use a {@code BatchSpanProcessor}. It is not retried: its spans are
 * counted as lost, and the first failure in a row is logged. Attributes become tags, events become
 * annotations, and links are omitted.
 *
 * <p>Thread-safe. Needs {@code io.opentelemetry:opentelemetry-sdk-trace}, {@code
 * io.zipkin.zipkin2:zipkin} and {@code io.zipkin.reporter2:zipkin-reporter}.
 */
public final class ZipkinSpanExporter implements SpanExporter {
  private static final Logger LOG = LoggerFactory.getLogger(ZipkinSpanExporter.class);

  private static final AttributeKey<String> SERVICE = AttributeKey.stringKey("service.name");
  private static final AttributeKey<String> PEER = AttributeKey.stringKey("peer.service");

  private final BytesMessageSender sender;
  private final LongAdder lost = new LongAdder();
  private final AtomicBoolean isFailing = new AtomicBoolean();

  private ZipkinSpanExporter(BytesMessageSender sender) {
    this.sender = sender;
  }

  /**
   * Creates an exporter. The server need not be running yet.
   *
   * @param endpoint such as {@code http://localhost:9411/api/v2/spans}. A user and a password in it
   *     are sent by basic authentication; percent-encode their special characters
   * @return the exporter, with time-outs of 10 seconds
   * @throws IllegalArgumentException if the endpoint is no HTTP URL with a path
   */
  public static ZipkinSpanExporter create(URI endpoint) {
    return new ZipkinSpanExporter(new HttpSender(endpoint));
  }

  @Override
  public CompletableResultCode export(Collection<SpanData> spans) {
    int handled = 0;
    boolean isComplete = true;
    try {
      for (List<byte[]> message : split(spans)) {
        try {
          sender.send(message);
        } catch (IOException e) {
          if (message.get(0).length <= sender.messageMaxBytes()) {
            throw e;
          }
          // The server may have rejected only this oversized span.
          countLoss(1, e);
          isComplete = false;
        }
        handled += message.size();
      }
    } catch (IOException | RuntimeException e) {
      countLoss(spans.size() - handled, e);
      isComplete = false;
    }
    if (isComplete && isFailing.getAndSet(false)) {
      LOG.atInfo().addKeyValue("lost", lost.sum()).log("Spans are exported again");
    }
    return isComplete ? CompletableResultCode.ofSuccess() : CompletableResultCode.ofFailure();
  }

  /** Returns the messages for the sender. A span above its limit has a message of its own. */
  private List<List<byte[]>> split(Collection<SpanData> spans) {
    List<List<byte[]>> messages = new ArrayList<>();
    long bytes = 0;
    for (SpanData span : spans) {
      byte[] encoded = SpanBytesEncoder.JSON_V2.encode(convert(span));
      bytes += encoded.length;
      if (messages.isEmpty() || bytes > sender.messageMaxBytes()) {
        messages.add(new ArrayList<>());
        bytes = encoded.length;
      }
      messages.get(messages.size() - 1).add(encoded);
    }
    return messages;
  }

  private void countLoss(int spans, Exception cause) {
    lost.add(spans);
    if (!isFailing.getAndSet(true)) {
      LOG.atWarn()
          .addKeyValue("cause", cause)
          .log("Spans are lost until {} accepts them: {}", sender, cause.toString());
    }
  }

  private static Span convert(SpanData data) {
    Span.Builder span =
        Span.newBuilder()
            .traceId(data.getTraceId())
            .id(data.getSpanId())
            .parentId(data.getParentSpanContext().isValid() ? data.getParentSpanId() : null)
            .name(data.getName())
            .kind(kindOf(data))
            .timestamp(NANOSECONDS.toMicros(data.getStartEpochNanos()))
            // Zero would mean that the span has not ended.
            .duration(
                Math.max(
                    1, NANOSECONDS.toMicros(data.getEndEpochNanos() - data.getStartEpochNanos())))
            .localEndpoint(endpoint(data.getResource().getAttribute(SERVICE)))
            .remoteEndpoint(endpoint(data.getAttributes().get(PEER)));
    data.getResource()
        .getAttributes()
        .forEach((key, value) -> {
          if (!key.equals(SERVICE) && !key.getKey().startsWith("telemetry.")) {
            span.putTag(key.getKey(), value.toString());
          }
        });
    data.getAttributes()
        .forEach((key, value) -> {
          // For Zipkin, a span has failed if it has this tag, whatever its value.
          if (!key.getKey().equals("error") || !value.toString().equals("false")) {
            span.putTag(key.getKey(), value instanceof List ? json(value) : value.toString());
          }
        });
    for (EventData event : data.getEvents()) {
      String text =
          event.getAttributes().isEmpty()
              ? event.getName()
              : json(event.getName()) + ":" + json(event.getAttributes());
      span.addAnnotation(NANOSECONDS.toMicros(event.getEpochNanos()), Values.truncate(text));
    }
    StatusCode status = data.getStatus().getStatusCode();
    if (status != StatusCode.UNSET) {
      span.putTag("otel.status_code", status.name());
    }
    if (status == StatusCode.ERROR) {
      span.putTag("error", Values.truncate(data.getStatus().getDescription()));
    }
    return span.build();
  }

  private static String json(Object value) {
    if (value instanceof Attributes attributes) {
      StringJoiner object = new StringJoiner(",", "{", "}");
      attributes.forEach((key, member) -> object.add(json(key.getKey()) + ":" + json(member)));
      return object.toString();
    }
    if (value instanceof List<?> list) {
      StringJoiner array = new StringJoiner(",", "[", "]");
      list.forEach(element -> array.add(json(element)));
      return array.toString();
    }
    return value instanceof String text
        ? Values.quote(new StringBuilder(), text).toString()
        : String.valueOf(value);
  }

  private static Span.@Nullable Kind kindOf(SpanData data) {
    return switch (data.getKind()) {
      case SERVER -> Span.Kind.SERVER;
      case CLIENT -> Span.Kind.CLIENT;
      case PRODUCER -> Span.Kind.PRODUCER;
      case CONSUMER -> Span.Kind.CONSUMER;
      case INTERNAL -> null;
    };
  }

  private static @Nullable Endpoint endpoint(@Nullable String service) {
    return service == null ? null : Endpoint.newBuilder().serviceName(service).build();
  }

  /** {@return the number of spans whose export has failed} */
  public long lostSpans() {
    return lost.sum();
  }

  @Override
  public CompletableResultCode flush() {
    return CompletableResultCode.ofSuccess();
  }

  @Override
  public CompletableResultCode shutdown() {
    try {
      sender.close();
      return CompletableResultCode.ofSuccess();
    } catch (IOException e) {
      return CompletableResultCode.ofFailure();
    }
  }

  @Override
  public String toString() {
    return "ZipkinSpanExporter[" + sender + "]";
  }
}
