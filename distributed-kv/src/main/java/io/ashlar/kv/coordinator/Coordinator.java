package io.ashlar.kv.coordinator;

import io.ashlar.kv.KvException;
import io.ashlar.kv.NotEnoughReplicasException;
import io.ashlar.kv.clock.HybridLogicalClock;
import io.ashlar.kv.link.ClusterClock;
import io.ashlar.kv.link.Links;
import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.ClusterTime;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.MessageType;
import io.ashlar.kv.topology.Member;
import io.ashlar.kv.topology.Model;
import io.ashlar.kv.topology.Request;
import io.ashlar.kv.topology.ShardCounters;
import io.ashlar.kv.topology.Topology;
import io.ashlar.kv.version.Cell;
import io.ashlar.network.bytes.ByteInput;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoField;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Carries out the calls of a node or a client. Confined to the event loop. */
public final class Coordinator {
  /**
   * The low bits of a call's number hold its index in {@link #slots}. The bits above them hold the
   * round number.
   */
  private static final int SLOT_BITS = 20;

  private static final long SLOT_MASK = (1 << SLOT_BITS) - 1;
  private static final int NANOS_PER_MILLI = 1_000_000;

  /** The number of random bits in the first round number. */
  private static final int FIRST_ROUND_BITS = 20;

  /** The surroundings of a coordinator. */
  public interface Environment {
    /** Asks the cluster to define a bucket. The future completes in the event loop. */
    CompletableFuture<?> define(Request.Define request);

    /** Completes the future of a call, in a thread that may run the application's code. */
    void deliver(Operation<?> operation);

    /** Runs the functions of updates in a thread that may run the application's code. */
    void runFunctions(Runnable functions);

    /** Runs a task in the event loop. Called by any thread. */
    void execute(Runnable task);

    /** Explains why the cluster's metadata is not available. */
    String situation();
  }

  /**
   * The options of a coordinator.
   *
   * @param run the random id of this start of the process
   * @param startupEndNanos the ticker reading until which calls wait for replicas that are not
   *     connected yet
   */
  public record Settings(
      String name,
      long run,
      long startupEndNanos,
      Duration timeout,
      Duration maxClockSkew,
      InstantSource clock,
      LongSupplier ticker) {}

  public final KvStats stats = new KvStats();
  public final Admission admission;

  final String name;
  final Links links;
  final MemberView members;
  final ShardCounters counters = new ShardCounters();

  /** The ticker's reading at the start of the current event loop iteration (a <i>turn</i>). */
  long now;

  private final Settings settings;
  private final Environment environment;
  private final HybridLogicalClock clock;
  private final ClusterClock clusterClock;
  private final Message response = new Message();
  private final Proposer proposer;

  /** The calls in progress. A message names its call by the slot and a round number. */
  private final List<@Nullable Operation<?>> slots = new ArrayList<>();

  private int[] freeSlots = new int[16];
  private int freeSlotCount;

  /** Starts at random, so that a response to an earlier start of the process matches no call. */
  private long rounds;

  private Topology topology = Topology.NONE;

  /** Identifies this process in the tags of its writes. */
  private long writer;

  /**
   * The last wall-clock reading that the cluster did not contradict. The hybrid clock sees only
   * these readings, because it never moves back after a reading that is too far ahead.
   */
  private Instant checkedInstant = Instant.EPOCH;

  /** The cluster time, cached for the current turn, or null if it has to be read again. */
  private @Nullable ClusterTime time;

  /** Read by any thread. */
  private volatile boolean isStarting = true;

  public Coordinator(Settings settings, Links links, Admission admission, Environment environment) {
    this.settings = settings;
    this.name = settings.name();
    this.links = links;
    this.members = new MemberView(links);
    this.proposer = new Proposer(this, links);
    this.admission = admission;
    this.environment = environment;
    this.clock = new HybridLogicalClock(() -> checkedInstant, settings.maxClockSkew());
    this.clusterClock =
        new ClusterClock(links, settings.clock(), settings.ticker(), settings.maxClockSkew());
    this.rounds = settings.run() >>> (Long.SIZE - FIRST_ROUND_BITS);
  }

  /** Reads the clocks. */
  public void beginTurn() {
    now = readTicker();
    time = null;
  }

  /** Unlike {@link #now}, this includes a pause of the process since the turn began. */
  long readTicker() {
    return settings.ticker().getAsLong();
  }

  /** Returns whether {@link #tick} has anything to do. */
  public boolean isBusy() {
    return freeSlotCount < slots.size() || proposer.needsTicks();
  }

  /** Returns whether no quorum has formed yet, and calls still wait for one. For any thread. */
  public boolean isStarting() {
    return isStarting && settings.ticker().getAsLong() - settings.startupEndNanos() < 0;
  }

  long timeoutNanos() {
    return settings.timeout().toNanos();
  }

