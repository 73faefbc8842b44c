package io.ashlar.kv;

import io.ashlar.kv.node.KvSettings;
import io.ashlar.kv.node.Machine;
import io.ashlar.kv.placement.Host;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.network.Cluster;
import io.ashlar.network.Transport;
import io.ashlar.network.peer.Peers;
import io.ashlar.resilience.Deadline;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The options of a {@link KvNode}. All have defaults. Not thread-safe. */
public final class KvNodeBuilder {
  private static final int MAX_MEMBERS = 1_000;

  private final Cluster cluster;
  private final @Nullable Peers peers;
  private final SortedMap<String, Host> hosts = new TreeMap<>();
  private int partitions = 256;
  private int maxCalls = 1 << 12;
  private Duration timeout = Duration.ofSeconds(3);
  private Duration startupWait = Duration.ofSeconds(3);
  private Duration maxClockSkew = Duration.ofSeconds(5);
  private long storeMemoryBytes = 128 << 20;
  private InstantSource clock = InstantSource.system();
  private LongSupplier ticker = System::nanoTime;
  private RandomGenerator random = new SecureRandom();
  private @Nullable Transport transport;
  private Machine machine = Machine.LOCAL;

  KvNodeBuilder(Cluster cluster, @Nullable Peers peers) {
    if (cluster.isClient() || cluster.members().size() > MAX_MEMBERS) {
      throw new IllegalArgumentException(
          cluster + " must describe one of at most " + MAX_MEMBERS + " members");
    }
    this.cluster = cluster;
    this.peers = peers;
    cluster.members().keySet().forEach(name -> hosts.put(name, Host.of(name)));
  }

  /**
   * Sets the zone and the weight of a member. Default: those of {@link Host#of(String)}.
   *
   * @param host has the name of a member; the same on all nodes
   * @return this builder
   */
  public KvNodeBuilder host(Host host) {
    if (hosts.replace(host.name(), host) == null) {
      throw new IllegalArgumentException(
          "host=" + host.name() + ", must be one of the members " + hosts.keySet());
    }
    return this;
  }

  /**
   * Sets how long a call may take. A shorter {@link Deadline} of the caller takes precedence.
   * Default: 3 seconds.
   *
   * @param timeout from 1 millisecond to a day
   * @return this builder
   */
  public KvNodeBuilder timeout(Duration timeout) {
    this.timeout = checked("timeout", timeout, Duration.ofMillis(1));
    return this;
  }

  /**
   * Sets for how long after the start calls wait until enough other nodes are connected. The wait
   * adds to their timeout, but ends at the caller's {@link Deadline}. Default: 3 seconds.
   *
   * @param wait from 0 to a day
   * @return this builder
   */
  public KvNodeBuilder startupWait(Duration wait) {
    this.startupWait = checked("startupWait", wait, Duration.ZERO);
    return this;
  }

  private static Duration checked(String option, Duration time, Duration min) {
    if (time.compareTo(min) < 0 || time.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException(
          option + "=" + time + ", must be from " + min + " to PT24H");
    }
    return time;
  }

  /**
   * Sets the memory of the store on disk. A quarter of it caches recently written values. Default:
   * 128 MiB.
   *
   * @param bytes at least 8 MiB
   * @return this builder
   */
  public KvNodeBuilder storeMemoryBytes(long bytes) {
    if (bytes < 8 << 20) {
      throw new IllegalArgumentException("storeMemoryBytes=" + bytes + ", must be >= 8388608");
    }
    this.storeMemoryBytes = bytes;
    return this;
  }

  /**
   * Sets the number of partitions. Default: 256, enough for a few dozen nodes.
   *
   * @param count from 1 to 65,535, the same on all nodes
   * @return this builder
   */
  public KvNodeBuilder partitions(int count) {
    if (count < 1 || count > KeyLayout.MAX_PARTITIONS) {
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
   * Sets the transport, for example a simulated one. Default: TCP with the cluster's TLS.
   *
   * @param transport has one thread, which also runs the node; stays open
   * @return this builder
   * @throws IllegalStateException if the node shares its connections, which have a transport
   */
  public KvNodeBuilder transport(Transport transport) {
    if (peers != null) {
      throw new IllegalStateException("a node on " + peers + " uses their transport");
    }
    this.transport = Objects.requireNonNull(transport, "transport");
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

  /** Replaces the machine by a simulated one. */
  KvNodeBuilder machine(Machine simulated) {
    this.machine = simulated;
    return this;
  }

  /**
   * Starts the node. It accepts calls immediately, see {@link #startupWait}.
   *
   * @return the node, which must be closed
   * @throws IllegalArgumentException if the transport has several threads
   * @throws KvException if the directory belongs to another node or cluster
   * @throws java.io.UncheckedIOException if the node's address cannot be used
   */
  public KvNode build() {
    return new KvNode(
        new KvSettings(
            cluster,
            peers,
            transport,
            List.copyOf(hosts.values()),
            partitions,
            maxCalls,
            timeout,
            startupWait,
            maxClockSkew,
            storeMemoryBytes,
            clock,
            ticker,
            random,
            machine));
  }
}
