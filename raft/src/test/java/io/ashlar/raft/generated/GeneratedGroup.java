package io.ashlar.raft.generated;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.ashlar.network.Cluster;
import io.ashlar.network.peer.Peers;
import io.ashlar.network.simulation.SimulatedTransport;
import io.ashlar.raft.Internals;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.RaftNodeBuilder;
import io.ashlar.raft.core.CoreOptions;
import io.ashlar.raft.core.Output;
import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.core.Role;
import io.ashlar.raft.engine.EngineObserver;
import io.ashlar.raft.engine.Tuning;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.raft.storage.MemberStorage;
import io.ashlar.raft.wire.SessionCommand;
import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.FileOperation;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.files.VirusScanner;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.NodeProgram;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.ashlar.testkit.simulation.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Six simulated machines, some of which run the members of a group with a {@link Ledger}. */
final class GeneratedGroup {
  static final List<String> NAMES = List.of("a", "b", "c", "d", "e", "f");
  static final String[] ADDRESSES =
      NAMES.stream().map(GeneratedGroup::address).toArray(String[]::new);

  static final int COSTLY_BYTES = 200;

  private static final int ADMITTED_WINDOWS = 16;
  private static final int TICKS_PER_ELECTION = 15;

  final Simulation simulation;
  final GroupOptions options;
  final Ledger ledger;

  /** The voters, as the operator knows them. */
  final List<String> voters;

  /** How many entries may be in flight to one follower. */
  final int window;

  /** Whether leaders must stop admitting commands in time. A paused process cannot. */
  boolean checksWaitingTime;

  /** How long a state machine takes for one command. */
  long commandMillis;

  /** How many bytes of commands a disk writes in a millisecond, or 0 if it has no limit. */
  long diskBytesPerMilli;

  /** How much longer it takes for a command with at least {@link #COSTLY_BYTES}. */
  long extraMillis;

  /** Tokens must exceed this one, which belongs to a group before a recovery. */
  long tokenFloor;

  private final SeededRandom random;
  private final VirusScanner scanner;
  private final Tuning tuning;
  private final Map<String, Host> hosts = new TreeMap<>();
  private final TreeMap<Long, String> leaders = new TreeMap<>();
  private final List<MemberStorage> logs = new ArrayList<>();

  GeneratedGroup(
      Simulation simulation, GroupOptions options, Function<SeededRandom, Tuning> sizes) {
    this.simulation = simulation;
    this.options = options;
    random = simulation.random("group");
    ledger = new Ledger(options.machine());
    scanner = new VirusScanner(simulation.random("scanner"));
    simulation.always("each held file is awaited", () -> scanner.refused().isEmpty());
    voters = new ArrayList<>(NAMES.subList(0, options.founders()));
    tuning = sizes.apply(random);
    window = tuning.core().apply(CoreOptions.of(1)).maxInflightEntries();
    for (String name : NAMES) {
      hosts.put(name, new Host(name));
      host(name).isEnabled = voters.contains(name);
      simulation.addNode(name, host(name));
    }
  }

  /** Returns sizes at which a light load fills windows and rolls segments. */
  static Tuning smallSizes(SeededRandom random) {
    int window = 4 << random.nextInt(3);
    return new Tuning(
        core -> core.withMaxInflightEntries(window),
        1 << 14,
        random.nextInt(2_000),
        16_000,
        1 << 9,
        Long.MAX_VALUE);
  }

