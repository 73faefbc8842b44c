package io.ashlar.kv.node;

import io.ashlar.kv.ClusterStatus;
import io.ashlar.kv.KvException;
import io.ashlar.kv.KvNode;
import io.ashlar.kv.MovePlan;
import io.ashlar.kv.NodeState;
import io.ashlar.kv.NotEnoughReplicasException;
import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.UnknownOutcomeException;
import io.ashlar.kv.coordinator.Admission;
import io.ashlar.kv.coordinator.CompoundCall;
import io.ashlar.kv.coordinator.Coordinator;
import io.ashlar.kv.coordinator.KvStats;
import io.ashlar.kv.coordinator.Operation;
import io.ashlar.kv.coordinator.Operation.Delivery;
import io.ashlar.kv.coordinator.OperationKind;
import io.ashlar.kv.coordinator.Update;
import io.ashlar.kv.memory.MemoryBudget;
import io.ashlar.kv.protocol.ClusterTime;
import io.ashlar.kv.topology.BucketDefinition;
import io.ashlar.kv.topology.Request;
import io.ashlar.kv.topology.Topology;
import io.ashlar.network.Transport;
import io.ashlar.network.peer.PeerStatus;
import io.ashlar.network.peer.Peers;
import io.ashlar.network.peer.PeersBuilder;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.resilience.call.CallContext;
import io.ashlar.resilience.concurrent.Blocking;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts and closes a node or a client, and carries the calls of other threads to its event loop.
 * Thread-safe.
 *
 * <p>A call on a bucket takes three steps:
 *
 * <ol>
 *   <li>The caller's thread fixes the deadline, and acquires the call's share of the limits. A
 *       blocking caller waits for its turn, for up to half of its time.
 *   <li>The {@link Engine} carries the call out, and completes its future by that deadline.
 *   <li>A blocking caller waits a little longer. If that wait ends, the event loop itself is
 *       blocked.
 * </ol>
 *
 * <p>Metadata requests and status reports also run in the event loop, but count against no limit.
 */
public final class KvRuntime {
  /** A caller waits this much longer than its call may take, in case the event loop is stuck. */
  private static final long SLACK_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** How long a process needs to dial the other members after it has heard from the first one. */
  private static final long DIAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** How long the running nodes need to connect to a node that has just started. */
  private static final long LISTEN_NANOS = TimeUnit.SECONDS.toNanos(3);

  /**
   * How long, in addition to the call timeout, {@link #close} waits for another thread that is
   * already closing this runtime.
   */
  private static final long MAX_STOP_NANOS = TimeUnit.SECONDS.toNanos(20);

  public final KvSettings settings;
  public final MemoryBudget budget;

  private final Peers peers;
  private final Engine engine;
  private final long timeoutNanos;
  private final long startNanos;
  private final long startupEndNanos;

  /** When {@link #pollMembers} first found a reachable member, or 0 if it has not found one yet. */
  private volatile long firstHeardNanos;

  private final AtomicBoolean isClosed = new AtomicBoolean();

  /** Completes after the drain, just before the parts of this runtime are closed. */
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

  /** Completes after all parts of this runtime have been closed. */
  private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();

  /** Starts a node or a client, and leaves nothing open if that fails. */
  public KvRuntime(KvSettings settings) {
    this.settings = settings;
    budget = new MemoryBudget(settings.memoryBytes());
    timeoutNanos = settings.timeout().toNanos();
    startNanos = settings.nanos();
    startupEndNanos = startNanos + settings.startupWait().toNanos();
    Admission admission =
        new Admission(settings.name(), settings.maxCalls(), budget, settings.ticker());
    Peers shared = settings.sharedPeers();
    peers = shared != null ? shared : connect(settings);
    try {
      engine = new Engine(settings, peers, budget, admission, startupEndNanos);
    } catch (RuntimeException | Error e) {
      if (shared == null) {
        peers.close();
      }
      throw e;
    }
  }

  private static Peers connect(KvSettings settings) {
    NodeSettings node = settings.node();
    PeersBuilder builder =
        Peers.builder(settings.cluster())
            .discover(NodeRole.SERVICE)
            .administrators(
                node == null ? new String[0] : node.administrators().toArray(String[]::new))
            .random(new SplittableRandom(settings.random().nextLong()));
    Transport transport = settings.transport();
    return (transport == null ? builder : builder.transport(transport)).build();
  }

