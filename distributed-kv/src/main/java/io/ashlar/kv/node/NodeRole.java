package io.ashlar.kv.node;

import static io.ashlar.kv.protocol.Message.NO_CALL;
import static io.ashlar.kv.protocol.Message.NO_NUMBER;

import io.ashlar.kv.coordinator.Coordinator;
import io.ashlar.kv.link.Links;
import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.ClusterTime;
import io.ashlar.kv.protocol.Handshake;
import io.ashlar.kv.protocol.Lane;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.MessageType;
import io.ashlar.kv.topology.Member;
import io.ashlar.kv.topology.Request;
import io.ashlar.kv.topology.Topology;
import io.ashlar.network.Addresses;
import io.ashlar.network.Cluster;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.peer.ClusterView;
import io.ashlar.network.peer.Peers;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The role of a member: it runs a {@link Server}, passes topologies on, and keeps its connections
 * and its advertised addresses in step with them.
 */
final class NodeRole implements Role, Server.Loop {
  /**
   * How long a removed node stays connected, so that it can learn of its removal and finish its
   * calls.
   */
  private static final long DISCONNECT_DELAY_SECONDS = 5;

  /** The name under which nodes advertise their cluster to clients. */
  static final String SERVICE = "kv";

  private final KvSettings settings;
  private final Peers peers;
  private final Links links;
  private final Coordinator coordinator;
  private final Topologies topologies;
  private final Turns turns;
  private final Server server;

  /** The entry of this node in the topology from which it was just removed, or null. */
  private @Nullable Member formerSelf;

  /** Opens the directory, and leaves nothing open if that fails. Called by the builder's thread. */
  NodeRole(
      KvSettings settings,
      Peers peers,
      Links links,
      Coordinator coordinator,
      Topologies topologies,
      Turns turns,
      Function<Server.Loop, Server> newServer) {
    this.settings = settings;
    this.peers = peers;
    this.links = links;
    this.coordinator = coordinator;
    this.topologies = topologies;
    this.turns = turns;
    this.server = newServer.apply(this);
  }

  @Override
  public Server server() {
    return server;
  }

  @Override
  public void start() {
    advertise();
    links.open(server.servesClients());
    adopt(server.storedTopology());
  }

  @Override
  public Handshake handshake() {
    return server.handshake();
  }

  @Override
  public String explainState() {
    return server.explainState() + "\n  metadata group: " + server.describeGroup();
  }

  // What the server needs

  @Override
  public Topology topology() {
    return topologies.current();
  }

  @Override
  public void execute(Runnable task) {
    turns.execute(task);
  }

  @Override
  public void executeLater(Runnable task) {
    turns.schedule(task, 1, TimeUnit.MILLISECONDS);
  }

  @Override
  public boolean isHandingOver() {
    return coordinator.isHandingOver();
  }

  @Override
  public void adopt(Topology next) {
    topologies.adopt(next, this);
  }

  // Topologies

  /**
   * Passes the topology on to all peers first, so that they know it before they receive any message
   * that depends on it.
   */
  @Override
  public void adopt(Topology last, Topology next, Runnable beginUse) {
    byte[] encoded = next.encode();
    links.all().forEach(neighbor -> sendTopology(neighbor, encoded));
    // The coordinator adopts the topology before the server does, because the server's heartbeat
    // for this topology must already report any handover of proposals.
    beginUse.run();
    connectMembers(last, next);
    advertise();
    server.adopted(next, encoded);
  }

  /**
   * After a fork, a cluster with directories stops until an operator chooses a side. Nodes that
   * keep their data only in memory follow the newer topology instead.
   */
  @Override
  public boolean stopsAtFork() {
    return topology().hasDirectories();
  }

  @Override
  public String stopAtFork(String problem) {
    String reason = problem + ": see \"The metadata has forked\" in operations.md";
    server.fence(reason);
    return reason;
  }

  @Override
  public boolean followsReplacement() {
    return false;
  }

  @Override
  public boolean tryAdmit(Topology next) {
    server.fenceIfStorageDiffers(next);
    return !server.isFenced();
  }

  private void advertise() {
    if (server.servesClients()) {
      Topology topology = topology();
      Map<String, String> addresses = new HashMap<>();
      if (formerSelf != null) {
        // Clients would otherwise disconnect before they have the responses to their writes.
        addresses.put(formerSelf.name(), formerSelf.address());
      }
      topology.members().forEach(member -> addresses.put(member.name(), member.address()));
      peers.advertise(
          SERVICE, new ClusterView(topology.clusterId(), topology.version(), addresses));
    }
  }

  private void sendTopology(Neighbor neighbor, byte[] encoded) {
    if (!neighbor.isSelf) {
      Message.write(
          links.to(neighbor, Lane.CONTROL, encoded.length),
          MessageType.TOPOLOGY,
          NO_CALL,
          /* key= */ null,
          NO_NUMBER,
          encoded);
    }
  }

  /** Configured addresses take precedence, as they do in the metadata group. */
  private void connectMembers(Topology last, Topology next) {
    Cluster cluster = settings.cluster();
    for (Member member : next.members()) {
      Member before = last.member(member.name());
      if (!member.name().equals(cluster.self())
          && (before == null || !before.address().equals(member.address()))) {
        peers.add(
            member.name(),
            cluster.members().getOrDefault(member.name(), Addresses.parse(member.address())));
      }
    }
    for (Member member : last.members()) {
      if (next.member(member.name()) == null) {
        if (member.name().equals(cluster.self())) {
          formerSelf = member;
        }
        turns.schedule(() -> forget(member.name()), DISCONNECT_DELAY_SECONDS, TimeUnit.SECONDS);
      }
    }
  }

  private void forget(String name) {
    if (name.equals(settings.cluster().self())) {
      formerSelf = null;
      advertise();
    }
    if (topology().member(name) == null && settings.sharedPeers() == null) {
      peers.remove(name);
    }
  }

  // Events

  @Override
  public void connected(Neighbor neighbor) {
    Topology topology = topology();
    if (topology.exists()) {
      sendTopology(neighbor, topology.encode());
      links.setEpoch(topology.epoch());
    }
    server.connected(neighbor);
  }

  @Override
  public void disconnected(Neighbor neighbor) {
    server.connectionChanged(neighbor);
  }

  @Override
  public void receive(Neighbor from, Lane lane, long epoch, ByteInput batch) {
    server.receive(from, lane, epoch, batch);
  }

  @Override
  public void onRequest(Neighbor from, long call, Request request) {
    server.onRequest(from, call, request);
  }

  @Override
  public void onHeartbeat() {
    server.onHeartbeat();
  }

  @Override
  public void tick(ClusterTime time) {
    server.tick(time);
  }

  @Override
  public void endTurn() {
    server.endTurn();
  }
}
