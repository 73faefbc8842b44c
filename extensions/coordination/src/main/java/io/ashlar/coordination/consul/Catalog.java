package io.ashlar.coordination.consul;

import io.ashlar.coordination.CoordinationOptions;
import io.ashlar.coordination.engine.Directory;
import io.ashlar.coordination.engine.Feed;
import io.ashlar.coordination.engine.Names;
import io.ashlar.loadbalancer.Endpoint;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers instances as services of a Consul agent, each with a TTL check, and watches them. See
 * {@code docs/formats/coordination.md}.
 */
record Catalog(ConsulApi api, CoordinationOptions options) implements Directory {
  private static final Logger LOG = LoggerFactory.getLogger(Catalog.class);

  /** The number of health reports between two checks that the catalog still lists an instance. */
  private static final int REPORTS_PER_LOOKUP = 3;

  /** The prefix of this client's own metadata and checks. */
  private static final String OWN_PREFIX = "ashlar-";

  /**
   * The output of a check that the instance itself has set to critical. A critical check with any
   * other output has expired.
   */
  private static final String UNHEALTHY = "the instance reports that it is unhealthy";

  private record Listing(Endpoint endpoint, Node node) {}

  /** A node that has left and is registered again has the same name, but a new index. */
  private record Node(String name, long createIndex) {
    static Node of(Json parent) {
      Json node = parent.get("Node");
      return new Node(node.get("Node").text(), node.get("CreateIndex").number());
    }
  }

  @Override
  public Feed<List<Instance>> watch(String service) {
    Map<String, Listing> previous = new HashMap<>();
    return api.follow("health/service/" + service)
        .map(response -> {
          Map<String, Instance> instances = new HashMap<>();
          Map<String, Listing> listed = new HashMap<>();
          for (Json entry : response.json().items()) {
            endpoint(entry)
                .ifPresent(endpoint -> {
                  listed.put(endpoint.id(), new Listing(endpoint, Node.of(entry)));
                  List<Json> failing = checks(entry, "critical");
                  if (failing.stream().noneMatch(Catalog::hasExpired)) {
                    // An instance that has moved to another agent is listed twice for a while.
                    instances.merge(
                        endpoint.id(),
                        new Instance(endpoint, failing.isEmpty()),
                        (one, other) -> one.isHealthy() ? one : other);
                  }
                });
          }
          previous.keySet().removeAll(listed.keySet());
          if (!response.isFilteredByAcl()) {
            // This tells an instance that has just deregistered apart from one that has expired.
            deregistered(previous.values())
                .forEach(gone -> instances.put(gone.id(), new Instance(gone, false)));
          }
          previous.clear();
          previous.putAll(listed);
          return List.copyOf(instances.values());
        });
  }

  /**
   * Returns the vanished instances whose node has stayed in the catalog. The others may still run,
   * because an agent that leaves the cluster takes its services along, and a token that has lost
   * its permissions sees neither services nor nodes.
   */
  private List<Endpoint> deregistered(Collection<Listing> vanished) {
    Map<Node, Boolean> isListedByNode = new HashMap<>();
    return vanished.stream()
        .filter(listing -> isListedByNode.computeIfAbsent(listing.node, this::isListed))
        .map(Listing::endpoint)
        .toList();
  }

  private boolean isListed(Node node) {
    String name = URLEncoder.encode(node.name, StandardCharsets.UTF_8).replace("+", "%20");
    return Node.of(api.get("catalog/node-services/" + name).json()).equals(node);
  }

  private static List<Json> checks(Json entry, String status) {
    return entry.get("Checks").items().stream()
        .filter(check -> check.get("Status").text().equals(status))
        .toList();
  }

  /**
   * Returns whether a critical check means that the instance or its node has stopped sending
   * heartbeats.
   */
  private static boolean hasExpired(Json check) {
    String id = check.get("CheckID").text();
    return id.equals("serfHealth")
        || (id.startsWith(OWN_PREFIX) && !check.get("Output").text().equals(UNHEALTHY));
  }

  /**
   * Converts an entry of the catalog. Services that other Consul clients have registered are
   * included, but those that Ashlar has registered under another prefix are not.
   */
  private Optional<Endpoint> endpoint(Json entry) {
    Json service = entry.get("Service");
    Map<String, String> metadata = service.get("Meta").strings();
    String id =
        metadata.getOrDefault(
            OWN_PREFIX + "id", Node.of(entry).name + "/" + service.get("ID").text());
    if (!metadata.getOrDefault(OWN_PREFIX + "prefix", options.prefix()).equals(options.prefix())) {
      return Optional.empty();
    } else if (service.get("Port").number() == 0) {
      LOG.warn("the instance {} is ignored: it has no port", id);
      return Optional.empty();
    }
    String host = service.get("Address").text();
    Json weight =
        service.get("Weights").get(checks(entry, "warning").isEmpty() ? "Passing" : "Warning");
    try {
      Endpoint endpoint =
          Endpoint.of(
                  id,
                  host.isEmpty() ? entry.get("Node").get("Address").text() : host,
                  (int) service.get("Port").number())
              .withWeight(
                  metadata.containsKey(OWN_PREFIX + "drained")
                      ? 0
                      : weight.value() == null ? 1 : (int) weight.number())
              .withZone(metadata.getOrDefault(OWN_PREFIX + "zone", ""))
              .withPriority(Integer.parseInt(metadata.getOrDefault(OWN_PREFIX + "priority", "0")));
      metadata.keySet().removeIf(name -> name.startsWith(OWN_PREFIX));
      return Optional.of(endpoint.withMetadata(metadata));
    } catch (IllegalArgumentException e) {
      LOG.warn("the instance {} is ignored: {}", id, e.toString());
      return Optional.empty();
    }
  }