  public Coordinator coordinator() {
    return engine.coordinator;
  }

  /** Returns the parts of a node. */
  public Server server() {
    return Objects.requireNonNull(engine.role.server(), "a client has no server");
  }

  public Topology topology() {
    return engine.topologies.current();
  }

  public NodeState state() {
    return isClosed() ? NodeState.CLOSED : server().state();
  }

  public boolean isClosed() {
    return isClosed.get() || engine.isEnded();
  }

  public void requireOpen() {
    if (isClosed()) {
      throw engine.closedException();
    }
  }

  /** Returns the number of other nodes with a connection. */
  public long connected() {
    return engine.links.status().stream().filter(PeerStatus::isConnected).count();
  }

  // Calls on buckets

  /** Returns how long a call that begins now may take. */
  private long timeLeftNanos(long now, long usualTimeoutNanos) {
    long limit =
        engine.coordinator.isStarting()
            ? Math.max(usualTimeoutNanos, startupEndNanos - now)
            : usualTimeoutNanos;
    Deadline deadline = Deadline.current();
    return deadline == null ? limit : Math.min(limit, deadline.leftNanos());
  }

  /** Begins a call, whose future completes in a thread for callbacks. Never throws. */
  public <T extends @Nullable Object> CompletableFuture<T> begin(Operation<T> operation) {
    submitOrFail(operation, Delivery.CALLBACK);
    return operation.future;
  }

  /** Carries out a call and waits for it. */
  public <T extends @Nullable Object> T call(Operation<T> operation) {
    return call(operation, /* repetitions= */ null);
  }

  /**
   * Carries out a read and waits for it. The size of its response is not known in advance. If that
   * does not fit, the read waits for its turn again, now with the memory that it needs.
   */
  public <T> T read(Supplier<? extends Operation<T>> factory) {
    return call(factory.get(), factory);
  }

  private <T extends @Nullable Object> T call(
      Operation<T> first, @Nullable Supplier<? extends Operation<T>> repetitions) {
    requireMayBlock();
    KvStats stats = engine.coordinator.stats;
    boolean isTimed = stats.hasTimers();
    Delivery delivery = isTimed ? Delivery.AWAITED_AND_TIMED : Delivery.AWAITED;
    long start = settings.nanos();
    // Read only once, because it shrinks when the startup ends. The wait must outlast the call.
    long left = timeLeftNanos(start, timeoutNanos);
    submit(first, start, left, delivery);
    try {
      for (Operation<T> attempt = first; ; ) {
        try {
          return await(attempt.future, left, attempt.kind());
        } catch (OverloadedException e) {
          if (repetitions == null
              || !attempt.lackedMemory()
              || settings.nanos() - start > left / 2) {
            throw e;
          }
          Operation<T> next = repetitions.get();
          next.repeat(attempt);
          submit(next, start, left, delivery);
          attempt = next;
        }
      }
    } finally {
      if (isTimed) {
        stats.time(first.kind(), settings.nanos() - start);
      }
    }
  }

  /** Begins a call for which the caller will {@link #await(Operation)}, without callbacks. */
  public <T extends Operation<?>> T beginAwaited(T operation) {
    requireMayBlock();
    submitOrFail(operation, Delivery.AWAITED);
    return operation;
  }

  private void submitOrFail(Operation<?> operation, Delivery delivery) {
    try {
      long now = settings.nanos();
      submit(operation, now, timeLeftNanos(now, timeoutNanos), delivery);
    } catch (RuntimeException rejection) {
      operation.future.completeExceptionally(rejection);
    }
  }

  /** Hands a call to the event loop, or throws the reason why it cannot begin. */
  private void submit(Operation<?> operation, long now, long leftNanos, Delivery delivery) {
    if (!mayBegin(operation)) {
      throw engine.closedException();
    } else if (leftNanos <= 0) {
      throw new DeadlineExceededException(settings.name());
    }
    OverloadedException overload = operation.admit(now, now + leftNanos, delivery);
    if (overload != null
        && (delivery == Delivery.CALLBACK || !tryAwaitTurn(operation, now, leftNanos))) {
      engine.coordinator.stats.addRejected(operation.kind());
      throw overload;
    }
    // A close() that began meanwhile may have found no call to wait for.
    if (mayBegin(operation)) {
      engine.submit(operation);
    } else {
      operation.reject(engine.closedException());
    }
  }