  /** Returns whether the engine is the caller. A closing member runs disk tasks inline. */
  private static boolean isInEventLoop() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames
                .filter(frame -> !frame.getMethodName().startsWith("lambda$")) // runs anywhere
                .map(StackWalker.StackFrame::getClassName)
                .takeWhile(name -> !name.equals(SlowThread.class.getName()))
                .anyMatch(name -> name.endsWith(".RaftEngine")));
  }

  static String address(String name) {
    return name + "=" + name + ":7100";
  }

  Host host(String name) {
    return hosts.get(name);
  }

  List<Process> running() {
    return hosts.values().stream().filter(Host::runs).map(host -> host.process).toList();
  }

  /** Returns the running member with the newest token. */
  Optional<Process> leader() {
    return running().stream()
        .filter(process -> process.token() > 0)
        .max(Comparator.comparingLong(Process::token));
  }

  long newestToken() {
    return leaders.lastKey();
  }

  /** Returns how long an entry may wait before its leader rejects further commands. */
  long maxWaitingMillis() {
    return Math.max(options.timeout().toMillis() / 2, options.electionTimeout().toMillis());
  }

  long now() {
    return simulation.elapsed().toMillis();
  }

  void await(String goal, long seconds, BooleanSupplier condition) {
    for (long end = now() + 1_000 * seconds; !condition.getAsBoolean(); run(20)) {
      if (now() > end) {
        List<RaftNode> nodes = running().stream().map(process -> process.raft).toList();
        throw new AssertionError("waited in vain for " + goal + " among " + nodes);
      }
    }
  }

  void run(long millis) {
    simulation.runFor(Duration.ofMillis(millis));
  }

  /** A dead process closes nothing, but this JVM must release its locks. */
  void release() {
    for (MemberStorage log : logs) {
      try {
        log.close();
      } catch (StorageException e) {
        // The disk of a dead process accepts nothing more.
      }
    }
  }

  /** A machine, with what outlives its processes. */
  final class Host implements NodeProgram {
    final String name;
    boolean isEnabled;
    boolean isFull;
    boolean mayBeCorrupt;
    int version = 1;
    @Nullable Process process;

    /** What a durable state machine has stored. */
    Ledger.State stored = Ledger.State.EMPTY;

    /** On Windows, the disk that the scanner watches. A crash replaces the disk. */
    private @Nullable CrashFileSystem scannedDisk;

    Host(String name) {
      this.name = name;
    }

    SimulatedNode node() {
      return simulation.node(name);
    }

    CrashFileSystem disk() {
      CrashFileSystem disk = (CrashFileSystem) node().fileSystem();
      if (disk.isWindows() && disk != scannedDisk) {
        scannedDisk = disk;
        disk.inject(FileFault.sharingViolation(), this::isHeld);
      }
      return disk;
    }

    private boolean isHeld(FileOperation operation) {
      if (process != null && process.isClosing && options.isInMemory()) {
        // The member deletes its temporary folder, and a simulation closes it in the event loop.
        boolean isDeletion = OperationKind.DELETE.test(operation);
        process.deletionsInClose += isDeletion ? 1 : 0;
        ledger.require(process.deletionsInClose <= 1, "%s retries %s in close()", name, operation);
        return isDeletion;
      }
      boolean isHeld = scanner.holds(operation);
      if (isHeld) {
        simulation.reached("a held file");
        ledger.require(!isInEventLoop(), "%s waits in its event loop for %s", name, operation);
      }
      return isHeld;
    }

    /** Ends the faults of the disk. Files are still held. */
    void free() {
      isFull = false;
      disk().clearFaults();
      scannedDisk = null;
      disk();
    }

    boolean runs() {
      return process != null && process.raft != null;
    }

    Cluster cluster() {
      return Cluster.of(name, ADDRESSES).withDirectory(disk().getPath("/"));
    }

    /** Returns the parent of the member's files. */
    Path directory() {
      boolean isNamed = options.connections() == GroupOptions.Connections.NAMED_GROUP;
      return disk().getPath(isNamed ? "/ledger" : "/");
    }

    void crash() {
      node().crash(random.nextBoolean() ? CrashKind.POWER_LOSS : CrashKind.PROCESS_KILL);
    }

    /** Stops the process and empties its directory. A durable state machine keeps its state. */
    void wipe() {
      crash();
      try {
        SnapshotStore.delete(directory().resolve("raft"));
        SnapshotStore.delete(directory().resolve("raft.corrupt"));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      disk().sync();
    }

    void fill() {
      isFull = true;
      disk().inject(FileFault.noSpace(), OperationKind.WRITE);
    }

    @Override
    public void start(SimulatedNode node) {
      if (isEnabled) {
        if (isFull) {
          fill();
        }
        process = new Process(this);
        process.start();
      }
    }

    @Override
    public void crashed(SimulatedNode node, CrashKind kind) {
      // A durable state machine need not fsync, so it may return to an earlier state.
      if (process != null && random.nextInt(3) > 0) {
        stored = process.machine.state;
      }
      process = null;
    }
  }

  /** One run of a member. */
  final class Process implements EngineObserver {
    final Host host;
    final Ledger.Machine machine;
    @Nullable RaftNode raft;
    boolean mayFail;
    private boolean isClosing;
    private int deletionsInClose;
    private final Map<String, SlowThread> threads = new HashMap<>();
    private @Nullable Peers peers;

    /** The index and the time of each entry that waits at this leader. */
    private final Queue<long[]> waiting = new ArrayDeque<>();

    /** The commands for which the state machine has taken its time. */
    private final Set<String> chargedCommands = new HashSet<>();

    Process(Host host) {
      this.host = host;
      machine = ledger.machine(host.version, host.stored);
    }

    boolean isAlive() {
      return host.process == this;
    }

    long token() {
      return raft.leadership().token().orElse(0);
    }

    SlowThread thread(String purpose) {
      return threads.computeIfAbsent(purpose, key -> new SlowThread(host.node(), purpose));
    }

    void speedUp() {
      threads.values().forEach(thread -> thread.delayMillis = 0);
    }

    private void start() {
      try {
        raft = builder().build();
      } catch (StorageException | UncheckedIOException e) {
        if (!host.isFull) {
          throw e;
        }
        simulation.reached("a start failed on a full disk");
        host.node().executor().schedule(this::start, 300, MILLISECONDS);
        return;
      }
      ledger.require(
          !isAlive()
              || host.mayBeCorrupt
              || !Files.exists(host.directory().resolve("raft.corrupt")),
          "a crash has corrupted the directory of %s",
          host.name);
      raft.leadership().onGained(this::gained);
      if (options.connections() == GroupOptions.Connections.NAMED_GROUP && !host.isFull) {
        // The unnamed group shares the port and the directory, and must not be in the way.
        RaftNodeBuilder neighbor = RaftNode.builder(peers).founders();
        Internals.instrument(neighbor, tuning, new Neighbor());
        simulated(neighbor).executors(host.node()::executor).build();
      }
    }

    private RaftNodeBuilder builder() {
      SimulatedNode node = host.node();
      RaftNodeBuilder builder;
      if (options.connections() == GroupOptions.Connections.OWN) {
        builder = RaftNode.builder(host.cluster()).transport(SimulatedTransport.of(node));
      } else {
        if (peers == null) {
          peers =
              Peers.builder(host.cluster())
                  .transport(SimulatedTransport.of(node))
                  .random(node.random())
                  .build();
        }
        builder = RaftNode.builder(peers);
      }
      if (options.connections() == GroupOptions.Connections.NAMED_GROUP) {
        builder.group("ledger");
      }
      if (options.isInMemory()) {
        builder.inMemory();
      }
      if (options.servesClients()) {
        builder.serveClients();
      }
      if (options.hasSmallLog()) {
        builder.maxLogBytes(8_000);
      }
      Internals.instrument(builder, tuning, this);
      return simulated(builder)
          .founders(voters.toArray(String[]::new))
          .stateMachine(machine.forMember())
          .timeout(options.timeout())
          .executors(this::thread);
    }

    private RaftNodeBuilder simulated(RaftNodeBuilder builder) {
      return builder
          .electionTimeout(options.electionTimeout())
          .ticker(host.node().clock().ticker())
          .random(host.node().random());
    }

    /** Closes the member. That waits for the disk thread, which must therefore run meanwhile. */
    void close() {
      thread("disk").runInCaller();
      isClosing = true;
      raft.close();
      isClosing = false;
    }

    private void gained(long token) {
      String other = leaders.put(token, host.name);
      ledger.require(other == null, "%s and %s have the token %d", other, host.name, token);
      ledger.require(token > tokenFloor, "the token %d follows %d", token, tokenFloor);
    }

    @Override
    public void opened(MemberStorage storage) {
      logs.add(storage);
    }

    @Override
    public void drained(RaftCore core, Output output) {
      if (commandMillis > 0) {
        thread("state").nextTaskMillis +=
            output.committed().stream().filter(this::isNewCommand).mapToLong(this::costOf).sum();
      }
      if (diskBytesPerMilli > 0 && output.persist() != null) {
        thread("disk").nextTaskMillis +=
            output.persist().entries().stream().mapToLong(Entry::bytes).sum() / diskBytesPerMilli;
      }
      if (core.role() != Role.LEADER || !output.roleChanges().isEmpty()) {
        waiting.clear();
      }
      if (core.role() == Role.LEADER && output.persist() != null) {
        for (Entry entry : output.persist().entries()) {
          if (entry.term() == core.term()
              && (entry.hasCommand() || entry.type() == Entry.Type.SESSION)) {
            checkAdmission(entry.index() - core.commitIndex());
          }
          waiting.add(new long[] {entry.index(), now()});
        }
      }
    }

    private long costOf(Entry entry) {
      return commandMillis + (entry.command().length >= COSTLY_BYTES ? extraMillis : 0);
    }

    /** Returns false for a repetition, and for a command that a durable state machine has. */
    private boolean isNewCommand(Entry entry) {
      if (entry.index() <= machine.state.index()) {
        return false;
      } else if (entry.type() == Entry.Type.SESSION) {
        SessionCommand command = SessionCommand.decode(entry.command());
        return !command.isVoid()
            && chargedCommands.add(command.session() + "/" + command.sequence());
      }
      return entry.hasCommand();
    }

    private void checkAdmission(long uncommitted) {
      ledger.require(
          uncommitted <= (long) ADMITTED_WINDOWS * window,
          "%s admits a command although %d are not committed",
          host.name,
          uncommitted);
      long waited = waiting.isEmpty() ? 0 : now() - waiting.element()[1];
      long tick = options.electionTimeout().toMillis() / TICKS_PER_ELECTION;
      ledger.require(
          !checksWaitingTime || waited <= maxWaitingMillis() + 4 * tick,
          "%s admits a command although another one has waited for %d ms",
          host.name,
          waited);
    }

    @Override
    public void applied(Entry entry, byte[] result) {
      while (!waiting.isEmpty() && waiting.element()[0] <= entry.index()) {
        waiting.remove();
      }
    }

    @Override
    public void failed(Throwable cause) {
      ledger.require(!isAlive() || mayFail, "%s has stopped: %s", host.name, cause);
    }
  }

  private final class Neighbor implements EngineObserver {
    @Override
    public void opened(MemberStorage storage) {
      logs.add(storage);
    }
  }

  /** A thread whose tasks can be late or take time, but keep their order. */
  static final class SlowThread implements Executor {
    long delayMillis;

    /** How long the next task occupies the thread. All its effects appear at the end. */
    long nextTaskMillis;

    private long busyUntilNanos;
    private final LongSupplier ticker;
    private final ScheduledExecutorService thread;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private boolean runsInCaller;

    SlowThread(SimulatedNode node, String purpose) {
      thread = node.executor(purpose);
      ticker = node.clock().ticker();
      busyUntilNanos = ticker.getAsLong();
    }

    @Override
    public void execute(Runnable task) {
      tasks.add(task);
      if (runsInCaller) {
        runInCaller();
      } else {
        long now = ticker.getAsLong();
        long busyNanos = Math.max(0, busyUntilNanos - now) + MILLISECONDS.toNanos(nextTaskMillis);
        busyUntilNanos = now + busyNanos;
        nextTaskMillis = 0;
        thread.schedule(this::runNext, busyNanos + MILLISECONDS.toNanos(delayMillis), NANOSECONDS);
      }
    }

    private void runNext() {
      if (!tasks.isEmpty()) {
        tasks.remove().run();
      }
    }

    void runInCaller() {
      runsInCaller = true;
      while (!tasks.isEmpty()) {
        runNext();
      }
    }
  }
}
