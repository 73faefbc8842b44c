package io.ashlar.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.engine.Tuning;
import io.ashlar.raft.generated.Sweeps;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.simulation.Simulation;
import io.ashlar.testkit.simulation.SimulationResult;
import io.ashlar.testkit.simulation.SweepResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters with random faults, one for each seed. */
@Tag("generated")
class RaftSimulationTest {
  private static final int SEEDS_FOR_RARE_SITUATIONS = 100;

  @Test
  void invariantsHoldUnderRandomFaults() {
    SweepResult result =
        ChecksumStateMachine.simulation()
            .runner()
            .withMaxTime(Duration.ofSeconds(5))
            .demanding(
                "a follower replaced entries",
                "a snapshot replaced a log",
                "a member read entries that it had not applied",
                "a leader read old entries",
                "a leader was elected while entries were not committed",
                "a member crashed at a transition",
                "a leader crashed before the others heard from it",
                "a call reached its deadline",
                "a requested snapshot was made",
                "a listener lost the leadership",
                "a description named the leader",
                "the membership was changed",
                "a disk was lost")
            .sweep(Sweeps.seeds(Tier.select(4, 16, 10_000)));

    System.out.println(result);
    assertThat(result.reached()).containsEntry("a disk was lost", result.runs());
    if (result.runs() >= SEEDS_FOR_RARE_SITUATIONS) {
      assertThat(result.reached())
          .containsKeys(
              "a member returned over a slow link",
              "a log changed during a read",
              "a leader could not read old entries");
    }
    assertThat(result.elapsed()).isGreaterThan(Duration.ofMinutes(result.runs()));
  }

  /** Random crashes hardly ever meet the moment between the snapshot and the log's record of it. */
  @Test
  void snapshotIsNotAcknowledgedBeforeTheLogNamesIt() {
    Duration second = Duration.ofSeconds(1);
    Tuning tuning =
        new Tuning(UnaryOperator.identity(), 1 << 16, 0, 1 << 24, 1 << 10, Long.MAX_VALUE);
    Simulation simulation = Simulation.builder(1).disk(node -> CrashFileSystem.create()).build();
    SimulatedCluster cluster =
        new SimulatedCluster(
            simulation,
            new ClusterPlan(
                1, ChecksumStateMachine::new, Duration.ofMillis(150), 0, 1 << 20, tuning, false));
    cluster.ambush().end();
    simulation.runFor(second);
    List<CompletableFuture<Long>> requests = new ArrayList<>();
    cluster.inMember(1, raft -> requests.add(raft.snapshotAsync()));
    simulation.runFor(second);

    cluster.hangDisk("member1");
    cluster.inMember(1, raft -> requests.add(raft.snapshotAsync()));
    simulation.runFor(second);
    cluster.release();

    assertThat(requests.get(0)).isCompleted();
    assertThat(requests.get(1)).isNotDone();
  }

  /** Slow disks and small windows commit less than the clients propose, also across elections. */
  @ParameterizedTest
  @ValueSource(longs = {342, 5079, 7085})
  @Tag("long")
  void overloadedMajorityAcknowledgesCommands(long seed) {
    assertThat(MutantsTest.Trial.failureOf(ChecksumStateMachine.simulation(), seed)).isEmpty();
  }

  /** Members are killed while the simulation changes their directories. */
  @ParameterizedTest
  @ValueSource(longs = {3229, 9263})
  @Tag("long")
  void simulationKeepsAMajorityOfDisks(long seed) {
    assertThat(MutantsTest.Trial.failureOf(ChecksumStateMachine.simulation(), seed)).isEmpty();
  }

  @Test
  void runsWithoutFaults() {
    SimulationResult result =
        ChecksumStateMachine.simulation()
            .withFaults(Set.of())
            .withTime(Duration.ofSeconds(3))
            .check(1);

    assertThat(result.faults()).isEmpty();
  }

  /** A change of the algorithm changes the hash. A change of the JDK must not. */
  @Test
  @Tag("jdk")
  @Tag("long")
  void sameSeedGivesTheSameRunOnEveryJvm() {
    SimulationResult result =
        ChecksumStateMachine.simulation()
            .withTime(Duration.ofSeconds(20))
            .runner()
            .checkReproducible(2);

    assertThat(result.traceHash()).isEqualTo(0x46608d99f5ce5ce9L);
  }
}
