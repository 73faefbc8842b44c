package io.ashlar.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.protocol.AppendRequest;
import io.ashlar.raft.protocol.AppendResponse;
import io.ashlar.raft.protocol.Entry;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The entries in flight count toward the heap budget, however many groups and followers there are.
 */
class InflightLimitTest {
  private static final int ENTRY_BYTES = 100_000;

  private final RaftCore leader = Cores.leader(3, Cores.stored(1, "1"));

  @BeforeEach
  void appendTwentyEntriesWithALimitOfTen() {
    leader.limitInflight(10 * ENTRY_BYTES);
    for (int i = 0; i < 20; i++) {
      leader.propose(new byte[ENTRY_BYTES - Entry.OVERHEAD_BYTES]);
    }
    Cores.persist(leader);
  }

  @Test
  void oneFollowerMayUseTheWholeLimit() {
    assertThat(acceptProbe(2)).hasSize(10);
  }

  @Test
  void slowFollowerCannotTakeTheShareOfAnotherOne() {
    acceptProbe(2);

    assertThat(acceptProbe(3)).hasSize(5);
  }

  @Test
  void entriesInFlightCountUntilTheConnectionIsLost() {
    acceptProbe(2);
    leader.onApplied(leader.commitIndex());
    leader.limitHeap(0);
    assertThat(leader.heapBytes()).isEqualTo(10 * ENTRY_BYTES);

    leader.reportUnreachable(2);

    assertThat(leader.heapBytes()).isZero();
  }

  /**
   * Acknowledges the first entry of the term, and returns the entries that the leader then sends.
   */
  private List<Entry> acceptProbe(int follower) {
    leader.step(new AppendResponse(follower, 1, leader.term(), true, 2, 0, 0, 0));
    return leader.drain().messages().stream()
        .flatMap(message -> ((AppendRequest) message).entries().stream())
        .toList();
  }
}
