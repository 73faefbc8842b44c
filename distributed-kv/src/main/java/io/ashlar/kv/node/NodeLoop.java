package io.ashlar.kv.node;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.KvException;
import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.clock.HybridLogicalClock;
import io.ashlar.kv.coordinator.Admission;
import io.ashlar.kv.coordinator.Coordinator;
import io.ashlar.kv.coordinator.KvStats;
import io.ashlar.kv.coordinator.Operation;
import io.ashlar.kv.protocol.BucketSpec;
import io.ashlar.kv.protocol.Handshake;
import io.ashlar.kv.replica.Keyspace;
import io.ashlar.kv.replica.Neighbours;
import io.ashlar.network.Transport;
import io.ashlar.network.peer.PeerStatus;
import io.ashlar.network.peer.Peers;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread of a node, which carries out all its work in turns.
 *
 * <p>A turn begins with messages, with calls of the application, or with a timer. At its end,
 * everything that it has produced is written as one batch, and sent as one batch to each other
 * node. So the more there is to do, the less each call costs.
 */
public final class NodeLoop implements NodeDisk.Loop {

  private static final Logger LOG = LoggerFactory.getLogger(NodeLoop.class);
  private static final long TICK_MILLIS = 10;

  /**
   * The most calls that one turn begins. The other nodes work on these while this one begins the
   * next. With 16, the extra system calls outweigh the gain.
   */
  private static final int CALLS_PER_TURN = 32;

  final KvSettings settings;
  final Transport transport;
  private final Peers peers;
  private final long timeoutNanos;
  public final ScheduledExecutorService executor;
  final KvStats stats = new KvStats();
  final Admission admission;
  public final @Nullable NodeDisk disk;
  public final Node node;
  private final Links links;
  private final Queue<Operation> submitted = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean woken = new AtomicBoolean();
  private final AtomicBoolean failed = new AtomicBoolean();
  private final long startNanos;

  /** Whether no further call is carried out. */
  private volatile boolean ended;

  /** Set when the loop begins. */
  private volatile @Nullable Thread thread;

  // The following are confined to the loop.
  private final List<Operation> early = new ArrayList<>();
  private boolean started;
  private boolean ticking;
  private boolean drainsLater;
  private @Nullable Future<?> beating;

  /** Published for metrics at each beat. */
  private volatile Status status = new Status(0, false, 0);

  /**
   * The state of the node for its metrics.
   *
   * @param connected the number of other nodes with a connection
   * @param readable whether the node has all its data
   * @param repairs how many cells reads have sent to replicas that lacked them
   */
  public record Status(int connected, boolean readable, long repairs) {}

  /**
   * Creates a node and opens its channel.
   *
   * @throws KvException if the directory belongs to another node or cluster
   */
  NodeLoop(KvSettings settings, Peers peers, Admission admission) {
    this.settings = settings;
    this.peers = peers;
    this.transport = peers.transport();
    this.admission = admission;
    timeoutNanos = settings.timeout().toNanos();
    startNanos = settings.ticker().getAsLong();
    executor = transport.executor();
    Duration maxSkew = settings.maxClockSkew();
    HybridLogicalClock clock = new HybridLogicalClock(settings.clock(), maxSkew);
    Neighbours neighbours = new Neighbours(settings.self(), settings.names(), maxSkew);
    String placement = settings.partitions() + " partitions on " + settings.hosts();
    Handshake handshake =
        new Handshake(settings.fingerprint(), settings.random().nextLong(), 0, placement);
    links = new Links(peers, neighbours, handshake);
    long actor = settings.newActor();
    node =
        new Node(
            settings, neighbours, clock, links, actor, stats, this::storeBucket, this::progress);
    disk = settings.hasDirectory() ? NodeDisk.open(settings, clock, this) : null;
    try {
      if (disk != null) {
        disk.restore(node);
      }
      links.open(node, disk == null ? 0 : disk.identity(), this::endTurn, this::failCalls);
    } catch (RuntimeException | Error e) {
      if (disk != null) {
        disk.close(false);
      }
      throw e;
    }
  }

  @Override
  public Executor executor() {
    return executor;
  }

  Coordinator coordinator() {
    return node.coordinator;
  }

