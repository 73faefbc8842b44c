package io.ashlar.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.ProposalResult;
import io.ashlar.raft.engine.Tuning;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Clients that propose more than slow disks commit, in virtual time. Calls have ten seconds. */
class OverloadTest {
  private final Simulation simulation =
      Simulation.builder(1).disk(node -> CrashFileSystem.create()).build();
  private final List<ProposalResult> results = new ArrayList<>();
  private SimulatedCluster cluster;

  @AfterEach
  void release() {
    cluster.release();
  }

  @Test
  void slowDisksCommitAWholeWindowWithEachWrite() {
    start(1 << 14, 400);

    propose(300);
    simulation.runFor(Duration.ofMillis(500));

    assertThat(count(ProposalResult.Committed.class)).isEqualTo(300);
  }

  @Test
  void burstIsCutToSixteenWindows() {
    start(4, 400);

    propose(300);
    simulation.runFor(Duration.ofSeconds(11));

    assertThat(count(ProposalResult.Unknown.class)).isZero();
    assertThat(count(ProposalResult.Committed.class)).isEqualTo(16 * 4);
    assertThat(count(ProposalResult.Dropped.class)).isEqualTo(300 - 16 * 4);
  }

  @Test
  void sustainedOverloadIsRejectedInsteadOfTimingOut() {
    start(4, 400); // 10 commands per second

    proposeEachSecond(25, 30);

    assertThat(count(ProposalResult.Unknown.class)).isZero();
    assertThat(count(ProposalResult.Committed.class)).isGreaterThan(270); // 90 % of the capacity
  }

  /** Sixteen windows take 16 seconds here, so only the waiting time shows the overload. */
  @Test
  void commandsAreRejectedWhileEarlierOnesHaveWaitedForHalfTheTimeout() {
    start(4, 1_000); // 4 commands per second

    proposeEachSecond(6, 60);

    assertThat(count(ProposalResult.Unknown.class)).isZero();
    assertThat(count(ProposalResult.Committed.class)).isGreaterThan(220);
  }

  /** Starts three members, whose leader has at most a window of entries in flight to each. */
  private void start(int window, long writeMillis) {
    Tuning tuning =
        new Tuning(
            options -> options.withMaxInflightEntries(window),
            1 << 16,
            0,
            1 << 24,
            1 << 10,
            Long.MAX_VALUE);
    cluster =
        new SimulatedCluster(
            simulation,
            new ClusterPlan(
                3,
                ChecksumStateMachine::new,
                Duration.ofMillis(450),
                0,
                Long.MAX_VALUE,
                tuning,
                false));
    cluster.ambush().end();
    simulation.runFor(Duration.ofSeconds(3));
    for (int number = 1; number <= cluster.size(); number++) {
      cluster.member(number).setDiskDelay(writeMillis);
    }
  }

  private void proposeEachSecond(int commands, int seconds) {
    for (int second = 0; second < seconds; second++) {
      propose(commands);
      simulation.runFor(Duration.ofSeconds(1));
    }
  }

  private void propose(int commands) {
    cluster.inMember(
        cluster.audit().newestLeader(),
        raft -> {
          for (int i = 0; i < commands; i++) {
            raft.proposeAsync(new byte[] {1}).thenAccept(results::add);
          }
        });
  }

  private long count(Class<? extends ProposalResult> kind) {
    return results.stream().filter(kind::isInstance).count();
  }
}
