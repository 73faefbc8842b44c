package io.ashlar.testkit.simulation;

import io.ashlar.testkit.random.SeededRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The effects of planned faults on the nodes, the network and the clocks, within the budget. */
final class FaultEffects {
  private final Simulation simulation;
  private final FaultInjector injector;

  /** The drifts of each node's clock, by its name, in the order they struck. */
  private final Map<String, List<PlannedFault>> drifts = new LinkedHashMap<>();

  FaultEffects(Simulation simulation, FaultInjector injector) {
    this.simulation = simulation;
    this.injector = injector;
  }

  /**
   * The result of a planned fault.
   *
   * @param kind whether it happened, as the trace shows it
   * @param end ends the fault, for example by restarting the node
   */
  record Effect(TraceKind kind, Runnable end) {
    static final Effect WITHOUT_END = until(() -> {});
    static final Effect BEYOND_BUDGET = new Effect(TraceKind.FAULT_REJECTED, () -> {});
    static final Effect POINTLESS = new Effect(TraceKind.FAULT_POINTLESS, () -> {});

    static Effect until(Runnable end) {
      return new Effect(TraceKind.FAULT, end);
    }

    static Effect ifAny(int affectedConnections) {
      return affectedConnections > 0 ? WITHOUT_END : POINTLESS;
    }

    boolean happened() {
      return kind == TraceKind.FAULT;
    }
  }

  /** Applies a planned fault if it has a valid target and is within the budget. */
  Effect apply(PlannedFault fault) {
    List<String> names = injector.resolve(fault.nodes());
    if (names.isEmpty()) {
      return Effect.POINTLESS;
    }
    SimulatedNetwork network = simulation.network();
    SimulatedNode node = simulation.node(names.get(0));
    String first = node.name();
    String second = names.getLast();
    return switch (fault.kind()) {
      case PARTITION -> Effect.until(network.partition(names, others(names))::end);
      case ONE_WAY_PARTITION ->
          Effect.until(network.partitionOneWay(List.of(first), List.of(second))::end);
      case SLOW_LINK -> Effect.until(network.slow(first, second, fault.amount())::end);
      case LINK_PAUSE -> Effect.until(network.pause(first, second)::end);
      case CONNECTION_RESET -> Effect.ifAny(network.resetConnections(first, second));
      case HALF_OPEN -> Effect.ifAny(network.halfOpenConnections(first, second));
      case PROCESS_KILL, KILL_AT_OPERATION -> crash(node, CrashKind.PROCESS_KILL);
      case POWER_LOSS, POWER_LOSS_AT_OPERATION -> crash(node, CrashKind.POWER_LOSS);
      case DISK_LOSS -> loseDisk(node);
      case CORRUPTION -> corrupt(node);
      case NODE_PAUSE -> pause(node);
      case CLOCK_SUSPEND -> suspend(node, fault.lasting());
      case CLOCK_DRIFT -> drift(node, fault);
      case CLOCK_JUMP -> jump(node, Duration.ofNanos(fault.amount()));
      case BLACKOUT, LOSS, DUPLICATION, REORDERING -> throw new AssertionError(fault);
    };
  }

  private List<String> others(List<String> side) {
    List<String> others = new ArrayList<>(injector.linkNames());
    others.removeAll(side);
    return others;
  }

  private Effect crash(SimulatedNode node, CrashKind kind) {
    if (!node.isUp()) {
      return Effect.POINTLESS;
    }
    Collection<String> names = injector.targetNames();
    long down = names.stream().filter(name -> !simulation.node(name).isUp()).count();
    if (names.contains(node.name()) && down >= injector.effectiveBudget().maxNodesDown()) {
      return Effect.BEYOND_BUDGET;
    }
    node.crash(kind);
    return Effect.until(inSameIncarnation(node, node::restart));
  }

  /** Cuts a node's power regardless of the budget, and returns the action that restarts it. */
  static Runnable blackOut(SimulatedNode node) {
    node.crash(CrashKind.POWER_LOSS);
    return inSameIncarnation(node, node::restart);
  }

  /** Wraps the action that ends a fault so that it does nothing in a later incarnation. */
  private static Runnable inSameIncarnation(SimulatedNode node, Runnable end) {
    int incarnation = node.incarnations();
    return () -> {
      if (node.incarnations() == incarnation) {
        end.run();
      }
    };
  }

  private Effect loseDisk(SimulatedNode node) {
    RecordLedger ledger = injector.ledger();
    if (!ledger.canLose(node, injector.effectiveBudget().minIntactReplicas())) {
      return Effect.BEYOND_BUDGET;
    }
    Effect effect = crash(node, CrashKind.DISK_LOSS);
    if (effect.happened()) {
      ledger.lose(node);
    }
    return effect;
  }

  private Effect corrupt(SimulatedNode node) {
    RecordLedger ledger = injector.ledger();
    if (!ledger.canLose(node, injector.effectiveBudget().minIntactReplicas())) {
      return Effect.BEYOND_BUDGET;
    }
    NodeDisk disk = simulation.disk();
    SeededRandom random = simulation.random("corruption").fork(simulation.now());
    if (disk == null || !disk.corrupt(node.fileSystem(), random)) {
      return Effect.POINTLESS;
    }
    ledger.lose(node);
    return Effect.WITHOUT_END;
  }

  private static Effect pause(SimulatedNode node) {
    if (!node.isUp() || node.isPaused()) {
      return Effect.POINTLESS;
    }
    node.pause();
    return Effect.until(inSameIncarnation(node, node::resume));
  }

  private Effect suspend(SimulatedNode node, Duration duration) {
    if (duration.isZero()
        || duration.compareTo(injector.effectiveBudget().maxClockSuspension()) > 0) {
      return Effect.BEYOND_BUDGET;
    }
    Effect effect = pause(node);
    if (!effect.happened()) {
      return effect;
    }
    node.clock().suspend();
    return Effect.until(
        inSameIncarnation(
            node,
            () -> {
              node.clock().resume();
              node.resume();
            }));
  }

  private Effect drift(SimulatedNode node, PlannedFault fault) {
    if (Math.abs(fault.amount()) > injector.effectiveBudget().maxDriftPpm()) {
      return Effect.BEYOND_BUDGET;
    }
    List<PlannedFault> nodeDrifts = drifts.computeIfAbsent(node.name(), name -> new ArrayList<>());
    Runnable applyNewestDrift =
        () -> node.clock().setDrift(nodeDrifts.isEmpty() ? 0 : nodeDrifts.getLast().amount());
    nodeDrifts.add(fault);
    applyNewestDrift.run();
    return Effect.until(() -> {
      nodeDrifts.remove(fault);
      applyNewestDrift.run();
    });
  }

  private Effect jump(SimulatedNode node, Duration distance) {
    Duration error = node.clock().jumped().plus(distance).abs();
    if (error.compareTo(injector.effectiveBudget().maxClockJump()) > 0) {
      return Effect.BEYOND_BUDGET;
    }
    node.clock().jump(distance);
    return Effect.WITHOUT_END;
  }
}
