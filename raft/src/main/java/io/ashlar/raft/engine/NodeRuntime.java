package io.ashlar.raft.engine;

import io.ashlar.network.Addresses;
import io.ashlar.network.Cluster;
import io.ashlar.network.Transport;
import io.ashlar.network.peer.Peers;
import io.ashlar.network.peer.PeersBuilder;
import io.ashlar.raft.Leadership;
import io.ashlar.raft.NodeStatus;
import io.ashlar.raft.ProposalResult;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.snapshot.Snapshot;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.raft.storage.MemberRecord;
import io.ashlar.raft.storage.MemberStorage;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.storage.log.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.SplittableRandom;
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

/** Opens and closes the files, threads and connections of a member. Thread-safe. */
public final class NodeRuntime {
  private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);

  /** The longest command. Entries travel in one message each. */
  private static final int MAX_COMMAND = 8 << 20;

  private static final long PATIENCE_MILLIS = 3_000;

  private final String name;
  private final RaftSettings settings;
  private final long timeoutNanos;
  private final Peers peers;
  private final NodeThreads threads;
  private final LeaderListeners leadership;
  private final RaftEngine engine;
  private final AtomicBoolean closed = new AtomicBoolean();
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

  /** The thread of the event loop, once it has begun. */
  private volatile @Nullable Thread loopThread;

  private NodeRuntime(
      RaftSettings settings,
      Peers peers,
      NodeThreads threads,
      LeaderListeners leadership,
      RaftEngine engine) {
    this.name = settings.cluster().self();
    this.settings = settings;
    this.timeoutNanos = settings.timeout().toNanos();
    this.peers = peers;
    this.threads = threads;
    this.leadership = leadership;
    this.engine = engine;
  }

  /** Starts a member, and leaves nothing open if that fails. */
  public static NodeRuntime open(RaftSettings settings) {
    String name = settings.cluster().self();
    Path directory = directoryIn(settings.cluster().directory().orElseThrow());
    MemberStorage storage = MemberStorage.open(directory, settings.tuning().segmentBytes());
    NodeThreads threads = new NodeThreads(name, settings.executors());
    Peers peers = null;
    try {
      settings.observer().opened(storage);
      MemberRecord record = record(settings, directory, storage);
      SnapshotStore snapshots = new SnapshotStore(directory.resolve("snapshots"));
      Snapshot newest = newest(storage, snapshots);
      peers = connect(settings, record);
      Members members = Members.of(record.members().keySet());
      LeaderListeners leadership = new LeaderListeners(name, threads.executor("listeners"));
      RaftEngine engine =
          new RaftEngine(
              settings, members, record, storage, snapshots, newest, peers, threads, leadership);
      NodeRuntime runtime = new NodeRuntime(settings, peers, threads, leadership, engine);
      peers.executor().execute(runtime::begin);
      return runtime;
    } catch (Throwable e) {
      if (peers != null && settings.sharedPeers() == null) {
        peers.close();
      }
      threads.close();
      storage.close();
      throw e;
    }
  }

  /** Starting empty beside the files of the earlier layout would forget their votes. */
  private static Path directoryIn(Path parent) {
    Path own = parent.resolve("raft");
    if (Files.exists(parent.resolve("LOCK")) && !Files.exists(own)) {
      throw new StorageException(
          parent
              + " contains the files of an earlier version or of another store. A member now keeps"
              + " its files in "
              + own
              + ": move them there, and give the cluster its former name (the default was raft)",
          null);
    }
    return own;
  }

  /** Returns what counts from the configuration and from the disk. */
  private static MemberRecord record(RaftSettings settings, Path directory, MemberStorage storage) {
    Cluster cluster = settings.cluster();
    SortedMap<String, String> configured = new TreeMap<>();
    cluster
        .members()
        .forEach((member, address) -> configured.put(member, Addresses.format(address)));
    MemberRecord stored = storage.member();
    MemberRecord record;
    if (stored == null) {
      long identity = settings.random().nextLong();
      record =
          new MemberRecord(
              cluster.name(), cluster.self(), identity, false, configured, new TreeMap<>());
    } else if (!stored.name().equals(cluster.self()) || !stored.cluster().equals(cluster.name())) {
      throw new StorageException(
          "%s belongs to the member %s of the cluster %s, not to %s of %s"
              .formatted(
                  directory, stored.name(), stored.cluster(), cluster.self(), cluster.name()),
          null);
    } else {
      if (!stored.members().keySet().equals(configured.keySet())) {
        LOG.warn(
            "{} is configured with the members {}, but its cluster has {}. The configuration is"
                + " ignored: members cannot be changed yet",
            cluster.self(),
            configured.keySet(),
            stored.members().keySet());
      }
      SortedMap<String, String> addresses = new TreeMap<>(stored.members());
      addresses.replaceAll((name, address) -> configured.getOrDefault(name, address));
      record = stored.withMembers(addresses);
    }
    if (!record.equals(stored)) {
      storage.write(record);
      storage.sync();
    }
    return record;
  }

  /** Returns connections with the stored members. */
  private static Peers connect(RaftSettings settings, MemberRecord record) {
    Peers shared = settings.sharedPeers();
    if (shared != null) {
      record
          .members()
          .forEach((member, address) -> {
            if (!member.equals(record.name())) {
              shared.add(member, Addresses.parse(address));
            }
          });
      return shared;
    }
    String[] members =
        record.members().entrySet().stream()
            .map(member -> member.getKey() + "=" + member.getValue())
            .toArray(String[]::new);
    PeersBuilder builder =
        Peers.builder(settings.cluster().withMembers(members))
            .random(new SplittableRandom(settings.random().nextLong()));
    Transport transport = settings.transport();
    return (transport == null ? builder : builder.transport(transport)).build();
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

  private void begin() {
    loopThread = Thread.currentThread();
    engine.begin();
  }

  /** Returns the name of this member. */
  public String name() {
    return name;
  }

  /** Returns the settings. */
  public RaftSettings settings() {
    return settings;
  }

  /** Returns the part that reports who leads. */
  public Leadership leadership() {
    return leadership;
  }

  /** Returns how long a call that begins now may take. */
  public long timeLeftNanos() {
    Deadline deadline = Deadline.current();
    return deadline == null ? timeoutNanos : Math.min(timeoutNanos, deadline.leftNanos());
  }

  /** Returns whether a call that waited in the current thread could never complete. */
  public boolean mustNotBlock() {
    return engine.isStateThread() || isInLoop();
  }

  /** Proposes a command. */
  public CompletableFuture<ProposalResult> propose(byte[] command) {
    if (command.length < 1 || command.length > MAX_COMMAND) {
      return CompletableFuture.failedFuture(
          new IllegalArgumentException(
              "a command has " + command.length + " bytes, must be from 1 to " + MAX_COMMAND));
    } else if (closed.get()) {
      return failedAsClosed();
    }
    long left = timeLeftNanos();
    return left > 0
        ? engine.propose(command, left)
        : CompletableFuture.completedFuture(new ProposalResult.Dropped("the deadline has passed"));
  }

  /** Runs a linearizable query. */
  public <T> CompletableFuture<T> read(Supplier<T> query) {
    if (closed.get()) {
      return failedAsClosed();
    }
    long left = timeLeftNanos();
    return left > 0
        ? engine.read(query, left)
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
    return engine.status();
  }

  /** Returns why this member has stopped, or null. */
  public @Nullable Throwable failure() {
    return engine.failure();
  }

  /** Explains the state of this member. */
  public String describe() {
    return closed.get() ? name + " is closed" : inLoop(engine::describe, name + " is busy");
  }

  /** Returns how many members this one can send to, including itself. */
  public int membersReached() {
    return engine.membersReached();
  }

  /** Returns in how many elections this member was a candidate. */
  public long candidacies() {
    return engine.candidacies();
  }

  /** Returns how many commands the state machine has applied. */
  public long commandsApplied() {
    return engine.commandsApplied();
  }

  /**
   * Runs a task in the event loop and waits for it, but not indefinitely. An interrupt does not
   * shorten that: a node must also be closed by threads that were interrupted.
   */
  private <T> T inLoop(Supplier<T> task, T otherwise) {
    Executor loop = isInLoop() ? Runnable::run : peers.executor();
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
    return peers.transport().isTransportThread() && (own == null || own == Thread.currentThread());
  }

  /** Runs an action at the end of {@link #close}, or now if that has passed. */
  public void onClose(Runnable action) {
    CompletableFuture<?> unused = ended.thenRun(action);
  }

  /** Stops the member. Idempotent. */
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
    leadership.awaitTasks(PATIENCE_MILLIS);
    if (settings.sharedPeers() == null) {
      peers.close();
    }
    ended.complete(true);
  }
}
