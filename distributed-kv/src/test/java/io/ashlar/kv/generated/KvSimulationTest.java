package io.ashlar.kv.generated;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ashlar.conventions.LogCapture;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.SimulationCheck;
import io.ashlar.testkit.simulation.SweepPlan;
import io.ashlar.testkit.simulation.SweepResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs {@link SimulatedCluster}, each {@link Episode} and {@link OptionPairs} with many seeds. */
@Tag("long")
@Tag("generated")
class KvSimulationTest {
  static final long FIRST = SeededRandom.of(0).fork("kv").seed();
  static final int CI_ROUNDS = 6;
  static final int FORCE_SEEDS = 8;

  /** A shorter sweep injects too few faults to fill every cell of the coverage matrix. */
  private static final int MIN_SEEDS_FOR_FULL_COVERAGE = 300;

  private static final int MIN_SEEDS_FOR_ALL_OPERATIONS = 12;
  private static final int MIN_ROUNDS_FOR_ALL_SITUATIONS = 4;

  @Test
  void guaranteesHoldInEachEpisode() {
    int episodes = Episode.values().length;
    SweepPlan plan = SweepPlan.ofProperties(0, episodes * Tier.select(1, CI_ROUNDS, 500));
    Map<String, Integer> reached = new TreeMap<>();

    // A sweep reports only at its end, so each round is one of its own.
    for (int done = 0; done < plan.seeds(); done += episodes) {
      try (LogCapture log = LogCapture.of("io.ashlar").quiet().level(Level.WARN)) {
        int seeds = Math.min(episodes, plan.seeds() - done);
        Episode.check()
            .sweep(new SweepPlan(plan.firstSeed() + done, seeds, plan.threads()))
            .reached()
            .forEach((situation, count) -> reached.merge(situation, count, Integer::sum));
        assertThat(log.messages())
            .as("exceptions that a node has caught")
            .noneMatch(line -> line.endsWith(", and continues"));
      }
    }

    System.out.println(plan.seeds() + " episodes reached " + reached);
    if (isExhaustive(plan, episodes * MIN_ROUNDS_FOR_ALL_SITUATIONS)) {
      assertThat(reached.keySet()).containsAll(Episode.situations());
    }
  }

  @Test
  void everyPairOfOptionsWorks() {
    SweepPlan plan = SweepPlan.ofProperties(0, Tier.select(1, OptionPairs.SEEDS, 500));

    Set<String> missing = OptionPairs.all();
    int pairs = missing.size();
    missing.removeAll(OptionPairs.check().sweep(plan).reached().keySet());

    System.out.println(pairs - missing.size() + " of " + pairs + " pairs of options");
    if (isExhaustive(plan, OptionPairs.SEEDS)) {
      assertThat(missing).isEmpty();
    }
  }

  @Test
  void guaranteesHoldUnderFaultsAndMoves() {
    // A single seed need not produce siblings, and any change of the schedule can decide that.
    SweepPlan plan = SweepPlan.ofProperties(FIRST, Tier.select(4, 4, 10_000));
    Map<String, Integer> reached = sweep(SimulatedCluster.check(), plan);

    System.out.println(coverageMatrix(reached));
    if (isExhaustive(plan, 1)) {
      assertThat(reached).containsKeys("read", "write", "siblings", "join", "leave");
    }
    if (plan.seeds() >= MIN_SEEDS_FOR_FULL_COVERAGE) {
      for (MoveFault fault : MoveFault.values()) {
        assertThat(reached)
            .containsKeys(Stream.of(MoveStep.values()).map(fault::during).toArray(String[]::new));
      }
    }
  }

  @Test
  void guaranteesHoldOnSlowDisksThatOftenLosePower() {
    sweep(
        SimulatedCluster.checkOnSlowDisks(),
        SweepPlan.ofProperties(FIRST + 2_001, Tier.select(1, 1, 200)));
  }

  @Test
  void readsReturnNothingThatAPowerLossDuringAForceUndoes() {
    SweepPlan plan = SweepPlan.ofProperties(0, Tier.select(2, FORCE_SEEDS, 2_000));
    Map<String, Integer> reached =
        sweep(Episode.check(DurabilityEpisodes::powerLossDuringAForce), plan);
    if (isExhaustive(plan, FORCE_SEEDS)) {
      assertThat(reached)
          .containsKeys(DurabilityEpisodes.READ_PASSES, DurabilityEpisodes.READ_WAITS);
    }
  }

  @Test
  void guaranteesHoldWhileDisksFillUp() {
    SweepPlan plan = SweepPlan.ofProperties(FIRST + 3_000, Tier.select(1, 1, 500));

    Map<String, Integer> reached = sweep(SimulatedCluster.checkOnFullDisks(), plan);

    if (isExhaustive(plan, 1)) {
      assertThat(reached).containsKeys("one disk full", "all disks full", "OverloadedException");
    }
  }

