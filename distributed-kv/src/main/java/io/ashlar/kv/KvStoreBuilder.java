package io.ashlar.kv;

import io.ashlar.kv.node.KvSettings;
import io.ashlar.kv.node.Machine;
import io.ashlar.kv.node.NodeSettings;
import io.ashlar.network.Cluster;
import io.ashlar.network.Transport;
import io.ashlar.network.peer.Peers;
import io.ashlar.resilience.Deadline;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The options that nodes and clients have in common. All have defaults. Not thread-safe.
 *
 * @param <B> the type of the builder
 */
public abstract sealed class KvStoreBuilder<B extends KvStoreBuilder<B>>
    permits KvNodeBuilder, KvClientBuilder {
  private static final long MIN_MEMORY_BYTES = 1 << 20;
  private static final int MAX_CALLS = 1 << 20;

  final Cluster cluster;
  final @Nullable Peers peers;

  private int maxCalls = 1 << 12;
  private long memoryBytes = Runtime.getRuntime().maxMemory() / 4;
  private Duration timeout = Duration.ofSeconds(3);
  private Duration startupWait = Duration.ofSeconds(10);
  private Duration maxClockSkew = Duration.ofSeconds(5);
  private InstantSource clock = InstantSource.system();
  private LongSupplier ticker = System::nanoTime;
  private @Nullable RandomGenerator random;
  private @Nullable Transport transport;
  private Machine machine = Machine.LOCAL;

  KvStoreBuilder(Cluster cluster, @Nullable Peers peers) {
    this.cluster = cluster;
    this.peers = peers;
  }

  abstract B self();

  /**
   * Sets how long a call may take. A shorter {@link Deadline} of the caller takes precedence.
   * Default: 3 seconds. Nodes keep tombstones at least this long, so do not give clients a longer
   * timeout than the nodes.
   *
   * @param timeout from 1 millisecond to a day
   * @return this builder
   * @throws IllegalArgumentException if the duration is out of range
   */
  public final B timeout(Duration timeout) {
    this.timeout = checked("timeout", timeout, Duration.ofMillis(1));
    return self();
  }

  /**
   * Sets how long after startup calls may wait for the cluster to become available, even beyond
   * their timeout. The caller's {@link Deadline} still applies. This grace period ends as soon as a
   * quorum has responded. Default: 10 seconds.
   *
   * @param wait from 0 to a day
   * @return this builder
   * @throws IllegalArgumentException if the duration is out of range
   */
  public final B startupWait(Duration wait) {
    this.startupWait = checked("startupWait", wait, Duration.ZERO);
    return self();
  }

  /**
   * Sets the maximum wall-clock skew between processes. A process whose clock is further off
   * rejects writes to last-write-wins buckets. Expiry does not depend on this setting, because it
   * follows the clocks of a majority. Default: 5 seconds.
   *
   * @param skew from 100 milliseconds, because messages take time, to a day
   * @return this builder
   * @throws IllegalArgumentException if the duration is out of range
   */
  public final B maxClockSkew(Duration skew) {
    this.maxClockSkew = checked("maxClockSkew", skew, Duration.ofMillis(100));
    return self();
  }

  private static Duration checked(String option, Duration time, Duration min) {
    if (time.compareTo(min) < 0 || time.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException(
          option + "=" + time + ", must be from " + min + " to PT24H");
    }
    return time;
  }

  /**
   * Sets the memory budget for calls in progress, unsent messages and buckets in memory. Buckets
   * may fill three quarters of it. Beyond the budget, calls fail with an {@link
   * OverloadedException}. Default: a quarter of the maximum heap.
   *
   * @param bytes at least 1 MiB
   * @return this builder
   * @throws IllegalArgumentException if the size is below 1 MiB
   */
  public final B memoryBytes(long bytes) {
    this.memoryBytes = atLeast("memoryBytes", bytes, MIN_MEMORY_BYTES);
    return self();
  }

  static long atLeast(String option, long value, long min) {
    if (value < min) {
      throw new IllegalArgumentException(option + "=" + value + ", must be >= " + min);
    }
    return value;
  }

  /**
   * Sets the maximum number of in-flight calls in this process. An additional blocking call waits
   * for its turn, and fails with an {@link OverloadedException} once half of its timeout has
   * passed. An additional asynchronous call fails with that exception immediately. Default: 4,096.
   *
   * @param maxCalls from 1 to 1,048,576
   * @return this builder
   * @throws IllegalArgumentException if the number is out of range
   */
  public final B maxCalls(int maxCalls) {
    if (maxCalls < 1 || maxCalls > MAX_CALLS) {
      throw new IllegalArgumentException(
          "maxCalls=" + maxCalls + ", must be from 1 to " + MAX_CALLS);
    }
    this.maxCalls = maxCalls;
    return self();
  }

  /**
   * Sets the transport, for example a simulated one. Default: TCP with the cluster's TLS.
   *
   * @param transport a single-threaded transport, whose thread becomes the event loop. The store
   *     does not close it
   * @return this builder
   * @throws IllegalStateException if the node shares its connections, which have a transport
   */
  public final B transport(Transport transport) {
    if (peers != null) {
      throw new IllegalStateException(
          "cannot set a transport on a node that shares its connections: set it on the Peers builder");
    }
    this.transport = Objects.requireNonNull(transport, "transport");
    return self();
  }

  /**
   * Sets the wall clock.
   *
   * @param clock by default the system's clock
   * @return this builder
   */
  public final B clock(InstantSource clock) {
    this.clock = Objects.requireNonNull(clock, "clock");
    return self();
  }

  /**
   * Sets the source of elapsed time.
   *
   * @param ticker returns monotonic nanoseconds; by default {@link System#nanoTime}
   * @return this builder
   */
  public final B ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return self();
  }

  /**
   * Sets the random number generator that creates an identifier for each start.
   *
   * @param random must differ between starts; by default a {@link SecureRandom}
   * @return this builder
   */
  public final B random(RandomGenerator random) {
    this.random = Objects.requireNonNull(random, "random");
    return self();
  }

  /** Replaces the machine with a simulated one. */
  final B machine(Machine simulated) {
    this.machine = simulated;
    return self();
  }

  final KvSettings settings(@Nullable NodeSettings node) {
    return new KvSettings(
        cluster,
        peers,
        transport,
        maxCalls,
        memoryBytes,
        timeout,
        startupWait,
        maxClockSkew,
        clock,
        ticker,
        random != null ? random : new SecureRandom(),
        machine,
        node);
  }
}
