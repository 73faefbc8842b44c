package io.ashlar.raft.engine;

import io.ashlar.network.Transport;
import io.ashlar.network.peer.Peers;
import io.ashlar.network.peer.PeersBuilder;
import io.ashlar.raft.NodeStatus;
import io.ashlar.raft.ProposalResult;
import io.ashlar.raft.RaftStats;
import io.ashlar.raft.client.Caller;
import io.ashlar.raft.wire.MemberReport;
import io.ashlar.raft.wire.Request;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.resilience.concurrent.Blocking;
import io.ashlar.resilience.concurrent.Threads;
import io.ashlar.storage.log.file.RetryingFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens and closes the files, threads and connections of a member. Thread-safe. */
public final class NodeRuntime {
  private static final Logger LOG = LoggerFactory.getLogger(NodeRuntime.class);

  /** How long closing waits for the leadership transfer and for in-flight commands. */
  private static final long DRAIN_MILLIS = 3_000;

  private static final long CLOSE_TIMEOUT_MILLIS = 3_000;

  private final String name;
  private final RaftSettings settings;
  private final @Nullable Path temporary;
  private final Peers peers;
  private final NodeThreads threads;
  private final LeaderListeners leadership;
  private final RaftEngine engine;
  private final AtomicBoolean closed = new AtomicBoolean();
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

  /** The event loop thread, once it has begun. */
  private volatile @Nullable Thread loopThread;

  private NodeRuntime(
      RaftSettings settings,
      @Nullable Path temporary,
      Peers peers,
      NodeThreads threads,
      LeaderListeners leadership,
      RaftEngine engine) {
    this.name = settings.cluster().self();
    this.settings = settings;
    this.temporary = temporary;
    this.peers = peers;
    this.threads = threads;
    this.leadership = leadership;
    this.engine = engine;
  }

  /** Starts a member, and leaves nothing open if that fails. */
  public static NodeRuntime open(RaftSettings settings) {
    MemberDirectory directory = MemberDirectory.open(settings);
    NodeThreads threads = new NodeThreads(settings.label(), settings.executors());
    Peers peers = null;
    try {
      peers = connect(settings);
      LeaderListeners leadership =
          new LeaderListeners(settings.label(), threads.executor("listeners"));
      RaftEngine engine = new RaftEngine(settings, directory, peers, threads, leadership);
      NodeRuntime runtime =
          new NodeRuntime(settings, directory.temporary(), peers, threads, leadership, engine);
      peers.executor().execute(runtime::begin);
      return runtime;
    } catch (Throwable e) {
      if (peers != null && settings.sharedPeers() == null) {
        peers.close();
      }
      threads.close();
      directory.storage().close();
      MemberDirectory.deleteTemporary(directory.temporary(), new RetryingFiles.Cleanup());
      throw e;
    }
  }

  private static Peers connect(RaftSettings settings) {
    Peers shared = settings.sharedPeers();
    if (shared != null) {
      return shared;
    }
    PeersBuilder builder =
        Peers.builder(settings.cluster())
            .administrators(settings.administrators().toArray(String[]::new))
            .random(new SplittableRandom(settings.random().nextLong()));
    Transport transport = settings.transport();
    return (transport == null ? builder : builder.transport(transport)).build();
  }

  private void begin() {
    engine.roles().onMembers(this::warnIfOnlyFounder);
    loopThread = Thread.currentThread();
    engine.begin();
  }

  /**
   * Warns if this member is configured as the only founder of a group that has other members. If it
   * lost its directory, it would bootstrap a second group.
   */
  private void warnIfOnlyFounder(List<String> members) {
    if (members.size() > 1
        && (settings.cluster().bootstraps() || settings.isInMemory())
        && settings.founders().equals(List.of(name))) {
      LOG.warn(
          "{} is configured as the only founder, but its group has {}: list them all",
          settings.label(),
          members);
    }
  }

  /** Returns the name of this member. */
  public String name() {
    return name;
  }

  /** Returns the settings. */
  public RaftSettings settings() {
    return settings;
  }

  /** Returns the part that reports who leads, and who the members are. */
  public LeaderListeners leadership() {
    return leadership;
  }

  /** Returns the {@link Caller} that sends and retries the requests of this member's client. */
  public Caller caller() {
    return engine.caller();
  }

  private long timeLeftNanos() {
    return engine.caller().timeLeftNanos();
  }

  /** Waits for a confirmed leader, and returns its name. */
  public String awaitLeader() {
    Optional<String> leader = Optional.empty();
    while (leader.isEmpty()) {
      caller().await(() -> read(() -> true));
      leader = inLoop(leadership::leader, Optional.empty()); // after the loop has set the token
    }
    return leader.get();
  }

  /** Returns the members as this one sees them. */
  public List<MemberReport> members() {
    return engine.roles().members();
  }

  /** Reports the names of the members in the event loop, now and after each change. */
  public void onMembers(Consumer<List<String>> listener) {
    inLoop(
        () -> {
          engine.roles().onMembers(listener);
          return true;
        },
        /* fallback= */ false);
  }

  /** Adds a listener for the failure of this member. */
  public void onFailure(Consumer<? super Throwable> listener) {
    engine
        .failure()
        .thenAcceptAsync(
            listener, task -> Threads.daemon(settings.label() + "-failure", task).start())
        .exceptionally(e -> {
          LOG.error("{}: a failure listener has failed", settings.label(), e);
          return null;
        });
  }

