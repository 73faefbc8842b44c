package io.ashlar.kv.coordinator;

import static io.ashlar.kv.coordinator.Positions.NONE;
import static io.ashlar.kv.coordinator.Positions.count;
import static io.ashlar.kv.coordinator.Positions.intersection;
import static io.ashlar.kv.coordinator.Positions.only;
import static io.ashlar.kv.coordinator.Positions.union;

import io.ashlar.kv.link.Links;
import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.Heartbeat;
import io.ashlar.kv.topology.Member;
import io.ashlar.kv.topology.ReplicaSet;
import io.ashlar.kv.topology.Topology;
import java.util.HashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A coordinator's knowledge of which members it can ask. Confined to the event loop. */
final class MemberView {
  /** How long a connection takes to open, even over a long link. */
  private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A process redials an absent node at least once a second, and then has to connect. */
  private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(1) + CONNECT_NANOS;

  /**
   * The current state of a partition's replicas, as {@link Positions}.
   *
   * @param serving those that are reachable and have caught up
   * @param suspected those that are silent or have a stalled disk
   * @param stopping those that have announced their stop
   * @param local this node, if it is a replica
   * @param addressed those to which this turn sends a batch anyway, so that a further request is
   *     cheap
   */
  record Health(
      int reachable, int serving, int suspected, int stopping, int local, int addressed) {}

  private final Links links;
  private Topology topology = Topology.NONE;

  /** The connection to each member, indexed by member id; null if the member is not connected. */
  private @Nullable Neighbor[] neighbors = {};

  /** The members that the topology lists as serving, by id. */
  private @Nullable Member[] servingMembers = {};

  /**
   * For each member that this process expects to connect to soon, the ticker reading at which it
   * stops expecting that. The keys are member ids.
   */
  private final Map<Integer, Long> dialDeadlines = new HashMap<>();

  MemberView(Links links) {
    this.links = links;
  }

  void adopt(Topology next, long now) {
    dialDeadlines.values().removeIf(deadline -> now - deadline >= 0);
    // A client dials all nodes itself, but a starting node also waits for the others to redial it.
    boolean isNewClient = !topology.exists() && links.self().isClient();
    for (Member member : next.members()) {
      if (isNewOrReturning(member) && links.heartbeatOf(member.name()) == null) {
        dialDeadlines.put(member.id(), now + (isNewClient ? CONNECT_NANOS : RECONNECT_NANOS));
      }
    }
    topology = next;
    findNeighbors();
    servingMembers = new Member[neighbors.length];
    next.members().stream()
        .filter(Member::isServing)
        .forEach(member -> servingMembers[member.id()] = member);
  }

  private boolean isNewOrReturning(Member member) {
    Member before = topology.member(member.name());
    return before == null
        ? !topology.exists()
        : before.run() != member.run() || before.served() != member.served();
  }

  void findNeighbors() {
    neighbors = new Neighbor[topology.members().stream().mapToInt(Member::id).max().orElse(0) + 1];
    topology.members().forEach(member -> neighbors[member.id()] = links.find(member.name()));
  }

  /** Stops expecting a connection with a node, because the one that it had has ended. */
  void onDisconnected(Neighbor neighbor) {
    Member member = topology.member(neighbor.name);
    if (member != null) {
      dialDeadlines.remove(member.id());
    }
    findNeighbors();
  }

  /**
   * Returns the replicas to which this process may still be connecting, although other processes
   * are already connected to them. That happens just after this process has started, and just after
   * a replica has returned.
   */
  int beingDialed(ReplicaSet replicas, long now) {
    int dialed = NONE;
    for (int position = 0; position < replicas.size() && !dialDeadlines.isEmpty(); position++) {
      Long deadline = dialDeadlines.get(replicas.member(position));
      if (deadline != null && now - deadline < 0) {
        dialed = union(dialed, only(position));
      }
    }
    return dialed;
  }

  /** Returns the replicas that serve, whether or not this process is connected to them. */
  int listedAsServing(ReplicaSet replicas) {
    int serving = NONE;
    for (int position = 0; position < replicas.size(); position++) {
      serving = union(serving, isServing(replicas.member(position)) ? only(position) : NONE);
    }
    return serving;
  }

  Health healthOf(ReplicaSet replicas) {
    int reachable = NONE;
    int serving = NONE;
    int suspected = NONE;
    int stopping = NONE;
    int local = NONE;
    int addressed = NONE;
    for (int position = 0; position < replicas.size(); position++) {
      int member = replicas.member(position);
      Neighbor replica = neighbor(member);
      if (replica != null && replica.isReachable()) {
        int added = only(position);
        reachable = union(reachable, added);
        serving = union(serving, isServing(member) ? added : NONE);
        suspected = union(suspected, replica.isSuspected() ? added : NONE);
        stopping = union(stopping, replica.isStopping() ? added : NONE);
        local = union(local, replica.isSelf ? added : NONE);
        addressed = union(addressed, replica.hasBatches() ? added : NONE);
      }
    }
    return new Health(reachable, serving, suspected, stopping, local, addressed);
  }

  @Nullable Neighbor neighbor(int member) {
    return member < neighbors.length ? neighbors[member] : null;
  }

  private @Nullable Member servingMember(int id) {
    return id < servingMembers.length ? servingMembers[id] : null;
  }

  /**
   * Returns whether a member counts toward quorums. A node that has restarted does not, even while
   * the topology still lists its earlier start as serving.
   */
  boolean isServing(int id) {
    Member member = servingMember(id);
    Neighbor neighbor = neighbor(id);
    Heartbeat heartbeat = neighbor == null ? null : neighbor.heartbeat();
    return member != null && (heartbeat == null || heartbeat.run() == member.run());
  }

  /** Returns how many current replicas are serving. */
  int available(ReplicaSet replicas) {
    return count(intersection(healthOf(replicas).serving, replicas.currentMask()));
  }

  /** Returns each replica with its state, for messages. */
  String describe(ReplicaSet replicas) {
    StringJoiner text = new StringJoiner(", ");
    for (int position = 0; position < replicas.size(); position++) {
      int member = replicas.member(position);
      text.add(
          topology.nameOf(member)
              + (replicas.isAdded(member) ? " (new replica) " : " ")
              + stateOf(member));
    }
    return text.toString();
  }

  private String stateOf(int member) {
    Neighbor neighbor = neighbor(member);
    if (neighbor == null || !neighbor.isReachable()) {
      return "is not connected";
    } else if (!isServing(member)) {
      return "is catching up";
    } else if (neighbor.isStopping()) {
      return "is stopping";
    } else if (neighbor.isSuspected()) {
      return "is silent or has a stalled disk";
    }
    return links.isCongested(neighbor) ? "reads too slowly" : "is serving";
  }
}
