package io.ashlar.loadbalancer.proxy.relay;

import io.ashlar.loadbalancer.proxy.cluster.Cluster;
import io.ashlar.loadbalancer.proxy.config.Settings;
import io.ashlar.loadbalancer.proxy.message.RequestHead;
import io.ashlar.loadbalancer.proxy.message.Sender;
import io.ashlar.loadbalancer.proxy.route.Action;
import io.ashlar.loadbalancer.proxy.route.Route;
import io.ashlar.loadbalancer.proxy.route.RouteMatch;
import io.ashlar.resilience.limiter.KeyedLimiter;
import io.ashlar.resilience.limiter.Limit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** The routes of one configuration, with their clusters and rate limiters. Immutable. */
public final class Router {
  private final Settings settings;
  private final boolean hasHosts;
  private final Map<String, Cluster> clusters;
  private final @Nullable KeyedLimiter globalLimiter;
  private final Map<RouteMatch, KeyedLimiter> limiters = new HashMap<>();

  /**
   * Creates a router.
   *
   * @param previous its rate limiters are taken over if possible, so that a reload refills no
   *     bucket
   */
  public Router(Settings settings, Map<String, Cluster> clusters, @Nullable Router previous) {
    this.settings = settings;
    this.clusters = clusters;
    this.hasHosts = settings.routes().stream().anyMatch(route -> !route.match().hosts().isEmpty());
    Limit global = settings.limits().rate();
    globalLimiter =
        global == null ? null : limiter(global, previous == null ? null : previous.globalLimiter);
    for (Route route : settings.routes()) {
      Limit limit = route.rateLimit();
      if (limit != null) {
        limiters.put(
            route.match(),
            limiter(limit, previous == null ? null : previous.limiters.get(route.match())));
      }
    }
  }

  private static KeyedLimiter limiter(Limit limit, @Nullable KeyedLimiter previous) {
    return previous != null && trySetLimit(previous, limit)
        ? previous
        : KeyedLimiter.builder(limit).name("clients").build();
  }

  /**
   * Changes the limit of a limiter, and returns false if the new limit is too far from the initial
   * one. An exception must not fail the reload here, because the clusters are already updated.
   */
  private static boolean trySetLimit(KeyedLimiter limiter, Limit limit) {
    try {
      limiter.setLimit(limit);
      return true;
    } catch (IllegalArgumentException outOfRange) {
      return false;
    }
  }

  public Settings settings() {
    return settings;
  }

  public Map<String, Cluster> clusters() {
    return clusters;
  }

  /** Returns the first route that matches, or null. */
  public @Nullable Route route(RequestHead request) {
    String path = request.path();
    String host = hasHosts ? request.host() : "";
    List<Route> routes = settings.routes();
    for (int index = 0; index < routes.size(); index++) {
      if (routes.get(index).match().matches(request, host, path)) {
        return routes.get(index);
      }
    }
    return null;
  }

  /**
   * Acquires a permit from each rate limit. Returns 0, or the nanoseconds until the client may
   * retry.
   */
  long acquire(@Nullable Route route, Sender sender) {
    long wait = acquire(globalLimiter, sender);
    return wait != 0 || route == null || route.rateLimit() == null
        ? wait
        : acquire(limiters.get(route.match()), sender);
  }

  private static long acquire(@Nullable KeyedLimiter limiter, Sender sender) {
    return limiter == null ? 0 : limiter.request(sender.limitKey(), 1, limiter.now());
  }

  /**
   * Selects a cluster by weight. A request with an affinity cookie stays in its cluster, unless
   * that cluster's weight is 0.
   */
  public Cluster cluster(Action.Forward action, RequestHead request) {
    for (int index = 0; action.clusters().size() > 1 && index < action.clusters().size(); index++) {
      Cluster cluster = named(action.clusters().get(index));
      if (action.weights().get(index) > 0 && cluster.stickyServer(request) != null) {
        return cluster;
      }
    }
    return named(action.sample(ThreadLocalRandom.current()));
  }

  private Cluster named(String name) {
    return Objects.requireNonNull(clusters.get(name));
  }
}
