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
 * index can be reused for all lists with the same addresses in the same order. Immutable.
 */
final class InstanceIndex {
  static final InstanceIndex EMPTY = new InstanceIndex(List.of());

  /** A server, and its first position in the list. */
  private record Server(String id, String host, int port, int position) {}

  private final List<Server> byPosition;
  private final Map<String, Server> byId = new HashMap<>();

  InstanceIndex(List<ServiceInstance> instances) {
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

  boolean matches(List<ServiceInstance> instances) {
    if (instances.size() != byPosition.size()) {
      return false;
    }
    Iterator<Server> servers = byPosition.iterator();
    for (ServiceInstance instance : instances) {
      Server server = servers.next();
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
