package io.ashlar.loadbalancer.proxy.admin;

import io.ashlar.loadbalancer.HealthState;
import io.ashlar.loadbalancer.Member;
import io.ashlar.loadbalancer.proxy.cluster.Cluster;
import io.ashlar.loadbalancer.proxy.log.Cause;
import io.ashlar.loadbalancer.proxy.log.Json;
import io.ashlar.loadbalancer.proxy.log.RequestStats;
import io.ashlar.loadbalancer.proxy.relay.Engine;
import io.ashlar.loadbalancer.proxy.relay.ProxyContext;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** All metrics in the text format of Prometheus, or in OpenMetrics, which adds exemplars. */
final class MetricsText {
  enum Format {
    PROMETHEUS("text/plain; version=0.0.4"),
    OPEN_METRICS("application/openmetrics-text; version=1.0.0; charset=utf-8");

    final String contentType;

    Format(String contentType) {
      this.contentType = contentType;
    }

    static Format accepted(String header) {
      return header.contains("application/openmetrics-text") ? OPEN_METRICS : PROMETHEUS;
    }
  }

  private final Format format;
  private final Collection<Cluster> clusters;
  private final ProxyContext context;
  private final Engine engine;
  private final StringBuilder out = new StringBuilder();

  MetricsText(Engine engine, Format format) {
    this.format = format;
    this.context = engine.context();
    this.clusters = context.router().clusters().values();
    this.engine = engine;
  }

  String render() {
    head("ashlar_proxy_requests_total", "counter", "Completed requests");
    clusters.forEach(cluster -> requests(cluster.name(), cluster.stats()));
    requests("", context.recorder().local());
    head("ashlar_proxy_errors_total", "counter", "Failed requests and connections by cause");
    for (Cause cause : Cause.values()) {
      if (cause != Cause.NONE) {
        sample(
            "ashlar_proxy_errors_total",
            Map.of("cause", cause.label()),
            (double) context.recorder().count(cause));
      }
    }
    head("ashlar_proxy_request_duration_seconds", "histogram", "Duration of requests");
    clusters.forEach(this::histogram);
    perCluster(
        "ashlar_proxy_retries_total", "counter", "Retries", c -> (double) c.stats().retries());
    perCluster(
        "ashlar_proxy_waiting_requests",
        "gauge",
        "Requests that wait for the limit of their cluster",
        c -> c.limit().waiting());
    perEndpoint(
        "ashlar_proxy_endpoint_healthy",
        "gauge",
        "1 if the endpoint is healthy",
        member -> member.health() == HealthState.HEALTHY ? 1 : 0);
    perEndpoint("ashlar_proxy_endpoint_inflight", "gauge", "In-flight requests", Member::inFlight);
    perEndpoint(
        "ashlar_proxy_endpoint_failures_total",
        "counter",
        "Failed requests",
        member -> member.totals().failed());
    single(
        "ashlar_proxy_client_connections",
        "gauge",
        "Connected clients",
        engine.clientConnections());
    single(
        "ashlar_proxy_idle_connections",
        "gauge",
        "Idle connections to endpoints",
        engine.idleConnections());
    single(
        "ashlar_proxy_access_log_dropped_total",
        "counter",
        "Lines that the access log has lost",
        (double) context.recorder().accessLog().dropped());
    head("ashlar_proxy_reloads_total", "counter", "Changes of the configuration");
    sample(
        "ashlar_proxy_reloads_total",
        Map.of("result", "applied"),
        (double) context.reloads().applied());
    sample(
        "ashlar_proxy_reloads_total",
        Map.of("result", "rejected"),
        (double) context.reloads().rejected());
    return out.append(format == Format.OPEN_METRICS ? "# EOF\n" : "").toString();
  }

  private void requests(String cluster, RequestStats stats) {
    for (int digit = 1; digit <= 5; digit++) {
      sample(
          "ashlar_proxy_requests_total",
          Map.of("cluster", cluster, "status", digit + "xx"),
          (double) stats.requests(digit));
    }
  }

  private void histogram(Cluster cluster) {
    String name = "ashlar_proxy_request_duration_seconds";
    long count = 0;
    for (int bucket = 0; bucket <= RequestStats.buckets(); bucket++) {
      count += cluster.stats().count(bucket);
      String bound =
          bucket == RequestStats.buckets()
              ? "+Inf"
              : String.valueOf(RequestStats.boundSeconds(bucket));
      sample(name + "_bucket", Map.of("cluster", cluster.name(), "le", bound), (double) count);
      RequestStats.Exemplar exemplar = cluster.stats().exemplar(bucket);
      if (exemplar != null && format == Format.OPEN_METRICS) {
        out.insert(
            out.length() - 1,
            " # {trace_id=\""
                + exemplar.traceId()
                + "\"} "
                + exemplar.seconds()
                + " "
                + BigDecimal.valueOf(exemplar.epochMillis(), 3));
      }
    }
    sample(name + "_sum", Map.of("cluster", cluster.name()), cluster.stats().seconds());
    sample(name + "_count", Map.of("cluster", cluster.name()), (double) count);
  }

  private void perCluster(String name, String type, String help, ToDoubleFunction<Cluster> value) {
    head(name, type, help);
    for (Cluster cluster : clusters) {
      sample(name, Map.of("cluster", cluster.name()), value.applyAsDouble(cluster));
    }
  }

  private void perEndpoint(String name, String type, String help, ToDoubleFunction<Member> value) {
    head(name, type, help);
    for (Cluster cluster : clusters) {
      for (Member member : cluster.balancer().snapshot().members()) {
        sample(
            name,
            Map.of("cluster", cluster.name(), "endpoint", member.endpoint().id()),
            value.applyAsDouble(member));
      }
    }
  }

  private void single(String name, String type, String help, double value) {
    head(name, type, help);
    sample(name, Map.of(), value);
  }

  private void head(String sample, String type, String help) {
    String name = format == Format.OPEN_METRICS ? sample.replaceFirst("_total$", "") : sample;
    out.append("# HELP ").append(name).append(' ').append(help).append('\n');
    out.append("# TYPE ").append(name).append(' ').append(type).append('\n');
  }

  private void sample(String name, Map<String, String> labels, double value) {
    out.append(name);
    String separator = "{";
    for (String label : labels.keySet().stream().sorted().toList()) {
      out.append(separator).append(label).append('=').append(Json.quoted("" + labels.get(label)));
      separator = ",";
    }
    out.append(labels.isEmpty() ? " " : "} ");
    out.append(value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value));
    out.append('\n');
  }
}
