package io.ashlar.examples.shop.telemetry;

import static java.util.Objects.requireNonNull;

import io.ashlar.observability.ZipkinSpanExporter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.observation.MeterObservationHandler;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationPredicate;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.net.URI;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.http.server.observation.ServerRequestObservationContext;
import org.springframework.util.function.SingletonSupplier;

/** The spans that Spring Boot and Ashlar's starter do not supply, and their way to the servers. */
@Configuration(proxyBeanMethods = false)
@Profile("observe")
public class Telemetry {
  /** Boot adds an exporter for OTLP if its endpoint is set. */
  @Bean
  SpanExporter zipkinExporters(
      @Value("${shop.span-collectors:}") List<URI> collectors, MeterRegistry meters) {
    List<ZipkinSpanExporter> exporters =
        collectors.stream().map(ZipkinSpanExporter::create).toList();
    FunctionCounter.builder(
            "shop.spans.lost",
            exporters,
            unused -> (double) exporters.stream().mapToLong(ZipkinSpanExporter::lostSpans).sum())
        .description("Spans that a collector has not accepted")
        .register(meters);
    return SpanExporter.composite(List.<SpanExporter>copyOf(exporters));
  }

  /** Scrapes and probes would outnumber the requests of customers. */
  @Bean
  ObservationPredicate ignoreActuator() {
    return (name, context) ->
        !(context instanceof ServerRequestObservationContext http
            && requireNonNull(http.getCarrier()).getRequestURI().startsWith("/actuator/"));
  }

  /** Boot would time every observation, but calls and messages have meters of their own. */
  @Bean
  static BeanPostProcessor timeOnlyRequests() {
    return new BeanPostProcessor() {
      @Override
      public Object postProcessAfterInitialization(Object bean, String name) {
        return bean instanceof DefaultMeterObservationHandler all ? new RequestTimers(all) : bean;
      }
    };
  }

  private record RequestTimers(DefaultMeterObservationHandler timers)
      implements MeterObservationHandler<Observation.Context> {
    @Override
    public boolean supportsContext(Observation.Context context) {
      return context instanceof ServerRequestObservationContext;
    }

    @Override
    public void onStart(Observation.Context context) {
      timers.onStart(context);
    }

    @Override
    public void onStop(Observation.Context context) {
      timers.onStop(context);
    }
  }

  @Bean
  static BeanPostProcessor traceDataSource(ObjectProvider<OpenTelemetry> openTelemetry) {
    return new BeanPostProcessor() {
      @Override
      public Object postProcessAfterInitialization(Object bean, String name) {
        return bean instanceof DataSource pool
            ? new TracedDataSource(
                pool,
                SingletonSupplier.of(() -> openTelemetry.getObject().getTracer("jdbc"))::obtain)
            : bean;
      }
    };
  }
}
