package io.ashlar.raft;

import io.ashlar.network.Cluster;
import io.ashlar.raft.client.Backup;
import io.ashlar.raft.client.Caller;
import io.ashlar.raft.wire.MemberReport;
import io.ashlar.raft.wire.Request;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Executes commands exactly once, queries the state, and administers a group.
 *
 * <pre>{@code
 * RaftClient inside = node.client();
 * RaftClient outside = RaftClient.connect(Cluster.ofClient("host1:7100", "host2:7100"));
 * byte[] result = outside.call(command);
 * }</pre>
 *
 * <p>Every call waits for a leader and is retried until the client's timeout or the current {@link
 * Deadline}. It then fails with a {@link NoLeaderException} if it had no effect, and otherwise with
 * an {@link UnknownOutcomeException}. A request that the group rejects fails with an {@link
 * IllegalArgumentException}. While more than 64 MiB of asynchronous requests are in flight, further
 * asynchronous calls fail with a {@link CallRejectedException}, whereas a blocking call waits for
 * its turn. Commands, queries and results are limited to 8 MiB for a member's own client, and to
 * 1,000,000 bytes for a client outside the group.
 *
 * <p>If the group is overloaded, this client's backlog waits in the client, so that it does not
 * delay the others. Once a success has taken longer than the whole timeout of a waiting command,
 * that command fails early with a {@link NoLeaderException}, and has no effect.
 *
 * <p>Thread-safe. Futures complete on one of the client's threads, where dependent stages may
 * block. Blocking methods throw a {@link CallAbandonedException} if their thread is interrupted,
 * and an {@link IllegalStateException} if they are called on the state machine thread.
 */
public final class RaftClient implements AutoCloseable {
  static {
    Caller.install(client -> ((RaftClient) client).caller);
  }

  private final Caller caller;
  private final Runnable onClose;

  RaftClient(Caller caller, Runnable onClose) {
    this.caller = caller;
    this.onClose = onClose;
  }

  /**
   * {@return a client outside the group, with the default options} It connects in the background.
   * The members must {@linkplain RaftNodeBuilder#serveClients serve clients}.
   *
   * @param cluster from {@link Cluster#ofClient}; one member is enough to discover the others
   * @throws IllegalArgumentException if the cluster describes a member instead of a client
   */
  public static RaftClient connect(Cluster cluster) {
    return builder(cluster).build();
  }

  /**
   * {@return the builder of a client outside the group}
   *
   * @param cluster as for {@link #connect}
   * @throws IllegalArgumentException if the cluster describes a member instead of a client
   */
  public static RaftClientBuilder builder(Cluster cluster) {
    return new RaftClientBuilder(Objects.requireNonNull(cluster, "cluster"));
  }

  /**
   * Applies a command exactly once, even if it is retried. Commands of one client are applied in
   * the order of the calls.
   *
   * @param command at least one byte
   * @return the result of {@link StateMachine#apply}
   * @throws IllegalArgumentException if the command is empty or too long, or the group rejects it
   * @throws SessionExpiredException if the group has forgotten whether it applied the command: the
   *     client was cut off for a minute, or the group was restored
   */
  public byte[] call(byte[] command) {
    return caller.await(() -> send(Request.Kind.SESSION, command));
  }

  /**
   * {@return a future of {@link #call(byte[])}} Cancelling it does not stop the command.
   *
   * @param command at least one byte
   */
  public CompletableFuture<byte[]> callAsync(byte[] command) {
    return caller.deliver(send(Request.Kind.SESSION, command));
  }

  /**
   * Applies a command of a {@link TypedStateMachine} exactly once.
   *
   * @param types the state machine's command and result types
   * @param command the command
   * @param <C> the type of commands
   * @param <R> the type of results
   * @return the result
   * @throws IllegalArgumentException if the command is empty or too long, or the group rejects it
   */
  public <C, R> R call(CommandTypes<C, R> types, C command) {
    return types.decodeResult(call(types.encodeCommand(command)));
  }

  /**
   * {@return a future of {@link #call(CommandTypes, Object)}}
   *
   * @param types the state machine's command and result types
   * @param command the command
   * @param <C> the type of commands
   * @param <R> the type of results
   */
  public <C, R> CompletableFuture<R> callAsync(CommandTypes<C, R> types, C command) {
    return send(Request.Kind.SESSION, () -> types.encodeCommand(command), types::decodeResult);
  }

  /**
   * Runs a linearizable query, which writes nothing to the log. If the state machine has
   * {@linkplain StateMachine#poll no result yet}, the query waits for one until the client's
   * timeout or the current {@link Deadline}.
   *
   * @param query at least one byte
   * @return the result of {@link StateMachine#query}
   * @throws IllegalArgumentException if the query is empty or too long, or the group rejects it
   * @throws DeadlineExceededException if the state machine still has no result when the timeout
   *     expires
   */
  public byte[] query(byte[] query) {
    return caller.await(() -> send(Request.Kind.IMMEDIATE_QUERY, query));
  }

  /**
   * Runs a linearizable query of a {@link QueryableStateMachine}, which writes nothing to the log.
   *
   * @param types the state machine's query and response types
   * @param query the query
   * @param <Q> the type of queries
   * @param <A> the type of responses
   * @return the result of {@link QueryableStateMachine#read}
   * @throws IllegalArgumentException if the query is empty or too long, or the group rejects it
   */
  public <Q, A> A query(QueryTypes<Q, A> types, Q query) {
    return types.responses.decode(query(types.encodeQuery(query)));
  }

