package io.ashlar.kv.node;

import static io.ashlar.kv.protocol.Message.NO_CALL;
import static io.ashlar.kv.protocol.Message.NO_NUMBER;

import io.ashlar.kv.KvException;
import io.ashlar.kv.NotEnoughReplicasException;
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
import io.ashlar.kv.protocol.MessageType;
import io.ashlar.kv.topology.Member;
import io.ashlar.kv.topology.Request;
import io.ashlar.kv.topology.Topology;
import io.ashlar.network.Addresses;
import io.ashlar.network.Cluster;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.peer.ClusterView;
import io.ashlar.network.peer.PeerStatus;
import io.ashlar.network.peer.Peers;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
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
 */
public final class Engine implements Links.Listener, Coordinator.Environment, Server.Loop {
  private static final Logger LOG = LoggerFactory.getLogger(Engine.class);
  private static final long TICK_MILLIS = 20;

  /** The most calls that one turn begins. The replicas work on these while the next ones begin. */
  private static final int CALLS_PER_TURN = 64;

  /**
   * How long a removed node stays connected, so that it can learn of its removal and finish its
   * calls.
   */
  private static final long DISCONNECT_DELAY_SECONDS = 5;

  /** A change of the topology may have to wait for an election. */
  static final long REQUEST_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The name under which nodes advertise their cluster to clients. */
  static final String SERVICE = "kv";

  final KvSettings settings;
  final Links links;
  final Coordinator coordinator;
  final MetadataRequests requests;
  final @Nullable Server server;

  private final Peers peers;
  private final MemoryBudget budget;
  private final ScheduledExecutorService executor;
  private final Callbacks callbacks;

  /**
   * Runs the functions of updates. In one queue with the callbacks, a callback that blocks on an
   * update would hold up the very function that it waits for.
   */
  private final Callbacks functions;

  private final PlannedStop plannedStop;
  private final Message control = new Message();
  private final Queue<Operation<?>> submitted = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isAwake = new AtomicBoolean();

  /** Holds back the tasks that other threads submit before the engine is complete. */
  private final CompletableFuture<Boolean> started = new CompletableFuture<>();

  private volatile Topology topology = Topology.NONE;
  private volatile boolean isEnded;
  private volatile @Nullable Thread thread;

  // The following are confined to the event loop.
  private boolean isTicking;

  /**
   * The error message once this process has found a fork, otherwise null. The metadata has
   * <i>forked</i> if two topologies of one cluster exist, and neither descends from the other.
   */
  private @Nullable String forkMessage;

  /**
   * The connected nodes that are not members of this topology, and whose own topology is a fork of
   * it. Their messages are ignored.
   */
  private final Set<String> forkedNonMembers = new HashSet<>();

