package io.ashlar.raft;

import io.ashlar.network.Cluster;
import io.ashlar.network.peer.Peers;
import io.ashlar.raft.engine.EngineObserver;
import io.ashlar.raft.engine.Internals;
import io.ashlar.raft.engine.NodeRuntime;
import io.ashlar.raft.engine.RaftSettings;
import io.ashlar.raft.engine.Tuning;
import io.ashlar.resilience.Deadline;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One member of a cluster that elects a leader and replicates a {@link StateMachine}.
 *
 * <pre>{@code
 * Cluster cluster =
 *     Cluster.of("alpha", "alpha=host1:7100", "beta=host2:7100", "gamma=host3:7100")
 *         .withDirectory(Path.of("/var/lib/app"));
 * RaftNode node = RaftNode.builder(cluster).build();
 * node.leadership().lead(token -> job.run(token));
 * }</pre>
 *
 * <p>The cluster works while more than half of the members run and reach each other. All members of
 * a new cluster must meet once before the first election. A member that returns with an empty or
 * corrupt directory heals by itself.
 *
 * <p>Thread-safe.
 */
public final class RaftNode implements AutoCloseable {
  static {
    Internals.install(
        new Internals() {
          @Override
          public NodeRuntime runtimeOf(RaftNode node) {
            return node.runtime;
          }

          @Override
          public void instrument(RaftNodeBuilder builder, Tuning tuning, EngineObserver observer) {
            builder.instrument(tuning, observer);
          }
        });
  }

  private final NodeRuntime runtime;
  private final RaftClient client;

  RaftNode(RaftSettings settings) {
    this.runtime = NodeRuntime.open(settings);
    this.client = new RaftClient(runtime.caller(), () -> {});
  }

  /**
   * Returns the builder of a member with connections of its own.
   *
   * <p>Three members tolerate the failure of one, five that of two. After the first election, the
   * replicated membership counts, and {@link #client} changes it. The configured addresses take
   * precedence over the replicated ones.
   *
   * @param cluster has a directory, whose subdirectory {@code raft} holds the votes and the log
   * @return a builder whose options all have defaults
   */
  public static RaftNodeBuilder builder(Cluster cluster) {
    return new RaftNodeBuilder(Objects.requireNonNull(cluster, "cluster"), null);
  }

  /**
   * Returns the builder of a member that shares its port and its event loop with other modules.
   *
   * @param peers their cluster has a directory; they stay open
   * @return a builder whose options all have defaults
   */
  public static RaftNodeBuilder builder(Peers peers) {
    return new RaftNodeBuilder(peers.cluster(), peers);
  }

  /**
   * Returns the name of this member.
   *
   * @return the name of this node in its cluster
   */
  public String name() {
    return runtime.name();
  }

  /**
   * Returns the part that reports who leads.
   *
   * @return the same object each time
   */
  public Leadership leadership() {
    return runtime.leadership();
  }

  /** {@return the client of this member: exactly-once commands, membership changes and backups} */
  public RaftClient client() {
    return client;
  }

  /**
   * Waits until a majority has confirmed a leader, and this member has applied all earlier
   * commands.
   *
   * @return the name of the leader
   * @throws NoLeaderException after the {@linkplain RaftNodeBuilder#timeout timeout} or the current
   *     {@link Deadline}; its message explains why there is no leader
   */
  public String awaitLeader() {
    return runtime.awaitLeader();
  }

  /** {@return the members as this one sees them, at most half a second old} */
  public List<GroupMember> members() {
    return GroupMember.of(runtime.members());
  }

  /**
   * Adds a listener for the {@link #failure} of this member, for example one that ends the process.
   *
   * @param listener is called once, also if the member has failed already
   * @return this member
   */
  public RaftNode onFailure(Consumer<? super Throwable> listener) {
    runtime.onFailure(Objects.requireNonNull(listener, "listener"));
    return this;
  }

  /**
   * Proposes a command for the {@link StateMachine}. A follower forwards it to the leader. The call
   * waits for a leader, and retries while the command certainly had no effect. {@link
   * RaftClient#call(byte[])} also retries after an unknown outcome.
   *
   * @param command from one byte to 8 MiB, which must not be modified any more
   * @return is completed with the outcome, usually in the thread of the state machine, so further
   *     stages must not block. The outcome is unknown after the {@linkplain RaftNodeBuilder#timeout
   *     timeout} or the current {@link Deadline}. The future fails only if the node is closed, or
   *     with an {@link IllegalArgumentException} if the command is empty or too long
   */
  public CompletableFuture<ProposalResult> propose(byte[] command) {
    return runtime.propose(command);
  }

  /**
   * Runs a query that sees every command that was committed before this call, on whichever member.
   * Works on followers, too. Costs a message to a majority, shared by all queries of a moment, and
   * nothing is written.
   *
   * @param query reads the state machine, in its thread, and must not block
   * @param <T> the type of the response
   * @return the response. Fails with a {@link NoLeaderException} if no leader confirms the read
   *     within the {@linkplain RaftNodeBuilder#timeout timeout} or the current {@link Deadline}; or
   *     with the exception of the query
   */
  public <T> CompletableFuture<T> read(Supplier<T> query) {
    return runtime.read(query);
  }

  /**
   * Makes a snapshot of this member's state, so that the log before it can be deleted. The member
   * also does this by itself, see {@link RaftNodeBuilder#maxLogBytes}.
   *
   * @return the last entry that the snapshot covers, once it is durable. Fails with an {@link
   *     UnsupportedOperationException} if the state machine has no snapshots
   */
  public CompletableFuture<Long> snapshot() {
    return runtime.snapshot();
  }

  /**
   * Returns the state of this member.
   *
   * @return a snapshot, which is at most a tick old
   */
  public NodeStatus status() {
    return runtime.status();
  }

  /**
   * Returns why this member has stopped. It stops if its disk or its state machine fails, or if its
   * {@link Peers} or their transport are closed, and must be restarted then.
   *
   * @return the failure, or nothing while the member works
   */
  public Optional<Throwable> failure() {
    return Optional.ofNullable(runtime.failure());
  }

  /**
   * Explains the state of this member in a few lines: who leads or why there is no leader, and
   * which members are reached.
   *
   * @return a text for people
   */
  public String describe() {
    return runtime.describe();
  }

  NodeRuntime runtime() {
    return runtime;
  }

  /**
   * Stops this member until its next start. A leader first hands over to another voter, and open
   * commands complete. This and the waits for the leader's task and for the disk take a few seconds
   * at most; commands that are still open then have an unknown outcome. Any thread can call it, but
   * the event loop and the thread of the state machine skip the handover. Idempotent.
   */
  @Override
  public void close() {
    runtime.close();
  }

  @Override
  public String toString() {
    return "RaftNode[" + name() + ", " + status() + "]";
  }
}
