package io.ashlar.examples.shortener;

import static java.util.Objects.requireNonNull;

import io.ashlar.coordination.CoordinationOptions;
import io.ashlar.coordination.Coordinator;
import io.ashlar.coordination.IdGenerator;
import io.ashlar.coordination.IdOptions;
import io.ashlar.coordination.raft.RaftCoordinator;
import io.ashlar.examples.launcher.Node;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.kv.Bucket;
import io.ashlar.kv.BucketOptions;
import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.KvNode;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.network.Cluster;
import io.ashlar.network.peer.Peers;
import io.ashlar.raft.NoLeaderException;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.ReplicatedMap;
import io.javalin.Javalin;
import io.javalin.util.JavalinException;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One of the identical processes of the service. It serves HTTP, holds replicas of the store, and
 * is a member of the Raft group for ids and the registry. Store and group share one port.
 */
final class Instance implements Node {
  static final String SERVICE = "shortener";

  private static final Logger LOG = LoggerFactory.getLogger(Instance.class);
  private static final String KEY = "shortener/key";
  private static final String INSTANCES = "shortener/instances/";

  private final Peers peers;
  private final RaftNode raft;
  private final KvNode store;
  private final ReplicatedMap map;
  private final Coordinator coordinator;
  private final Clicks clicks;
  private final Javalin http;

  Instance(Settings settings) {
    String name = settings.text("NODE");
    Cluster cluster =
        Cluster.of(name, settings.text("MEMBERS"))
            .withBootstrap()
            .withDirectory(settings.directory());
    String host = requireNonNull(cluster.members().get(name)).getHostString();
    URI publicUrl = publicUrl(settings);
    Duration timeout = settings.timeout();
    String founders = settings.text("FOUNDERS", String.join(",", cluster.members().keySet()));

    peers = Peers.open(cluster);
    MapStateMachine state = new MapStateMachine();
    raft =
        RaftNode.builder(peers)
            .stateMachine(state)
            .founders(founders.split(" *, *"))
            .timeout(timeout)
            .serveClients()
            .build();
    store = KvNode.builder(peers).partitions(64).timeout(timeout).serveClients().build();
    map = ReplicatedMap.of(raft.client());
    awaitGroup();
    coordinator = RaftCoordinator.of(map, coordination(settings));

    IdGenerator ids =
        coordinator.ids("links", IdOptions.ofDefaults().withWorkers(0, Codes.MAX_WORKER));
    Bucket<String, String> targets =
        store.bucket("links", String.class, String.class, storedWith(BucketStorage.SYNC));
    Links links = new Links(targets, ids::next, new Codes(sharedKey()), publicUrl);
    Bucket<String, Long> totals =
        store.bucket("clicks", String.class, Long.class, storedWith(BucketStorage.OS_BUFFERED));
    Duration interval = settings.seconds("CLICK_SECONDS", 2);
    clicks = new Clicks(totals, name, interval, interval);
    map.put(INSTANCES + name, new byte[0]);

    int port = settings.port(8101);
    http = new Api(links, clicks, this::instances, publicUrl).start(host, port, timeout);
    coordinator.registry().register(SERVICE, Endpoint.of(name, host, port));
  }

  static CoordinationOptions coordination(Settings settings) {
    return CoordinationOptions.ofDefaults()
        .withTimeout(settings.timeout())
        .withTimeToLive(settings.timeout());
  }

  private static URI publicUrl(Settings settings) {
    String url = settings.text("PUBLIC_URL").replaceFirst("/$", "");
    if (!url.matches("https?://[^/]+") || URI.create(url).getHost() == null) {
      throw new IllegalArgumentException(
          "EXAMPLE_PUBLIC_URL=" + url + " must look like https://sho.rt");
    }
    return URI.create(url);
  }

  private static BucketOptions storedWith(BucketStorage storage) {
    return BucketOptions.ofDefaults().withStorage(storage);
  }

  /** On separate hosts, the other instances may start much later. */
  private void awaitGroup() {
    while (true) {
      try {
        LOG.info("{} leads the group", raft.awaitLeader());
        return;
      } catch (NoLeaderException e) {
        LOG.warn("waiting for the other instances: {}", e.getMessage());
      }
    }
  }

  /**
   * The first instance chooses the key of the codes and shares it through the Raft group, so that
   * all instances use the same key.
   */
  private byte[] sharedKey() {
    byte[] proposal = new byte[16];
    new SecureRandom().nextBytes(proposal);
    return map.compareAndSet(KEY, null, proposal) ? proposal : requireNonNull(map.get(KEY));
  }

  private List<String> instances() {
    return map.list(INSTANCES).entries().stream()
        .map(entry -> entry.key().substring(INSTANCES.length()))
        .toList();
  }

  /**
   * Finishes the running requests, and stops without waiting for a majority, which the last
   * instance would not get. The proxy notices the closed port immediately, and the registration
   * expires.
   */
  @Override
  public void close() {
    try {
      http.stop();
    } catch (JavalinException e) {
      // The server has stopped anyway, and the other parts must still be closed.
      LOG.warn("the HTTP server has stopped before all its requests had finished", e);
    }
    clicks.close();
    store.close();
    map.close();
    raft.close();
    coordinator.close();
    peers.close();
  }
}