  /** Proposes a command. */
  public CompletableFuture<ProposalResult> propose(byte[] command) {
    if (command.length < 1 || command.length > Request.MAX_BYTES) {
      return CompletableFuture.failedFuture(
          new IllegalArgumentException(
              "a command has "
                  + command.length
                  + " bytes, must be from 1 to "
                  + Request.MAX_BYTES));
    } else if (closed.get()) {
      return failedAsClosed();
    }
    long timeoutNanos = timeLeftNanos();
    return timeoutNanos > 0
        ? engine.propose(command, timeoutNanos)
        : CompletableFuture.completedFuture(new ProposalResult.Dropped("the deadline has passed"));
  }

  /** Runs a linearizable query. */
  public <T> CompletableFuture<T> read(Supplier<T> query) {
    if (closed.get()) {
      return failedAsClosed();
    }
    long timeoutNanos = timeLeftNanos();
    return timeoutNanos > 0
        ? engine.read(query, timeoutNanos)
        : CompletableFuture.failedFuture(new DeadlineExceededException(name));
  }

  /** Makes a snapshot. */
  public CompletableFuture<Long> snapshot() {
    return closed.get() ? failedAsClosed() : engine.snapshot();
  }

  private <T> CompletableFuture<T> failedAsClosed() {
    return CompletableFuture.failedFuture(new IllegalStateException(name + " is closed"));
  }

  /** Returns the state of this member. */
  public NodeStatus status() {
    return engine.roles().status();
  }

  /** Returns the member's timings. */
  public RaftStats stats() {
    return engine.stats();
  }

  /** Returns whether this member votes, knows a leader, and has replayed its log. */
  public boolean isReady() {
    NodeStatus status = status();
    return status.isVoter() && status.leader().isPresent() && engine.replay().isComplete();
  }

  /** Returns why this member has stopped, or null. */
  public @Nullable Throwable failure() {
    return engine.failure().getNow(null);
  }

  /** Explains the state of this member. */
  public String describe() {
    return closed.get() ? name + " is closed" : inLoop(engine::describe, name + " is busy");
  }

  /** Returns how many members this one can send to, including itself. */
  public long membersReached() {
    return Math.max(1, members().stream().filter(MemberReport::isConnected).count());
  }

  /** Returns in how many elections this member was a candidate. */
  public long candidacies() {
    return engine.roles().candidacies();
  }

  /** Returns the counters of snapshots and their transfers. */
  public SnapshotCounters snapshotCounters() {
    return engine.snapshotCounters();
  }

  /** Returns how many commands the state machine has applied. */
  public long commandsApplied() {
    return engine.state().commands();
  }

  /**
   * Runs a task in the event loop and returns its result, or the fallback if it fails or times out.
   * The wait is uninterruptible, because an interrupted thread must still be able to close a node.
   */
  private <T> T inLoop(Supplier<T> task, T fallback) {
    Executor loop = isInLoop() ? Runnable::run : peers.executor();
    CompletableFuture<T> result;
    try {
      result = CompletableFuture.supplyAsync(task, loop);
    } catch (RejectedExecutionException e) {
      // The transport was closed before, and with it the event loop.
      result = CompletableFuture.supplyAsync(task, Runnable::run);
    }
    return Blocking.join(
        result
            .exceptionally(failure -> {
              LOG.error("{} has failed", name, failure);
              return fallback;
            })
            .completeOnTimeout(fallback, CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS));
  }

  /**
   * Returns whether the calling thread is this member's event loop, as opposed to any other
   * transport thread.
   */
  private boolean isInLoop() {
    Thread loop = loopThread;
    return peers.transport().isTransportThread()
        && (loop == null || loop == Thread.currentThread());
  }

  /** Runs an action at the end of {@link #close}, or now if that has passed. */
  public void onClose(Runnable action) {
    CompletableFuture<?> _ = ended.thenRun(action);
  }

  /** Stops the member. Idempotent. */
  public void close() {
    caller().beginClosing();
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    if (!isInLoop() && !engine.applier().isCurrent() && failure() == null) {
      CompletableFuture<Boolean> drained = new CompletableFuture<>();
      caller().schedule(() -> engine.drain(drained), /* nanos= */ 0);
      Blocking.join(
          drained.completeOnTimeout(
              false, peers.executor().isShutdown() ? 0 : DRAIN_MILLIS, TimeUnit.MILLISECONDS));
    }
    inLoop(
        () -> {
          engine.stop("is closed", /* cause= */ null);
          return true;
        },
        /* fallback= */ false);
    CompletableFuture<?> files = engine.closeFiles();
    threads.close();
    Blocking.join(
        files
            .thenApply(closed -> true)
            .completeOnTimeout(false, CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS));
    engine.applier().close(name + " is closed");
    MemberDirectory.deleteTemporary(
        temporary,
        peers.transport().isTransportThread()
            ? RetryingFiles.Cleanup.withoutRetries()
            : new RetryingFiles.Cleanup());
    leadership.awaitTasks(CLOSE_TIMEOUT_MILLIS);
    if (settings.sharedPeers() == null) {
      peers.close();
    }
    ended.complete(true);
  }
}
