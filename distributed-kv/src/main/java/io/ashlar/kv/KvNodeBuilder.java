package io.ashlar.kv;

import io.ashlar.kv.placement.Host;
import io.ashlar.loadbalancer.hash.Murmur3;
import io.ashlar.network.TcpTransport;
import io.ashlar.network.Transport;
import io.ashlar.storage.lsm.LsmOptionsBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The options of a {@link KvNode}. Only the members are required, and they must be the same on all
 * nodes. Not thread-safe.
 */
public final class KvNodeBuilder {
  private static final int MOST_MEMBERS = 1_000;
  private static final int LONGEST_NAME = 200;

  /** A member of the cluster. */
  record Member(Host host, InetSocketAddress address) {}

  final String name;
  final TreeMap<String, Member> members = new TreeMap<>();
  String cluster = "kv";
  int partitions = 256;
  int maxCalls = 1 << 12;
  Duration maxClockSkew = Duration.ofSeconds(5);
  long storeMemory = 128 << 20;
  InstantSource clock = InstantSource.system();
  LongSupplier ticker = System::nanoTime;
  RandomGenerator random = new SecureRandom();
  @Nullable Path directory;
  @Nullable Transport transport;
  @Nullable InetSocketAddress listenAt;

  // For tests, which also run nodes in a simulation.
  Safeguards safeguards = new Safeguards();

  /** Whether calls wait for the first seconds until the node is ready. */
  boolean holdsEarlyCalls = true;

  @Nullable Executor writer;
  @Nullable String boot;
  UnaryOperator<LsmOptionsBuilder> storeOptions = UnaryOperator.identity();

  KvNodeBuilder(String name) {
    if (name.isEmpty() || name.length() > LONGEST_NAME) {
      throw new IllegalArgumentException(
          "name=" + name + ", must have from 1 to " + LONGEST_NAME + " characters");
    }
    this.name = name;
  }

  /**
   * Adds a member of the cluster. This node is one of them.
   *
   * @param member the name of the node
   * @param address its host and port, such as {@code "10.0.0.7:7000"}
   * @return this builder
   */
  public KvNodeBuilder member(String member, String address) {
    return member(Host.of(member), address);
  }

  /**
   * Adds a member of the cluster with a zone and a weight.
   *
   * @param host the node
   * @param address its host and port, such as {@code "10.0.0.7:7000"}
   * @return this builder
   */
  public KvNodeBuilder member(Host host, String address) {
    InetSocketAddress parsed = parse(address, host.name());
    for (Member other : members.values()) {
      if (other.address().equals(parsed) && !other.host().name().equals(host.name())) {
        throw new IllegalArgumentException(
            "address=" + address + " of " + host.name() + " is that of " + other.host().name());
      }
    }
    if (members.putIfAbsent(host.name(), new Member(host, parsed)) != null) {
      throw new IllegalArgumentException("the member " + host.name() + " was added before");
    }
    return this;
  }

  private static InetSocketAddress parse(String address, String node) {
    int colon = address.lastIndexOf(':');
    if (colon < 1 || !address.substring(colon + 1).matches("[1-9]\\d{0,4}")) {
      throw new IllegalArgumentException(
          "address=" + address + " of " + node + ", must be like 10.0.0.7:7000");
    }
    int port = Integer.parseInt(address.substring(colon + 1));
    return InetSocketAddress.createUnresolved(address.substring(0, colon), port);
  }

  /**
   * Sets where this node accepts connections. Default: its address among the members. Set it in a
   * container, or if the host name resolves to a loopback address.
   *
   * @param address a local address, such as {@code "0.0.0.0:7000"}
   * @return this builder
   */
  public KvNodeBuilder listenAt(String address) {
    this.listenAt = parse(address, name);
    return this;
  }

  /**
   * Adds members of the cluster.
   *
   * @param addresses the host and port of each node by its name
   * @return this builder
   */
  public KvNodeBuilder members(Map<String, String> addresses) {
    addresses.forEach(this::member);
    return this;
  }

  /**
   * Sets the name of the cluster. Nodes of other clusters are refused. Default: {@code kv}.
   *
   * @param clusterName the same on all nodes
   * @return this builder
   */
  public KvNodeBuilder cluster(String clusterName) {
    this.cluster = Objects.requireNonNull(clusterName, "clusterName");
    return this;
  }

  /**
   * Sets the directory of this node's data. Default: none, and all buckets are in memory.
   *
   * <p>Do not restore it from a backup: the node would treat the old data as complete. With an
   * empty directory, it copies everything from the others.
   *
   * @param path a directory that belongs to this node alone; created if it does not exist
   * @return this builder
   */
  public KvNodeBuilder directory(Path path) {
    this.directory = Objects.requireNonNull(path, "path");
    return this;
  }