  @Override
  public Presence presence(String service, Endpoint instance) {
    if (instance.metadata().keySet().stream().anyMatch(name -> name.startsWith(OWN_PREFIX))) {
      throw new IllegalArgumentException("the names of metadata must not begin with " + OWN_PREFIX);
    }
    return new AgentService(service, instance);
  }

  private final class AgentService implements Presence {
    private final String service;
    private final Endpoint instance;
    private final String id;

    /** Identifies this registration, so that it notices when another process takes over its id. */
    private final String owner = UUID.randomUUID().toString();

    private boolean wasRegistered;
    private boolean wasInCatalog;
    private int reports;

    AgentService(String service, Endpoint instance) {
      this.service = service;
      this.instance = instance;
      this.id = Names.escape(options.prefix()) + ":" + service + ":" + Names.escape(instance.id());
    }

    @Override
    public boolean report(boolean isHealthy) {
      if (wasRegistered) {
        String registered = registeredOwner();
        if (!registered.isEmpty() && !registered.equals(owner)) {
          return false;
        } else if (!registered.isEmpty()
            && updateCheck(isHealthy).status() == 200
            && !pollForCatalogLoss()) {
          return true;
        }
      }
      register(isHealthy);
      wasRegistered = true;
      // The agent keeps the state of a check that it knows from an earlier process.
      updateCheck(isHealthy).ok();
      return true;
    }

    /**
     * Counts a health report, and periodically looks the instance up in the catalog. Returns true
     * if that lookup shows that it has disappeared. That happens when the Consul servers are
     * restored from a snapshot, which the agent would notice only a minute later. An instance that
     * was never seen in the catalog does not count as lost, because the ACL may hide it.
     */
    private boolean pollForCatalogLoss() {
      if (reports++ % REPORTS_PER_LOOKUP != 0) {
        return false;
      }
      String filter = URLEncoder.encode("Service.ID==\"" + id + "\"", StandardCharsets.UTF_8);
      boolean isListed =
          !api.get("health/service/" + service + "?filter=" + filter).json().items().isEmpty();
      wasInCatalog |= isListed;
      return wasInCatalog && !isListed;
    }

    private ConsulApi.Response updateCheck(boolean isHealthy) {
      return api.put(
          "agent/check/update/" + OWN_PREFIX + id,
          Map.of("Status", status(isHealthy), "Output", isHealthy ? "" : UNHEALTHY));
    }

    private static String status(boolean isHealthy) {
      return isHealthy ? "passing" : "critical";
    }

    private String registeredOwner() {
      ConsulApi.Response response = api.get("agent/service/" + id);
      return response.status() == 404
          ? ""
          : response.json().get("Meta").get(OWN_PREFIX + "owner").text();
    }

    private void register(boolean isHealthy) {
      Map<String, String> metadata = new HashMap<>(instance.metadata());
      metadata.put(OWN_PREFIX + "id", instance.id());
      metadata.put(OWN_PREFIX + "prefix", options.prefix());
      metadata.put(OWN_PREFIX + "owner", owner);
      // The agent syncs only changed services and checks to the servers, so the counter forces a
      // sync.
      metadata.put(OWN_PREFIX + "report", Integer.toString(reports));
      metadata.put(OWN_PREFIX + "zone", instance.zone());
      metadata.put(OWN_PREFIX + "priority", Integer.toString(instance.priority()));
      if (instance.weight() == 0) {
        metadata.put(OWN_PREFIX + "drained", "true"); // Consul's weights begin at 1
      }
      int weight = Math.max(1, instance.weight());
      Map<String, String> check =
          Map.of(
              "CheckID",
              OWN_PREFIX + id,
              "Notes",
              "report " + reports,
              "TTL",
              options.timeToLive().toMillis() + "ms",
              "Status",
              status(isHealthy),
              "DeregisterCriticalServiceAfter",
              "1m");
      api.put(
              "agent/service/register",
              Map.of(
                  "ID",
                  id,
                  "Name",
                  service,
                  "Address",
                  instance.address().getHostString(),
                  "Port",
                  instance.address().getPort(),
                  "Meta",
                  metadata,
                  "Weights",
                  Map.of("Passing", weight, "Warning", weight),
                  "Check",
                  check))
          .ok();
    }

    @Override
    public void leave() {
      if (registeredOwner().equals(owner)) {
        api.cleanUp("agent/service/deregister/" + id, Map.of()).ok();
      }
    }
  }
}
