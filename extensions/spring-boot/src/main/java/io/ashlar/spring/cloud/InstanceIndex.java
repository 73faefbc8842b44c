package io.ashlar.spring.cloud;

import io.ashlar.loadbalancer.Endpoint;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.springframework.cloud.client.ServiceInstance;

/**
 * The servers in one of Spring Cloud's lists. Spring expresses a server's weight by repeating the
 * server in the list, and creates a new list of up to thousands of entries for each choice. An
 * index can be reused for all lists with the same addresses in the same order.
 *
 * <p>Without weights, Spring's cache returns the same list object until it expires. Such a list is
 * compared in full only once. A supplier might still change it in place, so each later comparison
 * reads the next few instances. Thread-safe.
 */
final class InstanceIndex {
  static final InstanceIndex EMPTY = new InstanceIndex(List.of());

  /** How many instances of a list that has matched before are compared again. */
  private static final int SAMPLE_SIZE = 8;

  /** A server, and its first position in the list. */
  private record Server(String id, String host, int port, int position) {}

  private final List<Server> byPosition;
  private final Map<String, Server> byId = new HashMap<>();

  // The last two lists that have matched, because each choice reads two.
  private volatile List<ServiceInstance> lastMatch;
  private volatile List<ServiceInstance> earlierMatch = List.of();

  /** Where the next sample begins. A lost update merely repeats a sample. */
  private int nextSample;

  InstanceIndex(List<ServiceInstance> instances) {
    lastMatch = instances;
    byPosition = new ArrayList<>(instances.size());
    IdentityHashMap<ServiceInstance, Server> seen = new IdentityHashMap<>();
    Function<ServiceInstance, Server> register =
        instance ->
            byId.computeIfAbsent(
                idOf(instance),
                id -> new Server(id, instance.getHost(), instance.getPort(), byPosition.size()));
    instances.forEach(instance -> byPosition.add(seen.computeIfAbsent(instance, register)));
  }

  /**
   * Returns the endpoint id of an instance. Spring's instance ID cannot be used, because it is
   * optional.
   */
  static String idOf(ServiceInstance instance) {
    return instance.getHost() + ":" + instance.getPort();
  }

  @SuppressWarnings("ReferenceEquality") // equals would read all instances
  boolean matches(List<ServiceInstance> instances) {
    if (instances.size() != byPosition.size()) {
      return false;
    } else if (instances == lastMatch || instances == earlierMatch) {
      return sampleMatches(instances);
    } else if (!matchesBetween(instances, 0, size())) {
      return false;
    }
    earlierMatch = lastMatch;
    lastMatch = instances;
    return true;
  }

  private boolean sampleMatches(List<ServiceInstance> instances) {
    int from = nextSample;
    int to = Math.min(size(), from + SAMPLE_SIZE);
    if (!matchesBetween(instances, from, to)) {
      return false; // The next sample is the same one, so each caller finds the change.
    }
    nextSample = to == size() ? 0 : to;
    return true;
  }

  private boolean matchesBetween(List<ServiceInstance> instances, int from, int to) {
    Iterator<ServiceInstance> listed = instances.listIterator(from);
    for (int position = from; position < to && listed.hasNext(); position++) {
      ServiceInstance instance = listed.next();
      Server server = byPosition.get(position);
      if (server.port != instance.getPort() || !server.host.equals(instance.getHost())) {
        return false;
      }
    }
    return true;
  }

  int size() {
    return byPosition.size();
  }

  boolean contains(String id) {
    return byId.containsKey(id);
  }

  String idAt(int position) {
    return byPosition.get(position).id;
  }

  int positionOf(String id) {
    return Objects.requireNonNull(byId.get(id)).position;
  }

  /**
   * Returns the endpoints with their weights. They are sorted, because registries shuffle their
   * lists.
   */
  List<Endpoint> endpoints() {
    int[] weights = new int[size()];
    byPosition.forEach(server -> weights[server.position]++);
    // An instance without a port, such as an external name in Kubernetes, reports -1.
    return byId.values().stream()
        .sorted(Comparator.comparing(Server::id))
        .map(server ->
            Endpoint.of(server.id, server.host, Math.max(0, server.port))
                .withWeight(Math.min(weights[server.position], Endpoint.MAX_WEIGHT)))
        .toList();
  }
}
