package io.ashlar.kv.coordinator;

import static io.ashlar.kv.coordinator.Positions.NONE;
import static io.ashlar.kv.coordinator.Positions.count;
import static io.ashlar.kv.coordinator.Positions.intersection;
import static io.ashlar.kv.coordinator.Positions.only;
import static io.ashlar.kv.coordinator.Positions.union;

import io.ashlar.kv.link.Links;
import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.topology.Member;
import io.ashlar.kv.topology.ReplicaSet;
import io.ashlar.kv.topology.Topology;
import java.util.BitSet;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A coordinator's knowledge of which members it can ask. Confined to the event loop. */
final class MemberView {
  private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The current state of a partition's replicas, as {@link Positions}.
   *
   * @param serving those that are reachable and have caught up
   * @param suspected those that are silent or have a stalled disk
   * @param local this node, if it is a replica
   * @param addressed those that get a batch in this iteration anyway
   */
  record Health(int reachable, int serving, int suspected, int local, int addressed) {}

  private final Links links;
  private Topology topology = Topology.NONE;
  private long firstTopologyNanos;

  /** By member id. */
  private @Nullable Neighbor[] neighbors = {};

  private final BitSet servingIds = new BitSet();

  MemberView(Links links) {
    this.links = links;
  }

  void adopt(Topology next, long now) {
    firstTopologyNanos = topology.exists() ? firstTopologyNanos : now;
    topology = next;
    servingIds.clear();
    next.members().forEach(member -> servingIds.set(member.id(), member.isServing()));
    findNeighbors();
  }

  void findNeighbors() {
    neighbors = new Neighbor[topology.members().stream().mapToInt(Member::id).max().orElse(0) + 1];
    topology.members().forEach(member -> neighbors[member.id()] = links.find(member.name()));
  }

  /** Returns whether this process has learned of the members too recently to have dialed them. */
  boolean isConnecting(long now) {
    return now - firstTopologyNanos < CONNECT_NANOS;
  }

  Health healthOf(ReplicaSet replicas) {
    int reachable = NONE;
    int serving = NONE;
    int suspected = NONE;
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
        local = union(local, replica.isSelf ? added : NONE);
        addressed = union(addressed, replica.hasBatches() ? added : NONE);
      }
    }
    return new Health(reachable, serving, suspected, local, addressed);
  }

  @Nullable Neighbor neighbor(int member) {
    return member < neighbors.length ? neighbors[member] : null;
  }

  boolean isServing(int member) {
    return servingIds.get(member);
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
    } else if (neighbor.isSuspected()) {
      return "is silent or has a stalled disk";
    }
    return links.isCongested(neighbor) ? "reads too slowly" : "is serving";
  }
}
