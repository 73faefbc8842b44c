package io.ashlar.raft;

import io.ashlar.network.TcpTransport;
import io.ashlar.network.Transport;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The options of a {@link RaftNode}. Name, members and directory are required, everything else has
 * a default. Not thread-safe.
 */
public final class RaftNodeBuilder {
  /** A timeout is so many ticks of the algorithm. */
  private static final int TICKS = 15;

  private static final Duration SHORTEST_TIMEOUT = Duration.ofMillis(15);
  private static final Duration LONGEST_TIMEOUT = Duration.ofMinutes(1);
  private static final int MAX_MEMBERS = 99;
  private static final long DEFAULT_LOG_BYTES = 64L << 20;

  @Nullable String name;
  List<String> members = List.of();
  @Nullable Path directory;
  String cluster = "raft";
  StateMachine stateMachine = (index, command) -> new byte[0];
  long maxLogBytes = DEFAULT_LOG_BYTES;
  Duration electionTimeout = Duration.ofMillis(150);
  @Nullable InetSocketAddress listenAddress;
  @Nullable Transport transport;
  @Nullable Function<String, Executor> executors;
  RandomGenerator random = new SplittableRandom(new SecureRandom().nextLong());

  RaftNodeBuilder() {}

  /**
   * Sets the name of this member.
   *
   * @param name one of the names in {@link #members}
   * @return this builder
   */
  public RaftNodeBuilder name(String name) {
    this.name = Objects.requireNonNull(name, "name");
    return this;
  }

  /**
   * Sets all members of the cluster, including this one. Three members tolerate the failure of one,
   * five that of two.
   *
   * <p>After the first start, the stored names count, and a difference is logged as a warning.
   * Addresses can change. Host names are resolved again at each connect.
   *
   * @param members texts of the form {@code name=host:port}
   * @return this builder
   */
  public RaftNodeBuilder members(String... members) {
    this.members = List.of(members);
    return this;
  }

  /**
   * Sets where this member stores its votes and its log.
   *
   * @param directory the member's own directory; it is created if it does not exist
   * @return this builder
   */
  public RaftNodeBuilder directory(Path directory) {
    this.directory = Objects.requireNonNull(directory, "directory");
    return this;
  }

  /**
   * Sets the name of the cluster. Members refuse those of other clusters. Default: {@code raft}.
   *
   * @param cluster the same name for all members
   * @return this builder
   */
  public RaftNodeBuilder cluster(String cluster) {
    this.cluster = Objects.requireNonNull(cluster, "cluster");
    return this;
  }

  /**
   * Sets the state that the members replicate. Default: none, which is enough to elect a leader.
   *
   * @param stateMachine applies the commands on this member
   * @return this builder
   */
  public RaftNodeBuilder stateMachine(StateMachine stateMachine) {
    this.stateMachine = Objects.requireNonNull(stateMachine, "stateMachine");
    return this;
  }

  /**
   * Sets after how many bytes of commands this member makes a snapshot, so that it can delete them.
   * Default: 64 MiB. These commands are in memory, too. If the last snapshot is larger, the log may
   * grow to its size, but at most to four times this value.
   *
   * @param bytes at least 1
   * @return this builder
   */
  public RaftNodeBuilder maxLogBytes(long bytes) {
    if (bytes < 1) {
      throw new IllegalArgumentException("maxLogBytes=" + bytes + ", must be >= 1");
    }
    this.maxLogBytes = bytes;
    return this;
  }

  /**
   * Sets how long the members wait for a silent leader before they elect another one. Each waits
   * between one and two times as long. Default: 150 milliseconds, which suits a local network. Use
   * at least ten times the round-trip time, and more than the longest command is on its way: a
   * leader is silent meanwhile.
   *
   * @param timeout from 15 milliseconds to a minute, the same for all members
   * @return this builder
   */
  public RaftNodeBuilder electionTimeout(Duration timeout) {
    if (timeout.compareTo(SHORTEST_TIMEOUT) < 0 || timeout.compareTo(LONGEST_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "electionTimeout="
              + timeout
              + ", must be from "
              + SHORTEST_TIMEOUT
              + " to "
              + LONGEST_TIMEOUT);
    }
    this.electionTimeout = timeout;
    return this;
  }

  /**
   * Sets the local address at which this member accepts connections. Default: the port of this
   * member at all local addresses, or at the loopback address if its host is {@code localhost} or
   * begins with {@code 127.}
   *
   * @param address a local address
   * @return this builder
   */
  public RaftNodeBuilder listenAddress(InetSocketAddress address) {
    this.listenAddress = Objects.requireNonNull(address, "address");
    return this;
  }

  /**
   * Sets the transport, for example one with mutual TLS. Default: a {@link TcpTransport} without
   * encryption, which the node closes.
   *
   * @param transport has one thread, which becomes the event loop of the node. It stays open
   * @return this builder
   */
  public RaftNodeBuilder transport(Transport transport) {
    this.transport = Objects.requireNonNull(transport, "transport");
    return this;
  }

  /**
   * Sets the source of threads. Default: daemon threads of the node's own.
   *
   * @param executors is called with {@code disk}, {@code state}, {@code snapshots} and {@code
   *     listeners}, and returns an executor that runs one task at a time, in order. It is never
   *     shut down here
   * @return this builder
   */
  public RaftNodeBuilder executors(Function<String, Executor> executors) {
    this.executors = Objects.requireNonNull(executors, "executors");
    return this;
  }

  /**
   * Sets the source of randomness for election timeouts and for the identity of a new member.
   * Default: one with a random seed.
   *
   * @param random differs between the members
   * @return this builder
   */
  public RaftNodeBuilder random(RandomGenerator random) {
    this.random = Objects.requireNonNull(random, "random");
    return this;
  }

  long tickNanos() {
    return electionTimeout.toNanos() / TICKS;
  }

  /**
   * Builds a node. It looks for the other members from now on.
   *
   * @return a new node
   * @throws IllegalArgumentException if a required option is missing or a member is not valid
   * @throws io.ashlar.storage.log.StorageException if the directory is in use, damaged, or belongs
   *     to another member
   * @throws java.io.UncheckedIOException if the port is in use
   */
  public RaftNode build() {
    if (members.isEmpty() || members.size() > MAX_MEMBERS) {
      throw new IllegalArgumentException(
          "members=" + members + ", must be from 1 to " + MAX_MEMBERS + " members");
    }
    if (name == null || !Members.parse(members).containsKey(name)) {
      throw new IllegalArgumentException("name=" + name + ", must be one of " + members);
    }
    if (directory == null) {
      throw new IllegalArgumentException("directory=null, must be set");
    }
    return RaftNode.open(this, name, directory);
  }
}
