package io.ashlar.loadbalancer.proxy.admin;

import io.ashlar.loadbalancer.ClusterSnapshot;
import io.ashlar.loadbalancer.Member;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.loadbalancer.proxy.cluster.Cluster;
import io.ashlar.loadbalancer.proxy.log.Cause;
import io.ashlar.loadbalancer.proxy.log.Json;
import io.ashlar.loadbalancer.proxy.log.RequestStats;
import io.ashlar.loadbalancer.proxy.relay.ProxyContext;
import io.ashlar.loadbalancer.proxy.relay.Router;
import io.ashlar.loadbalancer.proxy.route.Route;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;

/** The state of all routes and clusters as JSON, for the admin page. */
record StatusReport(ProxyContext context) {
  /** The first digit of the statuses 500 to 599. */
  private static final int SERVER_ERROR_CLASS = 5;

  String toJson() {
    Router router = context.router();
    Json errors = new Json();
    for (Cause cause : Cause.values()) {
      if (context.recorder().count(cause) > 0) {
        errors.value(cause.label(), context.recorder().count(cause));
      }
    }
    return new Json()
        .string("name", context.name())
        .string("configurationError", context.reloads().error())
        .value("policies", Policies.names().stream().map(Json::quoted).toList())
        .value("causes", errors)
        .value("routes", router.settings().routes().stream().map(StatusReport::route).toList())
        .value("clusters", router.clusters().values().stream().map(StatusReport::cluster).toList())
        .toString();
  }

  private static Json route(Route route) {
    return new Json()
        .string("match", route.match().toString())
        .string("action", route.action() + (route.stripPrefix() ? ", without the prefix" : ""));
  }

  private static Json cluster(Cluster cluster) {
    ClusterSnapshot snapshot = cluster.balancer().snapshot();
    Set<Member> inRotation = Set.copyOf(Cluster.inRotation(snapshot));
    RequestStats stats = cluster.stats();
    return new Json()
        .string("name", cluster.name())
        .string("policy", cluster.balancer().policy())
        .value("panic", snapshot.isPanic())
        .value("requests", stats.requests())
        .value("errors", stats.requests(SERVER_ERROR_CLASS))
        .value("waiting", cluster.limit().waiting())
        .value("retries", stats.retries())
        .value(
            "latencies",
            IntStream.range(0, RequestStats.buckets())
                .mapToObj(bucket ->
                    "["
                        + 1_000 * RequestStats.boundSeconds(bucket)
                        + ","
                        + stats.count(bucket)
                        + "]")
                .toList())
        .value(
            "unresolved",
            cluster.unresolved().stream().map(endpoint -> Json.quoted(endpoint.id())).toList())
        .value(
            "endpoints",
            snapshot.members().stream()
                .map(member ->
                    endpoint(cluster, member).value("inRotation", inRotation.contains(member)))
                .toList());
  }

  private static Json endpoint(Cluster cluster, Member member) {
    return new Json()
        .string("id", member.endpoint().id())
        .string("health", member.health().name())
        .string("reasons", Cluster.reasons(member))
        .string("lastFailure", cluster.lastFailure(member.endpoint()))
        .value("weight", member.endpoint().weight())
        .value("backup", Cluster.isBackup(member.endpoint()))
        .value("calls", member.totals().calls() + member.cancelled())
        .value("inFlight", member.inFlight())
        .value("millis", String.format(Locale.ROOT, "%.2f", member.latencyNanos() / 1e6));
  }
}
