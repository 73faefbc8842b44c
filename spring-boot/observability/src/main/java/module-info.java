/**
 * JSON logs for Logback, and a span exporter for Zipkin's format.
 *
 * <p>All libraries but SLF4J are optional. Each class names those that it needs.
 */
module io.ashlar.observability {
  requires org.slf4j;
  requires static ch.qos.logback.classic;
  requires static ch.qos.logback.core;
  requires static io.opentelemetry.api;
  requires static io.opentelemetry.sdk.common;
  requires static io.opentelemetry.sdk.trace;
  requires static micrometer.core;
  requires static org.jspecify;
  requires static zipkin2;
  requires static zipkin2.reporter;

  exports io.ashlar.observability;
}
