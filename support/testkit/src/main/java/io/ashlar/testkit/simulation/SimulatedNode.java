package io.ashlar.testkit.simulation;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.FileOperation;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import java.nio.file.FileSystem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * A machine with one process, its own clock and its own disk.
 *
 * <p>A node has several incarnations: {@link #crash} ends one, {@link #restart} begins the next
 * with nothing but the disk. Handlers, timers and tasks belong to an incarnation and end with it. A
 * paused node (a long garbage collection, a stopped process) keeps them: events that become due
 * wait, and run in order when the node resumes. Its clock continues meanwhile.
 *
 * <p><b>Threads.</b> Handlers, connections, timers and the tasks of {@link #executor()} share the
 * main thread; each {@link #executor(String)} has a thread of its own. A thread that calls its disk
 * is busy for the time that the operation takes, and its other events wait. Each event still runs
 * as a whole: two threads are never in the middle of an event at the same time, so a race between
 * them is not found. A real thread that calls the node or its disk fails the run.
 *
 * <p><b>Crashes within an event.</b> A power loss or a kill may strike during a disk operation of
 * the node. The Java code of that event continues, because nothing can stop it, but it belongs to a
 * dead process: messages it sends and handlers it registers are ignored, its connections have
 * ended, {@link #fileSystem} is the disk as it was and not the one that the next incarnation will
 * find, and its exceptions are dropped.
 *
 * <p>This object is the context of a {@link NodeProgram} and the test's handle of the node; it
 * stays the same through all incarnations. Usable on the simulation's thread only.
 */
public final class SimulatedNode {
  /**
   * An operation that only touches the page cache is this many times as fast as a {@code force}.
   */
  private static final int PAGE_CACHE_SPEEDUP = 100;

  private final Simulation simulation;
  private final String name;
  private final int index;
  private final NodeProgram program;
  private final NodeClock clock;
  private final SeededRandom nodeRandom;
  private final InstantCounter boots = new InstantCounter();
  private final List<@Nullable Link> links = new ArrayList<>();
  private final Map<Integer, ConnectionAcceptor> acceptors = new LinkedHashMap<>();
  private final List<Event> held = new ArrayList<>();
  private final CrashPlan crashes;
  private final Map<String, SimulatedExecutor> executors = new LinkedHashMap<>();
  private final TimeKeyedRandom diskRandom;
  private NodeThread main;
  private SimulatedExecutor executor;
  private SeededRandom random;
  private @Nullable FileSystem fileSystem;
  private @Nullable FileSystem fileSystemBeforeCrash;
  private @Nullable FileSystem observed;
  private @Nullable MessageHandler messageHandler;
  private boolean up;
  private boolean power = true;
  private boolean paused;
  private int incarnations;
  private Incarnation incarnation = new Incarnation();

  /** Whether events can take time, so that others must wait for their thread. */
  private boolean threaded;

  /** The thread whose event is running, while events can take time. */
  private @Nullable NodeThread runningThread;

  /**
   * The number of this node's callbacks in progress. They nest when a callback ends a connection.
   */
  private int callbackDepth;

  /** Records when an incarnation crashed, so that its delayed messages can be dropped. */
  private static final class Incarnation {
    long end = Long.MAX_VALUE;
  }

  SimulatedNode(Simulation simulation, String name, int index, NodeProgram program) {
    this.simulation = simulation;
    this.name = name;
    this.index = index;
    this.program = program;
    this.clock = new NodeClock(simulation, this, simulation.epoch());
    this.nodeRandom = simulation.random("node").fork(name);
    this.random = nodeRandom;
    this.crashes = new CrashPlan(this, simulation.faults());
    this.diskRandom = new TimeKeyedRandom(nodeRandom.fork("disk time").seed());
    this.main = new NodeThread(simulation, this, null);
    this.executor = new SimulatedExecutor(simulation, this, main);
  }

  /**
   * Returns the node's name.
   *
   * @return a name, unique in the simulation
   */
  public String name() {
    return name;
  }

  /**
   * Returns the node's clock.
   *
   * @return the same clock through all incarnations
   */
  public NodeClock clock() {
    return clock;
  }

  /**
   * Returns the executor of the node's current incarnation. Its tasks run one at a time, on the
   * thread that also handles messages. Its delays follow the node's clock. After a crash it drops
   * all tasks; call this method again after a restart.
   *
   * @return the executor of the main thread
   */
  public ScheduledExecutorService executor() {
    return executor;
  }

  /**
   * Returns an executor with a thread of its own, in the node's current incarnation. Its tasks run
   * one at a time; while one of them waits for the disk, the main thread and the other executors
   * continue. Each task takes time: some microseconds for the thread to wake up and, on a node with
   * a disk, the time of one {@code force}.
   *
   * @param thread names the thread, for example {@code "log"}
   * @return the same executor for the same name, until the node crashes
   */
  public ScheduledExecutorService executor(String thread) {
    simulation.requireOwner();
    threaded = true;
    return executors.computeIfAbsent(
        thread,
        name -> {
          TimeKeyedRandom durations =
              new TimeKeyedRandom(nodeRandom.fork("thread").fork(name).seed());
          SimulatedExecutor added =
              new SimulatedExecutor(simulation, this, new NodeThread(simulation, this, durations));
          if (!up) {
            added.die();
          }
          return added;
        });
  }

  /**
   * Returns the source of randomness for the node's current incarnation: election timeouts, jitter.
   *
   * @return a stream that depends on the simulation's seed, the node's name and when this
   *     incarnation began
   */
  public SeededRandom random() {
    return random;
  }

  /**
   * Returns the node's disk as it is in this incarnation or, if the node is down, as the next one
   * will find it.
   *
   * @return the file system that the simulation's {@link NodeDisk} made
   * @throws IllegalStateException if the simulation was built without one
   */
  public FileSystem fileSystem() {
    boolean dead = callbackDepth > 0 && !up && fileSystemBeforeCrash != null;
    FileSystem seen = dead ? fileSystemBeforeCrash : fileSystem;
    if (seen == null) {
      throw new IllegalStateException("node " + name + " has no disk: Simulation.Builder.disk");
    }
    return seen;
  }

  /**
   * Sends a message, which may be lost. Does nothing if the node is down.
   *
   * @param to the receiving node's name; may be this one, which is reached over the network, too
   * @param message copied immediately
   */
  public void send(String to, byte[] message) {
    SimulatedNode target = simulation.node(to);
    if (!up) {
      return;
    }
    if (runningThread != null && runningThread.isAhead()) {
      simulation.requireOwner();
      simulation.schedule(simulation.now(), new Departure(target, message.clone(), incarnation));
    } else {
      simulation.network().send(this, target, message);
    }
  }

  /**
   * Sets the handler of this node's messages, for this incarnation. Does nothing if the node is
   * down.
   *
   * @param handler replaces an earlier one
   */
  public void onMessage(MessageHandler handler) {
    simulation.requireOwner();
    if (up) {
      messageHandler = handler;
    }
  }

  /**
   * Accepts connections on a port, in this incarnation. Does nothing if the node is down.
   *
   * @param port any number above 0
   * @param acceptor replaces an earlier one of that port
   */
  public void listen(int port, ConnectionAcceptor acceptor) {
    if (port < 1) {
      throw new IllegalArgumentException("port=" + port + ", must be > 0");
    }
    simulation.requireOwner();
    if (up) {
      acceptors.put(port, acceptor);
    }
  }

  /**
   * Opens a connection. The caller may write to it immediately; the handler learns whether it was
   * accepted.
   *
   * @param to the other node's name
   * @param port the port it listens on
   * @param handler the handler of this side
   * @return this side of the connection; if this node is down, a connection that has ended and
   *     whose handler is never called
   */
  public SimulatedConnection connect(String to, int port, ConnectionHandler handler) {
    simulation.requireOwner();
    SimulatedNode target = simulation.node(to);
    if (!up) {
      return SimulatedConnection.ended(simulation, this, target);
    }
    SimulatedConnection connection = SimulatedConnection.between(simulation, this, target);
    connection.open(port, handler);
    return connection;
  }

  /**
   * Crashes the node, which ends its current incarnation. Does nothing if the node is down.
   *
   * <p>Unless a listener of the file system calls this, the crash strikes between two events: the
   * disk operations of the last event are complete. A planned fault also strikes in the middle of
   * one ({@link FaultInjector#plan}).
   *
   * @param kind how it goes down, which decides what its disk and its peers see
   */
  public void crash(CrashKind kind) {
    simulation.requireOwner();
    if (!up) {
      return;
    }
    simulation.trace().add(TraceKind.NODE_CRASHED, index, -1, 0, 0, kind.name());
    up = false;
    paused = false;
    incarnation.end = simulation.now();
    power = kind == CrashKind.PROCESS_KILL;
    messageHandler = null;
    acceptors.clear();
    List<Event> dropped = new ArrayList<>(held);
    held.clear();
    dropped.addAll(executor.die());
    executors.values().forEach(added -> dropped.addAll(added.die()));
    dropped.forEach(Event::droppedByCrash);
    simulation.network().crashed(this, kind);
    FileSystem before = fileSystem;
    fileSystemBeforeCrash = null;
    applyCrashToDisk(kind);
    program.crashed(this, kind);
    fileSystemBeforeCrash = before;
  }

  /** Cuts the power of a machine whose process was killed, and which still has its page cache. */
  void losePowerAfterKill() {
    if (!up && power) {
      simulation.trace().add(TraceKind.NODE_CRASHED, index, -1, 0, 0, CrashKind.POWER_LOSS.name());
      power = false;
      simulation.network().crashed(this, CrashKind.POWER_LOSS);
      applyCrashToDisk(CrashKind.POWER_LOSS);
      program.crashed(this, CrashKind.POWER_LOSS);
    }
  }

  /**
   * Begins the next incarnation of the node at the current instant; if the node itself calls this,
   * after the running event. Does nothing if the node is up.
   */
  public void restart() {
    simulation.requireOwner();
    if (up) {
      return;
    }
    if (callbackDepth > 0) {
      simulation.schedule(simulation.now(), new Restart());
    } else {
      boot();
    }
  }

  /** Pauses the node's process; its clock continues. Does nothing if it is down or paused. */
  public void pause() {
    simulation.requireOwner();
    if (up && !paused) {
      paused = true;
      simulation.trace().add(TraceKind.NODE_PAUSED, index, -1, 0, 0, null);
    }
  }

  /** Resumes the node's process and the events that have waited. Does nothing if not paused. */
  public void resume() {
    simulation.requireOwner();
    if (paused) {
      paused = false;
      simulation.trace().add(TraceKind.NODE_RESUMED, index, -1, held.size(), 0, null);
      List<Event> released = List.copyOf(held);
      held.clear();
      released.forEach(event -> simulation.schedule(simulation.now(), event));
    }
  }

  /**
   * Returns whether the node's process exists.
   *
   * @return true if up, paused or not
   */
  public boolean isUp() {
    return up;
  }

  /**
   * Returns whether the node's process is paused.
   *
   * @return true between {@link #pause} and {@link #resume}
   */
  public boolean isPaused() {
    return paused;
  }

  /** {@return the number of the current or last incarnation; 1 for the first} */
  public int incarnations() {
    return incarnations;
  }

  @Override
  public String toString() {
    String state = !up ? "down" : paused ? "paused" : "up";
    return "SimulatedNode[" + name + ", " + state + ", life " + incarnations + "]";
  }

  int index() {
    return index;
  }

  Simulation simulation() {
    return simulation;
  }

  /**
   * Runs code of this node's process. Its exceptions are dropped if the process has died meanwhile,
   * except for a {@link VirtualTimeLeakException} or a {@link VirtualMachineError}.
   *
   * <p>The interrupt flag is cleared afterwards, as in a thread pool, because the next event may
   * belong to another node.
   */
  void act(Runnable action) {
    // A segment for a node that is down can time out, which runs a handler of its live sender.
    boolean wasUp = up;
    int incarnation = incarnations;
    callbackDepth++;
    try {
      action.run();
    } catch (RuntimeException | Error thrown) {
      boolean died = wasUp && (!up || incarnations != incarnation);
      if (!died
          || thrown instanceof VirtualTimeLeakException
          || thrown instanceof VirtualMachineError) {
        throw thrown;
      }
    } finally {
      callbackDepth--;
      Thread.interrupted();
    }
  }

  /** Runs an event of this node that is due, or holds it back while the node cannot run it. */
  void happen(Event event) {
    if (paused) {
      held.add(event);
    } else if (threaded) {
      NodeThread thread = event.thread();
      (thread == null ? main : thread).happen(event);
    } else {
      act(event);
    }
  }

  /** Runs an event on one of this node's threads. */
  void run(NodeThread thread, Event event) {
    runningThread = thread;
    try {
      act(event);
    } finally {
      runningThread = null;
    }
  }

  /**
   * Begins an incarnation; its randomness is keyed by the instant, so that no earlier crash affects
   * it.
   */
  void boot() {
    incarnations++;
    incarnation = new Incarnation();
    up = true;
    power = true;
    SeededRandom incarnation =
        nodeRandom.fork("life").fork(simulation.now()).fork(boots.next(simulation.now()));
    clock.boot(incarnation.fork("clock").nextLong() >> 2);
    random = incarnation.fork("program");
    main = new NodeThread(simulation, this, null);
    executor = new SimulatedExecutor(simulation, this, main);
    executors.clear();
    if (fileSystem == null) {
      fileSystem = simulation.newDisk(name);
    }
    observeDisk();
    simulation.trace().add(TraceKind.NODE_STARTED, index, -1, incarnations, 0, null);
    executor.execute(this::start);
  }

  private void start() {
    try {
      program.start(this);
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException("node " + name + " did not start", e);
    }
  }

  /** Adds the listener that passes time at each disk operation, and crashes the node at some. */
  private void observeDisk() {
    if (fileSystem instanceof CrashFileSystem disk && disk != observed) {
      observed = disk;
      threaded = true;
      disk.onOperation(operation -> onDiskOperation(disk, operation));
    }
  }

  private void onDiskOperation(CrashFileSystem disk, FileOperation operation) {
    simulation.requireOwner();
    NodeThread thread = runningThread;
    if (thread == null || disk != fileSystem || !up) {
      return;
    }
    long end = simulation.now() + duration(operation, thread);
    crashes.countOperation(end, thread);
    crashes.strikeUntil(end, thread);
    if (up) {
      thread.advance(end);
    }
  }

  private long duration(FileOperation operation, NodeThread thread) {
    boolean force = operation.kind() == OperationKind.FORCE;
    if (force && thread.tryUseIncludedForce()) {
      return 0;
    }
    long nanos = simulation.diskTime().nanos(diskRandom.at(simulation.now()));
    return Durations.clamp(force ? nanos : nanos / PAGE_CACHE_SPEEDUP);
  }

  /**
   * Replaces the file system with what survives the crash. The random choices are seeded from the
   * current time, so that earlier crashes do not affect them.
   */
  private void applyCrashToDisk(CrashKind kind) {
    NodeDisk disk = simulation.disk();
    if (disk != null && fileSystem != null) {
      fileSystem =
          kind == CrashKind.DISK_LOSS
              ? disk.create(name)
              : disk.afterCrash(fileSystem, kind, nodeRandom.fork("crash").fork(simulation.now()));
    }
  }

  boolean hasPower() {
    return power;
  }

  @Nullable MessageHandler messageHandler() {
    return messageHandler;
  }

  @Nullable ConnectionAcceptor acceptor(int port) {
    return acceptors.get(port);
  }

  /** Returns the crashes that are planned for this node. */
  CrashPlan crashes() {
    return crashes;
  }

  /** Whether the operations of this node's disk are counted and take time. */
  boolean hasObservedDisk() {
    return fileSystem instanceof CrashFileSystem;
  }

  Link linkTo(SimulatedNode target) {
    while (links.size() <= target.index) {
      links.add(null);
    }
    Link link = links.get(target.index);
    if (link == null) {
      link = new Link(this, target, simulation.random("network"));
      links.set(target.index, link);
    }
    return link;
  }

  /** A message that leaves after the disk operations before it, unless the node crashes first. */
  private final class Departure extends Event {
    private final SimulatedNode target;
    private final byte[] message;
    private final Incarnation sender;

    Departure(SimulatedNode target, byte[] message, Incarnation sender) {
      this.target = target;
      this.message = message;
      this.sender = sender;
    }

    @Override
    public void run() {
      if (sender.end >= simulation.now()) {
        simulation.network().send(SimulatedNode.this, target, message);
      }
    }
  }

  /** A restart that waits for the end of the event in which the node has died. */
  private final class Restart extends Event {
    @Override
    public void run() {
      restart();
    }
  }
}
