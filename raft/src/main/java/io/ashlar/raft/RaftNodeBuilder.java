package io.ashlar.raft;

import io.ashlar.network.Cluster;
import io.ashlar.network.Transport;
import io.ashlar.network.name.Names;
import io.ashlar.network.peer.Peers;
import io.ashlar.raft.engine.CommandSchema;
import io.ashlar.raft.engine.EngineObserver;
import io.ashlar.raft.engine.NoState;
import io.ashlar.raft.engine.RaftSettings;
import io.ashlar.raft.engine.Tuning;
import io.ashlar.resilience.Deadline;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds a {@link RaftNode}. All options have defaults. Not thread-safe. */
public final class RaftNodeBuilder {

  private static final Duration MIN_ELECTION_TIMEOUT = Duration.ofMillis(15);
  private static final Duration MAX_ELECTION_TIMEOUT = Duration.ofMinutes(1);
  private static final int MAX_MEMBERS = RaftSettings.MAX_MEMBERS;
  private static final long DEFAULT_LOG_BYTES = RaftSettings.bufferBytes();

  private Cluster cluster;
  private final @Nullable Peers peers;
  private StateMachine stateMachine = new NoState();
  private @Nullable List<String> founders;
  private String group = "";
  private boolean isInMemory;
  private boolean servesClients;
  private List<String> administrators = List.of();
  private long maxLogBytes = DEFAULT_LOG_BYTES;
  private Duration electionTimeout = Duration.ofSeconds(1);
  private @Nullable Transport transport;
  private @Nullable Function<String, Executor> executors;
  private Duration timeout = Duration.ofSeconds(10);
  private LongSupplier ticker = RaftSettings.SYSTEM_TICKER;
  private @Nullable RandomGenerator random;
  private Tuning tuning = Tuning.DEFAULTS;
  private EngineObserver observer = EngineObserver.NONE;

  RaftNodeBuilder(Cluster cluster, @Nullable Peers peers) {
    this.cluster = cluster;
    this.peers = peers;
  }

  /**
   * Sets the state machine that the members replicate. Default: none, which is enough to elect a
   * leader. A group without a state machine commits plain proposals without any effect, and rejects
   * calls. It cannot gain a state machine later: start a new group instead.
   *
   * @param stateMachine applies the commands on this member. Use a new instance for each node that
   *     you build, because the node replays its log at startup
   * @return this builder
   */
  public RaftNodeBuilder stateMachine(StateMachine stateMachine) {
    this.stateMachine = Objects.requireNonNull(stateMachine, "stateMachine");
    return this;
  }

  /**
   * Sets the log size by which this member takes a snapshot and deletes the commands that it
   * covers. A command counts about 70 bytes more than its length. Default: 64 MiB or a sixteenth of
   * the maximum heap, whichever is smaller. If the last snapshot wrote more than this, not counting
   * hard links, the interval grows to that size. Each snapshot begins at a random point in the
   * second half of the interval, so that the members do not pause together. A restart replays up to
   * one interval, plus the commands that arrived during a snapshot.
   *
   * <p>If snapshots are slow or fail, the log may grow to this size or twice the snapshot's size,
   * whichever is larger, plus 128 MiB. It is then full: the member accepts no commands until it has
   * a snapshot, and stops if that fails too.
   *
   * <p>The log is on disk, and all groups of a process together cache it in a quarter of the heap.
   * If the log is {@linkplain #inMemory in memory}, the member's share of that quarter also limits
   * the sizes above.
   *
   * @param bytes at least 1
   * @return this builder
   * @throws IllegalArgumentException if the size is not positive
   */
  public RaftNodeBuilder maxLogBytes(long bytes) {
    if (bytes < 1) {
      throw new IllegalArgumentException("maxLogBytes=" + bytes + ", must be >= 1");
    }
    this.maxLogBytes = bytes;
    return this;
  }

