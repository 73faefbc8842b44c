package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.process.ChildJvm;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.micrometer.tracing.handler.PropagatingReceiverTracingObservationHandler;
import io.micrometer.tracing.handler.PropagatingSenderTracingObservationHandler;
import io.micrometer.tracing.otel.bridge.EventPublishingContextWrapper;
import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelPropagator;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.micrometer.tracing.otel.bridge.Slf4JEventListener;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.ContextStorage;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.MDC;

/** Traces with the real OpenTelemetry SDK. Each process reports its spans as lines. */
@Timeout(180)
class TracingTest {
  @RpcName("Shop")
  interface Shop {
    CompletableFuture<String> order();
  }

  @RpcName("Stock")
  interface Stock {
    @Idempotent
    CompletableFuture<String> left();
  }

  private record Span(String trace, String id, String parent, String label) {
    static Span parse(String line) {
      String[] words = line.split(" ", 4);
      return new Span(words[0], words[1], words[2], words[3]);
    }
  }

  @RegisterExtension final Resources resources = new Resources();
  private final List<String> lines = new CopyOnWriteArrayList<>();

  @Test
  @Tag("long")
  void oneTraceCrossesThreeProcessesAndShowsTheRetry() {
    ChildJvm stock =
        resources.closing(
            ChildJvm.builder(Node.class).jvmArguments("-XX:TieredStopAtLevel=1").start());
    ChildJvm shop =
        resources.closing(
            ChildJvm.builder(Node.class)
                .jvmArguments("-XX:TieredStopAtLevel=1")
                .arguments(stock.awaitAcknowledged(1).get(0))
                .start());
    ObservationRegistry registry = registry("web", lines::add);
    RpcClient client =
        resources.closing(client(registry, Integer.parseInt(shop.awaitAcknowledged(1).get(0))));

    String logged =
        Observation.createNotStarted("checkout", registry)
            .observe(() -> client.service(Shop.class).order().join());

    lines.addAll(shop.awaitAcknowledged(4).subList(1, 4));
    lines.addAll(stock.awaitAcknowledged(3).subList(1, 3));
    assertThat(tree())
        .isEqualTo(
            """
            web INTERNAL checkout
              web CLIENT Shop/order 1 ok
                shop SERVER Shop/order ok
                  shop CLIENT Stock/left 1 unavailable
                    stock SERVER Stock/left unavailable
                  shop CLIENT Stock/left 2 ok
                    stock SERVER Stock/left ok
            """);
    String trace = Span.parse(lines.get(0)).trace;
    assertThat(lines).allMatch(line -> line.startsWith(trace));
    assertThat(logged).as("the MDC of a handler and of a callback").isEqualTo(trace + " " + trace);
  }

  @Test
  void retryWithoutAnObservationStaysInTheTraceOfItsFirstAttempt() {
    ObservationRegistry registry = registry("app", lines::add);
    // snippet: tracing
    RpcTracing tracing = new RpcTracing(registry);
    RpcServerBuilder builder = RpcServer.builder().interceptor(tracing);
    // end
    RpcServer server = resources.closing(builder.service(Stock.class, flakyStock()).build());

    resources.closing(client(registry, server.port())).service(Stock.class).left().join();

    assertThat(tree())
        .isEqualTo(
            """
            app CLIENT Stock/left 1 unavailable
              app CLIENT Stock/left 2 ok
                app SERVER Stock/left ok
              app SERVER Stock/left unavailable
            """);
  }

  private String tree() {
    return childrenOf("0".repeat(16), "");
  }

  private String childrenOf(String parent, String indent) {
    return lines.stream()
        .map(Span::parse)
        .filter(span -> span.parent.equals(parent))
        .sorted(Comparator.comparing(Span::label))
        .map(span -> indent + span.label + "\n" + childrenOf(span.id, indent + "  "))
        .collect(Collectors.joining());
  }

  private static RpcClient client(ObservationRegistry registry, int port) {
    return RpcClient.builder()
        .address("localhost", port)
        .timeout(Duration.ofMinutes(1))
        .interceptor(new RpcTracing(registry))
        .build();
  }

  private static Stock flakyStock() {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    return () -> {
      if (isFirst.getAndSet(false)) {
        throw new RpcException(StatusCode.UNAVAILABLE, "warming up");
      }
      return CompletableFuture.completedFuture(MDC.get("traceId"));
    };
  }

  /** The stock, or with the port of that as its argument, the shop. */
  static final class Node {
    public static void main(String[] arguments) {
      ObservationRegistry registry =
          registry(arguments.length == 0 ? "stock" : "shop", System.out::println);
      RpcServerBuilder server = RpcServer.builder().interceptor(new RpcTracing(registry));
      if (arguments.length == 0) {
        server.service(Stock.class, flakyStock());
      } else {
        Stock stock = client(registry, Integer.parseInt(arguments[0])).service(Stock.class);
        server.service(
            Shop.class, () -> stock.left().thenApply(theirs -> theirs + " " + MDC.get("traceId")));
      }
      System.out.println(server.build().port());
    }
  }

  /** What Spring Boot configures by itself. */
  private static ObservationRegistry registry(String process, Consumer<String> spans) {
    Tracer otel =
        SdkTracerProvider.builder()
            .addSpanProcessor(SimpleSpanProcessor.create(new Lines(process, spans)))
            .build()
            .get("test");
    Slf4JEventListener logging = new Slf4JEventListener();
    ContextStorage.addWrapper(new EventPublishingContextWrapper(logging::onEvent));
    OtelTracer tracer = new OtelTracer(otel, new OtelCurrentTraceContext(), logging::onEvent);
    OtelPropagator propagator =
        new OtelPropagator(
            ContextPropagators.create(W3CTraceContextPropagator.getInstance()), otel);
    ObservationRegistry registry = ObservationRegistry.create();
    registry
        .observationConfig()
        .observationHandler(
            new ObservationHandler.FirstMatchingCompositeObservationHandler(
                new PropagatingSenderTracingObservationHandler<>(tracer, propagator),
                new PropagatingReceiverTracingObservationHandler<>(tracer, propagator),
                new DefaultTracingObservationHandler(tracer)));
    return registry;
  }

  private record Lines(String process, Consumer<String> out) implements SpanExporter {
    @Override
    public CompletableResultCode export(Collection<SpanData> spans) {
      for (SpanData span : spans) {
        out.accept(
            Stream.of(
                    span.getTraceId(),
                    span.getSpanId(),
                    span.getParentSpanId(),
                    process,
                    span.getKind().name(),
                    span.getName(),
                    span.getAttributes().get(AttributeKey.stringKey("rpc.attempt")),
                    span.getAttributes().get(AttributeKey.stringKey("rpc.status")))
                .filter(Objects::nonNull)
                .collect(Collectors.joining(" ")));
      }
      return flush();
    }

    @Override
    public CompletableResultCode flush() {
      return CompletableResultCode.ofSuccess();
    }

    @Override
    public CompletableResultCode shutdown() {
      return flush();
    }
  }
}
