package io.ashlar.raft.simulation;

import io.ashlar.raft.RaftNode;
import io.ashlar.raft.StateMachine;
import io.ashlar.raft.TimedStateMachine;
import io.ashlar.raft.engine.HeapBudget;
import io.ashlar.raft.engine.Tuning;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.FaultKind;
import io.ashlar.testkit.simulation.LinkConditions;
import io.ashlar.testkit.simulation.Simulation;
import io.ashlar.testkit.simulation.SimulationCheck;
import io.ashlar.testkit.simulation.SimulationResult;
import io.ashlar.testkit.simulation.Swarm;
import io.ashlar.testkit.simulation.SweepResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * A test of a state machine in a cluster whose network, disks and processes fail.
 *
 * <pre>{@code
 * RaftSimulation.of(Accounts::new, random -> Accounts.transfer(random.nextInt(10), 5)).check(42);
 * }</pre>
 *
 * <p>A run takes a minute of virtual time and a fraction of a second of real time. Its seed decides
 * the size of the cluster, the commands and the faults: lost, late and duplicated messages, reset
 * and half-open connections, partitions, slow links, killed processes, power losses, failed fsyncs,
 * slow and failed reads. In most runs, the logs do not fit the heap. In each run, the membership
 * changes and a disk is lost. The members are {@link RaftNode}s, with the code of production from
 * the handshake down to the log. After every event, the run checks what Raft promises, and that the
 * state machines of all members return the same results. A state machine that depends on a clock or
 * on the order of a hash table fails, and so does one whose snapshots lack a part of the state. At
 * the end only a majority is repaired, and must make progress.
 *
 * <p>Each start of a member gets an empty state machine. A run therefore does not check what a
 * {@link io.ashlar.raft.DurableStateMachine} keeps after a crash, and it compares only the results
 * of such a state machine, not its files.
 *
 * <p>A failure is an {@link io.ashlar.testkit.simulation.SimulationFailedError}. It names the few
 * faults that are enough to repeat it.
 *
 * <p>Immutable.
 */
public final class RaftSimulation {
  private static final Set<FaultKind> FAULTS =
      Collections.unmodifiableSet(
          EnumSet.of(
              FaultKind.LOSS,
              FaultKind.DUPLICATION,
              FaultKind.REORDERING,
              FaultKind.CONNECTION_RESET,
              FaultKind.HALF_OPEN,
              FaultKind.PARTITION,
              FaultKind.ONE_WAY_PARTITION,
              FaultKind.SLOW_LINK,
              FaultKind.LINK_PAUSE,
              FaultKind.PROCESS_KILL,
              FaultKind.KILL_AT_OPERATION,
              FaultKind.POWER_LOSS,
              FaultKind.POWER_LOSS_AT_OPERATION,
              FaultKind.BLACKOUT,
              FaultKind.NODE_PAUSE));

  /** Time enough to replace half-open connections, and for several elections. */
  private static final Duration RECOVERY = Duration.ofSeconds(10);

  /** The shortest mean time between two crashes of one kind, and between two other faults. */
  private static final Duration CRASH_INTERVAL = Duration.ofSeconds(10);

  private static final Duration LINK_INTERVAL = Duration.ofSeconds(1);

  private static final Duration SLOW_WRITE = Duration.ofMillis(400);

  /** A leader admits at most so many replication windows of uncommitted commands. */
  private static final int ADMITTED_WINDOWS = 16;

  /** The entries that a leader appends for the replicated clock during one slow write. */
  private static final double CLOCK_STEPS_PER_SLOW_WRITE =
      SLOW_WRITE.toMillis() / (TimedStateMachine.MAX_STEP_MILLIS / 2.0);

  private static final long PAUSE_MILLIS = 200;

  private final Supplier<? extends StateMachine> machines;
  private final Clients clients;
  private final Duration time;
  private final Set<FaultKind> faults;

  /** The clients of a cluster. */
  @FunctionalInterface
  interface Clients {
    /** Starts the clients. */
    Workload start(Simulation simulation, SimulatedCluster cluster);
  }

