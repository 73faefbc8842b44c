package io.ashlar.kv.node;

import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.ClusterTime;
import io.ashlar.kv.protocol.Handshake;
import io.ashlar.kv.protocol.Lane;
import io.ashlar.kv.topology.Request;
import io.ashlar.kv.topology.Topology;
import io.ashlar.network.bytes.ByteInput;
import org.jspecify.annotations.Nullable;

/** The behavior in which a node and a client differ. Confined to the event loop. */
interface Role {
  /** Returns the parts of a node, or null for a client. Called by any thread. */
  @Nullable Server server();

  /** Opens the channel. */
  void start();

  Handshake handshake();

  /** Returns the state of this process, as the predicate of a sentence. */
  String explainState();

  // Topologies

  /** Returns whether a fork of the current topology stops this process. */
  boolean stopsAtFork();

  /** Stops at a fork, and returns the problem followed by the way out. */
  String stopAtFork(String problem);

  /** Returns whether this process follows its peers to a cluster that has replaced its own. */
  boolean followsReplacement();

  /** Returns false if this process must not adopt a newer topology. */
  default boolean tryAdmit(Topology next) {
    return true;
  }

  /**
   * Adopts a topology that has just become the current one.
   *
   * @param beginUse lets the calls of this process use the topology; must be run once
   */
  default void adopt(Topology last, Topology next, Runnable beginUse) {
    beginUse.run();
  }

  // Events that concern only a node

  default void connected(Neighbor neighbor) {}

  default void disconnected(Neighbor neighbor) {}

  /** Handles a batch for the replicas. */
  default void receive(Neighbor from, Lane lane, long epoch, ByteInput batch) {}

  /** Handles a request that another node has passed on to the leader of the metadata group. */
  void onRequest(Neighbor from, long call, Request request);

  /** Reacts to a heartbeat that reports a change. */
  default void onHeartbeat() {}

  default void tick(ClusterTime time) {}

  default void endTurn() {}
}
