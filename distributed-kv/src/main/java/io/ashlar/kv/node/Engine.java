package io.ashlar.kv.node;

import io.ashlar.kv.KvException;
import io.ashlar.kv.control.MetadataRequests;
import io.ashlar.kv.coordinator.Admission;
import io.ashlar.kv.coordinator.Coordinator;
import io.ashlar.kv.coordinator.Operation;
import io.ashlar.kv.coordinator.Operation.Delivery;
import io.ashlar.kv.link.Links;
import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.memory.MemoryBudget;
import io.ashlar.kv.protocol.ClusterTime;
import io.ashlar.kv.protocol.Handshake;
import io.ashlar.kv.protocol.Heartbeat;
import io.ashlar.kv.protocol.Lane;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.topology.Request;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.peer.Peers;
import io.ashlar.resilience.concurrent.CallbackExecutor;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The event loop of a node or a client, which carries out all its work in iterations.
 *
 * <p>An iteration, or <i>turn</i>, is triggered by messages, application calls or a timer. At its
 * end, all output is sent as one batch per peer, so the cost per call falls as the load rises. An
 * iteration never blocks, reads the disk or runs application code.
 *
 * <p>The {@link Inbox} routes the messages, {@link Topologies} keeps the topology, and the {@link
 * Role} does what differs between a node and a client.
 */
public final class Engine implements Links.Listener, Coordinator.Environment, Turns {
  private static final Logger LOG = LoggerFactory.getLogger(Engine.class);
  private static final long TICK_MILLIS = 20;

  /** The most calls that one turn begins. The replicas work on these while the next ones begin. */
  private static final int CALLS_PER_TURN = 64;

  /** A change of the topology may have to wait for an election. */
  static final long REQUEST_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  final KvSettings settings;
  final Links links;
  final Coordinator coordinator;
  final MetadataRequests requests;
  final Topologies topologies;
  final Role role;

  private final Peers peers;
  private final ScheduledExecutorService executor;
  private final CallbackExecutor callbacks;

  /**
   * Runs the functions of updates. In one queue with the callbacks, a callback that blocks on an
   * update would hold up the very function that it waits for.
   */
  private final CallbackExecutor functions;

  private final PlannedStop plannedStop;
  private final Inbox inbox;
  private final Queue<Operation<?>> submitted = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isAwake = new AtomicBoolean();

  /** Holds back the tasks that other threads submit before the engine is complete. */
  private final CompletableFuture<Boolean> started = new CompletableFuture<>();

  private volatile boolean isEnded;
  private volatile @Nullable Thread thread;

  // The following are confined to the event loop.
  private boolean isTicking;

  private boolean isInTurn;
  private @Nullable Future<?> heartbeats;

  /** Creates an engine, and leaves nothing open if that fails. */
  Engine(
      KvSettings settings,
      Peers peers,
      MemoryBudget budget,
      Admission admission,
      long startupEndNanos) {
    this.settings = settings;
    this.peers = peers;
    this.executor = peers.executor();
    long run = settings.random().nextLong() | 1; // Never 0, which marks an unregistered member.
    String process = settings.cluster().isClient() ? "client" : settings.name();
    callbacks =
        new CallbackExecutor(settings.machine().callbacks(process + "-kv-callbacks"), this::wake);
    functions =
        new CallbackExecutor(settings.machine().callbacks(process + "-kv-functions"), () -> {});
    links = new Links(peers, budget, this);
    requests = new MetadataRequests(links, run, this::situation);
    coordinator =
        new Coordinator(
            new Coordinator.Settings(
                settings.name(),
                run,
                startupEndNanos,
                settings.timeout(),
                settings.maxClockSkew(),
                settings.clock(),
                settings.ticker()),
            links,
            admission,
            this);
    plannedStop = new PlannedStop(settings, links, coordinator);
    topologies = new Topologies(settings.name(), links, coordinator, this::failAll);
    NodeSettings node = settings.node();
    role =
        node == null
            ? new ClientRole(links, topologies::current)
            : new NodeRole(
                settings,
                peers,
                links,
                coordinator,
                topologies,
                this,
                loop -> new Server(settings, node, run, peers, links, budget, loop));
    inbox =
        new Inbox(
            settings, links, coordinator, requests, plannedStop, topologies, role, this::isEnded);
    executor.execute(() -> turn(this::start));
  }

  private void start() {
    thread = Thread.currentThread();
    try {
      role.start();
    } catch (IllegalStateException e) {
      LOG.warn("{} cannot start: {}", settings.name(), e.getMessage());
      closed();
      return;
    }
    long period = Heartbeat.INTERVAL.toMillis();
    heartbeats =
        executor.scheduleWithFixedDelay(
            () -> turn(this::heartbeat), 0, period, TimeUnit.MILLISECONDS);
    started.complete(true);
  }

  // Turns

  /** Runs a task as a turn, unless the engine has ended. Called by any thread. */
  @Override
  public void execute(Runnable task) {
    if (started.isDone()) {
      enqueue(task);
    } else {
      CompletableFuture<?> _ = started.thenRun(() -> enqueue(task));
    }
  }

  private void enqueue(Runnable task) {
    try {
      executor.execute(() -> turn(task));
    } catch (RejectedExecutionException e) {
      closed(); // The application has closed its transport before closing this engine.
    }
  }

  @Override
  public void schedule(Runnable task, long delay, TimeUnit unit) {
    Future<?> _ = executor.schedule(() -> turn(task), delay, unit);
  }

