package io.ashlar.kv.node;

import static io.ashlar.kv.topology.ReplicaSet.MAJORITY;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.ClusterStatus;
import io.ashlar.kv.KvException;
import io.ashlar.kv.MovePlan;
import io.ashlar.kv.NodeState;
import io.ashlar.kv.link.Links;
import io.ashlar.kv.protocol.Heartbeat;
import io.ashlar.kv.protocol.Progress;
import io.ashlar.kv.topology.BucketDefinition;
import io.ashlar.kv.topology.Member;
import io.ashlar.kv.topology.ReplicaSet;
import io.ashlar.kv.topology.Request;
import io.ashlar.kv.topology.Topology;
import io.ashlar.kv.topology.TopologyBuilder;
import io.ashlar.network.Cluster;
import io.ashlar.network.peer.PeerStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Derives what operators see from a topology and the heartbeats. Called in the event loop. */
final class StatusReports {
  private StatusReports() {}

  static NodeState stateOf(Topology topology, String name, @Nullable Heartbeat heartbeat) {
    Member member = topology.member(name);
    if (heartbeat == null) {
      return NodeState.UNREACHABLE;
    } else if (heartbeat.health() == Heartbeat.Health.FAILED) {
      return NodeState.FAILED;
    } else if (member == null) {
      return topology.exists() ? NodeState.NOT_A_MEMBER : NodeState.STARTING;
    } else if (member.run() != heartbeat.run()) {
      return NodeState.STARTING;
    }
    return member.isServing() ? NodeState.SERVING : NodeState.CATCHING_UP;
  }

  static ClusterStatus status(Topology topology, Links links) {
    List<ClusterStatus.Node> nodes = new ArrayList<>();
    for (Member member : topology.members()) {
      Heartbeat heartbeat = links.heartbeatOf(member.name());
      Progress progress = heartbeat == null ? Progress.NONE : heartbeat.progress();
      nodes.add(
          new ClusterStatus.Node(
              member.name(),
              member.address(),
              stateOf(topology, member.name(), heartbeat),
              member.role() == Member.Role.JOINING,
              member.isLeaving(),
              heartbeat != null && heartbeat.leads(),
              (int) topology.replicaSets().filter(set -> set.isCurrent(member.id())).count(),
              progress.toCatchUp() + progress.toCopy(),
              progress.unrepairable(),
              progress.bytes()));
    }
    return new ClusterStatus(
        topology.clusterId(),
        topology.epoch(),
        topology.isMoving(),
        nodes,
        topology.buckets().stream().map(BucketDefinition::name).toList());
  }

  /**
   * Returns replicas of a bucket that have not reported a version of the topology, and that form
   * the majority of a partition. The list is empty if there is no such partition.
   */
  static List<String> unawareMajority(
      Topology topology, BucketDefinition bucket, long version, Links links) {
    for (ReplicaSet replicas : topology.tableOf(bucket)) {
      List<String> unaware = new ArrayList<>();
      for (int member : replicas.current()) {
        String name = topology.nameOf(member);
        Heartbeat heartbeat = links.heartbeatOf(name);
        if (heartbeat == null || heartbeat.version() < version) {
          unaware.add(name);
        }
      }
      if (unaware.size() >= replicas.required(MAJORITY)) {
        return List.copyOf(unaware);
      }
    }
    return List.of();
  }

  /** Returns what has to move for a change, assuming that all partitions have the same size. */
  static MovePlan plan(Topology topology, Request.Change change, Links links) {
    Topology next = new TopologyBuilder(topology).apply(change).build();
    requireMemory(next, links);
    long bytes = 0;
    long replicas = 0;
    for (Member member : topology.members()) {
      Heartbeat heartbeat = links.heartbeatOf(member.name());
      if (heartbeat != null) {
        bytes += heartbeat.progress().bytes();
        replicas += topology.replicaSets().filter(set -> set.isCurrent(member.id())).count();
      }
    }
    List<MovePlan.Transfer> transfers = new ArrayList<>();
    for (Member member : next.members()) {
      int gained = (int) next.replicaSets().filter(set -> set.isAdded(member.id())).count();
      int lost =
          (int)
              next.replicaSets()
                  .filter(set -> set.isCurrent(member.id()) && !set.target().contains(member.id()))
                  .count();
      if (gained + lost > 0) {
        transfers.add(
            new MovePlan.Transfer(
                member.name(), gained, lost, replicas == 0 ? 0 : bytes / replicas * gained));
      }
    }
    return new MovePlan(transfers);
  }

  /**
   * Rejects a move that would stall, because a node cannot hold the shards in memory that it gains.
   */
  private static void requireMemory(Topology next, Links links) {
    List<ReplicaSet> shards =
        next.buckets().stream()
            .filter(bucket -> bucket.storage() == BucketStorage.MEMORY)
            .flatMap(bucket -> next.tableOf(bucket).stream())
            .toList();
    Map<Member, Heartbeat.Memory> memories = new LinkedHashMap<>();
    long storedBytes = 0;
    long storedShards = 0;
    for (Member member : next.members()) {
      Heartbeat heartbeat = links.heartbeatOf(member.name());
      if (heartbeat != null) {
        memories.put(member, heartbeat.memory());
        storedBytes += heartbeat.memory().storedBytes();
        storedShards += shards.stream().filter(set -> set.isCurrent(member.id())).count();
      }
    }
    long shardBytes = storedBytes / Math.max(1, storedShards);
    memories.forEach((member, memory) -> {
      long needed = shardBytes * shards.stream().filter(set -> set.contains(member.id())).count();
      if (needed > memory.limitBytes() && next.receives(member)) {
        throw new KvException(
            "%s would need about %,d bytes for buckets in memory, but its budget is %,d: delete values, add a node or raise memoryBytes first"
                .formatted(member.name(), needed, memory.limitBytes()));
      }
    });
  }

  /** Returns whether the node only waits for members that an ordered start launches after it. */
  static boolean waitsForLaterMembers(Cluster cluster, Topology topology, Links links) {
    // A member that responds and rejects this node is not one that has yet to start.
    if (links.status().stream()
        .anyMatch(peer -> !peer.isConnected() && peer.reason() != PeerStatus.Reason.UNREACHABLE)) {
      return false;
    }
    boolean isAnyAbsent = false;
    for (String name : cluster.members().keySet()) {
      Heartbeat heartbeat = links.heartbeatOf(name);
      // In a StatefulSet, kv-9 starts before kv-10.
      int order =
          name.length() != cluster.self().length()
              ? name.length() - cluster.self().length()
              : name.compareTo(cluster.self());
      if (heartbeat == null ? order < 0 : stateOf(topology, name, heartbeat) == NodeState.SERVING) {
        return false;
      }
      isAnyAbsent |= heartbeat == null;
    }
    return isAnyAbsent;
  }

  /** Returns one line for each peer, each with a leading line break. */
  static String peers(Topology topology, Links links) {
    StringBuilder text = new StringBuilder();
    for (PeerStatus peer : links.status()) {
      text.append("\n  ").append(peer);
      if (peer.isConnected()) {
        text.append(", ").append(stateOf(topology, peer.name(), links.heartbeatOf(peer.name())));
      }
    }
    return text.toString();
  }
}