  /** Returns the state of the channel with each other node. Called by any thread. */
  List<PeerStatus> peerStatus() {
    return links.status();
  }

  private void storeBucket(BucketSpec spec) {
    if (disk != null && spec.storage() != BucketStorage.MEMORY) {
      disk.define(spec);
    }
  }

  /** Begins the heartbeats. */
  void start() {
    thread = Thread.currentThread();
    node.catchUp.review();
    beat();
    long period = Neighbours.BEAT.toMillis();
    beating = executor.scheduleAtFixedRate(this::beat, period, period, TimeUnit.MILLISECONDS);
  }

  private void beat() {
    try {
      node.beat();
      checkStarted();
      publish();
      endTurn();
    } catch (RuntimeException e) {
      LOG.error("{} failed, and continues", this, e);
    }
  }

  private void publish() {
    int connected = -1;
    for (int i = 0; i < node.neighbours.size(); i++) {
      connected += node.neighbours.isConnected(i) ? 1 : 0;
    }
    status = new Status(connected, node.catchUp.isReadable(), node.coordinator.repairs());
  }

  /** Returns the state at the last heartbeat. Called by any thread. */
  Status status() {
    return status;
  }

  /** Calls of the first seconds wait here, so that a cluster can be used as soon as it is built. */
  private void checkStarted() {
    boolean late = settings.ticker().getAsLong() - startNanos >= settings.startupWait().toNanos();
    if (!started && (late || node.isReady())) {
      started = true;
      early.forEach(this::beginHeld);
      early.clear();
    }
  }

  /** Keeps a call until the node has started, or until the caller's deadline. */
  private void hold(Operation operation) {
    early.add(operation);
    Deadline deadline = operation.callerDeadline();
    if (deadline != null
        && deadline.leftNanos() < settings.startupWait().toNanos() + timeoutNanos) {
      Future<?> unused =
          executor.schedule(
              () -> expireHeld(operation), deadline.leftNanos(), TimeUnit.NANOSECONDS);
    }
  }

  private void expireHeld(Operation operation) {
    if (early.remove(operation)) {
      expire(operation);
    }
  }

  private void expire(Operation operation) {
    operation.release();
    operation.result.completeExceptionally(new DeadlineExceededException(settings.name()));
  }

  private void beginHeld(Operation operation) {
    Deadline deadline = operation.callerDeadline();
    long left = deadline == null ? timeoutNanos : Math.min(timeoutNanos, deadline.leftNanos());
    if (left > 0) {
      node.coordinator.begin(operation, left);
    } else {
      expire(operation);
    }
  }

  private void begin(Operation operation) {
    node.coordinator.begin(operation, operation.timeoutNanos());
  }

