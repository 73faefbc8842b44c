package io.ashlar.raft.simulation;

import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Disturbance;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.ashlar.testkit.simulation.Simulation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Crashes at the moments that matter: a member has just voted, was elected, or replaces entries.
 *
 * <p>Crashes at random times hardly ever meet these moments. Some mistakes show only if several
 * leaders in a row die with entries that no other member has (paper, Figure 8). So some seeds
 * silence leaders: the others hear nothing more from them, while their disks still work, and soon
 * they crash.
 */
final class TargetedCrashInjector {
  /** A moment after which a crash is revealing. */
  enum Moment {
    /** A member gives its vote to another one. */
    VOTES,
    /** A follower replaces entries. */
    REPLACES,
    /** A member was elected and has sent nothing yet. */
    LEADS,
    /** A leader commits for the first time, and no other member knows that yet. */
    COMMITS
  }

  /** Each crash causes an election, which would otherwise cause the next crash indefinitely. */
  private static final int MAX_CRASHES = 16;

  private static final int MAX_DELAY_NANOS = 20_000_000;
  private static final int MAX_OUTAGE_MILLIS = 400;
  private static final int MAX_SILENCE_MILLIS = 1_000;

  private final Simulation simulation;
  private final SeededRandom random;

  /** One in so many moments is the last one of its member; 0 for none. */
  private final int rarity;

  private final SeededRandom silencing;
  private final boolean silencesLeaders;
  private final Set<SimulatedNode> silenced = new HashSet<>();
  private boolean over;
  private int crashes;

  TargetedCrashInjector(Simulation simulation) {
    this.simulation = simulation;
    this.random = simulation.random("ambush");
    this.rarity = random.nextInt(4) * random.nextInt(4);
    this.silencing = simulation.random("silence");
    this.silencesLeaders = silencing.nextInt(3) == 0;
  }

  /** May crash a member soon. */
  void on(SimulatedNode node, Moment moment) {
    boolean leads = moment == Moment.LEADS || moment == Moment.COMMITS;
    if (over || crashes >= MAX_CRASHES) {
      return;
    } else if (leads && silencesLeaders) {
      if (silencing.nextBoolean() && silenced.add(node)) {
        silence(node);
      }
    } else if (moment != Moment.COMMITS && rarity > 0 && random.nextInt(rarity) == 0) {
      long delay = random.nextBoolean() ? 0 : random.nextInt(MAX_DELAY_NANOS);
      schedule(() -> strike(node), delay);
    }
  }

  /** Crashes a member, unless another one is down already. */
  private void strike(SimulatedNode node) {
    if (!over && simulation.nodes().stream().allMatch(SimulatedNode::isUp)) {
      crashes++;
      simulation.reached("a member crashed at a transition");
      node.crash(random.nextBoolean() ? CrashKind.POWER_LOSS : CrashKind.PROCESS_KILL);
      schedule(node::restart, TimeUnit.MILLISECONDS.toNanos(random.nextInt(MAX_OUTAGE_MILLIS)));
    }
  }

  /** Drops everything that a member sends, also what is on its way, and crashes it later. */
  private void silence(SimulatedNode node) {
    List<String> others = new ArrayList<>();
    for (SimulatedNode other : simulation.nodes()) {
      if (other != node) {
        others.add(other.name());
      }
    }
    Disturbance silence = simulation.network().partitionOneWay(List.of(node.name()), others);
    int outage = silencing.nextInt(MAX_SILENCE_MILLIS);
    schedule(
        () -> {
          if (!over) {
            crashes++;
            simulation.reached("a leader crashed before the others heard from it");
            node.crash(CrashKind.POWER_LOSS);
            schedule(node::restart, TimeUnit.MILLISECONDS.toNanos(outage));
          }
          silence.end();
          silenced.remove(node);
        },
        silencing.nextInt(MAX_DELAY_NANOS));
  }

  private void schedule(Runnable task, long nanos) {
    simulation.executor().schedule(task, nanos, TimeUnit.NANOSECONDS);
  }

  /** Spares all members from now on, and restarts those that are down. */
  void end() {
    over = true;
    simulation.nodes().forEach(SimulatedNode::restart);
  }
}