  /**
   * Waits until the call has its share of the limits. Returns false once half of its time has
   * passed, because a write that began later would risk ending with an unknown outcome.
   */
  private boolean tryAwaitTurn(Operation<?> operation, long startNanos, long leftNanos) {
    long endNanos = startNanos + leftNanos / 2;
    Admission.Turn turn = operation.enqueue();
    CallContext context = CallContext.current();
    context.beginWait();
    boolean isInTime = false;
    try {
      settings.machine().blocking().await(turn.admitted(), endNanos - settings.nanos());
      isInTime = settings.nanos() - endNanos <= 0;
    } catch (InterruptedException e) {
      throw Waits.interrupted("begin a call to " + settings.name(), e);
    } catch (ExecutionException | TimeoutException e) {
      // The wait is over.
    } finally {
      context.endWait();
      if (!isInTime) {
        turn.cancel();
      }
    }
    return isInTime;
  }

  private boolean mayBegin(Operation<?> operation) {
    return operation.continuesCall() ? !engine.isEnded() : !isClosed();
  }

  /** Begins a call that consists of several operations. Throws if this store is closing. */
  public CompoundCall beginCompound() {
    requireOpen();
    CompoundCall call = new CompoundCall(engine.coordinator.admission);
    if (isClosed()) { // As in submit, the call counts before the last check.
      call.close();
      throw engine.closedException();
    }
    return call;
  }

  /**
   * Carries out an update and waits for it. If it has no competitors, this thread runs its
   * function.
   *
   * @return the exception that ended its function, or null if its result was written
   */
  public @Nullable Throwable update(Update update) {
    requireMayBlock();
    KvStats stats = engine.coordinator.stats;
    boolean isTimed = stats.hasTimers();
    long start = settings.nanos();
    long left = timeLeftNanos(start, timeoutNanos);
    submit(update, start, left, isTimed ? Delivery.AWAITED_AND_TIMED : Delivery.AWAITED);
    try {
      while (!update.future.isDone()) {
        int renewals = update.renewals();
        CompletableFuture<Runnable> task = update.callerTask();
        boolean hasEnded = tryAwait(CompletableFuture.anyOf(update.future, task), left);
        if (task.isDone()) {
          update.runCallerTask();
        } else if (!hasEnded && renewals == update.renewals()) {
          throw timedOut(update.kind());
        }
      }
      return resultOf(update.future);
    } finally {
      update.cancel(); // If this thread has given up, it cannot run the function any more.
      if (isTimed) {
        stats.time(update.kind(), settings.nanos() - start);
      }
    }
  }

  // Waiting

  /** Waits for a call that has begun. */
  public <T extends @Nullable Object> T await(Operation<T> operation) {
    long limit = Math.max(timeoutNanos, startupEndNanos - settings.nanos());
    return await(operation.future, limit, operation.kind());
  }

  public boolean mayBlock() {
    return !peers.transport().isTransportThread();
  }

  private void requireMayBlock() {
    if (!mayBlock()) {
      throw new IllegalStateException(
          "a blocking call to "
              + settings.name()
              + " in an event loop, which must not wait: use the asynchronous method");
    }
  }

  private <T extends @Nullable Object> T await(
      CompletableFuture<T> future, long nanos, OperationKind kind) {
    if (!tryAwait(future, nanos)) {
      throw timedOut(kind);
    }
    return resultOf(future);
  }