  @Test
  void guaranteesHoldWhileAnAdministratorUsesEveryOperation() {
    List<String> demanded = new ArrayList<>(SingleFaults.SITUATIONS);
    Stream.of(Administrator.Operation.values())
        .forEach(operation -> demanded.add(operation.name()));
    demanded.addAll(
        List.of(
            SingleFaults.NO_SPACE,
            "CHANGE",
            "RECOVER_METADATA",
            "a join was cancelled",
            "a leave was cancelled",
            "BACKUP" + Administrator.OUTDATED,
            "DROP_BUCKET" + Administrator.OUTDATED,
            Administrator.REJECTED_RESTORE,
            "3 zones",
            "one disk hung",
            "all disks hung",
            "all disks full",
            "all nodes suspended"));
    SweepPlan plan = SweepPlan.ofProperties(FIRST + 4_001, Tier.select(1, 4, 5_000));

    Map<String, Integer> reached = sweep(SimulatedCluster.checkWithAdministrator(), plan);

    if (isExhaustive(plan, MIN_SEEDS_FOR_ALL_OPERATIONS)) {
      assertThat(reached).containsKeys(demanded.toArray(String[]::new));
    }
  }

  @Test
  void everyOperationFinishesAcrossRegionsWhileWritesContinue() {
    sweep(DistantOperations.check(), SweepPlan.ofProperties(0, Tier.select(2, 4, 500)));
  }

  @Test
  void plannedStopsFailNoCall() {
    SweepPlan plan = SweepPlan.ofProperties(0, Tier.select(3, 6, 500));

    Map<String, Integer> reached = sweep(PlannedStops.check(), plan);

    if (isExhaustive(plan, 3)) {
      assertThat(reached.keySet()).containsAll(PlannedStops.situations());
    }
  }

  @Test
  void sharedWritesAreLinearizable() {
    SweepPlan plan = SweepPlan.ofProperties(0, Tier.select(2, 12, 2_000));

    Map<String, Integer> reached = sweep(SharedWrites.check(), plan);

    if (isExhaustive(plan, 2)) {
      assertThat(reached.keySet()).containsAll(SharedWrites.SITUATIONS);
    }
  }

  @Test
  void busyKeyMakesProgress() {
    SweepPlan plan = SweepPlan.ofProperties(0, Tier.select(2, UpdateStreams.CI_SEEDS, 2_000));

    Map<String, Integer> reached = sweep(UpdateStreams.check(), plan);

    if (isExhaustive(plan, UpdateStreams.CI_SEEDS)) {
      assertThat(reached.keySet()).containsAll(UpdateStreams.situations());
    }
  }

  @ParameterizedTest
  @EnumSource
  void backlogOfSlowFunctionsDrains(UpdateStreams.Rarity rarity) {
    rarity.check().check(rarity.seed);
  }

  @Test
  void preemptedWriteIsAppliedOnce() {
    Episode.check().check(Episode.SEED_OF_A_PREEMPTED_WRITE);
  }

  @Test
  void sameSeedGivesTheSameTrace() {
    System.out.println(SimulatedCluster.check().checkReproducible(FIRST));
  }

  /**
   * Returns what was reached. Unlike a sweep, a few fresh seeds need not inject each planned fault.
   */
  private static Map<String, Integer> sweep(SimulationCheck check, SweepPlan plan) {
    if (isExhaustive(plan, 1)) {
      SweepResult result = check.sweep(plan);
      System.out.println(result);
      return result.reached();
    }
    Map<String, Integer> reached = new TreeMap<>();
    for (int i = 0; i < plan.seeds(); i++) {
      check
          .check(plan.firstSeed() + i)
          .reached()
          .forEach((situation, count) -> reached.merge(situation, count, Integer::sum));
    }
    System.out.println(plan.seeds() + " seeds reached " + reached);
    return reached;
  }

  /** Returns a table of how often each fault has hit each step of a move. */
  private static String coverageMatrix(Map<String, Integer> reached) {
    StringBuilder table = new StringBuilder(" ".repeat(12));
    Stream.of(MoveStep.values()).forEach(step -> table.append("%10s".formatted(step)));
    for (MoveFault fault : MoveFault.values()) {
      table.append("%n%-12s".formatted(fault));
      for (MoveStep step : MoveStep.values()) {
        table.append("%10d".formatted(reached.getOrDefault(fault.during(step), 0)));
      }
    }
    return table.toString();
  }

  /** The fixed seeds are known to reach every situation. Others need a margin for chance. */
  private static boolean isExhaustive(SweepPlan plan, int fixedSeeds) {
    return plan.seeds() >= (System.getProperty("ashlar.seed") == null ? 1 : 10) * fixedSeeds;
  }
}
