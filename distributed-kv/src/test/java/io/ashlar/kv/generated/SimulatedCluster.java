package io.ashlar.kv.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.ClusterChange;
import io.ashlar.kv.KvNodeBuilder;
import io.ashlar.kv.NodeState;
import io.ashlar.kv.placement.Host;
import io.ashlar.kv.topology.Member;
import io.ashlar.kv.topology.ReplicaSet;
import io.ashlar.kv.topology.Topology;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Weight;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.FaultBudget;
import io.ashlar.testkit.simulation.FaultKind;
import io.ashlar.testkit.simulation.Latency;
import io.ashlar.testkit.simulation.LinkConditions;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.ashlar.testkit.simulation.Simulation;
import io.ashlar.testkit.simulation.SimulationCheck;
import io.ashlar.testkit.simulation.Swarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of three to five nodes and a client for a minute, while links, processes, disks and
 * clocks fail and an operator changes the members. Each change comes with a {@link MoveFault} that
 * is aimed at one {@link MoveStep}, in addition to the faults at random times.
 *
 * <p>Failures that destroy nothing strike any nodes at any time. Those that destroy acknowledged
 * data strike one node, and the next only when all serve again: more is beyond the promise of a
 * majority.
 */
final class SimulatedCluster {
  private static final Duration FAULTS = Duration.ofSeconds(45);
  private static final int MAX_NODES = 5;
  private static final Set<FaultKind> HARMLESS =
      EnumSet.of(
          FaultKind.PARTITION,
          FaultKind.ONE_WAY_PARTITION,
          FaultKind.SLOW_LINK,
          FaultKind.LINK_PAUSE,
          FaultKind.CONNECTION_RESET,
          FaultKind.HALF_OPEN,
          FaultKind.NODE_PAUSE,
          FaultKind.CLOCK_DRIFT,
          FaultKind.CLOCK_JUMP);

  private enum Variant {
    NORMAL,
    SLOW_DISKS,
    FULL_DISKS,
    ADMINISTERED
  }

  /** Returns the check of one seed, which also determines the {@link SwarmConfiguration}. */
  static SimulationCheck check() {
    return check(Variant.NORMAL);
  }

  /** Returns a check with synced buckets on disks that are slow and often lose power. */
  static SimulationCheck checkOnSlowDisks() {
    return check(Variant.SLOW_DISKS);
  }

  /** Returns a check in which the disks of one node or of all nodes are full now and then. */
  static SimulationCheck checkOnFullDisks() {
    return check(Variant.FULL_DISKS);
  }

  /**
   * Returns a check with zones, an {@link Administrator}, disks that hang or fill up, and faults
   * that strike all nodes at once. It ends with {@link SingleFaults} and a disaster recovery.
   */
  static SimulationCheck checkWithAdministrator() {
    return check(Variant.ADMINISTERED);
  }

  private static SimulationCheck check(Variant variant) {
    return SimulationCheck.of(simulation -> new SimulatedCluster(simulation, variant).run())
        .withMaxTime(Duration.ofSeconds(5))
        .withOptions(builder -> {
          builder.disk(node -> CrashFileSystem.create());
          if (variant == Variant.SLOW_DISKS) {
            builder.diskTime(Latency.exponential(Duration.ofMillis(10), Duration.ofMillis(40)));
          }
        });
  }

  private final Simulation simulation;
  private final SwarmConfiguration configuration;
  private final boolean hasFullDisks;
  private final @Nullable Administrator administrator;

  /** The zone of each node, as one letter for each; empty if there are no zones. */
  private final String zones;

  private final BucketStorage storage;
  private final SeededRandom random;
  private final SimulatedNodes nodes;
  private final List<String> started = new ArrayList<>();
  private final Set<String> stopped = new HashSet<>();
  private boolean isOperating = true;

  /** The one process whose clock may be wrong. */
  private final String clockVictim;

  private boolean isClockWrong;