  /**
   * {@return a future of {@link #query(byte[])}} The query can overtake a command that this client
   * has sent earlier and that is not acknowledged yet. To see that command, wait for its future
   * first.
   *
   * @param query at least one byte
   */
  public CompletableFuture<byte[]> queryAsync(byte[] query) {
    return caller.deliver(send(Request.Kind.IMMEDIATE_QUERY, query));
  }

  /**
   * {@return a future of {@link #query(QueryTypes, Object)}} The query can overtake a command that
   * this client has sent earlier and that is not acknowledged yet.
   *
   * @param types the state machine's query and response types
   * @param query the query
   * @param <Q> the type of queries
   * @param <A> the type of responses
   */
  public <Q, A> CompletableFuture<A> queryAsync(QueryTypes<Q, A> types, Q query) {
    return send(
        Request.Kind.IMMEDIATE_QUERY, () -> types.encodeQuery(query), types.responses::decode);
  }

  /** Encodes inside a stage, so that a value that the codec rejects fails the future. */
  private <T> CompletableFuture<T> send(
      Request.Kind kind, Supplier<byte[]> request, Function<byte[], T> decoder) {
    return caller.deliver(
        CompletableFuture.completedFuture(request).thenCompose(bytes -> send(kind, bytes.get())),
        decoder);
  }

  private CompletableFuture<byte[]> send(Request.Kind kind, byte[] bytes) {
    return caller.call(kind, bytes.clone(), caller.timeLeftNanos());
  }

  /** {@return the members as the leader sees them} */
  public List<GroupMember> members() {
    // The leader ignores the content, but a request must have at least one byte.
    return GroupMember.of(
        MemberReport.decode(caller.await(() -> send(Request.Kind.MEMBERS, new byte[1]))));
  }

  /**
   * Adds a voter. It joins as a learner, and is promoted once it has caught up.
   *
   * @param member as {@code name=host:port}; start it with an empty directory, before or after this
   *     call
   * @throws IllegalArgumentException if the member is not in the form {@code name=host:port}, or
   *     the leader rejects the change
   * @see #changeAsync
   */
  public void add(String member) {
    change(MembershipChange.add(member));
  }

  /**
   * Removes a member, or cancels its addition. A leader that removes itself then transfers the
   * leadership.
   *
   * @param name the member
   * @throws IllegalArgumentException if there is no such member, or the remaining voters would have
   *     no live majority
   */
  public void remove(String name) {
    change(MembershipChange.remove(name));
  }

  /**
   * Replaces a voter with a new member in one step, once the new member has caught up.
   *
   * @param name the voter that leaves, which may be down
   * @param member as for {@link #add}
   * @throws IllegalArgumentException if the name or the member is malformed, both have the same
   *     name, or the leader rejects the change
   */
  public void replace(String name, String member) {
    change(MembershipChange.replace(name, member));
  }

  /**
   * Makes another voter the leader. Commands wait meanwhile.
   *
   * @param name the voter
   * @throws IllegalArgumentException if the name is malformed, or the leader rejects the change
   */
  public void transferLeadership(String name) {
    change(MembershipChange.transferLeadership(name));
  }

  private void change(MembershipChange change) {
    caller.await(() -> send(change));
  }

  /**
   * Changes the group. The call takes up to a minute, or until the current {@link Deadline}. A
   * change that has begun continues after a timeout. An outside client must be an {@linkplain
   * RaftNodeBuilder#administrators administrator}.
   *
   * @param change the change
   * @return completes when the change is committed. Fails with an {@link IllegalArgumentException}
   *     if the leader rejects it
   */
  public CompletableFuture<Void> changeAsync(MembershipChange change) {
    return caller.deliver(send(change).thenAccept(result -> {}));
  }

  private CompletableFuture<byte[]> send(MembershipChange change) {
    return caller.call(Request.Kind.CHANGE, change.encode(), caller.adminNanos());
  }

  /**
   * Writes a backup while the group runs. It contains every command that was acknowledged before
   * this call. {@link RaftRecovery#restore} reads it. Requires the same permission as {@link
   * #changeAsync}. One member makes the snapshot: a member's own client uses that member, and an
   * outside client turns to another one after a backup has failed.
   *
   * @param file is created or replaced atomically, after its checksums were verified. Only its
   *     owner can read it
   * @return the last entry that the backup covers
   * @throws IllegalArgumentException if the snapshot fails
   * @throws UncheckedIOException if the file cannot be written
   */
  public long backup(Path file) {
    return Backup.write(caller, file);
  }

  /** {@return a human-readable description of the connections and the current leader} */
  public String describe() {
    return caller.describe();
  }

  /**
   * Waits up to two seconds for in-flight commands, and disconnects. New calls fail immediately
   * with an {@link IllegalStateException}, and have no effect. Has no effect on a member's own
   * client, which is closed together with the member. Idempotent.
   */
  @Override
  public void close() {
    onClose.run();
  }

  @Override
  public String toString() {
    return "RaftClient[" + caller.settings().name() + "]";
  }
}
