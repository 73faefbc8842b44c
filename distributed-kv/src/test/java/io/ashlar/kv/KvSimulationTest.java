package io.ashlar.kv;

import io.ashlar.kv.SimulatedCluster.Clocks;
import io.ashlar.kv.SimulatedCluster.Setting;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.SweepPlan;
import org.junit.jupiter.api.Test;

/** The cluster of {@link SimulatedCluster} with many seeds. */
class KvSimulationTest {
  static final long FIRST = SeededRandom.of(0).fork("kv").seed();

  @Test
  void losesNoAcknowledgedWriteUnderFaults() {
    System.out.println(
        Setting.ofDefaults()
            .check()
            .demanding("read", "write", "siblings", "data destroyed")
            .sweep(SweepPlan.ofProperties(FIRST, Tier.select(20, 300, 10_000))));
  }

  @Test
  void replicasConvergeAfterOneClockWasWrongByAnHour() {
    System.out.println(
        Setting.ofDefaults()
            .with(Clocks.WRONG)
            .check()
            .sweep(SweepPlan.ofProperties(FIRST + 1_000, Tier.select(3, 30, 10_000))));
  }

  @Test
  void writeAfterALostNewerVersionWinsOrIsNotAcknowledged() {
    System.out.println(LostVersionSchedule.check().sweep(FIRST, 20));
  }

  @Test
  void sameSeedGivesTheSameTrace() {
    System.out.println(Setting.ofDefaults().check().checkReproducible(FIRST));
  }
}
