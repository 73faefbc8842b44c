package io.ashlar.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.history.HistoryRecorder;
import io.ashlar.testkit.history.LinearizabilityChecker;
import io.ashlar.testkit.history.RegisterModel;
import io.ashlar.testkit.history.RegisterModel.Input;
import io.ashlar.testkit.history.RegisterModel.Read;
import io.ashlar.testkit.history.RegisterModel.Write;
import io.ashlar.testkit.history.Reply;
import io.ashlar.testkit.simulation.ReplicatedRegister.Audit;
import io.ashlar.testkit.simulation.ReplicatedRegister.Bug;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * How to test a consensus protocol: a correct one passes, and four classic bugs are found. {@link
 * BugHunt} searches for them from seed 1 on.
 */
@Tag("long")
class ReplicatedRegisterTest {
  // snippet: replicated-register
  private static final List<String> SERVERS = List.of("s1", "s2", "s3");
  private static final Set<FaultKind> FAULTS =
      EnumSet.of(
          FaultKind.LOSS,
          FaultKind.REORDERING,
          FaultKind.PARTITION,
          FaultKind.ONE_WAY_PARTITION,
          FaultKind.SLOW_LINK,
          FaultKind.PROCESS_KILL,
          FaultKind.KILL_AT_OPERATION,
          FaultKind.POWER_LOSS,
          FaultKind.POWER_LOSS_AT_OPERATION,
          FaultKind.BLACKOUT,
          FaultKind.NODE_PAUSE);

  static void staysLinearizable(Simulation simulation, Bug bug, Duration time) {
    Audit audit = new Audit(simulation);
    for (String name : SERVERS) {
      simulation.addNode(name, new ReplicatedRegister(SERVERS, bug, audit));
    }
    HistoryRecorder<Input<Integer>, Reply<Integer>> recorder = new HistoryRecorder<>();
    int[] written = {0};
    for (String name : List.of("c1", "c2", "c3")) {
      simulation.addNode(
          name,
          RecordingClient.of(
                  recorder,
                  SERVERS,
                  new ReplicatedRegister.Requests(),
                  random -> random.nextBoolean() ? new Read<>() : new Write<>(++written[0]))
              .withPause(Latency.exponential(Duration.ZERO, Duration.ofMillis(50))));
    }
    simulation.always("one leader per term", audit::hasOneLeaderPerTerm);
    simulation.always("committed entries never change", audit::keepsCommittedEntries);
    simulation.describeMessages(bytes -> Message.of(bytes).toString());

    simulation.faults().targets(SERVERS).aim("leader", audit::leader);
    simulation.faults().unleash(Swarm.draw(simulation.random("swarm"), FAULTS), time);
    simulation.runFor(time);

    LinearizabilityChecker.ofDefaults(new RegisterModel<>(0))
        .assertLinearizable(recorder.history());
  }

  static SimulationCheck check(Bug bug, Duration time) {
    return SimulationCheck.of(simulation -> staysLinearizable(simulation, bug, time))
        .withOptions(options -> options.disk(node -> CrashFileSystem.create()))
        .demanding("leader changed with uncommitted entries");
  }

  @Test
  void aCorrectRegisterPasses() {
    SweepResult result = check(Bug.NONE, Duration.ofMinutes(1)).sweep(1, 10);

    System.out.println(result);
    assertThat(result.faultCounts()).hasSizeGreaterThan(8);
  }

  // end

  /** The seeds are those that {@link BugHunt} found to fail soonest. */
  @ParameterizedTest
  @CsvSource({
    "REPLY_BEFORE_FORCE, 44",
    "FORCE_IN_BACKGROUND, 58",
    "COMMIT_BY_COUNTING, 12",
    "FORGOTTEN_VOTE, 13"
  })
  void eachBugIsFound(Bug bug, long seed) {
    SimulationFailedError found =
        catchThrowableOfType(
            SimulationFailedError.class, () -> check(bug, BugHunt.TIME).withMaxRuns(5).check(seed));

    assertThat(found).hasCauseInstanceOf(InvariantViolatedError.class);
    assertThat(found.schedule().faults()).hasSizeLessThanOrEqualTo(found.schedule().sampled());
  }
}
