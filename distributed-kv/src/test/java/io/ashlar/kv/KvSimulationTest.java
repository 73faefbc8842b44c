package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.SweepPlan;
import io.ashlar.testkit.simulation.SweepResult;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link SimulatedCluster} with many seeds. */
@Tag("ci")
class KvSimulationTest {
  static final long FIRST = SeededRandom.of(0).fork("kv").seed();

  /** A shorter sweep injects too few faults to fill every cell of the coverage matrix. */
  private static final int MIN_SEEDS_FOR_FULL_COVERAGE = 300;

  private static final int MIN_SEEDS_FOR_ALL_OPERATIONS = 12;

  @Test
  void guaranteesHoldUnderFaultsAndMoves() {
    // When selected by name, this runs one seed, which must reach every situation by itself.
    SweepResult result =
        SimulatedCluster.check()
            .demanding("read", "write", "siblings", "join", "leave")
            .sweep(seeds(FIRST + Tier.select(2, 0, 0), Tier.select(1, 8, 10_000)));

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
        SimulatedCluster.checkOnSlowDisks().sweep(seeds(FIRST + 2_000, Tier.select(1, 2, 200))));
  }

  @Test
  void guaranteesHoldWhileDisksFillUp() {
    System.out.println(
        SimulatedCluster.checkOnFullDisks()
            .demanding("one disk full", "all disks full", "OverloadedException")
            .sweep(seeds(FIRST + 3_000, Tier.select(1, 2, 500))));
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
    SweepPlan plan = seeds(FIRST + 4_000, Tier.select(1, 12, 5_000));

    SweepResult result = SimulatedCluster.checkWithAdministrator().sweep(plan);

    System.out.println(result);
    if (result.runs() >= MIN_SEEDS_FOR_ALL_OPERATIONS) {
      assertThat(result.reached()).containsKeys(demanded.toArray(String[]::new));
    }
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

  /**
   * Returns fixed seeds, or fresh ones in the soak tier unless {@code ashlar.seeds.skip} is set.
   */
  private static SweepPlan seeds(long first, int count) {
    boolean isFresh = Tier.current() == Tier.SOAK && Long.getLong("ashlar.seeds.skip") == null;
    long skip = isFresh ? new SecureRandom().nextLong(1L << 40) : 0;
    if (isFresh) {
      System.out.println("To repeat these seeds: -Dashlar.seeds.skip=" + skip);
    }
    return SweepPlan.ofProperties(first + skip, count);
  }
}
