package io.ashlar.examples.microblog.platform;

import io.micrometer.tracing.Span;
import org.slf4j.MDC;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.rpc.RpcTracing;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.micrometer.tracing.handler.PropagatingReceiverTracingObservationHandler;
import io.micrometer.tracing.handler.PropagatingSenderTracingObservationHandler;
import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelPropagator;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.micrometer.tracing.otel.bridge.Slf4JEventListener;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SdkTracerProviderBuilder;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The meters and traces of one process. Spans go to {@code ZIPKIN_URL} if that is set. The trace id
 * is in each log line either way. Thread-safe.
 */
public final class Telemetry implements AutoCloseable {
  /** The origin of a span's work. */
  public enum Source {
    /** An HTTP request. */
    REQUEST,
    /** A message from the broker. */
    MESSAGE
  }

  /** The work within a span. */
  @FunctionalInterface
  public interface Work {
    /** Does the work. An exception marks the span as failed. */
    void run() throws Exception;
  }

  private final PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final ObservationRegistry observations = ObservationRegistry.create();
  private final SdkTracerProvider spans;
  private final OtelTracer tracer;
  private final OtelPropagator propagator;

  /** Creates the registries of the process {@code NODE}. */
  public Telemetry(Settings settings) {
    SdkTracerProviderBuilder builder =
        SdkTracerProvider.builder()
            // The proxy decides which requests are sampled.
            .setSampler(Sampler.parentBased(Sampler.alwaysOff()))
            .setResource(Resource.builder().put("service.name", settings.text("NODE")).build());
    String zipkin = settings.text("ZIPKIN_URL", "");
    //ZIPKIN
    spans = builder.build();
    Tracer otel = spans.get("microblog");
    Slf4JEventListener logging = new Slf4JEventListener();
    tracer = new OtelTracer(otel, new OtelCurrentTraceContext(), logging::onEvent);
    propagator = new OtelPropagator(ContextPropagators.create(W3CTraceContextPropagator.getInstance()), otel);
    observations
        .observationConfig()
        .observationHandler(
            new ObservationHandler.FirstMatchingCompositeObservationHandler(
                new PropagatingSenderTracingObservationHandler<>(tracer, propagator),
                new PropagatingReceiverTracingObservationHandler<>(tracer, propagator),
                new DefaultTracingObservationHandler(tracer)));
    bind(new JvmMemoryMetrics(), new ProcessorMetrics());
  }

  /** {@return the registry for meters} */
  public MeterRegistry meters() {
    return meters;
  }

  /** Registers meters. */
  public void bind(MeterBinder... binders) {
    Stream.of(binders).forEach(binder -> binder.bindTo(meters));
  }

  /** {@return all meters in the text format of Prometheus} */
  public String scrape() {
    return meters.scrape();
  }

  /** {@return the interceptor that carries traces through rpc} */
  public RpcTracing rpc() {
    return new RpcTracing(observations);
  }

  /** Does some work in a span, whose parent is in the header {@code traceparent}. */
  @SuppressWarnings("try")
  public void inSpan(Source source, String name, Function<String, @Nullable String> headers, Work work)
      throws Exception {
    Span span =
        propagator
            .extract(headers, (carrier, key) -> carrier.apply(key))
            .name(name)
            .kind(source == Source.REQUEST ? Span.Kind.SERVER : Span.Kind.CONSUMER)
            .start();
    try (var scope = tracer.withSpan(span);
        var logged = MDC.putCloseable("trace_id", span.context().traceId())) {
      work.run();
    } catch (Exception e) {
      span.error(e);
      throw e;
    } finally {
      span.end();
    }
  }

  /** Marks the current span as failed, for an exception that does not leave it. */
  public void markFailed(Exception failure) {
    Span span = tracer.currentSpan();
    if (span != null) {
      span.error(failure);
    }
  }

  /** {@return the headers that continue the current trace} */
  Map<String, String> traceHeaders() {
    Map<String, String> headers = new HashMap<>();
    Span span = tracer.currentSpan();
    if (span != null) {
      propagator.inject(span.context(), headers, (carrier, key, value) -> headers.put(key, value));
    }
    return headers;
  }

  @Override
  public void close() {
    spans.close();
    meters.close();
  }
}