  /** Waits a little longer than the given time, and returns whether the future has completed. */
  private boolean tryAwait(CompletableFuture<?> future, long nanos) {
    try {
      settings.machine().blocking().await(future, Math.max(nanos, 0) + SLACK_NANOS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CallAbandonedException(
          "a call to " + settings.name() + " was interrupted, and may continue until its deadline",
          e);
    } catch (ExecutionException | TimeoutException e) {
      // The future tells which of them it was.
    }
    return future.isDone();
  }

  /**
   * Returns the result of a completed future. A failure is rethrown with the caller's stack trace,
   * which is more useful than the event loop's.
   */
  private static <T extends @Nullable Object> T resultOf(CompletableFuture<T> future) {
    try {
      return Blocking.join(future);
    } catch (CompletionException e) {
      RuntimeException failure =
          e.getCause() instanceof RuntimeException cause
              ? cause
              : new IllegalStateException(e.getCause());
      failure.setStackTrace(new Throwable().getStackTrace());
      throw failure;
    }
  }

  /**
   * Returns the exception for a call that the event loop has not completed in time. A write has an
   * unknown outcome, because it may have been sent before the event loop was blocked.
   */
  private RuntimeException timedOut(OperationKind kind) {
    requireOpen();
    String message = "the event loop of " + settings.name() + " is blocked; the log has its stack";
    return kind == OperationKind.WRITE
        ? new UnknownOutcomeException(message)
        : new OverloadedException(settings.name(), Duration.ofNanos(SLACK_NANOS), message);
  }

  /** Returns a future of a task in the event loop, which completes there. */
  private <T extends @Nullable Object> CompletableFuture<T> inLoop(Supplier<T> task) {
    requireOpen();
    return CompletableFuture.supplyAsync(task, engine::execute);
  }

  private <T> T query(Supplier<T> task) {
    requireMayBlock();
    return await(inLoop(task), /* nanos= */ 0, OperationKind.READ);
  }

  // Metadata

  /** Asks the cluster for a change of its metadata. The future completes in the event loop. */
  public CompletableFuture<@Nullable Void> requestAsync(Request request) {
    long left = timeLeftNanos(settings.nanos(), Engine.REQUEST_TIMEOUT_NANOS);
    requireOpen();
    return CompletableFuture.completedFuture(request)
        .thenComposeAsync(
            next -> engine.requests.submit(next, settings.nanos(), left), engine::execute);
  }

  /** Asks the cluster for a change of its metadata, and waits until this process has it. */
  public void request(Request request) {
    requireMayBlock();
    OperationKind kind =
        request instanceof Request.Refresh ? OperationKind.READ : OperationKind.WRITE;
    await(
        requestAsync(request), timeLeftNanos(settings.nanos(), Engine.REQUEST_TIMEOUT_NANOS), kind);
  }

  /**
   * Returns a topology with every change that was committed before this call. The local copy may be
   * outdated, so it cannot show that a bucket does not exist.
   */
  public Topology latestTopology() {
    awaitTopology();
    request(new Request.Refresh());
    return topology();
  }

  /**
   * Drops a bucket of a topology, and waits until no quorum can serve it. Calls bypass the metadata
   * group, so replicas that have missed the drop would go on acknowledging writes.
   */
  public void drop(Topology before, BucketDefinition bucket) {
    request(new Request.Drop(bucket.id()));
    long version = topology().version();
    long start = settings.nanos();
    while (true) {
      List<String> unaware =
          query(() -> StatusReports.unawareMajority(before, bucket, version, engine.links));
      if (unaware.isEmpty()) {
        return;
      } else if (settings.nanos() - start > timeoutNanos) {
        throw new UnknownOutcomeException(
            "the bucket %s was dropped, but %s have not confirmed that. If they are running, they may acknowledge writes to it until they reconnect, and then discard them"
                .formatted(bucket.name(), unaware));
      }
      pause();
    }
  }

  /** Returns the topology, after a wait if this process has none yet. */
  public Topology awaitTopology() {
    long start = settings.nanos();
    long left = timeLeftNanos(start, timeoutNanos);
    while (!topology().exists() || !pollMembers()) {
      Optional<String> conflict = peers.conflict();
      if (conflict.isPresent()) {
        throw new KvException(conflict.get() + ". " + describe());
      } else if (settings.nanos() - start > left) {
        throw new NotEnoughReplicasException(
            /* required= */ 1, /* available= */ 0, "the cluster is not available. " + describe());
      }
      pause();
    }
    return topology();
  }

  /**
   * Returns whether all members are reachable, or the grace period has ended. That period starts
   * with the first poll that finds a reachable member. Without it, a client that has just started
   * would report nodes as unreachable that it is still dialling.
   */
  private boolean pollMembers() {
    List<ClusterStatus.Node> nodes = status().nodes();
    long heard = nodes.stream().filter(node -> node.state() != NodeState.UNREACHABLE).count();
    if (heard > 0 && firstHeardNanos == 0) {
      firstHeardNanos = settings.nanos();
    }
    return heard == nodes.size() || (heard > 0 && settings.nanos() - firstHeardNanos > DIAL_NANOS);
  }

  /** Waits briefly between two polls. Throws if this is closed, or the deadline has passed. */
  public void pause() {
    requireOpen();
    backOff();
  }

  /** Waits briefly before a step is retried. Throws if the caller's deadline has passed. */
  public void backOff() {
    requireMayBlock();
    Deadline deadline = Deadline.current();
    if (deadline != null && deadline.leftNanos() <= 0) {
      throw new DeadlineExceededException(settings.name());
    }
    try {
      settings.machine().blocking().await(ended, PAUSE_NANOS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CallAbandonedException("the caller of " + settings.name() + " was interrupted", e);
    } catch (ExecutionException | TimeoutException e) {
      // The pause is over.
    }
  }

  // Status

  /** Returns whether a connected node leads the metadata group. */
  public boolean hasLeader() {
    return status().nodes().stream().anyMatch(ClusterStatus.Node::leadsGroup);
  }

  public ClusterStatus status() {
    return query(() -> StatusReports.status(topology(), engine.links));
  }

  public ClusterTime time() {
    return query(engine.coordinator::time);
  }

  public MovePlan plan(Request.Change change) {
    return query(() -> StatusReports.plan(topology(), change, engine.links));
  }

  /** Implements {@link KvNode#isReady}. */
  public boolean isReady() {
    NodeState state = state();
    boolean hasListened = settings.nanos() - startNanos > LISTEN_NANOS;
    return state == NodeState.SERVING
        || (state == NodeState.STARTING
            && hasListened
            && query(() ->
                StatusReports.waitsForLaterMembers(settings.cluster(), topology(), engine.links)));
  }

  public String describe() {
    if (isClosed()) {
      return settings.name() + " is closed";
    }
    if (engine.isInLoop()) {
      return describeInLoop();
    }
    CompletableFuture<String> text = inLoop(this::describeInLoop);
    String busy = settings.name() + " is not responding\n" + peers.describe();
    return mayBlock()
        ? Blocking.join(text.completeOnTimeout(busy, SLACK_NANOS, TimeUnit.NANOSECONDS))
        : peers.describe();
  }

  private String describeInLoop() {
    return engine.situation()
        + (topology().isMoving() ? "\n  partitions are moving" : "")
        + (engine.coordinator.time().isOwnClockWrong()
            ? "\n  the other nodes contradict its time of day: correct the clock"
            : "")
        + "\n  memory: "
        + budget;
  }

  // Closing

  /** Runs an action when this is closed, or now if it is. */
  public void onClose(Runnable action) {
    CompletableFuture<?> _ = ended.thenRun(action);
  }

  /**
   * Rejects new calls, {@linkplain PlannedStop drains}, and then stops everything. If the caller is
   * an event loop, which must not block, another thread finishes the work. Idempotent.
   */
  public void close() {
    if (isClosed.compareAndSet(false, true)) {
      drainAndStop();
    } else if (mayBlock()) {
      // If this is a shutdown hook, returning early would end the process in the middle of a drain.
      long limit = timeoutNanos + MAX_STOP_NANOS;
      Blocking.join(stopped.copy().completeOnTimeout(false, limit, TimeUnit.NANOSECONDS));
    }
  }

  private void drainAndStop() {
    CompletableFuture<Boolean> drained = engine.drain();
    if (mayBlock()) {
      // The event loop ends the drain in time, unless it is blocked itself.
      long limit = timeoutNanos + PlannedStop.GRACE_NANOS;
      Blocking.join(drained.completeOnTimeout(false, limit, TimeUnit.NANOSECONDS));
      stop();
    } else {
      CompletableFuture<?> _ =
          drained.thenRunAsync(
              this::stop, settings.machine().occasional(settings.name(), "kv-close"));
    }
  }

  private void stop() {
    try {
      ended.complete(true);
      closeParts();
    } finally {
      stopped.complete(true);
    }
  }

  private void closeParts() {
    Server server = engine.role.server();
    if (server != null) {
      server.closeGroup();
    }
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    engine.execute(() -> {
      engine.closed();
      done.complete(true);
    });
    if (!engine.isEnded()) {
      Blocking.join(done.completeOnTimeout(false, SLACK_NANOS, TimeUnit.NANOSECONDS));
    }
    if (settings.sharedPeers() == null) {
      peers.close();
    }
    if (server != null) {
      server.closeDisk();
    }
  }
}