  private SimulatedCluster(Simulation simulation, Variant variant) {
    this.simulation = simulation;
    boolean isAdministered = variant == Variant.ADMINISTERED;
    SeededRandom extras = simulation.random("variant");
    this.hasFullDisks = variant == Variant.FULL_DISKS || (isAdministered && extras.nextInt(3) == 0);
    this.zones =
        isAdministered
            ? SwarmConfiguration.any(extras, List.of("", "abcab", "aabbc", "abacb"))
            : "";
    SwarmConfiguration drawn =
        SwarmConfiguration.draw(simulation.random("configuration"), variant == Variant.SLOW_DISKS);
    drawn = isAdministered ? drawn.small() : drawn;
    this.configuration = hasFullDisks ? drawn.onDisk() : drawn;
    this.random = simulation.random("operator");
    this.storage = configuration.storage();
    this.nodes = new SimulatedNodes(simulation, configuration.founders(), storage);
    this.clockVictim = any(List.of("n0", "n1", "n2", SimulatedNodes.CLIENT));
    this.administrator =
        isAdministered ? new Administrator(simulation, nodes, configuration) : null;
    nodes.partitions = configuration.partitions();
    if (variant == Variant.SLOW_DISKS) {
      SeededRandom forces = simulation.random("forces");
      nodes.forceNanos = () -> forces.nextLong(Duration.ofMillis(60).toNanos());
    }
    nodes.options =
        builder -> {
          if (builder instanceof KvNodeBuilder node) {
            node.repairBytesPerSecond(configuration.repairBytesPerSecond());
            nodes.founders.forEach(name -> node.host(new Host(name, zoneOf(name), 1)));
          }
        };
  }

  private String zoneOf(String name) {
    int number = Integer.parseInt(name.substring(1));
    return zones.isEmpty() ? "" : zones.substring(number, number + 1);
  }

  private <T> T any(List<T> choices) {
    return SwarmConfiguration.any(random, choices);
  }