  /**
   * Sets how long the members wait for a silent leader before they elect another one. Each member
   * waits up to a quarter longer, at random, and a leader that hears no majority steps down about a
   * tenth earlier. Default: 1 second, which outlasts a slow fsync or a garbage collection. The
   * death of a leader's process is noticed immediately. Use at least ten times the round-trip time,
   * and more than the time needed to transmit the largest command, because followers receive no
   * heartbeats during that transmission.
   *
   * @param timeout from 15 milliseconds to a minute, the same for all members
   * @return this builder
   * @throws IllegalArgumentException if the timeout is out of range
   */
  public RaftNodeBuilder electionTimeout(Duration timeout) {
    if (timeout.compareTo(MIN_ELECTION_TIMEOUT) < 0
        || timeout.compareTo(MAX_ELECTION_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "electionTimeout="
              + timeout
              + ", must be from "
              + MIN_ELECTION_TIMEOUT
              + " to "
              + MAX_ELECTION_TIMEOUT);
    }
    this.electionTimeout = timeout;
    return this;
  }

  /**
   * Sets how long a proposal or a read may take. A shorter {@link Deadline} of the caller takes
   * precedence. Default: 10 seconds. A leader rejects new commands while an earlier one has waited
   * for half this time and for at least an election timeout.
   *
   * @param timeout from 1 millisecond to 366 days
   * @return this builder
   * @throws IllegalArgumentException if the timeout is out of range
   */
  public RaftNodeBuilder timeout(Duration timeout) {
    this.timeout = RaftClientBuilder.requireTimeout(timeout);
    return this;
  }

  /**
   * Sets the initial members of a new group. Default: all members of the cluster. Other nodes wait
   * until they are {@linkplain RaftClient#add added}. Has no effect once this member belongs to a
   * group.
   *
   * @param names the founders' names, which must be the same on all founders. Pass no names if this
   *     member must never bootstrap a group
   * @return this builder
   * @throws IllegalArgumentException if the cluster has no such member. Shared connections may gain
   *     members later, so their names are not checked
   */
  public RaftNodeBuilder founders(String... names) {
    List<String> sorted = Stream.of(names).distinct().sorted().toList();
    if (peers == null && !cluster.members().keySet().containsAll(sorted)) {
      throw new IllegalArgumentException(
          "founders=" + sorted + ", must be among " + cluster.members().keySet());
    }
    this.founders = sorted;
    return this;
  }

  /**
   * Names the group, so that several groups can share connections and a directory. The member's
   * files are then in a subdirectory of this name. Clients outside the group reach only the unnamed
   * group. One {@link Peers} carries at most 32 groups. Each group takes one of its channels, and
   * {@link #serveClients} takes two more.
   *
   * @param name the same on all members; 1 to 200 characters without spaces, {@code =}, {@code ,}
   *     or {@code #}
   * @return this builder
   * @throws IllegalArgumentException if the name is malformed
   * @throws IllegalStateException if the member has connections of its own, or if the group is
   *     already named
   */
  public RaftNodeBuilder group(String name) {
    if (peers == null || !group.isEmpty()) {
      throw new IllegalStateException("a group can be named once, and only on shared Peers");
    }
    this.group = Names.require("name", name);
    this.cluster =
        cluster
            .directory()
            .map(parent -> cluster.withDirectory(parent.resolve(name)))
            .orElse(cluster);
    return this;
  }

  /**
   * Keeps the log in memory only. After each restart, the member rejoins as a new incarnation and
   * copies the state from the others, so the state is lost if a majority is down at the same time.
   * In a rolling restart, wait for {@link RaftNode#isReady} before stopping the next member.
   * Snapshots are still written to the cluster's directory, or to a temporary directory if it has
   * none.
   *
   * @return this builder
   */
  public RaftNodeBuilder inMemory() {
    this.isInMemory = true;
    return this;
  }

  /**
   * Accepts {@linkplain RaftClient#connect clients outside the group} on the member's port. Without
   * mutual TLS, every process that reaches the port can read and write.
   *
   * @return this builder
   */
  public RaftNodeBuilder serveClients() {
    this.servesClients = true;
    return this;
  }

