package io.ashlar.kv;

import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.SweepPlan;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The cluster of {@link SimulatedCluster} with many seeds. */
class KvSimulationTest {
  static final long FIRST = SeededRandom.of(0).fork("kv").seed();

  @Test
  void keepsEachPromiseUnderFaultsAndMoves() {
    System.out.println(
        SimulatedCluster.Setting.DEFAULTS
            .check()
            .demanding("read", "write", "siblings", "join", "leave", "disk lost", "disk restored")
            .sweep(SweepPlan.ofProperties(FIRST, Tier.select(6, 60, 10_000))));
  }

  /** This seed cuts the power while an old copy of a directory is being restored. */
  @Test
  @Tag("ci")
  void interruptedRestoreIsRepeated() {
    SimulatedCluster.Setting.DEFAULTS.check().check(FIRST + 3_065);
  }

  @Test
  void keepsEachPromiseWhileOneClockIsWrongByAnHour() {
    System.out.println(
        new SimulatedCluster.Setting(null, true, false)
            .check()
            .sweep(FIRST + 1_000, Tier.select(1, 8, 200)));
  }

  @Test
  void keepsEachPromiseOnSlowDisksThatOftenLosePower() {
    System.out.println(
        new SimulatedCluster.Setting(BucketStorage.SYNC, false, true)
            .check()
            .sweep(FIRST + 2_000, Tier.select(1, 8, 200)));
  }

  @Test
  void sameSeedGivesTheSameTrace() {
    System.out.println(SimulatedCluster.Setting.DEFAULTS.check().checkReproducible(FIRST));
  }
}
