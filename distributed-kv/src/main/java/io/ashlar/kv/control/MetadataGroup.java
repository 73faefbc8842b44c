package io.ashlar.kv.control;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.kv.protocol.Heartbeat;
import io.ashlar.kv.protocol.Progress;
import io.ashlar.kv.topology.Topology;
import io.ashlar.network.Addresses;
import io.ashlar.network.Cluster;
import io.ashlar.network.peer.Peers;
import io.ashlar.raft.NodeStatus;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.RaftNodeBuilder;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's member of the metadata group. Each node has one, and up to five of them vote.
 * Thread-safe.
 */
public final class MetadataGroup {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataGroup.class);
  private static final long MAX_LOG_BYTES = 1 << 20;
  private static final String GROUP_PREFIX = "kv-group-";

  private final Peers peers;
  private final UnaryOperator<RaftNodeBuilder> options;
  private final Consumer<Topology> onCommit;
  private final Runnable onLeader;
  private final Executor blocking;

  /** Held while a member is opened or closed, which blocks. */
  private final ReentrantLock lock = new ReentrantLock();

  private final AtomicBoolean isReopening = new AtomicBoolean();
  private volatile @Nullable RaftNode node;
  private volatile int generation;

  @GuardedBy("lock")
  private boolean isClosed;

  /**
   * Starts the member.
   *
   * @param known the stored topology, if any
   * @param blocking runs tasks that block
   * @param onCommit receives each topology, in the thread of the state machine
   * @param onLeader is called in any thread when this node becomes the leader
   */
  public MetadataGroup(
      Peers peers,
      Topology known,
      Executor blocking,
      UnaryOperator<RaftNodeBuilder> options,
      Consumer<Topology> onCommit,
      Runnable onLeader) {
    this.peers = peers;
    this.options = options;
    this.blocking = blocking;
    this.onCommit = onCommit;
    this.onLeader = onLeader;
    open(known);
  }

  private void open(Topology topology) {
    Stream<String> founders =
        topology.exists()
            ? topology.founders().stream()
            : peers.cluster().members().keySet().stream().limit(Topology.MAX_VOTERS);
    RaftNodeBuilder builder =
        RaftNode.builder(peers)
            .group(GROUP_PREFIX + topology.generation())
            .stateMachine(new TopologyRegister(onCommit))
            .maxLogBytes(MAX_LOG_BYTES);
    // Naming a single node as the initial member would bypass the check of Cluster.withBootstrap.
    if (topology.exists() || peers.cluster().members().size() > 1) {
      builder.founders(founders.toArray(String[]::new));
    }
    RaftNode opened = options.apply(isInMemory() ? builder.inMemory() : builder).build();
    opened.leadership().onGained(token -> onLeader.run());
    generation = topology.generation();
    node = opened;
  }

  private boolean isInMemory() {
    return peers.cluster().directory().isEmpty();
  }

  /** Replaces a member that has failed, or that belongs to another generation. Does not block. */
  void follow(Topology topology) {
    RaftNode current = node;
    boolean isUsable =
        current != null && current.failure().isEmpty() && generation == topology.generation();
    if (!isUsable && isReopening.compareAndSet(false, true)) {
      blocking.execute(() -> reopen(topology));
    }
  }

  private void reopen(Topology topology) {
    lock.lock();
    try {
      closeMember();
      if (!isClosed) {
        open(topology);
      }
    } catch (RuntimeException e) {
      LOG.error(
          "{} cannot start its member of the metadata group, and tries again",
          peers.cluster().self(),
          e);
    } finally {
      lock.unlock();
      isReopening.set(false);
    }
  }

  @GuardedBy("lock")
  private void closeMember() {
    RaftNode current = node;
    node = null;
    if (current != null) {
      current.close();
    }
  }

  /** Returns the member if it belongs to the generation of a topology, otherwise null. */
  @Nullable RaftNode member(Topology topology) {
    RaftNode current = node;
    return generation == topology.generation() ? current : null;
  }

  /** Returns this node's heartbeat. */
  public Heartbeat heartbeat(
      long millis,
      long nanos,
      long run,
      Topology topology,
      Heartbeat.Health health,
      boolean isEmpty,
      boolean isHandingOver,
      Heartbeat.Memory memory,
      Progress progress) {
    RaftNode current = member(topology);
    NodeStatus status = current == null ? null : current.status();
    boolean votes = status != null && status.isVoter() && status.leader().isPresent();
    Cluster cluster = peers.cluster();
    return new Heartbeat(
        millis,
        nanos,
        run,
        Addresses.format(Objects.requireNonNull(cluster.members().get(cluster.self()))),
        topology.version(),
        status == null ? Heartbeat.NO_GENERATION : topology.generation(),
        status != null && status.isLeader(),
        votes,
        health,
        isEmpty,
        isHandingOver,
        memory,
        progress);
  }

  /** Returns the first line of the member's description. Called in the event loop. */
  public String describe() {
    RaftNode current = node;
    return current == null
        ? "its member is starting"
        : current.describe().lines().findFirst().orElse("");
  }

  /** Stops the member, after a handover if it leads. */
  public void close() {
    lock.lock();
    try {
      isClosed = true;
      closeMember();
    } finally {
      lock.unlock();
    }
  }
}
