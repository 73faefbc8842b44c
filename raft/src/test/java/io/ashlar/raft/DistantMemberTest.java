package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ashlar.conventions.LogCapture;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.testkit.simulation.Latency;
import io.ashlar.testkit.simulation.LinkConditions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An emptied member returns over a long or slow link, with the default options. */
class DistantMemberTest {
  private static final String STALLED = "is waiting for its vote";

  private int snapshotBytes;
  private final LogCapture log = LogCapture.of("io.ashlar.raft.engine").quiet().level(Level.INFO);
  private final VirtualGroup group =
      new VirtualGroup((node, builder) -> builder.stateMachine(new PaddedMachine()));
  private final RaftNode leader = group.node(group.leader());
  private final String distant = group.followers().get(0);

  private final class PaddedMachine implements StatelessMachine {
    @Override
    public byte[] apply(long index, byte[] command) {
      return null;
    }

    @Override
    public SnapshotTask snapshot(Path folder) {
      return () -> Files.write(folder.resolve("padding"), new byte[snapshotBytes]);
    }
  }

  @AfterEach
  void releaseLog() {
    log.close();
  }

  /** If the goal moved in every tick, a member that is 30 ms away would never reach it. */
  @Test
  void distantMemberVotesWhileWritesNeverPause() {
    writeEvery(5, 8);

    returnEmptyOver(
        LinkConditions.ofDefaults().withLatency(Latency.constant(Duration.ofMillis(150))));
    group.run(10_000);

    assertThat(group.node(distant).status().isVoter()).isTrue();
  }

  @Test
  void memberThatFallsFurtherBehindGetsNoVoteAndIsReported() {
    writeEvery(100, 10_000);
    group.run(5_000);

    returnEmptyOver(LinkConditions.ofDefaults().withBytesPerSecond(80_000));
    group.run(45_000);

    assertThat(group.node(distant).status().isVoter()).isFalse();
    assertThat(log.linesWith(STALLED))
        .singleElement()
        .asString()
        .startsWith("WARN")
        .contains(distant, "reduce the writes");
    assertThat(leader.runtime().snapshotCounters().abandonedCatchUps()).isOne();
  }

  @Test
  void memberThatNeverStartsIsReportedUntilItIsRemoved() {
    leader.client().changeAsync(MembershipChange.add("delta=delta:7100"));
    group.run(65_000);
    group.result(leader.client().changeAsync(MembershipChange.remove("delta")));
    group.run(65_000);

    assertThat(log.linesWith(STALLED)).hasSize(2).allMatch(line -> line.contains("not connected"));
  }

  @Test
  @Tag("long")
  void longDownloadAndTheLogAfterItAreNotReported() {
    snapshotBytes = 20_000_000;
    writeEvery(100, 25_000);
    group.run(1_000);
    group.result(leader.snapshotAsync());
    group.run(1_000);

    returnEmptyOver(LinkConditions.ofDefaults().withBytesPerSecond(540_000));
    group.run(60_000);
    assertThat(group.node(distant).status().isVoter()).isFalse();
    group.awaitVoters();

    assertThat(log.linesWith(STALLED)).isEmpty();
  }

  private void writeEvery(int millis, int bytes) {
    group
        .simulation
        .executor()
        .scheduleAtFixedRate(
            () -> leader.proposeAsync(new byte[bytes]), 0, millis, TimeUnit.MILLISECONDS);
  }

  private void returnEmptyOver(LinkConditions link) {
    for (String other : VirtualNodes.NAMES) {
      group.simulation.network().conditions(other, distant, link);
      group.simulation.network().conditions(distant, other, link);
    }
    group.restart(distant, SnapshotStore::delete);
  }
}
