package io.ashlar.kv;

import io.ashlar.kv.topology.Member;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.SeededRandom;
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
import org.jspecify.annotations.Nullable;

/**
 * A cluster of three to five nodes and a client for a minute, while links, processes, disks and
 * clocks fail and an operator changes the members.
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

  /**
   * The subject of a run.
   *
   * @param storage of all buckets; null to take it from the seed
   * @param hasWrongClock whether one clock is wrong by an hour for a while
   * @param hasSlowDisks whether a sync takes long, and crashes are frequent
   */
  record Setting(@Nullable BucketStorage storage, boolean hasWrongClock, boolean hasSlowDisks) {
    static final Setting DEFAULTS = new Setting(null, false, false);

    static Setting of(BucketStorage storage) {
      return new Setting(storage, false, false);
    }

    SimulationCheck check() {
      return SimulationCheck.of(simulation -> new SimulatedCluster(simulation, this).run())
          .withOptions(builder -> {
            builder.disk(node -> CrashFileSystem.create());
            if (hasSlowDisks) {
              builder.diskTime(Latency.exponential(Duration.ofMillis(10), Duration.ofMillis(40)));
            }
          });
    }
  }

  private final Simulation simulation;
  private final Setting setting;
  private final BucketStorage storage;
  private final SeededRandom random;
  private final SimulatedNodes nodes;
  private final List<String> started = new ArrayList<>();
  private final Set<String> stopped = new HashSet<>();
  private boolean isOperating = true;

  private SimulatedCluster(Simulation simulation, Setting setting) {
    this.simulation = simulation;
    this.setting = setting;
    this.random = simulation.random("operator");
    this.storage = setting.storage != null ? setting.storage : any(List.of(BucketStorage.values()));
    this.nodes = new SimulatedNodes(simulation, random.nextInt(4) == 0 ? 4 : 3, storage);
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void run() {
    try {
      nodes.form();
      started.addAll(nodes.founders);
      nodes.add(SimulatedNodes.CLIENT, nodes.founders);
      Workload workload = new Workload(simulation, nodes);
      workload.start();
      beginFaults();
      simulation.runFor(FAULTS);
      isOperating = false;
      simulation.faults().cease();
      simulation.network().heal();
      simulation.runFor(Duration.ofSeconds(2));
      workload.stop();
      simulation.runFor(Duration.ofSeconds(12));
      nodes.await("all replicas agree", nodes::haveConverged);
      nodes.await("all tombstones are purged", () -> nodes.tombstones() == 0);
      workload.check();
    } finally {
      nodes.release();
    }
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
                    : Duration.ofSeconds(setting.hasSlowDisks ? 6 : 25)));
    simulation
        .faults()
        .targets(nodes.founders)
        .budget(new FaultBudget(MAX_NODES, 0, 200, Duration.ofSeconds(1), Duration.ZERO))
        .unleash(new Swarm(swarm.conditions(), intervals), FAULTS);
    repeat(this::drawDelays, 6_000);
    simulation.executor().scheduleWithFixedDelay(this::stopLeavers, 1, 2, TimeUnit.SECONDS);
    repeat(this::destroyData, 12_000);
    repeat(this::changeMembers, 20_000);
    if (setting.hasWrongClock) {
      later(10_000, () -> simulation.node("n0").clock().jump(Duration.ofHours(1)));
      later(40_000, () -> simulation.node("n0").clock().jump(Duration.ofHours(-1)));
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

  /** Loses a disk, restores an old copy of one, or loses what was only in memory. */
  private void destroyData() {
    if (!nodes.areHealthy()) {
      return;
    }
    String name = any(nodes.members());
    int choice = random.nextInt(4);
    if (choice < 2 && nodes.hasBackup(name)) {
      simulation.reached("disk restored");
      nodes.restoreBackup(name);
    } else if (choice == 2) {
      simulation.reached("disk lost");
      simulation.node(name).crash(CrashKind.DISK_LOSS);
    } else {
      simulation.reached("power lost");
      simulation.node(name).crash(CrashKind.POWER_LOSS);
    }
    later(random.nextInt(2_000), () -> restart(name));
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
      nodes.request(asked, ClusterChange.leave(any(staying)));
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
    nodes.request(
        asked, replaces ? ClusterChange.replace(any(staying), member) : ClusterChange.join(member));
  }
}
