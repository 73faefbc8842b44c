package io.ashlar.examples.microblog.node;

import io.ashlar.coordination.CoordinationOptions;
import io.ashlar.coordination.Coordinator;
import io.ashlar.coordination.raft.RaftCoordinator;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.examples.microblog.platform.Certificates;
import io.ashlar.examples.microblog.platform.Startup;
import io.ashlar.examples.microblog.platform.Timeouts;
import io.ashlar.kv.ClusterStatus;
import io.ashlar.kv.KvNode;
import io.ashlar.network.Cluster;
import io.ashlar.network.Transport;
import io.ashlar.network.peer.PeerStatus;
import io.ashlar.network.peer.Peers;
import io.ashlar.raft.NodeStatus;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.breaker.CircuitBreaker;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** An instance's node of the store and its member of the Raft group, which share one port. */
final class Membership implements AutoCloseable {
  final RaftNode raft;
  final KvNode store;
  final ReplicatedMap map;
  final Coordinator coordinator;

  private final Timeouts timeouts;
  private final Transport transport;
  private final Peers peers;

  /** Waits until the group has a leader. */
  Membership(Cluster cluster, Settings settings, Firewall firewall) {
    transport = firewall.guard(new Certificates(settings).transport("peers"));
    peers = Peers.builder(cluster).transport(transport).build();
    MapStateMachine state = new MapStateMachine();
    timeouts = new Timeouts(settings.timeout());
    String founders = settings.text("FOUNDERS", String.join(",", cluster.members().keySet()));
    raft =
        RaftNode.builder(peers)
            .stateMachine(state)
            .founders(founders.split(" *, *"))
            .timeout(timeouts.lease())
            .serveClients()
            .build();
    store =
        KvNode.builder(peers)
            .partitions(64)
            .storeMemoryBytes(32 << 20)
            .timeout(timeouts.read())
            .serveClients()
            .build();
    map = ReplicatedMap.of(raft.client());
    Startup.await("the Raft group", raft::awaitLeader);
    coordinator = RaftCoordinator.of(map, options(timeouts));
  }

  static CoordinationOptions options(Timeouts timeouts) {
    return CoordinationOptions.ofDefaults()
        .withTimeout(timeouts.lease())
        .withTimeToLive(timeouts.lease());
  }

  /** Returns the health checks by their paths. */
  Map<String, BooleanSupplier> probes() {
    return Map.of(
        "/alive",
        () -> health().isAlive(),
        "/health",
        () -> health().canServe(),
        "/ready",
        () -> health().isReady());
  }

  private Health health() {
    return new Health(
        raft.status(), raft.failure().isPresent(), raft.isReady(), store.state(), store.isReady());
  }

  Operations.Status status(List<CircuitBreaker> breakers, int pullThreshold) {
    NodeStatus member = raft.status();
    ClusterStatus cluster = store.status();
    return new Operations.Status(
        member.leader().orElse(""),
        member.term(),
        raft.isReady() && cluster.isHealthy(),
        store.state(),
        cluster.nodes().stream()
            .filter(node -> node.name().equals(store.name()))
            .mapToInt(ClusterStatus.Node::partitions)
            .sum(),
        peers.status().stream().filter(peer -> !peer.isConnected()).map(PeerStatus::name).toList(),
        breakers.stream().collect(Collectors.toMap(CircuitBreaker::name, CircuitBreaker::state)),
        pullThreshold);
  }

  /**
   * Runs a step that releases leases, with a short deadline. The last instance to stop has no
   * quorum and cannot release its leases, so they expire instead.
   */
  static void briefly(Timeouts timeouts, Runnable close) {
    Deadline.after(timeouts.step())
        .call(() -> {
          close.run();
          return true;
        });
  }

  @Override
  public void close() {
    briefly(timeouts, coordinator::close);
    store.close();
    map.close();
    raft.close();
    peers.close();
    transport.close();
  }
}
