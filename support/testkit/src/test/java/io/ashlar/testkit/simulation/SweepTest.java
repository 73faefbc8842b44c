package io.ashlar.testkit.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.history.HistoryRecorder;
import io.ashlar.testkit.history.LinearizabilityChecker;
import io.ashlar.testkit.history.RegisterModel;
import io.ashlar.testkit.history.RegisterModel.Input;
import io.ashlar.testkit.history.RegisterModel.Read;
import io.ashlar.testkit.history.Reply;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SweepTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private static void faults(Simulation simulation, FaultKind kind) {
    for (String name : new String[] {"a", "b", "c"}) {
      simulation.addNode(name, node -> {});
    }
    simulation
        .faults()
        .unleash(
            new Swarm(LinkConditions.ofDefaults(), Map.of(kind, Duration.ofMillis(100))), SECOND);
    simulation.runFor(SECOND);
  }

  @Test
  void sumsTheResultsOfAllRuns() {
    SweepResult result =
        SimulationCheck.of(
                simulation -> {
                  faults(simulation, FaultKind.SLOW_LINK);
                  simulation.reached("the end");
                })
            .demanding("the end")
            .sweep(10, 20);

    assertThat(result.runs()).isEqualTo(20);
    assertThat(result.elapsed()).isEqualTo(Duration.ofSeconds(20));
    assertThat(result.reached()).isEqualTo(Map.of("the end", 20));
    assertThat(result.faultCounts().get(FaultKind.SLOW_LINK)).isGreaterThan(100);
    assertThat(result).asString().startsWith("20 seeds from 10: ").contains("the end=20");
  }

  @Test
  void parallelAndSequentialSweepsAgree() {
    SimulationCheck check =
        SimulationCheck.of(simulation -> {
          faults(simulation, FaultKind.SLOW_LINK);
          simulation.reached("the end");
          assertThat(simulation.seed() % 7).isNotZero();
        });

    assertThat(check.sweep(new SweepPlan(1, 6, 3))).isEqualTo(check.sweep(1, 6));
    assertThatThrownBy(() -> check.sweep(new SweepPlan(1, 100, 3)))
        .hasMessageStartingWith("14 of 100 seeds fail: [7, 14, 21, 28, 35, 42, 49, 56, 63, 70]");
  }

  @Test
  void longSweepPrintsItsProgress() {
    PrintStream console = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, UTF_8));
    try {
      SimulationCheck.of(simulation -> simulation.runFor(Duration.ofHours(1))).sweep(7, 1_500);
    } finally {
      System.setOut(console);
    }

    assertThat(printed.toString(UTF_8))
        .containsPattern(
            "^1000 of 1500 seeds from 7: 1000 simulated hours, 0 violations, \\d+ s\\R"
                + "1500 of 1500 seeds from 7: 1500 simulated hours, 0 violations, \\d+ s\\R$");
  }

  @Test
  void propertiesSelectTheSeeds() {
    System.setProperty("ashlar.seeds", "60");
    System.setProperty("ashlar.seed", "45");
    System.setProperty("ashlar.threads", "3");
    try {
      assertThat(SweepPlan.ofProperties(5, Tier.select(20, 300, 100_000)))
          .isEqualTo(new SweepPlan(45, 60, 3));
    } finally {
      System.clearProperty("ashlar.seeds");
      System.clearProperty("ashlar.seed");
      System.clearProperty("ashlar.threads");
    }
    assertThatIllegalArgumentException().isThrownBy(() -> new SweepPlan(1, 1, 0));
  }

  /** When several seeds expose a bug, the run with the fewest faults is the easiest to debug. */
  @Test
  void reportsTheFailingSeedWithTheFewestFaults() {
    SimulationCheck check =
        SimulationCheck.of(simulation -> {
          faults(simulation, FaultKind.SLOW_LINK);
          assertThat(simulation.faults().applied()).hasSizeLessThan(8);
        });

    SimulationFailedError found =
        catchThrowableOfType(SimulationFailedError.class, () -> check.sweep(1, 50));

    assertThat(found.schedule().sampled()).isEqualTo(8);
    assertThat(found.getMessage()).containsPattern("^\\d+ of 50 seeds fail: \\[\\d+, ");
  }

  @Test
  void failsIfASituationIsNeverReached() {
    SimulationCheck check =
        SimulationCheck.of(simulation -> faults(simulation, FaultKind.SLOW_LINK));

    assertThatThrownBy(() -> check.demanding("a rare one").sweep(1, 3))
        .isExactlyInstanceOf(AssertionError.class)
        .hasMessageStartingWith("never reached \"a rare one\" in 3 seeds from 1");
    assertThatIllegalArgumentException().isThrownBy(() -> check.sweep(1, 0));
  }

  /**
   * If the fault budget allows no clock suspension, the sweep must not pass without testing one.
   */
  @Test
  void failsIfAKindOfFaultNeverHappens() {
    SimulationCheck check =
        SimulationCheck.of(simulation -> faults(simulation, FaultKind.CLOCK_SUSPEND));

    assertThatThrownBy(() -> check.sweep(1, 3))
        .isExactlyInstanceOf(AssertionError.class)
        .hasMessageContaining("CLOCK_SUSPEND was planned")
        .hasMessageContaining("times and never happened");
  }

  /** A partition needs two nodes. A sweep with a single node would test nothing. */
  @Test
  void failsIfThereAreTooFewNodesForAKindOfFault() {
    SimulationCheck check =
        SimulationCheck.of(simulation -> {
          simulation.addNode("alone", node -> {});
          simulation
              .faults()
              .unleash(
                  new Swarm(LinkConditions.ofDefaults(), Map.of(FaultKind.PARTITION, SECOND)),
                  Duration.ofMinutes(1));
          simulation.runFor(SECOND);
        });

    assertThatThrownBy(() -> check.sweep(1, 3)).hasMessageStartingWith("PARTITION was planned");
  }

  /** A history in which every operation has an unknown outcome is trivially linearizable. */
  @Test
  void failsIfNoClientEverGotAResponse() {
    SimulationCheck check =
        SimulationCheck.of(simulation -> {
          HistoryRecorder<Input<Integer>, Reply<Integer>> recorder = new HistoryRecorder<>();
          simulation.addNode("deaf", node -> {});
          simulation.addNode(
              "client",
              RecordingClient.of(
                  recorder,
                  List.of("deaf"),
                  new ReplicatedRegister.Requests(),
                  random -> new Read<>()));
          simulation.runFor(SECOND.multipliedBy(5));
          LinearizabilityChecker.ofDefaults(new RegisterModel<>(0))
              .assertLinearizable(recorder.history());
        });

    assertThat(check.run(1).failure()).as("one run may have such luck").isNull();
    assertThatThrownBy(() -> check.sweep(1, 3))
        .isExactlyInstanceOf(AssertionError.class)
        .hasMessageStartingWith("no client ever got a response in 3 seeds from 1");
  }

  /** A power loss test proves nothing if the nodes never use their simulated disks. */
  @Test
  void faultWhoseDiskOperationNeverComesFailsTheTest() {
    FaultKind kind = FaultKind.POWER_LOSS_AT_OPERATION;
    Scenario planned =
        simulation -> {
          simulation.addNode("a", node -> {});
          simulation.faults().plan(new PlannedFault(kind, SECOND, SECOND, List.of("a"), 1));
          simulation.runFor(SECOND.multipliedBy(2));
          simulation.faults().cease();
        };

    assertThatThrownBy(() -> withDisks(simulation -> faults(simulation, kind)).sweep(1, 3))
        .hasMessageContainingAll(kind + " was planned", "never happened");
    assertThat(withDisks(planned).run(1).failure()).hasMessageContaining("before [" + kind);
  }

  private static SimulationCheck withDisks(Scenario scenario) {
    return SimulationCheck.of(scenario)
        .withOptions(options -> options.disk(node -> CrashFileSystem.create()));
  }

  /** A sweep also detects missing responses in histories that no {@link RecordingClient} wrote. */
  @Test
  void failsOnlyIfNoCheckedHistoryHasAResponse() {
    SimulationCheck check =
        SimulationCheck.of(simulation -> {
          HistoryRecorder<Input<Integer>, Reply<Integer>> recorder = new HistoryRecorder<>();
          var read = recorder.invoke(0, new Read<>());
          if (simulation.seed() == 3) {
            read.ok(Reply.value(0));
          }
          LinearizabilityChecker.ofDefaults(new RegisterModel<>(0))
              .assertLinearizable(recorder.history());
        });

    assertThatThrownBy(() -> check.sweep(1, 2)).hasMessageContaining("ever got a response");
    assertThat(check.sweep(1, 3).runs()).isEqualTo(3);
  }

  @Test
  void seedsWrapAroundAfterTheLargestOne() {
    SimulationCheck check = SimulationCheck.of(simulation -> {});

    assertThat(check.sweep(Long.MAX_VALUE, 2).runs()).isEqualTo(2);
    assertThat(check.sweep(new SweepPlan(Long.MAX_VALUE, 2, 2)).runs()).isEqualTo(2);
  }
}