  /** The clients of one run. */
  @FunctionalInterface
  interface Workload {
    /** Runs the simulation while faults occur. Clients that wait for their calls do that here. */
    default void runFor(Simulation simulation, Duration time) {
      simulation.runFor(time);
    }

    /** Is called at the end of the run, and throws if the clients saw what must not be. */
    void check();
  }

  private RaftSimulation(
      Supplier<? extends StateMachine> machines,
      Clients clients,
      Duration time,
      Set<FaultKind> faults) {
    this.machines = machines;
    this.clients = clients;
    this.time = time;
    this.faults = faults;
  }

  /**
   * {@return a simulation of one minute with all kinds of faults}
   *
   * @param machines creates an empty state machine, in a new directory if it has a store. Each
   *     start of a member calls it, and a sweep can do so from several threads. The simulation
   *     closes state machines that are {@link AutoCloseable}
   * @param commands draws a command of at least one byte
   */
  public static RaftSimulation of(
      Supplier<? extends StateMachine> machines,
      Function<? super RandomGenerator, byte[]> commands) {
    return withClients(
        machines,
        (simulation, cluster) -> {
          SeededRandom random = simulation.random("machine check");
          try (OpenMachines open = new OpenMachines(machines)) {
            new MachineCheck(open::create, () -> commands.apply(random)).run();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          return propose(simulation, cluster, commands);
        });
  }

  /** Returns a simulation of one minute with all kinds of faults and the given clients. */
  static RaftSimulation withClients(Supplier<? extends StateMachine> machines, Clients clients) {
    return new RaftSimulation(machines, clients, Duration.ofMinutes(1), FAULTS);
  }

  /**
   * {@return this simulation with another length}
   *
   * @param duration the virtual time with faults, above zero
   */
  public RaftSimulation withTime(Duration duration) {
    return new RaftSimulation(machines, clients, duration, faults);
  }

  /**
   * {@return this simulation with other faults}
   *
   * @param kinds what may go wrong; each seed draws some of them
   */
  public RaftSimulation withFaults(Set<FaultKind> kinds) {
    EnumSet<FaultKind> copy = EnumSet.noneOf(FaultKind.class);
    copy.addAll(kinds);
    return new RaftSimulation(machines, clients, time, Collections.unmodifiableSet(copy));
  }

  /**
   * Runs one seed.
   *
   * @param seed decides the run
   * @return the outcome, if the run passed
   * @throws io.ashlar.testkit.simulation.SimulationFailedError if a promise was broken
   */
  public SimulationResult check(long seed) {
    return runner().check(seed);
  }

  /**
   * Runs consecutive seeds.
   *
   * @param firstSeed the first seed
   * @param count how many seeds, at least 1
   * @return the sums over all runs, if they passed
   * @throws io.ashlar.testkit.simulation.SimulationFailedError if a promise was broken; reports the
   *     failing seed with the fewest faults
   */
  public SweepResult sweep(long firstSeed, int count) {
    return runner().sweep(firstSeed, count);
  }

  /** Returns the runner of this simulation. */
  SimulationCheck runner() {
    return SimulationCheck.of(this::run)
        .withOptions(options -> options.disk(node -> CrashFileSystem.create()));
  }

  private void run(Simulation simulation) {
    SeededRandom random = simulation.random("raft");
    SimulatedCluster cluster = new SimulatedCluster(simulation, plan(random));
    try {
      run(simulation, cluster, random);
    } finally {
      cluster.release();
    }
  }

  private void run(Simulation simulation, SimulatedCluster cluster, SeededRandom random) {
    simulation.runFor(Duration.ZERO); // The first start prepares the directories.
    Workload workload = clients.start(simulation, cluster);
    Operator operator = new Operator(simulation, cluster);
    operator.start();
    Maintenance maintenance = new Maintenance(simulation, cluster);
    if (!faults.isEmpty()) {
      maintenance.start();
      cluster.setReadFaults(drawReadFaults(simulation.random("reads")));
    }
    simulation.faults().targets(cluster.names()).aim("leader", cluster::leaderName);
    simulation.faults().unleash(swarm(simulation, cluster), time);
    workload.runFor(simulation, time);
    simulation.faults().cease();
    cluster.ambush().end();
    cluster.setConditions(LinkConditions.ofDefaults());
    cluster.setReadFaults(MemberProcess.ReadFaults.NONE);
    if (!simulation.runUntil(
        () -> cluster.audit().haveJoined() && maintenance.isDone(), Duration.ofMinutes(2))) {
      throw new AssertionError(
          "the group has not healed without faults: " + cluster.audit().membership());
    }
    requireProgress(simulation, cluster, random);
    if (!simulation.runUntil(operator::listenersAreCurrent, RECOVERY)) {
      throw new AssertionError("a listener has missed a change of the leadership");
    }
    workload.check();
  }

  private ClusterPlan plan(SeededRandom random) {
    int size = random.nextInt(3) == 0 ? 5 : 3;
    // Some logs begin where an index or a term in an int would overflow.
    long start = random.nextInt(4) == 0 ? (1L << 31) - 2 - random.nextInt(20) : 0;
    int window = 4 + random.nextInt(1 << random.nextInt(10));
    int batch = 1 + random.nextInt(1 << random.nextInt(14));
    int logBytes = (1 << 10) + random.nextInt(1 << (10 + random.nextInt(7)));
    long maxLogBytes = random.nextInt(4) == 0 ? Long.MAX_VALUE : logBytes;
    long heapBytes = 1L << random.nextInt(9, 20);
    Tuning tuning =
        new Tuning(
            options ->
                options
                    .withMaxBatchBytes(batch)
                    .withMaxInflightEntries(window)
                    .withMaxInflightBytes(1 << 14)
                    .withMaxUncommittedBytes(1 << 13),
            maxLogBytes == Long.MAX_VALUE ? 1 << 16 : Math.max(1 << 12, logBytes / 2),
            random.nextInt(logBytes << random.nextInt(4)),
            1L << random.nextInt(10, 20),
            1 << (5 + 2 * random.nextInt(6)),
            Long.MAX_VALUE,
            new HeapBudget(heapBytes));
    return new ClusterPlan(
        size,
        machines,
        Duration.ofMillis(random.nextInt(8) == 0 ? 150 : 450),
        start,
        maxLogBytes,
        tuning,
        !faults.isEmpty());
  }

  private static MemberProcess.ReadFaults drawReadFaults(SeededRandom random) {
    int maxDelayMillis = random.nextBoolean() ? 1 << random.nextInt(4, 12) : 0;
    int failureRarity = random.nextInt(3) == 0 ? 1 << random.nextInt(4, 9) : 0;
    return new MemberProcess.ReadFaults(maxDelayMillis, failureRarity);
  }

  /** Draws the faults. Members that crash all the time would do nothing but recover. */
  private Swarm swarm(Simulation simulation, SimulatedCluster cluster) {
    Swarm drawn = Swarm.draw(simulation.random("swarm"), faults);
    Map<FaultKind, Duration> intervals = new EnumMap<>(FaultKind.class);
    drawn
        .meanIntervals()
        .forEach((kind, interval) -> {
          boolean crashes = !kind.isOfLink() && kind != FaultKind.NODE_PAUSE;
          intervals.put(kind, interval.plus(crashes ? CRASH_INTERVAL : LINK_INTERVAL));
        });
    cluster.setConditions(drawn.conditions());
    return new Swarm(
        LinkConditions.ofDefaults().withLatency(drawn.conditions().latency()), intervals);
  }

  /** Proposes commands and reads, mostly to the newest leader, sometimes several immediately. */
  private static Workload propose(
      Simulation simulation,
      SimulatedCluster cluster,
      Function<? super RandomGenerator, byte[]> commands) {
    SeededRandom random = simulation.random("clients");
    Runnable step =
        () -> {
          int leader = cluster.audit().newestLeader();
          int target =
              leader == 0 || random.nextInt(4) == 0 ? 1 + random.nextInt(cluster.size()) : leader;
          if (random.nextInt(4) == 0) {
            cluster.read(target, state -> {});
          }
          int burst = random.nextInt(300) == 0 ? 400 : random.nextInt(1 << random.nextInt(5));
          for (int left = burst; left >= 0; left--) {
            cluster.propose(target, commands.apply(random), result -> {});
          }
        };
    simulation
        .executor()
        .scheduleAtFixedRate(step, PAUSE_MILLIS, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    return () -> {};
  }

  /**
   * Leaves a minority cut off, half deaf, dead or without a working disk, and demands that the
   * others go on.
   */
  private static void requireProgress(
      Simulation simulation, SimulatedCluster cluster, SeededRandom random) {
    List<String> majority = new ArrayList<>(cluster.voters());
    List<String> minority = new ArrayList<>();
    while (minority.size() < (cluster.voters().size() - 1) / 2) {
      minority.add(majority.remove(random.nextInt(majority.size())));
    }
    Outage failure = Choices.sample(random, Outage.class);
    boolean isCutOff = failure != Outage.HANGING_DISK && failure != Outage.POWER_LOSS;
    switch (failure) {
      case PARTITION -> simulation.network().partition(minority, majority);
      case CANNOT_RECEIVE -> simulation.network().partitionOneWay(majority, minority);
      case CANNOT_SEND -> simulation.network().partitionOneWay(minority, majority);
      case HANGING_DISK -> minority.forEach(cluster::hangDisk);
      case POWER_LOSS ->
          minority.forEach(name -> simulation.node(name).crash(CrashKind.POWER_LOSS));
    }
    Duration limit = RECOVERY;
    if (failure == Outage.POWER_LOSS && random.nextBoolean()) {
      limit = RECOVERY.plus(SLOW_WRITE.multipliedBy(writesAhead(cluster, majority)));
      majority.forEach(
          name -> cluster.member(cluster.numberOf(name)).setDiskDelay(SLOW_WRITE.toMillis()));
    }
    long before = cluster.acknowledged();
    boolean progress = simulation.runUntil(() -> cluster.acknowledged() >= before + 10, limit);
    long last = cluster.lastAcknowledged();
    if (!progress) {
      throw new AssertionError(
          majority + " can reach each other, but made no progress for " + limit);
    } else if (!simulation.runUntil(() -> haveApplied(cluster, majority, last), limit)) {
      throw new AssertionError(majority + " have not applied entry " + last + " in " + limit);
    }
    if (isCutOff
        && !simulation.runUntil(
            () -> minority.stream().noneMatch(cluster::claimsLeadership), RECOVERY)) {
      throw new AssertionError("a leader among " + minority + " has not stepped down");
    }
  }

  /** How a minority of the members fails. */
  private enum Outage {
    PARTITION,
    CANNOT_RECEIVE,
    CANNOT_SEND,
    HANGING_DISK,
    POWER_LOSS
  }

  /**
   * Returns how many writes may precede that of a new command. Each takes one replication window:
   * first the entries that the shortest log lacks, then the commands that were admitted meanwhile.
   * The steps of the clock are never rejected, so they take a part of every window.
   */
  private static long writesAhead(SimulatedCluster cluster, List<String> majority) {
    LongSummaryStatistics ends =
        majority.stream()
            .mapToLong(name -> cluster.audit().lastIndex(cluster.numberOf(name)))
            .summaryStatistics();
    long entries = ends.getMax() - ends.getMin() + (long) ADMITTED_WINDOWS * cluster.window();
    return (long) (entries / (cluster.window() - CLOCK_STEPS_PER_SLOW_WRITE));
  }

  private static boolean haveApplied(SimulatedCluster cluster, List<String> names, long index) {
    for (int number = 1; number <= cluster.size(); number++) {
      if (names.contains(cluster.names().get(number - 1))
          && cluster.audit().applied(number) < index) {
        return false;
      }
    }
    return true;
  }
}
