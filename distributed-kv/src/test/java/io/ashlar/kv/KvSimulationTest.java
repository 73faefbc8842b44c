package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.SweepPlan;
import io.ashlar.testkit.simulation.SweepResult;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link SimulatedCluster} with many seeds. */
@Tag("ci")
class KvSimulationTest {
  static final long FIRST = SeededRandom.of(0).fork("kv").seed();

  /** A shorter sweep injects too few faults to fill every cell of the coverage matrix. */
  private static final int MIN_SEEDS_FOR_FULL_COVERAGE = 300;

  @Test
  void guaranteesHoldUnderFaultsAndMoves() {
    // When selected by name, this runs one seed, which must reach every situation by itself.
    SweepResult result =
        SimulatedCluster.check()
            .demanding("read", "write", "siblings", "join", "leave")
            .sweep(
                SweepPlan.ofProperties(FIRST + Tier.select(2, 0, 0), Tier.select(1, 20, 10_000)));

    System.out.println(result + "\n" + coverageMatrix(result));
    if (result.runs() >= MIN_SEEDS_FOR_FULL_COVERAGE) {
      for (MoveFault fault : MoveFault.values()) {
        assertThat(result.reached())
            .containsKeys(Stream.of(MoveStep.values()).map(fault::during).toArray(String[]::new));
      }
    }
  }

  @Test
  void guaranteesHoldOnSlowDisksThatOftenLosePower() {
    System.out.println(
        SimulatedCluster.checkOnSlowDisks().sweep(FIRST + 2_000, Tier.select(1, 3, 200)));
  }

  @Test
  void guaranteesHoldWhileDisksFillUp() {
    System.out.println(
        SimulatedCluster.checkOnFullDisks()
            .demanding("one disk full", "all disks full", "OverloadedException")
            .sweep(SweepPlan.ofProperties(FIRST + 3_000, Tier.select(1, 2, 500))));
  }

  @Test
  void sameSeedGivesTheSameTrace() {
    System.out.println(SimulatedCluster.check().checkReproducible(FIRST));
  }

  /** Returns a table of how often each fault has hit each step of a move. */
  private static String coverageMatrix(SweepResult result) {
    StringBuilder table = new StringBuilder(" ".repeat(12));
    Stream.of(MoveStep.values()).forEach(step -> table.append("%10s".formatted(step)));
    for (MoveFault fault : MoveFault.values()) {
      table.append("%n%-12s".formatted(fault));
      for (MoveStep step : MoveStep.values()) {
        table.append("%10d".formatted(result.reached().getOrDefault(fault.during(step), 0)));
      }
    }
    return table.toString();
  }
}
