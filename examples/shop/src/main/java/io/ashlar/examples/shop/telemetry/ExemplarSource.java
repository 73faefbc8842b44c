package io.ashlar.examples.shop.telemetry;

import io.opentelemetry.api.trace.Span;
import io.prometheus.metrics.tracer.common.SpanContext;

/**
 * Gives Prometheus the current span, so that a measurement can link to its trace.
 *
 * <p>Spring Boot's own implementation looks up a bean at the first measurement. A background thread
 * of a connection pool then waits for Spring's startup lock, while the thread that holds this lock
 * waits for the pool. OpenTelemetry's current span needs no bean.
 */
final class ExemplarSource implements SpanContext {
  @Override
  public String getCurrentTraceId() {
    return Span.current().getSpanContext().getTraceId();
  }

  @Override
  public String getCurrentSpanId() {
    return Span.current().getSpanContext().getSpanId();
  }

  @Override
  public boolean isCurrentSpanSampled() {
    return Span.current().getSpanContext().isSampled();
  }

  @Override
  public void markCurrentSpanAsExemplar() {
    // Every sampled span is exported, so none needs a mark.
  }
}
