package io.ashlar.loadbalancer.proxy.admin;

import io.ashlar.loadbalancer.proxy.listener.Engine;
import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.tracer.common.SpanContext;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** The proxy's own registry, which {@code /metrics} serves to Prometheus. Thread-safe. */
public final class MetricsPage {
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(
          new Config(), new PrometheusRegistry(), Clock.SYSTEM, new SampledTrace());

  public MetricsPage(Engine engine) {
    engine.observe(new ProxyMeters(engine, registry, Tags.empty())::refresh);
  }

  /** Returns the format for an Accept header. Only OpenMetrics has exemplars. */
  static String contentType(String accepted) {
    return accepted.contains("application/openmetrics-text")
        ? "application/openmetrics-text; version=1.0.0; charset=utf-8"
        : "text/plain; version=0.0.4; charset=utf-8";
  }

  String render(String contentType) {
    return registry.scrape(contentType);
  }

  /**
   * Overrides Micrometer's default configuration, which adds exemplars to counters. Prometheus
   * before 2.43 rejects such a page.
   */
  private static final class Config implements PrometheusConfig {
    @Override
    public @Nullable String get(String key) {
      return null;
    }

    @Override
    public Properties prometheusProperties() {
      return new Properties();
    }
  }

  /**
   * Supplies the trace id for exemplars. The span id is empty, because the proxy only propagates
   * traces and creates no spans.
   */
  private static final class SampledTrace implements SpanContext {
    @Override
    public @Nullable String getCurrentTraceId() {
      return ProxyMeters.SAMPLED_TRACE.get();
    }

    @Override
    public String getCurrentSpanId() {
      return "";
    }

    @Override
    public boolean isCurrentSpanSampled() {
      return getCurrentTraceId() != null;
    }

    @Override
    public void markCurrentSpanAsExemplar() {}
  }
}