  /**
   * Sets which outside clients may change the membership and make backups, by certificate name. By
   * default, any client that connects over loopback may do so. Once names are set, loopback clients
   * must be listed too.
   *
   * @param names the common names or DNS names in the certificates
   * @return this builder
   * @throws IllegalStateException if the member shares its connections; set the option on their
   *     builder instead
   */
  public RaftNodeBuilder administrators(String... names) {
    if (peers != null) {
      throw new IllegalStateException(
          peers + " are shared: set the administrators on their builder");
    }
    this.administrators = List.of(names);
    return this;
  }

  /**
   * Sets the transport, for example a simulated one. Default: TCP with the cluster's TLS.
   *
   * @param transport a single-threaded transport, whose thread becomes the node's event loop. The
   *     node does not close it
   * @return this builder
   * @throws IllegalStateException if the member shares its connections, which have a transport
   */
  public RaftNodeBuilder transport(Transport transport) {
    if (peers != null) {
      throw new IllegalStateException(peers + " are shared: set the transport on their builder");
    }
    this.transport = Objects.requireNonNull(transport, "transport");
    return this;
  }

  /**
   * Sets the time source for timeouts and leases. Default: {@link System#nanoTime}. A member with a
   * custom ticker counts as a simulated process, and does not share its log cache with other
   * groups.
   *
   * @param ticker returns monotonic nanoseconds from any origin
   * @return this builder
   */
  public RaftNodeBuilder ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Sets the executors for background work. By default, the node starts its own daemon threads.
   *
   * @param executors is called with {@code disk}, {@code state}, {@code snapshots}, {@code reads},
   *     {@code listeners} and {@code callbacks}, and returns an executor that runs one task at a
   *     time, in order. The node never shuts these executors down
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
   * @param random a generator that is seeded differently on each member
   * @return this builder
   */
  public RaftNodeBuilder random(RandomGenerator random) {
    this.random = Objects.requireNonNull(random, "random");
    return this;
  }

  // Simulations call this by reflection.
  void instrument(Tuning tuning, EngineObserver observer) {
    this.tuning = tuning;
    this.observer = observer;
  }

  /**
   * Builds and starts a node, which connects to the other members in the background.
   *
   * @return a new node
   * @throws IllegalArgumentException if the cluster describes a client, has more than 99 members,
   *     or has no directory although the log is on disk; if a named group is set to serve clients;
   *     if the transport has several threads; or if the state's type cannot be encoded
   * @throws io.ashlar.storage.log.StorageException if the directory is in use or belongs to another
   *     member, or if it is corrupt and there is no other member to recover from
   * @throws IllegalStateException if the directory is empty and the cluster lists only this member,
   *     unless {@link Cluster#withBootstrap} or {@link #founders} allows a new group
   * @throws java.io.UncheckedIOException if the port is in use
   */
  public RaftNode build() {
    if (cluster.isClient() || (cluster.directory().isEmpty() && !isInMemory)) {
      throw new IllegalArgumentException(
          cluster + " must describe a member with a directory: Cluster.of(...).withDirectory(...)");
    } else if (servesClients && !group.isEmpty()) {
      throw new IllegalArgumentException("the named group " + group + " cannot serve clients");
    } else if (cluster.members().size() > MAX_MEMBERS) {
      throw new IllegalArgumentException(
          "members=" + cluster.members().size() + ", must be from 1 to " + MAX_MEMBERS);
    }
    if (stateMachine instanceof TypedStateMachine<?, ?> typed) {
      Objects.requireNonNull(typed.snapshotter(), "snapshotter");
    }
    return new RaftNode(
        new RaftSettings(
            founders != null ? cluster.withBootstrap() : cluster,
            founders != null ? founders : List.copyOf(cluster.members().keySet()),
            group,
            isInMemory,
            servesClients,
            administrators,
            peers,
            transport,
            stateMachine,
            stateMachine instanceof TypedStateMachine<?, ?> typed
                ? typed.commandSchema()
                : CommandSchema.NONE,
            maxLogBytes,
            electionTimeout,
            timeout,
            executors,
            ticker,
            random != null ? random : new SplittableRandom(new SecureRandom().nextLong()),
            tuning,
            observer));
  }
}
