package io.ashlar.testkit.simulation;

import io.ashlar.testkit.random.SeededRandom;
import java.nio.file.FileSystem;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A deterministic simulation of nodes, a network and virtual time. The same seed always produces
 * the same run.
 *
 * <p><b>How it works.</b> Everything that will happen is an event in one queue, ordered by virtual
 * time and, at one instant, by the order in which it was added. The simulation takes the first
 * event, sets the time to it, and runs it to its end on the calling thread; its consequences are
 * new events. An hour passes as fast as its events can be run, and no two things ever happen at the
 * same time. (The idea is as old as discrete event simulation. FoundationDB showed that it is the
 * way to test a distributed system: Zhou et al., "FoundationDB: A Distributed Unbundled
 * Transactional Key Value Store", SIGMOD 2021.)
 *
 * <p><b>Disks take time.</b> An operation on a node's {@link
 * io.ashlar.testkit.files.CrashFileSystem} moves the time forward within its event ({@link
 * Builder#diskTime}). The thread that waits for the disk is busy until then, messages arrive
 * meanwhile, and a crash that is planned for this time strikes in the middle of the operation.
 *
 * <p><b>Why it is repeatable.</b> Randomness comes from {@link SeededRandom}, split into streams by
 * name; ties are broken by a sequence number; no decision depends on the iteration order of a hash
 * table or on floating-point functions that differ between JVMs. The same seed gives the same
 * {@link Trace#hash()} on every JDK.
 *
 * <p><b>What could break it,</b> and how the simulation prevents that. The code under test must
 * take its time, randomness and threads from the simulation. A call from another thread is rejected
 * and fails the run; a wait for a future that is not done is rejected; a task that sleeps, waits or
 * blocks on a lock is interrupted by a watchdog and fails the run. Other leaks cannot be noticed
 * directly: {@code System.nanoTime()}, {@code Instant.now()}, an unseeded {@code Random}, the order
 * of a {@code Set.of}. They show as two runs of one seed that differ, which {@link
 * SimulationCheck#checkReproducible} looks for. An architecture test that forbids these calls is
 * the cheapest guard of all.
 *
 * <p>A simulation is confined to the thread that built it.
 */
public final class Simulation {
  private final long seed;
  private final Thread owner = Thread.currentThread();
  private final Instant epoch;
  private final @Nullable NodeDisk disk;
  private final Latency diskTime;
  private final long maxEvents;
  private final EventQueue queue = new EventQueue();
  private final Map<String, SimulatedNode> nodesByName = new LinkedHashMap<>();
  private final List<SimulatedNode> nodes = new ArrayList<>();
  private final Map<String, Integer> reached = new LinkedHashMap<>();
  private final Trace trace;
  private final SimulatedNetwork network;
  private final FaultInjector faults;
  private final SimulatedExecutor executor;
  private final BlockingWatchdog watchdog;
  private Invariant[] invariants = {};

  /** The virtual time in nanoseconds. A disk operation advances it beyond the event's own time. */
  private long now;

  private long events;
  private boolean running;
  private boolean hasRun;
  private volatile @Nullable Throwable failure;

  private Simulation(Builder builder) {
    seed = builder.seed;
    epoch = builder.epoch;
    disk = builder.disk;
    diskTime = builder.diskTime;
    maxEvents = builder.maxEvents;
    trace = new Trace(this, builder.traceCapacity, builder.traceUntil);
    network = new SimulatedNetwork(this);
    faults = new FaultInjector(this, builder.allowed);
    executor = new SimulatedExecutor(this, null, null);
    watchdog = new BlockingWatchdog(owner, builder.blockedAfter);
  }

  /**
   * Returns a simulation without nodes and with the defaults of {@link Builder}.
   *
   * @param seed the seed for all random choices
   * @return a new simulation, owned by the calling thread
   */
  public static Simulation of(long seed) {
    return builder(seed).build();
  }

  /**
   * {@return a builder}
   *
   * @param seed the seed for all random choices
   */
  public static Builder builder(long seed) {
    return new Builder(seed);
  }

  /**
   * Adds a node, which starts at the current instant.
   *
   * @param name a name no other node has
   * @param program the program it runs
   * @return the node
   */
  public SimulatedNode addNode(String name, NodeProgram program) {
    requireOwner();
    if (nodesByName.containsKey(name)) {
      throw new IllegalArgumentException("node " + name + " exists already");
    }
    SimulatedNode node = new SimulatedNode(this, name, nodes.size(), program);
    nodesByName.put(name, node);
    nodes.add(node);
    trace.add(TraceKind.NODE_ADDED, node.index(), -1, 0, 0, name);
    node.boot();
    return node;
  }

  /**
   * {@return a node by its name}
   *
   * @param name the name it was added with
   * @throws IllegalArgumentException if there is no such node
   */
  public SimulatedNode node(String name) {
    SimulatedNode node = nodesByName.get(name);
    if (node == null) {
      throw new IllegalArgumentException("no node " + name + ", there are " + nodesByName.keySet());
    }
    return node;
  }

  /**
   * Returns all nodes.
   *
   * @return the nodes in the order they were added; a copy
   */
  public List<SimulatedNode> nodes() {
    return List.copyOf(nodes);
  }

  /**
   * Returns the seed.
   *
   * @return the seed for all random choices
   */
  public long seed() {
    return seed;
  }

  /**
   * Returns a random stream for one part of a test. The same label gives the same stream from its
   * beginning each time.
   *
   * @param label names the part
   * @return a new generator
   */
  public SeededRandom random(String label) {
    return SeededRandom.of(seed).fork(label);
  }

  /** {@return the network between the nodes} */
  public SimulatedNetwork network() {
    return network;
  }

  /**
   * Returns the fault injector.
   *
   * @return the same injector on each call. By default it injects no faults
   */
  public FaultInjector faults() {
    return faults;
  }

  /**
   * Returns the trace.
   *
   * @return the events so far
   */
  public Trace trace() {
    return trace;
  }

  /**
   * Checks a condition after each event from now on, and ends the run at the first event that
   * breaks it. The failure is an {@link InvariantViolatedError}; a condition may also throw an
   * {@link AssertionError} of its own, with a more detailed message.
   *
   * <p>Such a check finds a violation when it happens, not when a client happens to see its
   * consequences. It sees the whole system, as no real node can: "no two leaders in one term", "a
   * committed entry never changes".
   *
   * <p>The Java code of a process that dies in the middle of an event continues. So the program
   * under test must not report to such a condition unless {@link SimulatedNode#isUp}.
   *
   * @param name a description of the invariant for the failure report
   * @param condition cheap and without side effects
   */
  public void always(String name, BooleanSupplier condition) {
    requireOwner();
    invariants = Arrays.copyOf(invariants, invariants.length + 1);
    invariants[invariants.length - 1] = new Invariant(name, condition);
  }

  /**
   * Records an occurrence of a situation that the test is meant to reach, such as "leader changed
   * with uncommitted entries". {@link SimulationCheck#demanding} fails a sweep in which it never
   * occurs.
   *
   * @param situation names the situation
   */
  public void reached(String situation) {
    requireOwner();
    reached.merge(situation, 1, Integer::sum);
  }

  /**
   * Returns how often each situation has occurred.
   *
   * @return the counts of {@link #reached(String)}; unmodifiable
   */
  public Map<String, Integer> reached() {
    return Collections.unmodifiableMap(reached);
  }

  /**
   * Shows messages and the bytes of connections as text in the trace and in reports. Without this,
   * they are shown as a number of bytes.
   *
   * @param description returns one line for the bytes of a message; called only for the lines that
   *     are printed
   */
  public void describeMessages(Function<byte[], String> description) {
    requireOwner();
    trace.describeMessages(description);
  }

  /**
   * Returns an executor outside of all nodes, for the test's own script: it follows virtual time
   * and never crashes.
   *
   * @return the same executor each time
   */
  public ScheduledExecutorService executor() {
    return executor;
  }

  /**
   * Returns virtual time as a ticker that you can pass to the code under test.
   *
   * @return a supplier of nanoseconds since the simulation began; nodes have tickers of their own
   */
  public LongSupplier ticker() {
    return () -> {
      requireOwner();
      return now;
    };
  }

  /**
   * Returns the true wall-clock time. The clocks of the nodes may differ from it.
   *
   * @return the epoch plus virtual time
   */
  public InstantSource instantSource() {
    return () -> {
      requireOwner();
      return epoch.plusNanos(now);
    };
  }

  /** {@return how much virtual time has passed} */
  public Duration elapsed() {
    return Duration.ofNanos(now);
  }

  /**
   * Advances virtual time by the given duration, and runs all events that become due.
   *
   * <p>An exception from a handler, a node's startup code or a task given to {@code execute} ends
   * the run and is thrown here. A task with a future ({@code submit}, {@code schedule} and the
   * like) stores the exception in that future, as in the JDK, and the run continues - unless it is
   * an {@link AssertionError} or a {@link VirtualTimeLeakException}, which no future may hide.
   *
   * @param duration the exact amount of virtual time to advance
   * @throws VirtualTimeLeakException if simulated code was seen to use real time or other threads
   * @throws EventLimitException if the simulation has had more events than allowed
   */
  public void runFor(Duration duration) {
    long end = after(Durations.nanos("duration", duration));
    run(() -> false, end);
    now = end;
  }

  /**
   * Runs until a condition holds. It is checked before the first and after each event.
   *
   * @param condition cheap and without side effects
   * @param limit how much virtual time it may take
   * @return whether the condition holds; if not, the limit has passed
   * @throws VirtualTimeLeakException as {@link #runFor}
   * @throws EventLimitException as {@link #runFor}
   */
  public boolean runUntil(BooleanSupplier condition, Duration limit) {
    long end = after(Durations.nanos("limit", limit));
    if (run(condition, end)) {
      return true;
    }
    now = end;
    return false;
  }

  /**
   * Runs until no event is left. A periodic task never ends; events that a paused node holds back
   * and the timers of a suspended clock do not count.
   *
   * @param limit how much virtual time it may take
   * @return whether no event is left; if not, the limit has passed
   * @throws VirtualTimeLeakException as {@link #runFor}
   * @throws EventLimitException as {@link #runFor}
   */
  public boolean runUntilIdle(Duration limit) {
    return runUntil(() -> queue.firstTime() == EventQueue.NEVER, limit);
  }

  /** Returns the time after a duration. Fails if events scheduled from then could overflow it. */
  private long after(long nanos) {
    if (now > Long.MAX_VALUE - 2 * Durations.MAX_NANOS) {
      throw new IllegalStateException("time is up after " + elapsed().toDays() / 365 + " years");
    }
    return now + nanos;
  }

  private boolean run(BooleanSupplier condition, long end) {
    requireOwner();
    if (running) {
      throw new IllegalStateException("the simulation runs already: called from a simulated task");
    }
    running = true;
    hasRun = true;
    watchdog.begin();
    Throwable thrown = null;
    try {
      return runEvents(condition, end);
    } catch (Throwable t) {
      thrown = t;
      throw t;
    } finally {
      running = false;
      VirtualTimeLeakException blocked = watchdog.end();
      if (blocked != null) {
        throwBlocked(blocked, thrown);
      }
    }
  }

  private boolean runEvents(BooleanSupplier condition, long end) {
    throwFailure();
    while (!condition.getAsBoolean()) {
      long time = queue.firstTime();
      if (time > end) {
        return false;
      }
      now = time;
      if (++events > maxEvents) {
        throw new EventLimitException(maxEvents, now, queue.size());
      }
      happen(queue.poll());
      if (failure != null) {
        throwFailure();
      }
      for (Invariant invariant : invariants) {
        check(invariant);
      }
      now = time;
    }
    return true;
  }

  private static void happen(Event event) {
    SimulatedNode node = event.node;
    if (node == null) {
      event.run();
    } else {
      node.happen(event);
    }
  }

  private void check(Invariant invariant) {
    if (!invariant.condition().getAsBoolean()) {
      throw new InvariantViolatedError(invariant.name(), elapsed());
    }
  }

  private static void throwBlocked(VirtualTimeLeakException blocked, @Nullable Throwable thrown) {
    if (thrown != null) {
      blocked.addSuppressed(thrown);
    }
    throw blocked;
  }

  private void throwFailure() {
    Throwable thrown = failure;
    if (thrown instanceof Error error) {
      throw error;
    } else if (thrown instanceof RuntimeException exception) {
      throw exception;
    }
  }

  long now() {
    return now;
  }

  /** Whether events have ever been run. */
  boolean hasRun() {
    return hasRun;
  }

  /** Moves the time forward within an event; the next event sets it back to its own. */
  void advance(long time) {
    now = time;
  }

  Instant epoch() {
    return epoch;
  }

  @Nullable NodeDisk disk() {
    return disk;
  }

  Latency diskTime() {
    return diskTime;
  }

  @Nullable FileSystem newDisk(String node) {
    return disk == null ? null : disk.create(node);
  }

  String nodeName(int index) {
    return nodes.get(index).name();
  }

  /** Returns the named nodes in the order they were added, whatever the order of the names. */
  List<SimulatedNode> inOrder(Collection<String> names) {
    List<SimulatedNode> chosen = new ArrayList<>();
    for (String name : names) {
      chosen.add(node(name));
    }
    chosen.sort(Comparator.comparingInt(SimulatedNode::index));
    return chosen;
  }

  void schedule(long time, Event event) {
    queue.add(time, event);
  }

  void cancel(Event event) {
    if (!event.cancelled) {
      event.cancelled = true;
      queue.countCancelled();
    }
  }

  void cancelIf(Predicate<Event> condition) {
    queue.cancelIf(condition);
  }

  void clockChanged(SimulatedNode node) {
    trace.add(TraceKind.CLOCK_CHANGED, node.index(), -1, 0, 0, null);
    queue.reschedule(node);
  }

  @Override
  public String toString() {
    return String.format(
        "Simulation[seed 0x%016x, %s, nodes %s]",
        seed, Durations.format(now), nodesByName.keySet());
  }

  /** Ends the run with a failure that must not be lost; the first one counts. */
  void fail(Throwable thrown) {
    if (failure == null) {
      failure = thrown;
    }
  }

  /** Rejects every thread except the simulation's own, and fails the run. */
  void requireOwner() {
    Thread caller = Thread.currentThread();
    if (caller != owner) {
      VirtualTimeLeakException leak = VirtualTimeLeakException.foreignThread(caller, owner);
      fail(leak);
      throw leak;
    }
  }

  /** Builds a {@link Simulation}. Not thread-safe. */
  public static final class Builder {
    private static final long MAX_EVENTS = 5_000_000;

    private final long seed;
    private Instant epoch = Instant.parse("2026-01-01T00:00:00Z");
    private Duration blockedAfter = Duration.ofSeconds(2);
    private int traceCapacity;
    private long traceUntil = Long.MAX_VALUE;
    private long maxEvents = MAX_EVENTS;
    private Latency diskTime = Latency.exponential(Duration.ofNanos(100_000), Duration.ofMillis(1));
    private @Nullable NodeDisk disk;
    private @Nullable Set<Fault> allowed;

    private Builder(long seed) {
      this.seed = seed;
    }

    /**
     * Gives each node a file system.
     *
     * @param disk creates them, and decides what a crash leaves of them; none by default
     * @return this builder
     */
    public Builder disk(NodeDisk disk) {
      this.disk = disk;
      return this;
    }

    /**
     * Sets how long a {@code force} takes on the file system of a node. Other operations touch only
     * the page cache, and take one hundredth of a delay sampled from the same distribution. This
     * setting applies only to a {@link io.ashlar.testkit.files.CrashFileSystem}.
     *
     * <p>While an operation is in progress, the thread that called it is busy. Messages arrive at
     * the node and wait, other threads of the node continue, and the power may fail. A program that
     * acknowledges a write before it is durable is found that way.
     *
     * @param diskTime by default 0.1 ms plus an exponentially distributed time of 1 ms on average
     * @return this builder
     */
    public Builder diskTime(Latency diskTime) {
      this.diskTime = diskTime;
      return this;
    }

    /**
     * Sets how many events the simulation may have in all. A run with more ends with an {@link
     * EventLimitException}, before a program that floods the network fills the heap.
     *
     * @param events above zero, 5 million by default
     * @return this builder
     */
    public Builder maxEvents(long events) {
      if (events < 1) {
        throw new IllegalArgumentException("maxEvents=" + events + ", must be > 0");
      }
      maxEvents = events;
      return this;
    }

    /**
     * Sets the time that the wall clocks show at the beginning.
     *
     * @param epoch by default the first of January 2026, 0:00 UTC
     * @return this builder
     */
    public Builder epoch(Instant epoch) {
      this.epoch = epoch;
      return this;
    }

    /**
     * Sets the real time after which a task that waits counts as blocked. This is the only real
     * time in a simulation; it has no effect on a run that does not fail.
     *
     * @param duration above zero, 2 seconds by default
     * @return this builder
     */
    public Builder blockedAfter(Duration duration) {
      if (duration.isZero() || duration.isNegative()) {
        throw new IllegalArgumentException("blockedAfter=" + duration + ", must be > 0");
      }
      blockedAfter = duration;
      return this;
    }

    /**
     * Sets how many events the trace keeps as text. The hash covers all of them in any case.
     *
     * @param events at least 0; rounded down to a power of two, and never less than 512, the
     *     default
     * @return this builder
     */
    public Builder traceCapacity(int events) {
      if (events < 0) {
        throw new IllegalArgumentException("traceCapacity=" + events + ", must be >= 0");
      }
      traceCapacity = events;
      return this;
    }

    /** Stops retaining trace events after this time, so that a report ends at the violation. */
    Builder traceUntil(long nanos) {
      traceUntil = nanos;
      return this;
    }

    /** Allows only these faults, to replay part of a schedule; null allows all. */
    Builder onlyFaults(@Nullable Set<Fault> faults) {
      allowed = faults;
      return this;
    }

    /**
     * Builds the simulation.
     *
     * @return a new simulation, owned by the calling thread
     */
    public Simulation build() {
      return new Simulation(this);
    }
  }
}