  @Override
  public void endTurn() {
    if (disk != null) {
      disk.endTurn();
    }
    links.flush();
    node.coordinator.endTurn();
    if (node.coordinator.isBusy() && !ticking) {
      ticking = true;
      Future<?> unused = executor.schedule(this::tick, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void tick() {
    ticking = false;
    node.coordinator.tick();
    endTurn();
  }

  /** The node may read more than before. */
  private void progress() {
    if (disk != null && node.catchUp.isComplete()) {
      disk.complete();
    }
    checkStarted();
  }

  @Override
  public void lost(byte[] key, byte[] cell) {
    if (disk != null) {
      node.replica.lost(key, cell, disk.nextActor());
    }
  }

  /** Begins the calls that were submitted. Calls that their callbacks submit may have to wait. */
  private void drain() {
    woken.set(false);
    if (ended) {
      rejectAll();
      return;
    }
    for (int left = submitted.size(); left > 0; left -= CALLS_PER_TURN) {
      prefetchSubmitted();
      beginSubmitted();
      endTurn();
    }
  }

  private void prefetchSubmitted() {
    Iterator<Operation> calls = submitted.iterator();
    for (int i = 0; i < CALLS_PER_TURN && calls.hasNext(); i++) {
      node.replica.expect(calls.next().key);
    }
    node.replica.prefetch();
  }

  private void beginSubmitted() {
    for (int i = 0; i < CALLS_PER_TURN; i++) {
      Operation next = submitted.poll();
      if (next == null) {
        return;
      } else if (started) {
        begin(next);
      } else {
        hold(next);
      }
    }
  }

  /**
   * Drains after the thread has looked at its connections and timers. An executed task would come
   * before them, so callbacks that keep submitting calls would starve them.
   */
  private void drainLater() {
    if (!drainsLater) {
      Runnable task =
          () -> {
            drainsLater = false;
            drain();
          };
      Future<?> unused = executor.schedule(task, 0, TimeUnit.NANOSECONDS);
      drainsLater = true;
    }
  }

  /** Returns a bucket, which is defined now if it is new. */
  Keyspace open(BucketSpec spec) {
    Keyspace space = node.open(spec);
    endTurn();
    return space;
  }

  // Calls from any thread

  /** Returns whether the calling thread is the one of this node. */
  boolean isCurrent() {
    Thread own = thread;
    return transport.isTransportThread() && (own == null || own == Thread.currentThread());
  }

  /**
   * Carries out a task in the node's thread.
   *
   * @throws IllegalStateException if the node is closed
   */
  void execute(Runnable task) {
    try {
      executor.execute(task);
    } catch (RejectedExecutionException e) {
      throw closed();
    }
  }

  IllegalStateException closed() {
    return new IllegalStateException(this + " is closed");
  }

  /** Begins an operation, whose future is completed by the node's thread. */
  void submit(Operation operation) {
    Deadline deadline = Deadline.current();
    long left = deadline == null ? timeoutNanos : Math.min(timeoutNanos, deadline.leftNanos());
    if (left <= 0) {
      operation.result.completeExceptionally(new DeadlineExceededException(settings.name()));
      return;
    }
    String rejection = admission.rejection(operation.size());
    if (rejection != null) {
      stats.addRejected(operation.kind());
      operation.result.completeExceptionally(
          new OverloadedException(
              settings.name(), Duration.ofMillis(TICK_MILLIS), settings.name() + rejection));
      return;
    }
    operation.admit(admission, left, deadline);
    submitted.add(operation);
    if (ended) {
      rejectAll();
    } else {
      wake();
    }
  }

  private void wake() {
    try {
      if (thread == Thread.currentThread()) {
        drainLater();
      } else if (!woken.get() && woken.compareAndSet(false, true)) {
        executor.execute(this::drain);
      }
    } catch (RejectedExecutionException e) {
      rejectAll(); // The given transport was closed before its node.
    }
  }

  /**
   * Fails all calls that were submitted and not begun, and all further ones. A caller adds its call
   * before it looks whether the node has ended, so no call is left over.
   */
  private void rejectAll() {
    ended = true;
    for (Operation next = submitted.poll(); next != null; next = submitted.poll()) {
      reject(next);
    }
  }

  private void reject(Operation operation) {
    operation.release();
    operation.result.completeExceptionally(closed());
  }

  // The end

  /** Fails all calls, closes the connections, and reports when everything is written. */
  void close(CompletableFuture<Boolean> written) {
    if (beating != null) {
      beating.cancel(false);
    }
    drain();
    failCalls();
    endTurn();
    links.close();
    completeWhenWritten(written);
  }

  /** Fails all calls. Confined to the loop, or to any thread after the end of the loop's. */
  void failCalls() {
    if (failed.getAndSet(true)) {
      return;
    }
    rejectAll();
    early.forEach(this::reject);
    early.clear();
    node.coordinator.close();
  }

  private void completeWhenWritten(CompletableFuture<Boolean> written) {
    if (disk == null || disk.isIdle()) {
      written.complete(true);
    } else {
      Future<?> unused =
          executor.schedule(() -> completeWhenWritten(written), 1, TimeUnit.MILLISECONDS);
    }
  }

  /** Returns an executor that may block. */
  Executor blocking() {
    return disk == null ? Runnable::run : disk.writer;
  }

  /**
   * Frees what the loop has opened, after its end.
   *
   * @param clean whether everything is written
   */
  void release(boolean clean) {
    if (settings.sharedPeers() == null) {
      peers.close();
    }
    if (disk != null) {
      disk.close(clean);
    }
  }

  @Override
  public String toString() {
    return "KvNode[" + settings.name() + " of " + settings.names() + "]";
  }
}
