package io.ashlar.kv;

import io.ashlar.kv.node.NodeSettings;
import io.ashlar.kv.placement.Host;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.topology.TopologyBuilder;
import io.ashlar.network.Cluster;
import io.ashlar.network.peer.Peers;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Builds a {@link KvNode}. All options have defaults. Not thread-safe. */
public final class KvNodeBuilder extends KvStoreBuilder<KvNodeBuilder> {
  private static final long MIN_STORE_BYTES = 8 << 20;

  private final SortedMap<String, Host> hosts = new TreeMap<>();
  private int partitions = 256;
  private long storeMemoryBytes =
      Math.max(MIN_STORE_BYTES, Math.min(128 << 20, Runtime.getRuntime().maxMemory() / 8));
  private long repairBytesPerSecond = 64 << 20;
  private boolean servesClients;
  private List<String> administrators = List.of();

  KvNodeBuilder(Cluster cluster, @Nullable Peers peers) {
    super(cluster, peers);
    if (cluster.isClient()) {
      throw new IllegalArgumentException(
          "cannot start a node from the client configuration " + cluster + ": use KvClient");
    }
    if (cluster.members().size() > TopologyBuilder.MAX_MEMBERS) {
      throw new IllegalArgumentException(
          "the cluster has %d members, but at most %d are supported"
              .formatted(cluster.members().size(), TopologyBuilder.MAX_MEMBERS));
    }
    cluster.members().keySet().forEach(name -> hosts.put(name, Host.of(name)));
  }

  @Override
  KvNodeBuilder self() {
    return this;
  }

  /**
   * Sets the zone and the weight of an initial member. Default: those of {@link Host#of(String)}.
   * Has no effect once the cluster has formed; a node that joins later gets them from {@link
   * ClusterChange#withPlacement}.
   *
   * @param host a member's name, zone and weight, which must be the same on all initial members
   * @return this builder
   * @throws IllegalArgumentException if the host is not one of the members
   */
  public KvNodeBuilder host(Host host) {
    if (hosts.replace(host.name(), host) == null) {
      throw new IllegalArgumentException(
          "host=" + host.name() + ", must be one of the members " + hosts.keySet());
    }
    return this;
  }

  /**
   * Sets the number of partitions of a new cluster. Default: 256, enough for a few dozen nodes. Has
   * no effect once the cluster has formed.
   *
   * @param count from 1 to 65,535, the same on all initial members
   * @return this builder
   * @throws IllegalArgumentException if the count is out of range
   */
  public KvNodeBuilder partitions(int count) {
    if (count < 1 || count > KeyLayout.MAX_PARTITIONS) {
      throw new IllegalArgumentException(
          "partitions=" + count + ", must be from 1 to " + KeyLayout.MAX_PARTITIONS);
    }
    this.partitions = count;
    return this;
  }

  /**
   * Sets the memory for the write buffers and caches of the store on disk, in addition to {@link
   * #memoryBytes}. Default: an eighth of the maximum heap, and at most 128 MiB.
   *
   * @param bytes at least 8 MiB
   * @return this builder
   * @throws IllegalArgumentException if the size is below 8 MiB
   */
  public KvNodeBuilder storeMemoryBytes(long bytes) {
    this.storeMemoryBytes = atLeast("storeMemoryBytes", bytes, MIN_STORE_BYTES);
    return this;
  }

  /**
   * Limits the rate at which this node copies data from other nodes for anti-entropy, catch-up and
   * partition moves. The limit applies to buckets in memory and to those on disk separately.
   * Default: 64 MiB a second.
   *
   * @param bytes at least 1 KiB
   * @return this builder
   * @throws IllegalArgumentException if the rate is below 1 KiB per second
   */
  public KvNodeBuilder repairBytesPerSecond(long bytes) {
    this.repairBytesPerSecond = atLeast("repairBytesPerSecond", bytes, 1 << 10);
    return this;
  }

  /**
   * Accepts {@linkplain KvClient clients} on the node's port. Without mutual TLS, every process
   * that reaches the port can read, write and drop buckets. Set it on all nodes.
   *
   * @return this builder
   */
  public KvNodeBuilder serveClients() {
    this.servesClients = true;
    return this;
  }

  /**
   * Sets which clients may change the cluster's membership or recover its metadata, by certificate
   * name. By default, any client that connects over loopback may do so. Once names are set,
   * loopback clients must be listed too.
   *
   * @param names the common names or DNS names in the certificates
   * @return this builder
   * @throws IllegalStateException if the node shares its connections; set the option on their
   *     builder instead
   */
  public KvNodeBuilder administrators(String... names) {
    if (peers != null) {
      throw new IllegalStateException(
          "cannot set administrators on a node that shares its connections: set them on the Peers builder");
    }
    this.administrators = List.of(names);
    return this;
  }

  /**
   * Starts the node. It accepts calls immediately, see {@link #startupWait}.
   *
   * @return the node, which must be closed
   * @throws IllegalArgumentException if the transport has several threads, or all members have
   *     weight 0
   * @throws IllegalStateException if the directory is empty and the cluster lists only this node,
   *     without {@link Cluster#withBootstrap}
   * @throws KvException if the directory belongs to another node, or cannot be read
   * @throws java.io.UncheckedIOException if the node's address cannot be used
   */
  public KvNode build() {
    if (hosts.values().stream().allMatch(host -> host.weight() == 0)) {
      throw new IllegalArgumentException(
          "at least one of " + hosts.keySet() + " needs a weight above 0");
    }
    return new KvNode(
        settings(
            new NodeSettings(
                List.copyOf(hosts.values()),
                partitions,
                storeMemoryBytes,
                repairBytesPerSecond,
                servesClients,
                administrators)));
  }
}
