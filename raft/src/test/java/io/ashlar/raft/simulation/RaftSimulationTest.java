package io.ashlar.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.Tier;
import io.ashlar.testkit.simulation.SimulationResult;
import io.ashlar.testkit.simulation.SweepPlan;
import io.ashlar.testkit.simulation.SweepResult;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clusters with random faults, one for each seed. */
class RaftSimulationTest {
  @Test
  void clustersKeepTheirPromisesWhateverFails() {
    SweepResult result =
        Tally.simulation()
            .runner()
            .demanding(
                "a follower replaced entries",
                "a snapshot replaced a log",
                "a leader was elected while entries were not committed",
                "a member crashed at a transition",
                "a leader crashed before the others heard from it",
                "a call reached its deadline",
                "a requested snapshot was made",
                "a listener lost the leadership",
                "a description named the leader")
            .sweep(SweepPlan.ofProperties(1, Tier.select(10, 100, 10_000)));

    System.out.println(result);
    assertThat(result.elapsed()).isGreaterThan(Duration.ofMinutes(result.runs()));
  }

  /** A member lost its snapshots at a power loss, after the fsync of their directory had failed. */
  @Test
  void seedWithAFailedFsyncOfTheFirstSnapshotPasses() {
    assertThat(Tally.simulation().check(6379).faults()).isNotEmpty();
  }

  @Test
  void runsWithoutFaults() {
    SimulationResult result =
        Tally.simulation().withFaults(Set.of()).withTime(Duration.ofSeconds(3)).check(1);

    assertThat(result.faults()).isEmpty();
  }

  /** A change of the algorithm changes the hash. A change of the JDK must not. */
  @Test
  @Tag("jdk")
  void sameSeedGivesTheSameRunOnEveryJvm() {
    SimulationResult result =
        Tally.simulation().withTime(Duration.ofSeconds(20)).runner().checkReproducible(2);

    assertThat(result.traceHash()).isEqualTo(0x7c4a488f441e8c2dL);
  }
}