  /**
   * Sets the memory of the store on disk. A quarter of it caches recently written values. Default:
   * 128 MiB.
   *
   * @param bytes at least 8 MiB
   * @return this builder
   */
  public KvNodeBuilder storeMemory(long bytes) {
    if (bytes < 8 << 20) {
      throw new IllegalArgumentException("storeMemory=" + bytes + ", must be >= 8388608");
    }
    this.storeMemory = bytes;
    return this;
  }

  /**
   * Sets the number of partitions. Default: 256, enough for a few dozen nodes.
   *
   * @param count from 1 to 65,535, the same on all nodes
   * @return this builder
   */
  public KvNodeBuilder partitions(int count) {
    if (count < 1 || count > KeyLayout.MOST_PARTITIONS) {
      throw new IllegalArgumentException("partitions=" + count + ", must be from 1 to 65535");
    }
    this.partitions = count;
    return this;
  }

  /**
   * Sets how many calls this node carries out at a time. Further ones fail with an {@link
   * OverloadedException}. Default: 4,096.
   *
   * @param count from 1 to 1,048,576; rounded up to a power of two
   * @return this builder
   */
  public KvNodeBuilder maxCalls(int count) {
    if (count < 1 || count > 1 << 20) {
      throw new IllegalArgumentException("maxCalls=" + count + ", must be from 1 to 1048576");
    }
    this.maxCalls = Math.max(2, Integer.highestOneBit(2 * count - 1));
    return this;
  }

  /**
   * Sets how far the time of day of two nodes may differ. Default: 5 seconds.
   *
   * @param skew at least 100 milliseconds, because messages take time
   * @return this builder
   */
  public KvNodeBuilder maxClockSkew(Duration skew) {
    if (skew.toMillis() < 100) {
      throw new IllegalArgumentException("maxClockSkew=" + skew + ", must be >= PT0.1S");
    }
    this.maxClockSkew = skew;
    return this;
  }

  /**
   * Sets the transport, for example one with mutual TLS. Default: TCP without encryption.
   *
   * @param connections a transport with one thread, which also runs the node; it is not closed
   * @return this builder
   */
  public KvNodeBuilder transport(Transport connections) {
    if (connections instanceof TcpTransport tcp && tcp.threads() > 1) {
      throw new IllegalArgumentException(
          "threads=" + tcp.threads() + " of the transport, must be 1, which runs the node");
    }
    this.transport = Objects.requireNonNull(connections, "connections");
    return this;
  }

  /**
   * Sets the source of the time of day.
   *
   * @param time by default the system's clock
   * @return this builder
   */
  public KvNodeBuilder clock(InstantSource time) {
    this.clock = Objects.requireNonNull(time, "time");
    return this;
  }

  /**
   * Sets the source of elapsed time.
   *
   * @param nanos returns nanoseconds that do not go back; by default {@link System#nanoTime}
   * @return this builder
   */
  public KvNodeBuilder ticker(LongSupplier nanos) {
    this.ticker = Objects.requireNonNull(nanos, "nanos");
    return this;
  }

  /**
   * Sets the random number generator that creates an identifier for each start of the node.
   *
   * @param source by default a {@link SecureRandom}
   * @return this builder
   */
  public KvNodeBuilder random(RandomGenerator source) {
    this.random = Objects.requireNonNull(source, "source");
    return this;
  }

  /**
   * Starts the node. It accepts calls immediately. During the first three seconds, calls wait until
   * enough other nodes are connected. This wait adds to their timeout, but ends at the caller's
   * {@link io.ashlar.resilience.Deadline}.
   *
   * @return the node, which must be closed
   * @throws IllegalArgumentException if this node is not one of the members
   * @throws KvException if the directory belongs to another node or cluster
   * @throws java.io.UncheckedIOException if the node's address cannot be used
   */
  public KvNode build() {
    if (!members.containsKey(name)) {
      throw new IllegalArgumentException(
          "name=" + name + ", must be one of the members " + members.keySet());
    }
    if (members.size() > MOST_MEMBERS) {
      throw new IllegalArgumentException(
          "members=" + members.size() + ", must be <= " + MOST_MEMBERS);
    }
    return KvNode.start(this);
  }

  List<Host> hosts() {
    return members.values().stream().map(Member::host).toList();
  }

  List<InetSocketAddress> addresses() {
    return members.values().stream().map(Member::address).toList();
  }

  InetSocketAddress listenAddress() {
    return listenAt == null ? addresses().get(self()) : listenAt;
  }

  /** Returns the place of this node among the members. */
  int self() {
    return members.headMap(name).size();
  }

  /** Returns a number that is the same on all nodes with the same members. */
  long clusterId() {
    return Murmur3.hash64(cluster + '\0' + partitions + '\0' + hosts());
  }

  /** Returns an author of versions that no node has been before, and no life of this one. */
  long newActor() {
    return safeguards.actor(self(), random.nextLong());
  }

  /** Returns what identifies the time since the machine was started, or an empty text. */
  String bootId() {
    if (boot != null) {
      return boot;
    }
    try {
      return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
    } catch (IOException e) {
      return "";
    }
  }
}
