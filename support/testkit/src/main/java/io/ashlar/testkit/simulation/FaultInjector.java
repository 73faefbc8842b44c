package io.ashlar.testkit.simulation;

import static io.ashlar.testkit.simulation.Trace.NO_NODE;

import io.ashlar.testkit.random.SeededRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Injects faults into a simulation, within a budget, and keeps the list of those that happened.
 *
 * <p>This list is used to shrink a failing run. Each fault keeps its identity across runs with the
 * same seed, so a run can be repeated with only some of them ({@link SimulationCheck}). Faults that
 * a test applies by hand ({@link SimulatedNode#crash}, {@link SimulatedNetwork#partition}) belong
 * to its script: they are not limited by the budget and are never removed by shrinking.
 *
 * <p>A crash that is planned for a time within a disk operation of the node strikes in the middle
 * of that operation ({@link Simulation.Builder#diskTime}).
 */
public final class FaultInjector {
  private final Simulation simulation;

  /**
   * The only faults that may happen when a run is replayed with a part of its faults, as in
   * shrinking. Null in an ordinary run, which excludes no fault.
   */
  private final @Nullable Set<Fault> replayedFaults;

  private final RecordLedger ledger;
  private final FaultEffects effects;
  private final List<Fault> applied = new ArrayList<>();
  private final Map<FaultKind, Integer> counts = new EnumMap<>(FaultKind.class);
  private final Map<FaultKind, Integer> rejections = new EnumMap<>(FaultKind.class);

  /** The faults that a test has planned explicitly and that have not happened yet. */
  private final Set<FaultStartEvent> outstanding = new LinkedHashSet<>();

  /** The faults that are due but are still waiting for their disk operation. */
  private final Set<FaultStartEvent> awaitingOperation = new LinkedHashSet<>();

  /** The ongoing faults, in the order in which they began. */
  private final Set<FaultEndEvent> lasting = new LinkedHashSet<>();

  private @Nullable FaultBudget budget;
  private @Nullable List<String> targets;
  private @Nullable List<String> links;
  private final Map<String, Supplier<@Nullable String>> roles = new LinkedHashMap<>();

  /** The crashes that target a role. Each one hits the node that holds the role when it is due. */
  private final CrashPlan.Times crashesOfRoles = new CrashPlan.Times();

  FaultInjector(Simulation simulation, @Nullable Set<Fault> replayedFaults) {
    this.simulation = simulation;
    this.replayedFaults = replayedFaults;
    this.ledger = new RecordLedger(simulation);
    this.effects = new FaultEffects(simulation, this);
  }

  /**
   * Sets the budget. The default is {@link FaultBudget#ofQuorum} for the number of targets, except
   * that one node may always be down: a single server must survive a crash, too.
   *
   * @param budget the budget for faults that are sampled or injected from now on
   * @return this injector
   */
  public FaultInjector budget(FaultBudget budget) {
    simulation.requireOwner();
    this.budget = budget;
    return this;
  }

  /**
   * Restricts random node faults to the given nodes. For example, name only the servers so that the
   * test's clients never crash. Only these count when the budget limits how many nodes are down.
   * Without this, all nodes are targets.
   *
   * <p>The links of other nodes still fail, as a client's network does. {@link #links} restricts
   * these.
   *
   * @param names the names of nodes; their order does not matter
   * @return this injector
   */
  public FaultInjector targets(Collection<String> names) {
    targets = simulation.inOrder(names).stream().map(SimulatedNode::name).toList();
    return this;
  }

  /**
   * Restricts random link faults to the links between the given nodes. Without this, any link with
   * a target at one end may fail, and a partition may separate any nodes.
   *
   * @param names the names of nodes; their order does not matter
   * @return this injector
   */
  public FaultInjector links(Collection<String> names) {
    links = simulation.inOrder(names).stream().map(SimulatedNode::name).toList();
    return this;
  }

  /**
   * Defines a role, such as the leader, that faults should target more often. About half of the
   * random node and link faults are directed at a role, because uniformly chosen faults would
   * rarely hit three leaders in a row. You can also use a role in place of a node name in {@link
   * #plan}.
   *
   * @param role a name that no node has
   * @param holder returns the name of the node that has the role now, null if there is none
   * @return this injector
   */
  public FaultInjector aim(String role, Supplier<@Nullable String> holder) {
    simulation.requireOwner();
    roles.put(role, holder);
    return this;
  }

  /** {@return the ledger of acknowledged records, which limits the loss of disks} */
  public RecordLedger ledger() {
    return ledger;
  }

  /**
   * Starts injecting random faults. This method applies the swarm's network conditions, and
   * schedules its other faults at random times within the horizon. Each fault lasts about a quarter
   * of the mean interval for its kind. Clock suspensions are also limited by the budget.
   *
   * <p>The horizon limits only when planned faults begin: some last longer, and messages continue
   * to be lost, duplicated and held back. {@link #cease} ends all of it.
   *
   * @param swarm the kinds of faults and their rates
   * @param horizon the period of virtual time, starting now, in which planned faults can begin
   * @throws IllegalStateException if there is no node yet that a planned fault could strike
   */
  public void unleash(Swarm swarm, Duration horizon) {
    simulation.requireOwner();
    if (!swarm.meanIntervals().isEmpty() && targetNames().isEmpty()) {
      throw new IllegalStateException("no node can be struck: add the nodes first");
    }
    simulation.network().conditions(swarm.conditions());
    long end = simulation.now() + Durations.nanos("horizon", horizon);
    FaultSampler sampler =
        new FaultSampler(
            effectiveBudget(), targetNames(), linkNames(), List.copyOf(roles.keySet()));
    swarm
        .meanIntervals()
        .forEach((kind, interval) -> {
          // The seed includes the current time, so that a second call samples different faults.
          SeededRandom random =
              simulation.random("faults").fork(kind.name()).fork(simulation.now());
          long mean = interval.toNanos();
          long time = simulation.now() + (long) (mean * random.nextExponential());
          while (time < end) {
            PlannedFault fault = sampler.draw(kind, time, mean, random);
            if (fault != null) {
              propose(fault);
            } else {
              rejections.merge(kind, 1, Integer::sum);
            }
            time += 1 + (long) (mean * random.nextExponential());
          }
        });
  }

  /**
   * Schedules one fault. When it is due, it is checked against the budget and added to {@link
   * #applied()}.
   *
   * <p>A test that plans a fault relies on it. So the run fails if the budget rejects it or if it
   * has no valid target, as with a role without a node or a node that is down already, and {@link
   * SimulationCheck} fails a run that ends before the fault is due.
   *
   * @param fault the fault, whose time must not be in the past
   */
  public void plan(PlannedFault fault) {
    simulation.requireOwner();
    fault.nodes().stream().filter(name -> !roles.containsKey(name)).forEach(simulation::node);
    if (fault.at().toNanos() < simulation.now()) {
      throw new IllegalArgumentException(fault + " is past, it is " + simulation.elapsed());
    }
    FaultStartEvent startEvent = new FaultStartEvent(fault, /* isRequired= */ true);
    if (replayedFaults == null || replayedFaults.contains(fault)) {
      outstanding.add(startEvent);
    }
    plan(startEvent);
  }

  /** Plans a fault as {@link #unleash} does: the budget may reject it. */
  void propose(PlannedFault fault) {
    plan(new FaultStartEvent(fault, /* isRequired= */ false));
  }

  private void plan(FaultStartEvent startEvent) {
    simulation.schedule(startEvent.time(), startEvent);
    // The amount of a crash is the number of the disk operation at which it strikes. An amount of 0
    // means that it strikes at its planned time, which may fall within a disk operation.
    if (startEvent.fault.kind().isCrash() && startEvent.fault.amount() == 0) {
      for (String name : startEvent.fault.nodes()) {
        (roles.containsKey(name) ? crashesOfRoles : simulation.node(name).crashes().atTimes())
            .add(startEvent);
      }
    }
  }

  /** Replaces each role with the node that holds it. Returns an empty list if a role is vacant. */
  List<String> resolve(List<String> names) {
    List<String> resolved = new ArrayList<>();
    for (String name : names) {
      Supplier<@Nullable String> role = roles.get(name);
      String node = role == null ? name : role.get();
      if (node == null) {
        return List.of();
      }
      if (!resolved.contains(node)) {
        resolved.add(node);
      }
    }
    return List.copyOf(resolved);
  }

  /**
   * Returns the next crash that targets a role, provided that the given node holds that role and
   * the crash is due no later than {@code end}. Otherwise returns null.
   */
  @Nullable FaultStartEvent crashOfRole(SimulatedNode node, long end) {
    FaultStartEvent next = crashesOfRoles.next();
    return next != null
            && next.time() <= end
            && resolve(next.fault.nodes()).equals(List.of(node.name()))
        ? next
        : null;
  }

  /**
   * Stops injecting faults, so that a test can check that the system recovers and makes progress.
   *
   * <p>Pending faults are canceled, but a fault of {@link #plan} that is due and still waits for
   * its disk operation fails the {@link SimulationCheck}. Ongoing faults end now, in the order in
   * which they began: partitions heal, nodes restart and resume, clocks run at their normal rate.
   * The network's default conditions keep their latency and bandwidth, but no longer drop,
   * duplicate or hold back messages. Destroyed data stay destroyed, a wall clock keeps its error,
   * and a fault planned without an end continues.
   *
   * <p>Faults that the test applied by hand stay, too: partitions, slowness and pauses end with
   * {@link SimulatedNetwork#heal}, and conditions set for one link remain until the test changes
   * them. {@link #unleash} and {@link #plan} may be called again.
   */
  public void cease() {
    simulation.requireOwner();
    simulation.cancelIf(
        event -> event instanceof FaultStartEvent || event instanceof FaultEndEvent);
    simulation.nodes().forEach(node -> node.crashes().clear());
    crashesOfRoles.clear();
    outstanding.retainAll(awaitingOperation);
    List<FaultEndEvent> endEvents = List.copyOf(lasting);
    endEvents.forEach(FaultEndEvent::run);
    simulation.network().disableMessageFaults();
  }

  /**
   * Returns the faults that have happened.
   *
   * @return a copy, in the order they happened
   */
  public List<Fault> applied() {
    return List.copyOf(applied);
  }

  /**
   * Returns how many faults of each kind have happened.
   *
   * @return the kinds that have happened at all; unmodifiable
   */
  public Map<FaultKind, Integer> counts() {
    return Collections.unmodifiableMap(counts);
  }

  /**
   * Returns how many planned faults did not happen because they exceeded the budget or had no valid
   * target (a node already down, no connection to reset, a disk that cannot be corrupted, too few
   * nodes). The trace distinguishes the two.
   *
   * @return the kinds that were rejected at all; unmodifiable
   */
  public Map<FaultKind, Integer> rejections() {
    return Collections.unmodifiableMap(rejections);
  }

  /** Returns the {@link #rejections}, plus the faults whose disk operation has never come. */
  Map<FaultKind, Integer> missed() {
    Map<FaultKind, Integer> missed = new EnumMap<>(rejections);
    awaitingOperation.forEach(startEvent -> missed.merge(startEvent.fault.kind(), 1, Integer::sum));
    return Collections.unmodifiableMap(missed);
  }

  /** Records a sampled message fault. Returns false if this replay excludes the fault. */
  boolean tryRecord(MessageFault fault) {
    if (replayedFaults != null && !replayedFaults.contains(fault)) {
      return false;
    }
    record(fault);
    return true;
  }

  private void record(Fault fault) {
    applied.add(fault);
    counts.merge(fault.kind(), 1, Integer::sum);
  }

  /** Returns the faults that the test has planned itself and that have not struck. */
  List<PlannedFault> outstanding() {
    return outstanding.stream().map(startEvent -> startEvent.fault).toList();
  }

  List<String> targetNames() {
    return targets != null ? targets : allNames();
  }

  List<String> linkNames() {
    return links != null ? links : allNames();
  }

  private List<String> allNames() {
    return simulation.nodes().stream().map(SimulatedNode::name).toList();
  }

  FaultBudget effectiveBudget() {
    if (budget != null) {
      return budget;
    }
    FaultBudget usual = FaultBudget.ofQuorum(Math.max(1, targetNames().size()));
    return usual.withMaxNodesDown(Math.max(1, usual.maxNodesDown()));
  }

  /** The event that starts a planned fault. */
  final class FaultStartEvent extends Event {
    private final PlannedFault fault;

    /** Whether the test has planned this fault explicitly, and so relies on it to happen. */
    private final boolean isRequired;

    private boolean over;

    /** When a blackout struck its first node. */
    private long struckAt;

    /** The restarts of the nodes that a blackout has struck so far. */
    private final List<Runnable> restarts = new ArrayList<>();

    FaultStartEvent(PlannedFault fault, boolean isRequired) {
      this.fault = fault;
      this.isRequired = isRequired;
    }

    long time() {
      return fault.at().toNanos();
    }

    boolean isOver() {
      return over || cancelled;
    }

    @Override
    public void run() {
      over = true;
      if (replayedFaults != null && !replayedFaults.contains(fault)) {
        return;
      }
      boolean blackout = fault.kind() == FaultKind.BLACKOUT;
      // A blackout with an amount of 0 waits for no disk operation. A blackout that has restarts
      // has already struck its first node, and now strikes the others.
      if (blackout && (fault.amount() == 0 || !restarts.isEmpty())) {
        blackOutAll();
      } else if (!blackout && !fault.kind().isAtOperation()) {
        strikeNow();
      } else {
        awaitOperation();
      }
    }

    private void awaitOperation() {
      List<String> names = resolve(fault.nodes());
      if (!names.isEmpty() && simulation.node(names.get(0)).hasObservedDisk()) {
        awaitingOperation.add(this);
        simulation.node(names.get(0)).crashes().addAtOperation(this, Math.max(1, fault.amount()));
      } else if (fault.kind() == FaultKind.BLACKOUT) {
        blackOutAll();
      } else {
        conclude(FaultEffects.Effect.POINTLESS);
      }
    }

    /** Strikes at a disk operation of a node, which would end at the given time. */
    void strikeAtOperation(SimulatedNode node, NodeThread thread, long end) {
      if (fault.kind() != FaultKind.BLACKOUT) {
        strikeNow();
        return;
      }
      // Crash this node at a random time within the operation. The other nodes crash when the queue
      // reaches that time, so that their earlier events still run.
      long left = end - simulation.now();
      thread.advance(simulation.now() + simulation.random("blackout").fork(end).nextLong(left + 1));
      blackOut(node);
      simulation.schedule(simulation.now(), this);
    }

    private void blackOutAll() {
      fault.nodes().forEach(name -> blackOut(simulation.node(name)));
      if (restarts.isEmpty()) {
        conclude(FaultEffects.Effect.POINTLESS);
      } else {
        fault.nodes().forEach(name -> simulation.node(name).losePowerAfterKill());
      }
    }

    /**
     * Applies this fault to a node in the middle of its event, before the queue reaches the fault.
     * A blackout crashes the other nodes later, after their earlier events have run.
     */
    void bringForward(SimulatedNode node) {
      if (fault.kind() != FaultKind.BLACKOUT) {
        simulation.cancel(this);
        run();
      } else if (replayedFaults == null || replayedFaults.contains(fault)) {
        blackOut(node);
      }
    }

    private void blackOut(SimulatedNode node) {
      if (!node.isUp()) {
        return;
      }
      restarts.add(FaultEffects.blackOut(node));
      if (restarts.size() == 1) {
        struckAt = simulation.now();
        conclude(FaultEffects.Effect.until(() -> restarts.forEach(Runnable::run)));
      }
    }

    /** Strikes, if the budget allows it. */
    private void strikeNow() {
      conclude(effects.apply(fault));
    }

    private void conclude(FaultEffects.Effect effect) {
      outstanding.remove(this);
      awaitingOperation.remove(this);
      note(effect.kind());
      if (!effect.happened()) {
        rejections.merge(fault.kind(), 1, Integer::sum);
        if (isRequired && replayedFaults == null) {
          String reason =
              effect.kind() == TraceKind.FAULT_REJECTED
                  ? ", which is beyond the budget: " + effectiveBudget()
                  : ", which has nothing to strike at that time";
          simulation.fail(new IllegalStateException("the test has planned " + fault + reason));
        }
        return;
      }
      record(fault);
      if (!fault.lasting().isZero()) {
        FaultEndEvent endEvent = new FaultEndEvent(this, effect.end());
        lasting.add(endEvent);
        long begin = fault.kind() == FaultKind.BLACKOUT ? struckAt : simulation.now();
        simulation.schedule(begin + fault.lasting().toNanos(), endEvent);
      }
    }

    private void note(TraceKind kind) {
      String text = fault.toString();
      simulation.trace().add(kind, NO_NODE, NO_NODE, /* number= */ 0, /* size= */ 0, text);
    }
  }

  /** The end of a fault that lasts. */
  private final class FaultEndEvent extends Event {
    private final FaultStartEvent startEvent;
    private final Runnable end;

    FaultEndEvent(FaultStartEvent startEvent, Runnable end) {
      this.startEvent = startEvent;
      this.end = end;
    }

    @Override
    public void run() {
      lasting.remove(this);
      startEvent.note(TraceKind.FAULT_ENDED);
      end.run();
    }
  }
}
