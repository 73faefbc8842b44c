package io.ashlar.raft.simulation;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.raft.NodeStatus;
import io.ashlar.raft.core.SnapshotMark;
import io.ashlar.raft.core.StoredState;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.VoteDecision;
import io.ashlar.raft.protocol.VoteRequest;
import io.ashlar.raft.protocol.VoteResponse;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The audit notices what no correct member does. Its members begin in term 1 with empty logs. */
class AuditTest {
  private static final byte[] BYTES = {1};

  private static void assertBreaks(Invariant invariant, Consumer<Audit> report) {
    Simulation simulation = Simulation.of(1);
    StoredState initial = new StoredState(1, 0, 0, 0, List.of());
    Audit audit = new Audit(simulation, 3, initial, 1_000, (moment, member) -> {});
    simulation.executor().execute(() -> report.accept(audit));

    assertThatThrownBy(() -> simulation.runFor(Duration.ofSeconds(1)))
        .hasMessageContaining(invariant.toString());
  }

  @Test
  void memberAppliesWhatIsNotCommittedOrSkipsAnEntry() {
    Invariant safety = Invariant.STATE_MACHINE_SAFETY;
    assertBreaks(safety, audit -> audit.applied(1, new Entry(1, 1, BYTES), BYTES));
    assertBreaks(safety, audit -> audit.applied(1, new Entry(2, 1, BYTES), BYTES));
  }

  @Test
  void memberVotesBeforeItsDiskHasTheVote() {
    Invariant durable = Invariant.DURABLE_PROMISES;
    assertBreaks(durable, audit -> audit.sent(1, new VoteRequest(1, 2, 2, 0, 0, false, false), 1));
    assertBreaks(
        durable, audit -> audit.sent(1, new VoteResponse(1, 2, 1, VoteDecision.GRANTED, false), 1));
  }

  @Test
  void memberRestartsInAnEarlierTerm() {
    StoredState empty = new StoredState(0, 0, 0, 0, List.of());
    assertBreaks(Invariant.DURABLE_PROMISES, audit -> audit.started(1, 1, empty));
  }

  @Test
  void callerIsToldOfAnEntryThatIsNotItsCommand() {
    assertBreaks(Invariant.HONEST_OUTCOMES, audit -> audit.acknowledged(BYTES, 1, BYTES));
    assertBreaks(Invariant.HONEST_OUTCOMES, audit -> audit.acknowledged(BYTES, 0, BYTES));
  }

  @Test
  void readsMissCommittedEntries() {
    assertBreaks(
        Invariant.FRESH_READS,
        audit -> {
          audit.read(1, 5, 4);
          audit.read(2, 5, 4);
        });
  }

  @Test
  void snapshotCoversAnEntryThatIsNotApplied() {
    assertBreaks(Invariant.DURABLE_SNAPSHOTS, audit -> audit.snapshotted(1, 1));
  }

  @Test
  void memberRestartsWithoutItsAcknowledgedSnapshot() {
    assertBreaks(
        Invariant.DURABLE_SNAPSHOTS,
        audit -> {
          audit.restored(1, new SnapshotMark(1, 1));
          audit.snapshotted(1, 1);
          audit.started(1, 1, new StoredState(1, 0, 0, 0, List.of()));
        });
  }

  @Test
  void listenerGetsATokenWithoutAnElectionOrOutOfOrder() {
    assertBreaks(Invariant.ANNOUNCED_LEADERSHIP, audit -> audit.gained(1, 0, 2));
    assertBreaks(Invariant.ANNOUNCED_LEADERSHIP, audit -> audit.gained(1, 1, 2));
    assertBreaks(Invariant.ANNOUNCED_LEADERSHIP, audit -> audit.lost(1, 0, 2));
  }

  @Test
  void memberReportsWhatHasNotHappened() {
    Invariant truthful = Invariant.TRUTHFUL_STATUS;
    assertBreaks(truthful, audit -> audit.named(1, 2, 1));
    assertBreaks(truthful, audit -> audit.reported(1, status(true, 0, 0)));
    assertBreaks(truthful, audit -> audit.reported(1, status(false, 1, 0)));
    assertBreaks(truthful, audit -> audit.reported(1, status(false, 0, 1)));
  }

  private static NodeStatus status(boolean isLeader, long commitIndex, long appliedIndex) {
    return new NodeStatus(1, isLeader, Optional.empty(), 1, commitIndex, appliedIndex, true, 1);
  }
}
