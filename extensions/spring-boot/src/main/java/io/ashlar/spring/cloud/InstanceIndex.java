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
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;

/**
 * The servers in one of Spring Cloud's lists. Spring expresses a server's weight by repeating the
 * server in the list, and creates a new list of up to thousands of entries for each choice. An
 * index can be reused for all lists with the same addresses in the same order.
 *
 * <p>Spring computes a weighted list while it is read, so reading all of it costs the sum of the
 * weights. Only its <i>head</i> is compared, which is the shortest beginning that has every server.
 * The weights are the same if the list is as long and the servers have the same metadata.
 *
 * <p>Spring's cache returns the same list object until it expires. Such a list is compared in full
 * only once.
 *
 * <p>Two changes show in neither comparison: a supplier may change its list in place, and a custom
 * weight function may exchange weights for reasons of its own. To find them, each comparison also
 * reads the next few instances of one recent list. Thread-safe.
 */
final class InstanceIndex {
  static final InstanceIndex EMPTY = new InstanceIndex(List.of());

  /** How many instances of a list that has matched before are compared again. */
  private static final int SAMPLE_SIZE = 8;

  /** A server, and its first position in the list. */
  private record Server(
      String id, String host, int port, Map<String, String> metadata, int position) {}

  /** The list that is being compared piece by piece, and where its next piece begins. */
  private record Sample(List<ServiceInstance> instances, int from) {}

  private final List<Server> byPosition;
  private final Map<String, Server> byId = new HashMap<>();
  private final int headLength;

  // The last two lists that have matched in full, because a choice may read two.
  private volatile List<ServiceInstance> lastMatch;
  private volatile List<ServiceInstance> earlierMatch = List.of();

  /** The last list of which only the head was compared. If it returns, it comes from a cache. */
  private volatile List<ServiceInstance> lastHeadMatch = List.of();

  /** Null if the next sample begins a new list. A lost update merely repeats a sample. */
  private volatile @Nullable Sample nextSample;

  InstanceIndex(List<ServiceInstance> instances) {
    lastMatch = instances;
    byPosition = new ArrayList<>(instances.size());
    IdentityHashMap<ServiceInstance, Server> seen = new IdentityHashMap<>();
    Function<ServiceInstance, Server> register =
        instance ->
            byId.computeIfAbsent(
                idOf(instance),
                id ->
                    new Server(
                        id,
                        instance.getHost(),
                        instance.getPort(),
                        new HashMap<>(metadataOf(instance)),
                        byPosition.size()));
    instances.forEach(instance -> byPosition.add(seen.computeIfAbsent(instance, register)));
    headLength = byId.values().stream().mapToInt(server -> server.position + 1).max().orElse(0);
  }

  private static Map<String, String> metadataOf(ServiceInstance instance) {
    return Objects.requireNonNullElse(instance.getMetadata(), Map.of());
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
      return sampleMatches(instances, SAMPLE_SIZE);
    } else if (headLength < size() && instances != lastHeadMatch) {
      boolean matches =
          matchesBetween(instances, 0, headLength)
              && metadataMatches(instances)
              && sampleMatches(instances, headLength);
      lastHeadMatch = matches ? instances : List.of();
      return matches;
    } else if (!matchesBetween(instances, 0, size())) {
      return false;
    }
    earlierMatch = lastMatch;
    lastMatch = instances;
    return true;
  }

  private boolean metadataMatches(List<ServiceInstance> instances) {
    for (Server server : byId.values()) {
      if (!metadataOf(instances.get(server.position)).equals(server.metadata)) {
        return false;
      }
    }
    return true;
  }

  private boolean sampleMatches(List<ServiceInstance> latest, int length) {
    Sample sample = Objects.requireNonNullElseGet(nextSample, () -> new Sample(latest, 0));
    int to = Math.min(size(), sample.from + length);
    if (sample.instances.size() != size() || !matchesBetween(sample.instances, sample.from, to)) {
      return false; // The next sample is the same one, so each caller finds the change.
    }
    nextSample = to == size() ? null : new Sample(sample.instances, to);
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

  /** Returns the first position of a server, so that only the head of a list is ever read. */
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
