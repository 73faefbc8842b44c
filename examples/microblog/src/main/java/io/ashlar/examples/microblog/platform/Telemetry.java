package io.ashlar.examples.microblog.platform;

import io.ashlar.examples.launcher.Settings;
import io.ashlar.messaging.Tracing;
import io.ashlar.messaging.metrics.MessagingTracing;
import io.ashlar.rpc.RpcTracing;
import io.javalin.http.Context;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.micrometer.tracing.handler.PropagatingReceiverTracingObservationHandler;
import io.micrometer.tracing.handler.PropagatingSenderTracingObservationHandler;
import io.micrometer.tracing.otel.bridge.EventPublishingContextWrapper;
import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelPropagator;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.micrometer.tracing.otel.bridge.Slf4JEventListener;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.ContextStorage;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SdkTracerProviderBuilder;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.util.stream.Stream;

/**
 * The meters and traces of one process. Spans go to {@code OTLP_URL} if that is set. The trace id
 * is in each log line either way. Thread-safe.
 */
public final class Telemetry implements AutoCloseable {
  /** The work within a span. */
  @FunctionalInterface
  public interface Work {
    /** Does the work. An exception marks the span as failed. */
    void run() throws Exception;
  }

  private static final Slf4JEventListener LOGGING = new Slf4JEventListener();

  static {
    ContextStorage.addWrapper(new EventPublishingContextWrapper(LOGGING::onEvent));
  }

  private final PrometheusMeterRegistry meters =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final ObservationRegistry observations = ObservationRegistry.create();
  private final SdkTracerProvider spans;

  /** Creates the registries of the process {@code NODE}. */
  public Telemetry(Settings settings) {
    SdkTracerProviderBuilder builder =
        SdkTracerProvider.builder()
            // The proxy decides which requests are sampled.
            .setSampler(Sampler.parentBased(Sampler.alwaysOff()))
            .setResource(Resource.builder().put("service.name", settings.text("NODE")).build());
    String collector = settings.text("OTLP_URL", "");
    if (!collector.isEmpty()) {
      builder.addSpanProcessor(
          BatchSpanProcessor.builder(OtlpHttpSpanExporter.builder().setEndpoint(collector).build())
              .build());
    }
    spans = builder.build();
    Tracer otel = spans.get("microblog");
    OtelTracer tracer = new OtelTracer(otel, new OtelCurrentTraceContext(), LOGGING::onEvent);
    OtelPropagator propagator =
        new OtelPropagator(
            ContextPropagators.create(W3CTraceContextPropagator.getInstance()), otel);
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

  /** {@return the tracing that carries traces through the outbox and the broker} */
  Tracing messaging() {
    return new MessagingTracing(observations);
  }

  /** Serves a request in a span, whose parent is in the header {@code traceparent}. */
  public void inSpan(String route, Context http, Work work) throws Exception {
    ReceiverContext<Context> request = new ReceiverContext<>(Context::header, Kind.SERVER);
    request.setCarrier(http);
    Observation.createNotStarted(route, () -> request, observations)
        .contextualName(route)
        .observeChecked((Observation.CheckedRunnable<Exception>) work::run);
  }

  /** Marks the current span as failed, for an exception that is caught inside the span. */
  public void markFailed(Exception failure) {
    Observation current = observations.getCurrentObservation();
    if (current != null) {
      current.error(failure);
    }
  }

  @Override
  public void close() {
    spans.close();
    meters.close();
  }
}
