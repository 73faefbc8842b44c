package io.ashlar.kv;

import io.ashlar.kv.node.KvSettings;
import io.ashlar.network.Cluster;
import io.ashlar.network.peer.Peers;
import java.util.Objects;

/**
 * A node of a replicated key-value store, embedded in the process that uses it.
 *
 * <pre>{@code
 * KvNode ada = KvNode.builder(Cluster.of("ada", "ada=host1:7000,bob=host2:7000")).build();
 * Bucket<String, String> capitals = ada.bucket("capitals", String.class, String.class);
 * capitals.put("France", "Paris");
 * }</pre>
 *
 * <p>Each key has several replicas, and a call needs a majority of them. Reads and writes are
 * leaderless, so losing one node does not interrupt them (G. DeCandia and others, <i>Dynamo:
 * Amazon's Highly Available Key-value Store</i>, SOSP 2007). A Raft group on up to five nodes
 * manages the metadata: the members, the partition table, the buckets, and which nodes have all
 * their data.
 */
public final class KvNode extends KvStore {
  KvNode(KvSettings settings) {
    super(settings);
  }

  /**
   * {@return the builder of a node with connections of its own}
   *
   * <p>A new cluster forms when all its configured members have connected. From then on, the
   * replicated membership replaces the configured list; use {@link #change} to change it. A node is
   * identified by its name, even if it restarts with a different address or without its data.
   *
   * @param cluster the members and this node. Without a directory, everything is in memory
   * @throws IllegalArgumentException if the cluster describes a client, or has too many members
   */
  public static KvNodeBuilder builder(Cluster cluster) {
    return new KvNodeBuilder(Objects.requireNonNull(cluster, "cluster"), null);
  }

  /**
   * {@return the builder of a node that shares its port and its event loop with other modules}
   *
   * @param peers their cluster is used as in {@link #builder(Cluster)}; the node does not close
   *     them
   * @throws IllegalArgumentException if the cluster describes a client, or has too many members
   */
  public static KvNodeBuilder builder(Peers peers) {
    return new KvNodeBuilder(peers.cluster(), peers);
  }

  /** {@return the name of this node in its cluster} */
  public String name() {
    return runtime.settings.name();
  }

  /** {@return the state of this node} A node can make calls in any state until it is closed. */
  public NodeState state() {
    return runtime.state();
  }

  /**
   * {@return whether this node is {@linkplain NodeState#SERVING serving}} In a rolling restart,
   * wait for this before you stop the next node.
   */
  public boolean isReadable() {
    return state() == NodeState.SERVING;
  }

  /**
   * {@return the result for a readiness probe} It is true while the node serves. It is also true
   * while no node serves and this one only waits for members whose names sort after its own. A
   * Kubernetes StatefulSet can therefore start its pods one after the other, and a rolling update
   * still waits for each catch-up.
   */
  public boolean isReady() {
    return runtime.isReady();
  }

  @Override
  public String toString() {
    return "KvNode[" + name() + ", " + state() + "]";
  }
}
