package io.ashlar.kv.node;

import io.ashlar.kv.placement.Host;
import io.ashlar.loadbalancer.hash.Murmur3;
import io.ashlar.network.Cluster;
import io.ashlar.network.Transport;
import io.ashlar.network.peer.Peers;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a node. Its builder documents them.
 *
 * @param sharedPeers connections that the application owns, or null
 * @param transport for connections that the node owns; null for TCP
 * @param hosts all members, sorted by name
 * @param machine what a simulation replaces besides the network and the clocks
 */
public record KvSettings(
    Cluster cluster,
    @Nullable Peers sharedPeers,
    @Nullable Transport transport,
    List<Host> hosts,
    int partitions,
    int maxCalls,
    Duration timeout,
    Duration startupWait,
    Duration maxClockSkew,
    long storeMemoryBytes,
    InstantSource clock,
    LongSupplier ticker,
    RandomGenerator random,
    Machine machine) {
  private static final int NODE_SHIFT = 48;

  /** Returns the name of this node. */
  public String name() {
    return cluster.self();
  }

  /** Returns whether this node can keep buckets on disk. */
  public boolean hasDirectory() {
    return cluster.directory().isPresent();
  }

  List<String> names() {
    return List.copyOf(cluster.members().keySet());
  }

  /** Returns the position of this node among the members. */
  int self() {
    return cluster.members().headMap(name()).size();
  }

  /** Returns a number that is the same on all nodes that place keys alike. */
  long fingerprint() {
    return Murmur3.hash64(cluster.name() + '\0' + partitions + '\0' + hosts);
  }

  /** Returns an author of versions that no node has been before, in any incarnation. */
  long newActor() {
    return (long) self() << NODE_SHIFT | random.nextLong() >>> (Long.SIZE - NODE_SHIFT);
  }
}
