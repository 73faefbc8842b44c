package io.ashlar.raft;

import io.ashlar.network.TcpTransport;
import io.ashlar.network.Transport;
import io.ashlar.raft.snapshot.Snapshot;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.raft.storage.MemberRecord;
import io.ashlar.raft.storage.MemberStorage;
import io.ashlar.storage.log.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One member of a cluster that elects a leader and replicates a {@link StateMachine}.
 *
 * <pre>{@code
 * RaftNode node =
 *     RaftNode.builder()
 *         .name("alpha")
 *         .members("alpha=host1:7100", "beta=host2:7100", "gamma=host3:7100")
 *         .directory(Path.of("/var/lib/app/raft"))
 *         .build();
 * node.leadership().lead(token -> job.run(token));
 * }</pre>
 *
 * <p>The cluster works while more than half of the members run and reach each other. All members of
 * a new cluster of three must meet once before the first election.
 *
 * <p>Thread-safe.
 */
public final class RaftNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);

  /** The longest command. Entries travel in one frame each. */
  private static final int MAX_COMMAND = 8 << 20;

  private static final long PATIENCE_MILLIS = 3_000;

  private final String name;
  private final RaftEngine engine;
  private final Leadership leadership;
  private final Transport transport;
  private final boolean ownsTransport;
  private final NodeThreads threads;
  private final AtomicBoolean closed = new AtomicBoolean();

  /** The thread of the event loop, once it has begun. */
  private volatile @Nullable Thread loopThread;

  private RaftNode(
      RaftNodeBuilder options,
      Members members,
      MemberRecord record,
      MemberStorage storage,
      SnapshotStore snapshots,
      @Nullable Snapshot newest,
      Transport transport,
      NodeThreads threads) {
    this.name = record.name();
    this.transport = transport;
    this.ownsTransport = options.transport == null;
    this.threads = threads;
    leadership = new Leadership(name, threads.executor("listeners"));
    engine =
        new RaftEngine(
            options, members, record, storage, snapshots, newest, transport, threads, leadership);
  }

  /**
   * Returns a builder.
   *
   * @return a builder; name, members and directory must be set
   */
  public static RaftNodeBuilder builder() {
    return new RaftNodeBuilder();
  }

  static RaftNode open(RaftNodeBuilder options, String name, Path directory) {
    MemberStorage storage = MemberStorage.open(directory);
    Transport transport = null;
    NodeThreads threads = new NodeThreads(name, options.executors);
    try {
      MemberRecord record = record(options, name, directory, storage);
      Members members = Members.of(record.members());
      transport =
          options.transport != null
              ? options.transport
              : TcpTransport.builder()
                  .name(name + "-raft")
                  .connectTimeout(Duration.ofSeconds(1))
                  .build();
      SnapshotStore snapshots = new SnapshotStore(directory.resolve("snapshots"));
      Snapshot newest = newest(storage, snapshots);
      RaftNode node =
          new RaftNode(options, members, record, storage, snapshots, newest, transport, threads);
      node.engine.listen(
          options.listenAddress != null ? options.listenAddress : listenAddress(members, name));
      transport.executor().execute(node::begin);
      return node;
    } catch (Throwable e) {
      if (transport != null && options.transport == null) {
        transport.close();
      }
      threads.close();
      storage.close();
      throw e;
    }
  }

  private void begin() {
    loopThread = Thread.currentThread();
    engine.begin();
  }

  /** Returns the snapshot that the log names, and deletes all others. */
  private static @Nullable Snapshot newest(MemberStorage storage, SnapshotStore snapshots) {
    long index = storage.stored().snapshotIndex();
    Snapshot newest = index == 0 ? null : snapshots.open(index);
    try {
      snapshots.deleteUnfinished();
      snapshots.keepOnly(index);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return newest;
  }

  /** Returns what counts from the configuration and from the disk. */
  private static MemberRecord record(
      RaftNodeBuilder options, String name, Path directory, MemberStorage storage) {
    SortedMap<String, String> configured = Members.parse(options.members);
    MemberRecord stored = storage.member();
    MemberRecord record;
    if (stored == null) {
      long identity = options.random.nextLong();
      record =
          new MemberRecord(options.cluster, name, identity, false, configured, new TreeMap<>());
    } else {
      if (!stored.name().equals(name) || !stored.cluster().equals(options.cluster)) {
        throw new StorageException(
            directory
                + " belongs to the member "
                + stored.name()
                + " of the cluster "
                + stored.cluster()
                + ", not to "
                + name
                + " of "
                + options.cluster,
            null);
      }
      if (!stored.members().keySet().equals(configured.keySet())) {
        LOG.warn(
            "{} is configured with the members {}, but its cluster has {}. The configuration is"
                + " ignored: members cannot be changed yet",
            name,
            configured.keySet(),
            stored.members().keySet());
      }
      record = stored.withMembers(Members.merge(stored.members(), configured));
    }
    if (!record.equals(stored)) {
      storage.write(record);
      storage.sync();
    }
    return record;
  }

  private static InetSocketAddress listenAddress(Members members, String name) {
    Member self = members.get(members.names().indexOf(name) + 1);
    boolean isLocal = self.host().equals("localhost") || self.host().startsWith("127.");
    return isLocal
        ? new InetSocketAddress(self.host(), self.port())
        : new InetSocketAddress(self.port());
  }

  /**
   * Returns the name of this member.
   *
   * @return the name from the builder
   */
  public String name() {
    return name;
  }

  /**
   * Returns the part that reports who leads.
   *
   * @return the same object each time
   */
  public Leadership leadership() {
    return leadership;
  }

  /**
   * Proposes a command for the {@link StateMachine}. A follower passes it to the leader.
   *
   * @param command from one byte to 8 MiB, which must not be modified any more
   * @return is completed with the outcome, in the thread of the state machine. So further stages
   *     must not block. It fails only if the node is closed
   * @throws IllegalArgumentException if the command is empty or too long
   */
  public CompletableFuture<ProposalResult> propose(byte[] command) {
    if (command.length < 1 || command.length > MAX_COMMAND) {
      throw new IllegalArgumentException(
          "a command has " + command.length + " bytes, must be from 1 to " + MAX_COMMAND);
    }
    if (closed.get()) {
      return CompletableFuture.failedFuture(new IllegalStateException(name + " is closed"));
    }
    return engine.propose(command);
  }

  /**
   * Runs a query that sees every command that was committed before this call, on whichever member.
   * Works on followers, too. Costs a message to a majority, shared by all queries of a moment, and
   * nothing is written.
   *
   * @param query reads the state machine, in its thread, and must not block
   * @param <T> the type of the answer
   * @return the answer. Fails with a {@link NoLeaderException} if no leader confirms the read in
   *     time, or with the exception of the query
   */
  public <T> CompletableFuture<T> read(Supplier<T> query) {
    return closed.get()
        ? CompletableFuture.failedFuture(new IllegalStateException(name + " is closed"))
        : engine.read(query);
  }

  /**
   * Makes a snapshot of this member's state, so that the log before it can be deleted. The member
   * also does this by itself, see {@link RaftNodeBuilder#maxLogBytes}.
   *
   * @return the last entry that the snapshot covers, once it is durable. Fails with an {@link
   *     UnsupportedOperationException} if the state machine has no snapshots
   */
  public CompletableFuture<Long> snapshot() {
    return closed.get()
        ? CompletableFuture.failedFuture(new IllegalStateException(name + " is closed"))
        : engine.snapshot();
  }

  /**
   * Returns the state of this member.
   *
   * @return a snapshot, which is at most a tick old
   */
  public NodeStatus status() {
    return engine.status();
  }

  /**
   * Returns why this member has stopped. It stops if its disk or its state machine fails, and must
   * be restarted then.
   *
   * @return the failure, or nothing while the member works
   */
  public Optional<Throwable> failure() {
    return Optional.ofNullable(engine.failure());
  }

  /**
   * Explains the state of this member in a few lines: who leads or why there is no leader, and
   * which members are reached.
   *
   * @return a text for people
   */
  public String describe() {
    if (closed.get()) {
      return name + " is closed";
    }
    return inLoop(engine::describe, name + " is busy");
  }

  /**
   * Runs a task in the event loop and waits for it, but not indefinitely. An interrupt does not
   * shorten that: a node must also be closed by threads that were interrupted.
   */
  private <T> T inLoop(Supplier<T> task, T otherwise) {
    Executor loop = isInLoop() ? Runnable::run : transport.executor();
    CompletableFuture<T> result;
    try {
      result = CompletableFuture.supplyAsync(task, loop);
    } catch (RejectedExecutionException e) {
      // The transport was closed before, and with it the event loop.
      result = CompletableFuture.supplyAsync(task, Runnable::run);
    }
    return result
        .exceptionally(failure -> {
          LOG.error("{} has failed", name, failure);
          return otherwise;
        })
        .completeOnTimeout(otherwise, PATIENCE_MILLIS, TimeUnit.MILLISECONDS)
        .join();
  }

  /** Returns whether this is the thread of the event loop. Other transports have threads, too. */
  private boolean isInLoop() {
    Thread own = loopThread;
    return transport.isTransportThread() && (own == null || own == Thread.currentThread());
  }

  int membersReached() {
    return engine.membersReached();
  }

  long candidacies() {
    return engine.candidacies();
  }

  long commandsApplied() {
    return engine.commandsApplied();
  }

  /**
   * Leaves the cluster until the next start. If this member leads, the others elect another leader.
   * Callers that still wait for a command learn that its outcome is unknown. Waits a few seconds at
   * most. Any thread can call it, also the task of a leader. Idempotent.
   */
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    boolean unused =
        inLoop(
            () -> {
              engine.end("is closed");
              return true;
            },
            false);
    CompletableFuture<?> files = engine.closeFiles();
    threads.close();
    Object unusedToo =
        files
            .thenApply(closed -> true)
            .completeOnTimeout(false, PATIENCE_MILLIS, TimeUnit.MILLISECONDS)
            .join();
    engine.answerAll(name + " is closed");
    if (ownsTransport) {
      transport.close();
    }
  }

  @Override
  public String toString() {
    return "RaftNode[" + name + ", " + status() + "]";
  }
}
