package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.simulation.SimulationCheck;
import io.ashlar.testkit.simulation.SimulationResult;
import io.ashlar.testkit.simulation.SweepResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The calls of {@link SimulatedCalls} with many seeds. */
class RpcSimulationTest {
  private static final long FIRST = SeededRandom.of(0).fork("rpc").seed();

  private final SimulationCheck check =
      SimulationCheck.of(SimulatedCalls::run)
          .demanding(
              "success",
              "DEADLINE_EXCEEDED",
              "UNAVAILABLE",
              "UNAUTHENTICATED",
              "end after opening",
              "end after the preface",
              "end after reading",
              "end after responding",
              "never got a slot",
              "took a freed slot",
              "nonBlocking",
              "checksums",
              "failFast",
              "hedge",
              "maxAge");

  @Test
  void guaranteesHoldUnderFaults() {
    SweepResult result =
        check.sweep(FIRST, Integer.getInteger("ashlar.rpc.seeds", Tier.select(8, 60, 300)));
    System.out.println(result);
  }

  /** The same on each JDK. A change of what is sent, or when, changes the number. */
  @Test
  @Tag("jdk")
  @Tag("ci")
  void sameSeedGivesTheSameTrace() {
    SimulationResult result = check.checkReproducible(FIRST);

    System.out.println(result);
    assertThat(result.traceHash()).isEqualTo(0x82261c7395cfc320L);
  }

  @Seeds(1)
  @Tag("soak")
  void guaranteesHoldUnderFaultsInALongRun(long seed) {
    System.out.println(check.sweep(seed, 10_000));
  }
}
