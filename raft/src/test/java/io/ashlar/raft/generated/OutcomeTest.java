package io.ashlar.raft.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.simulation.Regions;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.simulation.Simulation;
import io.ashlar.testkit.simulation.SimulationCheck;
import io.ashlar.testkit.simulation.SimulationResult;
import io.ashlar.testkit.simulation.SweepPlan;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Whole members in virtual time, with every pair of {@link GroupOptions} and through all {@link
 * Troubles}. Each caller must get the truth about its command, as the {@link Ledger} knows it.
 */
@Tag("long")
@Tag("generated")
class OutcomeTest {
  /** These runs have the disks of Windows, where another program briefly holds files. */
  private static final int SEEDS_PER_WINDOWS_RUN = 5;

  @Test
  void committedCommandsAreExecutedOnceAndRejectedOnesNever() {
    int combinations = GroupOptions.ALL_PAIRS.size();
    SweepPlan plan = Sweeps.seeds(Tier.select(1, combinations, 1_000));
    Map<String, Integer> reached = sweep(SimulationCheck.of(OutcomeTest::run), plan);

    System.out.println(plan.seeds() + " seeds, " + combinations + " combinations: " + reached);
    assertThat(reached)
        .containsKeys(Stream.of(Troubles.Step.values()).map(Enum::name).toArray(String[]::new));
    if (plan.seeds() >= combinations) {
      assertThat(reached)
          .containsKeys(
              "propose: Committed",
              "propose: Dropped",
              "propose: NotLeader",
              "propose: Rejected",
              "propose: Unknown",
              "call: result",
              "call: IllegalArgumentException",
              "call: NoLeaderException",
              "call: UnknownOutcomeException",
              "call: SessionExpiredException",
              "query",
              "read",
              "a held file",
              "a leader removed itself",
              "a start failed on a full disk",
              "a backup in several pieces",
              "a survivor recovered the group",
              "a backup replaced the group");
    }
  }

  @Test
  void everyOperationFinishesAcrossRegionsWhileWritesContinue() {
    SweepPlan plan = Sweeps.seeds(Tier.select(2, 6, 500));

    Map<String, Integer> reached = sweep(SimulationCheck.of(DistantOperations::run), plan);

    System.out.println(plan.seeds() + " seeds across regions: " + reached);
    if (plan.seeds() >= Regions.Layout.values().length) {
      assertThat(reached.keySet()).containsAll(DistantOperations.situations());
    }
  }

  @Test
  void rollingRestartThatWaitsForReadinessFailsNoCall() {
    SweepPlan plan = Sweeps.seeds(Tier.select(2, 12, 500));

    Map<String, Integer> reached = sweep(SlowCommands::restartInTurn, plan);

    System.out.println(plan.seeds() + " rolling restarts: " + reached);
    if (plan.seeds() >= 12) {
      assertThat(reached.keySet()).containsAll(SlowCommands.restarts());
    }
  }

  @Test
  void overloadedGroupStillServesItsClients() {
    SweepPlan plan = Sweeps.seeds(Tier.select(2, 12, 500));

    Map<String, Integer> reached = sweep(load -> new Overloads(load).overload(), plan);

    System.out.println(plan.seeds() + " overloads: " + reached);
    if (plan.seeds() >= 12) {
      assertThat(reached).containsKeys("a heavy overload", "a light overload");
    }
  }

  @Test
  void noCallFailsIfTheGroupCanFinishItInTime() {
    SweepPlan plan = Sweeps.seeds(Tier.select(2, 12, 500));

    Map<String, Integer> reached = sweep(load -> new Overloads(load).burst(), plan);

    System.out.println(plan.seeds() + " bursts: " + reached);
    if (plan.seeds() >= 12) {
      assertThat(reached).containsKeys("equal costs", "mixed costs");
    }
  }

  @Test
  void noBusyClientStarvesAnother() {
    sweep(load -> new Overloads(load).keepBusy(), Sweeps.seeds(Tier.select(1, 8, 300)));
  }

  @Test
  void throughputRecoversAfterCommitsHaveBecomeSlow() {
    sweep(load -> new Overloads(load).slowDownDisks(), Sweeps.seeds(Tier.select(1, 2, 100)));
  }

  @Test
  void saturatedDisksCauseNoElection() {
    sweep(load -> new Overloads(load).saturateDisks(), Sweeps.seeds(Tier.select(1, 3, 20)));
  }

  @Test
  void memberThatIsAddedAgainIsReadyAfterItHasCaughtUp() {
    sweep(SlowCommands::addAgain, Sweeps.seeds(Tier.select(1, 6, 200)));
  }

  private static Map<String, Integer> sweep(Consumer<SlowCommands> script, SweepPlan plan) {
    return sweep(SimulationCheck.of(simulation -> SlowCommands.run(simulation, script)), plan);
  }

  /** Returns how often each situation was reached. */
  private static Map<String, Integer> sweep(SimulationCheck script, SweepPlan plan) {
    Map<String, Integer> reached = new TreeMap<>();
    for (long seed = plan.firstSeed(); seed < plan.firstSeed() + plan.seeds(); seed++) {
      boolean isOnWindows = Math.floorMod(seed, SEEDS_PER_WINDOWS_RUN) == 0;
      Consumer<Simulation.Builder> disks =
          isOnWindows ? OutcomeTest::useWindowsDisks : OutcomeTest::usePosixDisks;
      SimulationResult result = script.withOptions(disks).run(seed);
      if (!result.passed()) {
        throw new AssertionError(
            "seed " + seed + ": " + result.failure() + "\n" + String.join("\n", result.notes()),
            result.failure());
      }
      result.reached().forEach((name, count) -> reached.merge(name, count, Integer::sum));
    }
    return reached;
  }

  private static void usePosixDisks(Simulation.Builder options) {
    options.disk(node -> CrashFileSystem.builder().build());
  }

  /**
   * A member waits a few real milliseconds for each held file. If it deletes a snapshot for every
   * entry, those waits fill most of the run, so the simulation must not take them for a blocked
   * task. {@link GeneratedGroup} checks that none of them is in an event loop.
   */
  private static void useWindowsDisks(Simulation.Builder options) {
    options
        .disk(node -> CrashFileSystem.builder().windows().build())
        .blockedAfter(Duration.ofHours(1));
  }

  private static void run(Simulation simulation) throws IOException {
    GroupOptions options = GroupOptions.of(simulation.seed());
    GeneratedGroup group = new GeneratedGroup(simulation, options, GeneratedGroup::smallSizes);
    try {
      new Troubles(group).run();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(e + " with " + options, e);
    } finally {
      group.release();
    }
  }
}