  private void turn(Runnable task) {
    if (isEnded) {
      return;
    }
    try {
      beginTurn();
      task.run();
      endTurn();
    } catch (RuntimeException | OutOfMemoryError e) {
      isInTurn = false;
      LOG.error("{}: an event loop task failed, and the event loop continues", settings.name(), e);
    }
  }

  private void beginTurn() {
    if (!isInTurn) {
      isInTurn = true;
      coordinator.beginTurn();
    }
  }

  @Override
  public void endTurn() {
    if (isEnded) {
      return;
    }
    role.endTurn();
    plannedStop.advance();
    wakeWorkers();
    links.flush();
    wakeWorkers();
    isInTurn = false;
    if (!isTicking && (coordinator.isBusy() || !callbacks.isIdle() || plannedStop.isDraining())) {
      isTicking = true;
      schedule(this::tick, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void wakeWorkers() {
    callbacks.wake();
    functions.wake();
  }

  private void tick() {
    isTicking = false;
    links.updateUnsent();
    coordinator.tick();
    callbacks.check();
    functions.check();
    wake();
  }

  private void heartbeat() {
    long now = settings.nanos();
    links.updateUnsent();
    links.updateSuspicions(now);
    ClusterTime time = coordinator.time();
    conflict().ifPresent(this::failAll);
    requests.tick(now);
    role.tick(time);
  }

  /** Returns the reason why no call can succeed, or an empty result if calls can proceed. */
  private Optional<String> conflict() {
    return topologies.fork().or(peers::conflict);
  }

  private void failAll(String conflict) {
    KvException failure = new KvException(conflict + ". " + situation());
    coordinator.failAll(" before its cluster was replaced", failure);
    requests.failAll(failure);
  }

  // Calls

  /**
   * Begins an admitted call. Called by any thread. The calls of consecutive callbacks begin
   * together, which keeps batches large. If a callback blocks instead, the next tick begins them.
   */
  void submit(Operation<?> operation) {
    submitted.add(operation);
    if (isEnded) {
      rejectSubmitted();
    } else if (operation.delivery() != Delivery.CALLBACK || !callbacks.isInCallback()) {
      wake();
    }
  }

  private void wake() {
    if (!submitted.isEmpty() && !isAwake.get() && isAwake.compareAndSet(false, true)) {
      execute(this::beginSubmitted);
    }
  }

  private void beginSubmitted() {
    Optional<String> conflict = conflict();
    for (int i = 0; i < CALLS_PER_TURN; i++) {
      Operation<?> next = submitted.poll();
      if (next == null) {
        break;
      }
      if (conflict.isEmpty()) {
        coordinator.begin(next);
      } else {
        coordinator.reject(next, new KvException(conflict.get()));
      }
    }
    isAwake.set(false);
    if (!submitted.isEmpty() && isAwake.compareAndSet(false, true)) {
      // An executed task would run before the connections are read, and could starve them.
      schedule(this::beginSubmitted, 0, TimeUnit.NANOSECONDS);
    }
  }

  private void rejectSubmitted() {
    for (Operation<?> next; (next = submitted.poll()) != null; ) {
      next.reject(closedException());
    }
  }

  @Override
  public void deliver(Operation<?> operation) {
    if (operation.delivery() != Delivery.CALLBACK) {
      operation.run();
    } else {
      callbacks.add(operation);
    }
  }

  @Override
  public void runFunctions(Runnable task) {
    functions.add(task);
  }

  @Override
  public CompletableFuture<?> define(Request.Define request) {
    return requests.submit(request, settings.nanos(), REQUEST_TIMEOUT_NANOS);
  }

  // Events of the channel

  @Override
  public Handshake handshake() {
    return role.handshake();
  }

  @Override
  public void connected(Neighbor neighbor) {
    beginTurn();
    inbox.connected(neighbor);
  }

  @Override
  public void disconnected(Neighbor neighbor) {
    beginTurn();
    inbox.disconnected(neighbor);
  }

  @Override
  public void received(Neighbor from, Lane lane, long epoch, ByteInput batch) {
    beginTurn();
    inbox.received(from, lane, epoch, batch);
  }

  @Override
  public void receivedFromAdministrator(Neighbor from, Message request) {
    beginTurn();
    inbox.forward(from, request.call, Request.read(request.body()));
  }

  @Override
  public String situation() {
    return settings.name()
        + " "
        + role.explainState()
        + StatusReports.peers(topologies.current(), links);
  }

  // The end

  /** Begins a planned stop, and returns a future of its end. Called once, by any thread. */
  CompletableFuture<Boolean> drain() {
    execute(plannedStop::begin);
    return plannedStop.drained;
  }

  boolean isInLoop() {
    return Thread.currentThread().equals(thread);
  }

  boolean isEnded() {
    return isEnded;
  }

  IllegalStateException closedException() {
    return new IllegalStateException(settings.name() + " is closed");
  }

  /**
   * Fails all calls. Called in the event loop, or in any thread once the event loop has stopped.
   */
  @Override
  public synchronized void closed() {
    if (!isEnded) {
      isEnded = true;
      if (heartbeats != null) {
        heartbeats.cancel(false);
      }
      rejectSubmitted();
      coordinator.failAll(" before " + settings.name() + " was closed", closedException());
      requests.failAll(closedException());
      callbacks.replaceWorker();
      functions.replaceWorker();
      links.close();
      plannedStop.drained.complete(false);
    }
  }
}