  private void run() {
    try {
      nodes.form();
      started.addAll(nodes.founders);
      nodes.add(SimulatedNodes.CLIENT, nodes.founders);
      ColdKeys coldKeys = writeColdKeys();
      Workload workload = new Workload(simulation, nodes);
      SingleFaults singleFaults = new SingleFaults(simulation, nodes);
      // A replica that has no room for what it lacks raises the alarm of divergence meanwhile.
      if (hasFullDisks) {
        workload.expectFullDisks();
        repeat(this::fillOrFreeDisks, 6_000);
      } else {
        simulation.always(
            "no replicas diverge", () -> singleFaults.areDisksFull() || hasNoDivergence());
      }
      workload.start();
      beginFaults();
      Duration end = simulation.elapsed().plus(FAULTS);
      simulation.runFor(Duration.ofMillis(random.nextInt(10_000)));
      while (simulation.elapsed().compareTo(end) < 0) {
        if (administrator == null) {
          moveWithFault();
        } else {
          administer();
        }
      }
      isOperating = false;
      nodes.resumeDisks();
      nodes.freeSpace.clear();
      simulation.faults().cease();
      simulation.network().heal();
      simulation.runFor(Duration.ofSeconds(2));
      workload.stop();
      simulation.runFor(Duration.ofSeconds(12));
      nodes.await("all replicas agree", nodes::haveConverged);
      nodes.await("all tombstones are purged", () -> nodes.tombstones() == 0);
      workload.check();
      coldKeys.check();
      if (administrator != null) {
        administrator.check();
        singleFaults.run(storage);
        recoverMetadata();
        coldKeys.check();
      }
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + "\nwith " + configuration, e);
    } finally {
      nodes.release();
    }
  }

  private boolean hasNoDivergence() {
    return nodes.servers().values().stream().allMatch(server -> server.divergedShards() == 0);
  }

  /** Takes turns: all disks are full, then one of them, and then none. */
  private void fillOrFreeDisks() {
    // The larger amount still has room for repairs, and the smaller one does not.
    long freeBytes = any(List.of(13L << 20, 5L << 20));
    List<String> full =
        switch (nodes.freeSpace.size()) {
          case 0 -> started;
          case 1 -> List.of();
          default -> List.of(any(started));
        };
    nodes.freeSpace.clear();
    full.forEach(name -> nodes.freeSpace.put(name, directory -> freeBytes));
    if (!full.isEmpty()) {
      simulation.reached(full.size() == 1 ? "one disk full" : "all disks full");
    }
  }

  private ColdKeys writeColdKeys() {
    simulation.runFor(Duration.ofMillis(500));
    ColdKeys coldKeys = new ColdKeys(simulation, nodes, configuration);
    coldKeys.write();
    if (configuration.faults().contains(MoveFault.ROLLBACK)) {
      // A restart makes a backup, which then holds the keys that are deleted next.
      crash(any(nodes.founders), CrashKind.PROCESS_KILL);
      nodes.awaitHealthy();
    }
    coldKeys.deleteSomeAndWatch();
    return coldKeys;
  }

  private void beginFaults() {
    Set<FaultKind> kinds = EnumSet.copyOf(HARMLESS);
    if (storage != BucketStorage.MEMORY) {
      kinds.add(FaultKind.PROCESS_KILL);
    }
    if (storage == BucketStorage.SYNC) {
      kinds.addAll(
          List.of(FaultKind.POWER_LOSS, FaultKind.POWER_LOSS_AT_OPERATION, FaultKind.BLACKOUT));
    }
    Swarm swarm = Swarm.draw(simulation.random("swarm"), kinds);
    Map<FaultKind, Duration> intervals = new EnumMap<>(FaultKind.class);
    swarm
        .meanIntervals()
        .forEach((kind, interval) ->
            intervals.put(
                kind,
                HARMLESS.contains(kind)
                    ? interval.multipliedBy(3)
                    : Duration.ofSeconds(configuration.hasSlowDisks() ? 6 : 25)));
    simulation
        .faults()
        .targets(nodes.founders)
        .budget(new FaultBudget(MAX_NODES, 0, 200, Duration.ofSeconds(1), Duration.ZERO))
        .unleash(new Swarm(swarm.conditions(), intervals), FAULTS);
    if (administrator == null || random.nextInt(4) == 0) {
      repeat(this::drawDelays, 6_000);
    }
    simulation.executor().scheduleWithFixedDelay(this::stopLeavers, 1, 2, TimeUnit.SECONDS);
    repeat(
        () -> inject(any(List.of(MoveFault.WIPE, MoveFault.ROLLBACK, MoveFault.POWER_LOSS))),
        20_000);
    if (administrator != null) {
      repeat(() -> inject(any(configuration.faults())), 20_000);
      repeat(this::hangOrSuspend, 20_000);
    }
  }

  private enum Stall {
    ONE_DISK,
    ALL_DISKS,
    ALL_NODES
  }

  private void hangOrSuspend() {
    switch (Choices.sample(random, Stall.class)) {
      case ONE_DISK -> {
        simulation.reached("one disk hung");
        nodes.hangDisk(any(started));
      }
      case ALL_DISKS -> {
        simulation.reached("all disks hung");
        started.forEach(nodes::hangDisk);
      }
      case ALL_NODES -> {
        simulation.reached("all nodes suspended");
        started.forEach(name -> suspend(simulation.node(name)));
      }
    }
    later(random.nextInt(4_000), nodes::resumeDisks);
  }

  private enum Administration {
    CHANGE_MEMBERS_AND_WAIT,
    CHANGE_MEMBERS,
    CANCEL_A_MOVE,
    @Weight(13)
    OTHER_CALL
  }

  /** Makes one blocking call, or changes the members. */
  private void administer() {
    switch (Choices.sample(random, Administration.class)) {
      case CHANGE_MEMBERS_AND_WAIT -> changeMembers(this::changeAndWait);
      case CHANGE_MEMBERS -> changeMembers();
      case CANCEL_A_MOVE -> {
        changeMembers();
        simulation.runUntil(() -> nodes.topology().isMoving(), Duration.ofSeconds(2));
        cancelMove();
      }
      case OTHER_CALL -> administrator.step();
    }
    requireSeparateZones();
    simulation.runFor(Duration.ofMillis(random.nextInt(200)));
  }

  private void changeAndWait(String asked, ClusterChange change) {
    if (administrator.attempt(asked, store -> store.change(change))) {
      simulation.reached("CHANGE");
    }
  }

  /** Requests the opposite of one part of the current move. */
  private void cancelMove() {
    List<Member> members = nodes.topology().members();
    long staying = members.stream().filter(member -> !member.isLeaving()).count();
    for (Member member : members) {
      boolean canCancelJoin = member.role() == Member.Role.JOINING && staying > 3;
      if (member.isLeaving() || canCancelJoin) {
        ClusterChange opposite =
            canCancelJoin
                ? ClusterChange.leave(member.name())
                : ClusterChange.join(SimulatedNodes.member(member.name()))
                    .withPlacement(zoneOf(member.name()), 1);
        if (administrator.attempt(any(nodes.members()), store -> store.change(opposite))) {
          simulation.reached(canCancelJoin ? "a join was cancelled" : "a leave was cancelled");
        }
        return;
      }
    }
  }

  /** Checks that the replicas of each partition are in as many zones as there are. */
  private void requireSeparateZones() {
    Topology topology = nodes.topology();
    long zoneCount =
        topology.members().stream()
            .filter(member -> !member.isLeaving())
            .map(member -> member.host().zone())
            .distinct()
            .count();
    if (zoneCount > 1) {
      simulation.reached(zoneCount + " zones");
    }
    for (List<ReplicaSet> table : topology.tables().values()) {
      for (ReplicaSet replicas : table) {
        assertThat(replicas.target().stream().map(id -> zoneOf(topology.nameOf(id))).distinct())
            .as("the zones of a partition")
            .hasSize((int) zoneCount);
      }
    }
  }

  /**
   * Empties the directories of two of three nodes, which leaves the metadata without a majority.
   */
  private void recoverMetadata() {
    List<String> members = nodes.members();
    if (members.size() == 3 && storage != BucketStorage.MEMORY) {
      nodes.await("the replicas agree before the disaster", nodes::haveConverged);
      // The recovery would wait for former members that are still configured.
      nodes.configureAll(members);
      nodes.options = builder -> {};
      crash(members.get(0), CrashKind.PROCESS_KILL);
      members.subList(1, 3).forEach(name -> crash(name, CrashKind.DISK_LOSS));
      simulation.runFor(Duration.ofSeconds(10));
      nodes.callBlocking(
          members.get(0),
          store -> {
            store.recoverMetadata();
            return true;
          });
      nodes.await("the replicas agree after the recovery", nodes::haveConverged);
      simulation.reached("RECOVER_METADATA");
    }
  }

  private void later(int millis, Runnable task) {
    simulation.executor().schedule(task, millis, TimeUnit.MILLISECONDS);
  }

  private void repeat(Runnable task, int maxPauseMillis) {
    later(
        random.nextInt(maxPauseMillis),
        () -> {
          if (isOperating) {
            task.run();
            repeat(task, maxPauseMillis);
          }
        });
  }

  /**
   * Gives each direction of each link its own delay, so that one replica hears much later than
   * another.
   */
  private void drawDelays() {
    for (SimulatedNode from : simulation.nodes()) {
      for (SimulatedNode to : simulation.nodes()) {
        if (from != to) {
          Duration delay = Duration.ofMillis(any(List.of(1, 1, 1, 2, 5, 30, 120, 250)));
          simulation
              .network()
              .conditions(
                  from.name(),
                  to.name(),
                  LinkConditions.ofDefaults().withLatency(Latency.constant(delay)));
        }
      }
    }
  }

  /** Starts a membership change, and injects a fault when the move reaches a random step. */
  private void moveWithFault() {
    // Losing a disk while others copy from it is the most dangerous pair, so it gets extra weight.
    boolean wipesSource = configuration.faults().contains(MoveFault.WIPE) && random.nextBoolean();
    MoveStep target = wipesSource ? MoveStep.COPY : any(List.of(MoveStep.values()));
    MoveFault fault = wipesSource ? MoveFault.WIPE : any(configuration.faults());
    changeMembers();
    if (simulation.runUntil(() -> MoveStep.of(nodes) == target, Duration.ofSeconds(8))) {
      if (target == MoveStep.COPY) {
        // A joining node serves, and so tolerates the next loss, a moment after it begins to copy.
        simulation.runUntil(nodes::areHealthy, Duration.ofSeconds(1));
        simulation.runFor(Duration.ofMillis(random.nextInt(any(List.of(20, 500, 1_500)))));
      }
      inject(fault);
    }
    for (int left = random.nextInt(20);
        left > 0 && (nodes.topology().isMoving() || !nodes.areHealthy());
        left--) {
      simulation.runFor(Duration.ofMillis(500));
    }
    simulation.runFor(Duration.ofMillis(random.nextInt(3_000)));
  }

  /** Injects a fault if the cluster promises to tolerate it now, and counts it for the matrix. */
  private void inject(MoveFault fault) {
    List<String> running =
        nodes.members().stream().filter(name -> nodes.incarnation(name) != null).toList();
    List<String> candidates =
        running.stream()
            .filter(name -> fault != MoveFault.ROLLBACK || nodes.hasBackup(name))
            .toList();
    if (candidates.isEmpty() || (destroysData(fault) && !nodes.areHealthy())) {
      return;
    }
    MoveStep step = MoveStep.of(nodes);
    simulation.reached(step == null ? fault.name() : fault.during(step));
    String victim = any(candidates);
    switch (fault) {
      case KILL -> crash(victim, CrashKind.PROCESS_KILL);
      case KILL_ALL -> running.forEach(name -> crash(name, CrashKind.PROCESS_KILL));
      case POWER_LOSS -> crash(victim, CrashKind.POWER_LOSS);
      case WIPE -> crash(victim, CrashKind.DISK_LOSS);
      case ROLLBACK -> {
        nodes.restoreBackup(victim);
        restartLater(victim);
      }
      case SUSPEND -> suspend(simulation.node(victim));
      case PARTITION -> {
        List<String> others = started.stream().filter(name -> !name.equals(victim)).toList();
        later(random.nextInt(6_000), simulation.network().partition(List.of(victim), others)::end);
      }
      case WRONG_CLOCK -> {
        Duration offset = configuration.wrongClockOffset();
        simulation.node(clockVictim).clock().jump(isClockWrong ? offset.negated() : offset);
        isClockWrong = !isClockWrong;
      }
      case REDIRECT -> changeMembers();
    }
  }

  private boolean destroysData(MoveFault fault) {
    return switch (fault) {
      case WIPE, ROLLBACK -> true;
      case POWER_LOSS -> storage != BucketStorage.SYNC;
      case KILL -> storage == BucketStorage.MEMORY;
      default -> false;
    };
  }

  private void crash(String name, CrashKind kind) {
    simulation.node(name).crash(kind);
    restartLater(name);
  }

  private void restartLater(String name) {
    later(random.nextInt(any(List.of(100, 2_000))), () -> restart(name));
  }

  private void suspend(SimulatedNode node) {
    node.pause();
    later(
        random.nextInt(6_000),
        () -> {
          if (node.isPaused()) {
            node.resume();
          }
        });
  }

  /** Stops the nodes that have left, and starts those that were joined again. */
  private void stopLeavers() {
    List<String> members = nodes.members();
    for (String name : started) {
      if (members.contains(name) && stopped.remove(name)) {
        restart(name);
      } else if (!members.contains(name) && nodes.state(name) == NodeState.NOT_A_MEMBER) {
        stopped.add(name);
        simulation.node(name).crash(CrashKind.PROCESS_KILL);
      }
    }
  }

  private void restart(String name) {
    if (!simulation.node(name).isUp()) {
      simulation.node(name).restart();
    }
  }

  /** Adds, removes or replaces a node, also while an earlier move is in progress. */
  private void changeMembers() {
    changeMembers(nodes::request);
  }

  private void changeMembers(BiConsumer<String, ClusterChange> request) {
    List<String> members = nodes.members();
    String asked = members.isEmpty() ? "" : any(members);
    if (nodes.incarnation(asked) == null) {
      return;
    }
    List<String> staying =
        nodes.topology().members().stream()
            .filter(member -> !member.isLeaving())
            .map(Member::name)
            .toList();
    if (staying.size() > 3 && random.nextInt(3) > 0) {
      simulation.reached("leave");
      request.accept(asked, ClusterChange.leave(any(staying)));
      return;
    }
    // A node that has left returns with its old directory.
    List<String> outside = started.stream().filter(name -> !members.contains(name)).toList();
    if (outside.isEmpty() && started.size() == MAX_NODES) {
      return;
    }
    String joiner = outside.isEmpty() ? "n" + started.size() : any(outside);
    if (outside.isEmpty()) {
      started.add(joiner);
      nodes.add(joiner, started.stream().toList());
    }
    nodes.configureAll(started);
    boolean replaces = random.nextInt(3) == 0;
    simulation.reached(replaces ? "replace" : "join");
    String member = SimulatedNodes.member(joiner);
    ClusterChange change =
        replaces ? ClusterChange.replace(any(staying), member) : ClusterChange.join(member);
    request.accept(asked, change.withPlacement(zoneOf(joiner), 1));
  }
}
