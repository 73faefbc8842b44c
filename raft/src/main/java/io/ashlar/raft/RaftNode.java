package io.ashlar.raft;

import io.ashlar.network.Cluster;
import io.ashlar.network.peer.Peers;
import io.ashlar.raft.engine.NodeRuntime;
import io.ashlar.raft.engine.RaftSettings;
import io.ashlar.resilience.CallAbandonedException;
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
 * <p>The cluster is available while a majority of its members are running and can reach each other.
 * A new cluster holds its first election only after all members have connected. A member that
 * restarts with an empty or corrupt directory automatically recovers its state from the others.
 *
 * <p>Thread-safe.
 */
public final class RaftNode implements AutoCloseable {
  private final NodeRuntime runtime;
  private final RaftClient client;
  private final Leadership leadership;

  RaftNode(RaftSettings settings) {
    this.runtime = NodeRuntime.open(settings);
    this.client = new RaftClient(runtime.caller(), () -> {});
    this.leadership = new NodeLeadership(runtime.leadership());
  }

  /**
   * Returns a builder for a member that opens its own connections.
   *
   * <p>Three members tolerate one failure, and five tolerate two. After the first election, the
   * replicated membership replaces the configured member list; use {@link #client} to change it.
   * The configured addresses take precedence over the replicated ones.
   *
   * @param cluster the members and this node. Votes and the log are stored in the subdirectory
   *     {@code raft} of its directory
   * @return a builder whose options all have defaults
   */
  public static RaftNodeBuilder builder(Cluster cluster) {
    return new RaftNodeBuilder(Objects.requireNonNull(cluster, "cluster"), null);
  }

  /**
   * Returns the builder of a member that shares its port and its event loop with other modules.
   *
   * @param peers the shared connections, which the member does not close. Their cluster provides
   *     the directory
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
   * Returns the object that reports leadership changes.
   *
   * @return the same object each time
   */
  public Leadership leadership() {
    return leadership;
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

  /**
   * Returns whether this member believes that it is the leader, which is the case while its {@link
   * #leadership} has a token. Does not block.
   *
   * <p>The result can be outdated before the caller sees it, so two members may both return true.
   * Use it for status pages and for work that is harmless if it is done twice. Only a {@linkplain
   * Leadership#token fencing token}, checked by the resource that you change, makes an action safe.
   *
   * @return false if this member follows, has failed or is closed
   */
  public boolean isLeader() {
    return leadership.token().isPresent();
  }

  /**
   * Returns whether this member could take over from another one, so that a rolling restart may
   * stop the next member. Use it for a readiness probe. Does not block.
   *
   * <p>A member is ready if it {@linkplain NodeStatus#isVoter votes}, knows a leader, and has
   * replayed its log. The replay is complete once the state machine has come within an election
   * timeout of the leader's commit index. That has to happen only once after it has started or got
   * its vote, so a voter stays ready if it later falls behind under load.
   *
   * @return false while this member replays its log, joins or knows no leader, and if it has failed
   *     or is closed
   */
  public boolean isReady() {
    return runtime.isReady();
  }

  /** {@return the members as this one sees them, at most half a second old} */
  public List<GroupMember> members() {
    return GroupMember.of(runtime.members());
  }

  /**
   * Adds a listener that is called on every member, followers too, when it learns that a change of
   * the membership is committed: a member was added, promoted, moved or removed. If this member
   * already belongs to a group, the listener is called shortly after being added. A member that
   * restarts or catches up can skip memberships, and can first report an older one.
   *
   * @param listener receives all members. It runs on the same thread as the listeners of the {@link
   *     #leadership}, so a slow listener delays the others
   * @return this member
   * @throws IllegalStateException if this member is closed
   */
  public RaftNode onMembershipChange(Consumer<? super List<GroupMember>> listener) {
    Objects.requireNonNull(listener, "listener");
    runtime.leadership().onMembershipChange(members -> listener.accept(GroupMember.of(members)));
    return this;
  }

  /**
   * Adds a listener for the {@link #failure} of this member, for example one that ends the process.
   *
   * @param listener is called once, even if the member has already failed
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
   * @param command from one byte to 8 MiB, which must not be modified afterwards
   * @return a future of the outcome. It usually completes on the state machine thread, so dependent
   *     stages must not block. The outcome is unknown after the {@linkplain RaftNodeBuilder#timeout
   *     timeout} or the current {@link Deadline}. The future fails only if the node is closed, or
   *     with an {@link IllegalArgumentException} if the command is empty or too long
   */
  public CompletableFuture<ProposalResult> proposeAsync(byte[] command) {
    return runtime.propose(command);
  }

  /**
   * Runs a linearizable query, which sees every command committed before this call through any
   * member. It works on followers, too. It writes nothing to the log, and costs one round trip to a
   * majority, which concurrent queries share.
   *
   * @param query reads the state machine. It runs on the state machine thread and must not block
   * @param <T> the type of the response
   * @return the result of the query. If the query throws an unchecked exception, so does this
   *     method
   * @throws NoLeaderException if no leader confirms the read within the {@linkplain
   *     RaftNodeBuilder#timeout timeout} or the current {@link Deadline}
   * @throws CallAbandonedException if the thread is interrupted
   * @throws IllegalStateException if this member is closed, or if the call would deadlock because
   *     it is made on the state machine thread or in the event loop
   */
  public <T> T read(Supplier<T> query) {
    return runtime.caller().await(() -> runtime.read(query));
  }

  /**
   * {@return a future of {@link #read}} Like the futures of the {@link #client}, it completes on a
   * thread where dependent stages may block.
   *
   * @param query reads the state machine. It runs on the state machine thread and must not block
   * @param <T> the type of the response
   */
  public <T> CompletableFuture<T> readAsync(Supplier<T> query) {
    CompletableFuture<T> result = runtime.read(query);
    return result.isDone() ? result : runtime.caller().deliver(result);
  }

  /**
   * Takes a snapshot of this member's state, so that the log before it can be deleted. The member
   * also does this automatically; see {@link RaftNodeBuilder#maxLogBytes}.
   *
   * @return the last entry that the snapshot covers, once it is durable. Fails with the snapshot's
   *     exception if it cannot be written
   */
  public CompletableFuture<Long> snapshotAsync() {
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

  /** {@return how long this member's fsyncs, commits and commands have taken} */
  public RaftStats stats() {
    return runtime.stats();
  }

  /**
   * Returns why this member has stopped. It stops if its disk or its state machine fails, or if its
   * {@link Peers} or their transport are closed, and must then be restarted. If a command makes the
   * state machine throw, every member stops, and only corrected code gets past that command.
   *
   * @return the failure, or empty if the member has not failed
   */
  public Optional<Throwable> failure() {
    return Optional.ofNullable(runtime.failure());
  }

  /**
   * Explains the state of this member in a few lines: who leads or why there is no leader, and
   * which members are reachable.
   *
   * @return a human-readable description
   */
  public String describe() {
    return runtime.describe();
  }

  NodeRuntime runtime() {
    return runtime;
  }

  /**
   * Stops this member without removing it from the group. New calls of this process fail
   * immediately with an {@link IllegalStateException}, and have no effect. A leader first lets
   * in-flight commands complete and transfers the leadership to another voter. Together with
   * waiting for the leader task and the disk, this takes at most a few seconds. Commands still in
   * flight after that have an unknown outcome. Any thread may call this method, but a call from the
   * event loop or the state machine thread skips the leadership transfer. Idempotent.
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