  /**
   * Returns how long a proposal may take, which usually leaves its callers time to try another
   * proposer. The callers' deadlines are ignored, because one short deadline would fail the whole
   * batch.
   */
  long proposalNanos() {
    return timeoutNanos() / 4 * 3;
  }

  void endStartup() {
    if (isStarting) {
      isStarting = false;
    }
  }

  /** Begins an admitted call. */
  public void begin(Operation<?> operation) {
    register(operation);
    operation.onRegistered();
    if (!operation.isDone()) {
      bind(operation);
    }
  }

  /** Begins the read or the write of an {@link UpdateQueue}, which needs only memory. */
  void beginShared(Operation<?> operation) {
    register(operation);
    if (operation.tryReserve(operation.size())) {
      bind(operation);
    }
  }

  void runFunctions(Runnable functions) {
    environment.runFunctions(functions);
  }

  /** Runs a task in the event loop. Called by any thread. */
  void execute(Runnable task) {
    environment.execute(task);
  }

  /** Fails an admitted call without sending anything. */
  public void reject(Operation<?> operation, KvException failure) {
    register(operation);
    operation.fail(failure);
  }

  private void register(Operation<?> operation) {
    if (freeSlotCount == 0) {
      slots.add(null);
      release(slots.size() - 1);
    }
    int slot = freeSlots[--freeSlotCount];
    slots.set(slot, operation);
    operation.number = slot;
  }

  private void release(int slot) {
    if (freeSlotCount == freeSlots.length) {
      freeSlots = Arrays.copyOf(freeSlots, 2 * freeSlotCount);
    }
    freeSlots[freeSlotCount++] = slot;
    slots.set(slot, null);
  }

  /**
   * Begins an operation if the topology has its bucket's definition. Otherwise asks the cluster to
   * define the bucket, and leaves the operation waiting. An operation that has already begun is
   * aborted instead, because its definition is missing only if the cluster was replaced.
   */
  private void bind(Operation<?> operation) {
    try {
      Binding.Bound bound = operation.binding.resolve(topology);
      if (bound != null) {
        operation.begin(bound);
      } else if (operation.hasBegun()) {
        operation.abort(" before the cluster was replaced by a new one");
      } else {
        define(operation.binding);
      }
    } catch (RuntimeException e) {
      operation.fail(e);
    }
  }

  private void define(Binding binding) {
    if (binding.defineRequest == null || binding.defineRequest.isDone()) {
      binding.defineRequest =
          environment
              .define(binding.missingIn(topology).get(0))
              .whenComplete((done, failure) -> {
                if (failure != null && !(failure instanceof NotEnoughReplicasException)) {
                  forEach(operation -> {
                    if (operation.binding.equals(binding) && !operation.hasBegun()) {
                      operation.fail(failure);
                    }
                  });
                }
              });
    }
  }

  private void forEach(Consumer<Operation<?>> action) {
    for (int slot = 0; slot < slots.size(); slot++) {
      Operation<?> operation = slots.get(slot);
      if (operation != null) {
        action.accept(operation);
      }
    }
  }

  /** Gives a call the number of a new round, so that responses to earlier ones are ignored. */
  void renumber(Operation<?> operation) {
    operation.number = ++rounds << SLOT_BITS | (operation.number & SLOT_MASK);
  }

  void ended(Operation<?> operation, @Nullable Throwable failure) {
    release((int) (operation.number & SLOT_MASK));
    if (operation instanceof Proposal proposal) {
      proposer.ended(proposal, failure);
      return;
    } else if (operation.sharedBy != null) {
      operation.sharedBy.onStepEnded(operation, failure);
      return;
    }
    stats.add(operation.kind(), failure);
    if (operation.delivery() != Operation.Delivery.AWAITED_AND_TIMED) {
      stats.time(operation.kind(), now - operation.startNanos);
    }
    environment.deliver(operation);
  }

  /** Handles a batch of responses and forwarded calls. */
  public void receive(Neighbor from, long epoch, ByteInput batch) {
    while (response.read(batch)) {
      // A slot is reused, so the whole number must match, or the response is for an earlier round.
      int slot = (int) (response.call & SLOT_MASK);
      Operation<?> operation = slot < slots.size() ? slots.get(slot) : null;
      if (response.type == MessageType.PROPOSE) {
        proposer.handle(from, epoch, response);
      } else if (operation != null && operation.number == response.call && operation.hasBegun()) {
        operation.onResponse(from, response);
      }
    }
  }

  /** Continues with a newer topology. In a new epoch, each call collects its quorum again. */
  public void adopt(Topology next) {
    boolean hasNewEpoch = next.epoch() != topology.epoch();
    topology = next;
    time = null;
    counters.adopt(next);
    Member self = next.member(name);
    long id = self == null ? 0 : self.id();
    // The member id and the run keep the tags of any two processes apart, even after a restart.
    writer = id << Cell.MEMBER_SHIFT | settings.run() >>> (Long.SIZE - Cell.MEMBER_SHIFT);
    members.adopt(next, now);
    proposer.adopt(next);
    forEach(operation -> {
      if (hasNewEpoch
          || !operation.hasBegun()
          || next.bucket(operation.binding.request.name()) == null) {
        bind(operation);
      } else {
        operation.tick(now);
      }
    });
  }

