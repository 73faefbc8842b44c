package io.ashlar.rpc.generated;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeedRange;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.SimulationCheck;
import io.ashlar.testkit.simulation.SimulationResult;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The calls of {@link SimulatedCalls} with many seeds. */
@Tag("generated")
class RpcSimulationTest {
  private static final Logger LOG = (Logger) LoggerFactory.getLogger("io.ashlar");
  private static final long FIRST = SeededRandom.of(0).fork("rpc").seed();

  private final Level level = LOG.getLevel();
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
              "called again from a callback",
              "caller fell silent",
              "caller stopped reading",
              "handler failed",
              "nested call cancelled",
              "rolling restart",
              "unused address",
              "reused address",
              "outlasted the drainTime",
              "slow control thread",
              "interceptor",
              "client interceptor",
              "shedder",
              "nonBlocking",
              "checksums",
              "failFast",
              "hedge",
              "maxAge");

  /** Handlers and endpoints fail on purpose, thousands of times. */
  @BeforeEach
  void silenceTheLog() {
    LOG.setLevel(Level.OFF);
  }

  @AfterEach
  void restoreTheLog() {
    LOG.setLevel(level);
  }

  @Test
  void guaranteesHoldUnderFaults() {
    sweep(SeedRange.select(FIRST, Tier.select(14, 20, 300)));
  }

  private void sweep(SeedRange seeds) {
    System.out.println(check.sweep(seeds.first(), seeds.count()));
  }

  /** The same on each JDK. A change of what is sent, or when, changes the number. */
  @Test
  @Tag("jdk")
  @Tag("long")
  void sameSeedGivesTheSameTrace() {
    SimulationResult result = check.checkReproducible(FIRST);

    System.out.println(result);
    assertThat(result.traceHash()).isEqualTo(0x0d21ee9d71dd44abL);
  }

  /** With this seed, an overdue call finds no connection, and must not wait for another tick. */
  @Test
  @Tag("long")
  void overdueCallIsNotParkedAgain() {
    System.out.println(check.check(0xab5d0003b377031fL));
  }

  @Test
  @Tag("soak")
  void guaranteesHoldUnderFaultsInALongRun() {
    sweep(SeedRange.select(FIRST + 300, 10_000));
  }
}