  /** The entry of this node in the topology from which it was just removed, or null. */
  private @Nullable Member formerSelf;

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
    this.budget = budget;
    this.executor = peers.executor();
    long run = settings.random().nextLong() | 1; // Never 0, which marks an unregistered member.
    String process = settings.cluster().isClient() ? "client" : settings.name();
    callbacks = new Callbacks(process + "-kv-callbacks", settings.machine(), this::wake);
    functions = new Callbacks(process + "-kv-functions", settings.machine(), () -> {});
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
    NodeSettings node = settings.node();
    server = node == null ? null : new Server(settings, node, run, peers, links, budget, this);
    executor.execute(() -> turn(this::start));
  }

  private void start() {
    thread = Thread.currentThread();
    try {
      advertise();
      links.open(server == null || server.servesClients());
      if (server != null) {
        adopt(server.storedTopology());
      }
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
      CompletableFuture<?> unused = started.thenRun(() -> enqueue(task));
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
  public void executeLater(Runnable task) {
    Future<?> unused = executor.schedule(() -> turn(task), 1, TimeUnit.MILLISECONDS);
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
    if (server != null) {
      server.endTurn();
    }
    plannedStop.advance();
    wakeWorkers();
    links.flush();
    wakeWorkers();
    isInTurn = false;
    if (!isTicking && (coordinator.isBusy() || !callbacks.isIdle() || plannedStop.isDraining())) {
      isTicking = true;
      Future<?> unused =
          executor.schedule(() -> turn(this::tick), TICK_MILLIS, TimeUnit.MILLISECONDS);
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
    if (server != null) {
      server.tick(time);
    }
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
      Future<?> unused =
          executor.schedule(() -> turn(this::beginSubmitted), 0, TimeUnit.NANOSECONDS);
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
  public boolean isHandingOver() {
    return coordinator.isHandingOver();
  }

  @Override
  public CompletableFuture<?> define(Request.Define request) {
    return requests.submit(request, settings.nanos(), REQUEST_TIMEOUT_NANOS);
  }

  // Topologies

  /** Called by any thread. */
  @Override
  public Topology topology() {
    return topology;
  }

  /**
   * Adopts a topology if it is newer. A node first passes it on to all peers, so that they know it
   * before they receive any message that depends on it.
   */
  @Override
  public void adopt(Topology next) {
    Topology last = topology;
    // After a fork, a cluster with directories stops until an operator chooses a side. Nodes that
    // keep their data only in memory follow the newer topology instead.
    if (next.isForkOf(last) && (server == null || last.hasDirectories())) {
      stopAtFork();
    }
    if (forkMessage != null) {
      return;
    }
    boolean isSameCluster = !last.exists() || last.clusterId() == next.clusterId();
    // The peers of a client reach another cluster only if it was told to follow a replacement.
    if (isSameCluster ? !next.isNewerThan(last) : server != null || !next.exists()) {
      return;
    }
    if (server != null) {
      server.fenceIfStorageDiffers(next);
      if (server.isFenced()) {
        return;
      }
    }
    topology = next;
    byte[] encoded = next.encode();
    if (server != null) {
      links.all().forEach(neighbor -> sendTopology(neighbor, encoded));
    }
    links.setEpoch(next.epoch());
    // The coordinator adopts the topology before the server does, because the server's heartbeat
    // for this topology must already report any handover of proposals.
    coordinator.adopt(next);
    if (server != null) {
      connectMembers(last, next);
      advertise();
      server.adopted(next, encoded);
    }
  }

  /**
   * Fails all calls and stops exchanging data, because the other side of the fork may use the same
   * bucket ids for different buckets.
   */
  private void stopAtFork() {
    String reason =
        "has found that the cluster's metadata was rolled back, by a restored directory or a recovery: "
            + (server == null
                ? "create a new client"
                : "see \"The metadata has forked\" in operations.md");
    forkMessage = settings.name() + " " + reason;
    if (server != null) {
      server.fence(reason);
    }
    failAll(forkMessage);
  }

  /** Returns the reason why no call can succeed, or an empty result if calls can proceed. */
  private Optional<String> conflict() {
    return forkMessage != null ? Optional.of(forkMessage) : peers.conflict();
  }

  private void advertise() {
    if (server != null && server.servesClients()) {
      Map<String, String> addresses = new HashMap<>();
      if (formerSelf != null) {
        // Clients would otherwise disconnect before they have the responses to their writes.
        addresses.put(formerSelf.name(), formerSelf.address());
      }
      topology.members().forEach(member -> addresses.put(member.name(), member.address()));
      peers.advertise(
          SERVICE, new ClusterView(topology.clusterId(), topology.version(), addresses));
    }
  }

  private void sendTopology(Neighbor neighbor, byte[] encoded) {
    if (!neighbor.isSelf) {
      Message.write(
          links.to(neighbor, Lane.CONTROL, encoded.length),
          MessageType.TOPOLOGY,
          NO_CALL,
          /* key= */ null,
          NO_NUMBER,
          encoded);
    }
  }

  /** Configured addresses take precedence, as they do in the metadata group. */
  private void connectMembers(Topology last, Topology next) {
    Cluster cluster = settings.cluster();
    for (Member member : next.members()) {
      Member before = last.member(member.name());
      if (!member.name().equals(cluster.self())
          && (before == null || !before.address().equals(member.address()))) {
        peers.add(
            member.name(),
            cluster.members().getOrDefault(member.name(), Addresses.parse(member.address())));
      }
    }
    for (Member member : last.members()) {
      if (next.member(member.name()) == null) {
        if (member.name().equals(cluster.self())) {
          formerSelf = member;
        }
        Future<?> unused =
            executor.schedule(
                () -> turn(() -> forget(member.name())),
                DISCONNECT_DELAY_SECONDS,
                TimeUnit.SECONDS);
      }
    }
  }

  private void forget(String name) {
    if (name.equals(settings.cluster().self())) {
      formerSelf = null;
      advertise();
    }
    if (topology.member(name) == null && settings.sharedPeers() == null) {
      peers.remove(name);
    }
  }

  // Events of the channel

  @Override
  public Handshake handshake() {
    return server == null
        ? new Handshake(/* clusterId= */ 0, /* hasDirectory= */ false, /* placement= */ "")
        : server.handshake();
  }

  @Override
  public void connected(Neighbor neighbor) {
    beginTurn();
    coordinator.connected();
    if (server != null) {
      if (topology.exists()) {
        sendTopology(neighbor, topology.encode());
        links.setEpoch(topology.epoch());
      }
      server.connected(neighbor);
    }
    plannedStop.onConnected(neighbor);
  }

  @Override
  public void disconnected(Neighbor neighbor) {
    beginTurn();
    forkedNonMembers.remove(neighbor.name);
    plannedStop.onDisconnected(neighbor);
    coordinator.disconnected(neighbor);
    if (server != null) {
      server.connectionChanged(neighbor);
    }
  }

  @Override
  public void received(Neighbor from, Lane lane, long epoch, ByteInput batch) {
    beginTurn();
    if ((forkMessage != null && lane != Lane.CONTROL) || forkedNonMembers.contains(from.name)) {
      return;
    }
    if (lane == Lane.COORDINATOR) {
      coordinator.receive(from, epoch, batch);
    } else if (lane == Lane.CONTROL) {
      while (!forkedNonMembers.contains(from.name) && control.read(batch)) {
        onControl(from);
      }
    } else if (server != null) {
      server.receive(from, lane, epoch, batch);
    }
  }

  private void onControl(Neighbor from) {
    if (control.type == MessageType.STOP_ACK) {
      plannedStop.onAcknowledged(from);
      return;
    } else if (from.isClient()) {
      Request request = Request.read(control.body());
      if (!request.needsAdministrator()) {
        forward(from, control.call, request);
      }
      return;
    }
    switch (control.type) {
      case HEARTBEAT -> onHeartbeat(from, Heartbeat.read(control.body()));
      case TOPOLOGY -> onTopology(from, Topology.read(control.body()));
      case STOP -> plannedStop.onPeerStopping(from);
      case REQUEST ->
          Objects.requireNonNull(server)
              .onRequest(from, control.call, Request.read(control.body()));
      default -> requests.onResponse(control);
    }
  }

  /** A removed node that returns must not stop the cluster. It fails when it sees our topology. */
  private void onTopology(Neighbor from, Topology theirs) {
    if (topology.hasDirectories()
        && topology.member(from.name) == null
        && theirs.isForkOf(topology)) {
      forkedNonMembers.add(from.name);
    } else {
      adopt(theirs);
    }
  }

  private void onHeartbeat(Neighbor from, Heartbeat heartbeat) {
    Heartbeat last = from.heartbeat();
    from.onHeartbeat(heartbeat, settings.nanos());
    coordinator.onHeartbeat();
    if (!heartbeat.hasSameEffect(last)) {
      requests.tick(settings.nanos());
      if (server != null) {
        server.onHeartbeat();
      }
    }
  }

  @Override
  public void receivedFromAdministrator(Neighbor from, Message request) {
    beginTurn();
    forward(from, request.call, Request.read(request.body()));
  }

  /** Passes the request of a client on. The client repeats it if there is no response. */
  private void forward(Neighbor client, long call, Request request) {
    CompletableFuture<?> unused =
        requests
            .submit(request, settings.nanos(), TimeUnit.SECONDS.toNanos(1))
            .whenComplete((done, failure) -> {
              if (!isEnded && !(failure instanceof NotEnoughReplicasException)) {
                MetadataRequests.respond(
                    links, client, call, failure == null ? null : failure.getMessage());
              }
            });
  }

  // Descriptions

  @Override
  public String situation() {
    StringBuilder text = new StringBuilder(settings.name()).append(' ');
    if (server == null) {
      text.append(
          topology.exists()
              ? "knows the cluster id %016x".formatted(topology.clusterId())
              : "knows no cluster yet");
    } else {
      text.append(server.explainState())
          .append("\n  metadata group: ")
          .append(server.describeGroup());
    }
    for (PeerStatus peer : links.status()) {
      text.append("\n  ").append(peer);
      if (peer.isConnected()) {
        text.append(", ")
            .append(StatusReports.stateOf(topology, peer.name(), links.heartbeatOf(peer.name())));
      }
    }
    return text.toString();
  }

  String describe() {
    return situation()
        + (topology.isMoving() ? "\n  partitions are moving" : "")
        + (coordinator.time().isOwnClockWrong()
            ? "\n  the other nodes contradict its time of day: correct the clock"
            : "")
        + "\n  memory: "
        + budget;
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
      callbacks.close();
      functions.close();
      links.close();
      plannedStop.drained.complete(false);
    }
  }
}