  /**
   * Continues the calls that wait for the former proposer of their key, if that proposer has
   * finished its proposals.
   */
  public void onHeartbeat() {
    proposer.reviewHandover();
  }

  /** Returns whether this node still runs proposals for partitions that have a new proposer. */
  public boolean isHandingOver() {
    return proposer.isHandingOver();
  }

  /** Stops beginning proposals. Callers that would need a new one are sent to the next replica. */
  public void stopProposing() {
    proposer.stop();
  }

  public boolean isProposing() {
    return proposer.isProposing();
  }

  /** Returns whether any call would have an unknown outcome if a node closed now. */
  public boolean dependsOn(Neighbor node) {
    return slots.stream().anyMatch(operation -> operation != null && operation.dependsOn(node));
  }

  public void connected() {
    members.findNeighbors();
  }

  public void disconnected(Neighbor neighbor) {
    forEach(operation -> {
      if (operation.hasBegun()) {
        operation.onDisconnected(neighbor);
      }
    });
    members.onDisconnected(neighbor);
    proposer.reviewHandover();
    tick();
  }

  /** Retries and times out calls. */
  public void tick() {
    forEach(operation -> {
      if (expireIfOverdue(operation)) {
        return;
      } else if (operation.hasBegun()) {
        operation.tick(now);
      } else {
        bind(operation);
      }
    });
    proposer.tick();
  }

  /** Fails a call whose deadline has passed, and returns true if it did so. */
  boolean expireIfOverdue(Operation<?> operation) {
    if (now - operation.deadlineNanos < 0) {
      return false;
    }
    String elapsed =
        String.format(Locale.ROOT, " within %.1f s", (now - operation.startNanos) / 1e9);
    if (operation.hasBegun()) {
      operation.abort(elapsed);
    } else {
      operation.fail(
          new NotEnoughReplicasException(
              /* required= */ 1,
              /* available= */ 0,
              "the bucket %s could not be opened%s. The call had no effect: retry later. %s"
                  .formatted(operation.binding.request.name(), elapsed, environment.situation())));
    }
    return true;
  }

  /** Fails all calls. */
  public void failAll(String circumstance, RuntimeException failure) {
    forEach(operation -> {
      if (operation.mayHaveWritten()) {
        operation.abort(circumstance);
      } else {
        operation.fail(failure);
      }
    });
  }

  /** Returns the version of the topology by which calls choose their replicas. */
  long topologyVersion() {
    return topology.version();
  }

  long writer() {
    return writer;
  }

  /** Returns the time of day by which values expire. */
  public ClusterTime time() {
    if (time == null) {
      time = clusterClock.read(topology);
    }
    return time;
  }

  /** Returns whether a cell has a value that has not expired. */
  boolean isLive(Cell cell) {
    return cell.expiresAt() == Cell.NEVER
        ? !cell.isTombstone()
        : cell.isLive(time().earliestMillis());
  }

  /**
   * Reads the clock for {@link #nextTimestamp}, and returns false if the cluster contradicts it.
   */
  boolean tryReadClock() {
    Instant reading = settings.clock().instant();
    if (!isPlausible(reading)) {
      time = null; // The process may have been suspended since the turn began.
      if (!isPlausible(reading)) {
        return false;
      }
    }
    checkedInstant = reading;
    return true;
  }

  private boolean isPlausible(Instant reading) {
    long millis = reading.toEpochMilli();
    long skew = settings.maxClockSkew().toMillis();
    return !time().isOwnClockWrong()
        && millis >= time().earliestMillis() - skew
        && millis <= time().latestMillis() + skew;
  }

  /**
   * Returns a new hybrid timestamp. Its counter starts at the elapsed fraction of the millisecond,
   * so that writers that share a clock are ordered within a millisecond too.
   */
  long nextTimestamp() {
    Instant instant = checkedInstant;
    int fraction =
        (int)
            (((long) (instant.get(ChronoField.NANO_OF_SECOND) % NANOS_PER_MILLI) << Short.SIZE)
                / NANOS_PER_MILLI);
    clock.restore(HybridLogicalClock.timestamp(instant.toEpochMilli(), fraction));
    return clock.next();
  }

  void skipTimestampsUpTo(long timestamp) {
    clock.restore(timestamp);
  }

  /** Orders this writer's later writes after a cell that it has read. */
  void observe(Binding.Bound bound, Cell cell) {
    if (bound.bucket().model() == Model.LAST_WRITE_WINS
        && cell.counter() > clock.latest()
        && tryReadClock()) {
      clock.observe(cell.counter());
    }
  }
}
