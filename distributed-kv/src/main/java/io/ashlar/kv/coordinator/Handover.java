package io.ashlar.kv.coordinator;

import io.ashlar.kv.link.Links;
import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.Heartbeat;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.topology.BucketDefinition;
import io.ashlar.kv.topology.Member;
import io.ashlar.kv.topology.Model;
import io.ashlar.kv.topology.ReplicaSet;
import io.ashlar.kv.topology.Topology;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps the old and the new {@link Proposer} of a partition from overlapping when a topology gives
 * the partition another first replica, because a node has returned or the partition has moved.
 * Confined to the event loop.
 *
 * <ol>
 *   <li>The old proposer finishes its proposals for the partition, and its heartbeats report that
 *       it is handing over. It rejects the calls that were sent under an earlier topology.
 *   <li>The new proposer defers its calls until the former replicas have reported the topology and
 *       the end of their handover. It does not wait for a replica that is disconnected or silent.
 * </ol>
 *
 * <p>This only avoids unknown outcomes. Safety rests on the ballots alone.
 */
final class Handover {
  private final Links links;

  /**
   * The partitions for which this node may have stopped being the proposer, as of the topology
   * version {@link #lossVersion}.
   */
  private BitSet lost = new BitSet();

  private long lossVersion;

  /** The partitions that this node takes over as soon as its {@link #predecessors} are done. */
  private final BitSet gained = new BitSet();

  private long gainVersion;
  private final Set<String> predecessors = new HashSet<>();

  Handover(Links links) {
    this.links = links;
  }

  /**
   * Finds the partitions that may change hands, and returns whether this node may have lost any. It
   * compares the whole order of the replicas, because the first one may be stopping too.
   */
  boolean adopt(Topology last, Topology next) {
    Member self = last.member(links.self().name);
    BitSet servedBefore = servingIds(last);
    BitSet servingNow = servingIds(next);
    if (self == null
        || last.clusterId() != next.clusterId()
        || (last.layout() == next.layout() && servedBefore.equals(servingNow))) {
      return false;
    }
    // This node need not wait for a member that has restarted, because that member's callers turned
    // to other replicas when it stopped.
    next.members().stream()
        .filter(member -> !member.isServing())
        .forEach(member -> servedBefore.clear(member.id()));
    BitSet newlyLost = new BitSet();
    for (BucketDefinition bucket : last.buckets()) {
      BucketDefinition current = next.bucket(bucket.name());
      if (bucket.model() != Model.CONDITIONAL || current == null) {
        continue;
      }
      List<ReplicaSet> lastTable = last.tableOf(bucket);
      List<ReplicaSet> nextTable = next.tableOf(current);
      for (int partition = 0; partition < lastTable.size(); partition++) {
        List<Integer> before = candidatesOf(lastTable.get(partition), servedBefore);
        List<Integer> after = candidatesOf(nextTable.get(partition), servingNow);
        if (movesBack(self.id(), before, after)) {
          newlyLost.set(partition);
        }
        if (movesBack(self.id(), after, before)) {
          gained.set(partition);
          gainVersion = next.version();
          before.forEach(id -> predecessors.add(last.nameOf(id)));
        }
      }
    }
    predecessors.remove(self.name());
    if (!newlyLost.isEmpty()) {
      lost = newlyLost;
      lossVersion = next.version();
    }
    return !newlyLost.isEmpty();
  }

  private static BitSet servingIds(Topology topology) {
    BitSet ids = new BitSet();
    topology.members().forEach(member -> ids.set(member.id(), member.isServing()));
    return ids;
  }

  /** Returns the possible proposers of a partition, in the order in which callers try them. */
  private static List<Integer> candidatesOf(ReplicaSet replicas, BitSet servingIds) {
    return replicas.current().stream().filter(servingIds::get).toList();
  }

  /**
   * Returns whether a member of the list {@code first} is missing from {@code second}, or is
   * preceded there by a member that did not precede it in {@code first}.
   */
  private static boolean movesBack(int member, List<Integer> first, List<Integer> second) {
    int from = first.indexOf(member);
    int to = second.indexOf(member);
    return from >= 0 && (to < 0 || !first.subList(0, from).containsAll(second.subList(0, to)));
  }

  /** Returns whether the last handover gave a key to another node. */
  boolean isLost(byte[] key) {
    return lost.get(KeyLayout.partition(key));
  }

  /** Returns whether a caller chose this node before it knew the new proposer of its key. */
  boolean isMisdirected(byte[] key, long callerVersion) {
    return callerVersion < lossVersion && isLost(key);
  }

  /** Returns whether the former proposer of a key may still be proposing. */
  boolean isPending(byte[] key) {
    return gained.get(KeyLayout.partition(key));
  }

  /** Completes the handover if all predecessors are done, and returns true if it did so. */
  boolean tryComplete() {
    if (gained.isEmpty() || !predecessors.stream().allMatch(this::isDone)) {
      return false;
    }
    predecessors.clear();
    gained.clear();
    return true;
  }

  private boolean isDone(String name) {
    Neighbor predecessor = links.find(name);
    Heartbeat heartbeat = links.heartbeatOf(name);
    return predecessor == null
        || heartbeat == null
        || predecessor.isSuspected()
        || heartbeat.health() == Heartbeat.Health.FAILED
        || (heartbeat.version() >= gainVersion && !heartbeat.isHandingOver());
  }
}
