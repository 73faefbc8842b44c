package io.ashlar.coordination.engine;

import io.ashlar.loadbalancer.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides which instances a client uses. An instance that reports itself as unhealthy is always
 * removed. One that is merely missing is kept in two cases: shortly after an outage, and if no
 * instance would be left. In both cases, a registry that has lost its data is more likely than dead
 * instances. Not thread-safe.
 */
final class Roster {
  /** How long missing instances are kept after an outage. It covers more than three heartbeats. */
  static final Duration GRACE = Duration.ofSeconds(10);

  private List<Endpoint> endpoints = List.of();
  private long reconnectedAtNanos;

  /** Returns the list for a state of the backend, sorted by id. */
  List<Endpoint> update(List<Directory.Instance> instances, boolean isAfterGap, long nowNanos) {
    reconnectedAtNanos = isAfterGap ? nowNanos : reconnectedAtNanos;
    SortedMap<String, Endpoint> next = new TreeMap<>();
    if (instances.stream().noneMatch(Directory.Instance::isHealthy)
        || nowNanos - reconnectedAtNanos < GRACE.toNanos()) {
      endpoints.forEach(endpoint -> next.put(endpoint.id(), endpoint));
      instances.forEach(instance -> next.remove(instance.endpoint().id()));
    }
    instances.stream()
        .filter(Directory.Instance::isHealthy)
        .forEach(instance -> next.put(instance.endpoint().id(), instance.endpoint()));
    endpoints = List.copyOf(next.values());
    return endpoints;
  }
}
