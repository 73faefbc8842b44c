package io.ashlar.examples.course.homework;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.course.homework.raft.Entry;
import io.ashlar.examples.course.homework.raft.Log;
import io.ashlar.examples.course.homework.raft.Snapshot;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** As in the figures of the Raft paper, a log is written as the terms of its entries. */
class ReplicaTest {
  private static List<Entry> entries(long... terms) {
    return LongStream.of(terms).mapToObj(term -> new Entry(term, "set x " + term)).toList();
  }

  private static Log log(long... terms) {
    return new Log(Snapshot.EMPTY, entries(terms));
  }

  private static List<Long> terms(Replica replica) {
    return replica.log.entriesFrom(1).stream().map(Entry::term).toList();
  }

  @Test
  void followerAppendsAfterAMatchingEntry() {
    Replica follower = new Replica(log(), 0);

    assertThat(follower.appendEntries(0, 0, entries(1, 1), 0))
        .as("Every log matches at index 0")
        .isTrue();
    assertThat(follower.appendEntries(2, 1, entries(2), 0))
        .as("Entry 2 has term 1, as the leader expects")
        .isTrue();
    assertThat(follower.log.entriesFrom(1))
        .as("The log after both requests")
        .isEqualTo(entries(1, 1, 2));
  }

  @Test
  void followerRejectsARequestThatFailsTheConsistencyCheck() {
    Replica follower = new Replica(log(1, 1), 0);

    assertThat(follower.appendEntries(3, 1, entries(3), 4))
        .as("The follower has no entry 3, so entry 4 would leave a gap")
        .isFalse();
    assertThat(follower.appendEntries(2, 2, entries(3), 3))
        .as("Entry 2 has term 1 here but term 2 on the leader, so the logs have diverged")
        .isFalse();
    assertThat(follower.appendEntries(2, 2, entries(), 2))
        .as("A heartbeat must pass the consistency check too")
        .isFalse();
    assertThat(terms(follower)).as("A rejected request changes nothing").containsExactly(1L, 1L);
    assertThat(follower.commitIndex()).as("A rejected request commits nothing").isZero();
  }

  @Test
  void followerReplacesAConflictingEntryAndAllLaterOnes() {
    Replica follower = new Replica(log(1, 1, 2, 2, 2), 1);

    follower.appendEntries(1, 1, entries(1, 3), 1);

    assertThat(terms(follower))
        .as("Entry 3 conflicts with the leader's, so the old entries 3 to 5 must all be deleted")
        .containsExactly(1L, 1L, 3L);
  }

  @Test
  void followerKeepsItsEntriesWhenARequestArrivesLate() {
    Replica follower = new Replica(log(1, 1, 1), 0);

    assertThat(follower.appendEntries(1, 1, entries(1), 0))
        .as("A request that repeats entry 2 passes the consistency check")
        .isTrue();
    assertThat(terms(follower))
        .as("A late copy of entry 2 is not a conflict, and the leader may have committed entry 3")
        .containsExactly(1L, 1L, 1L);
  }

  @Test
  void followerCommitsOnlyEntriesThatMatchTheLeader() {
    Replica follower = new Replica(log(1, 1, 2), 0);

    follower.appendEntries(1, 1, entries(1), 1);
    assertThat(follower.commitIndex()).as("The leader has committed only entry 1").isEqualTo(1);

    follower.appendEntries(1, 1, entries(1), 3);
    assertThat(follower.commitIndex())
        .as("The request ends at entry 2, so the leader may have committed a different entry 3")
        .isEqualTo(2);

    follower.appendEntries(1, 1, entries(), 3);
    assertThat(follower.commitIndex())
        .as("A late heartbeat with previousIndex 1 must not lower the commit index from 2")
        .isEqualTo(2);

    follower.appendEntries(3, 2, entries(), 3);
    assertThat(follower.commitIndex()).as("A heartbeat can commit entries too").isEqualTo(3);
  }

  @Test
  void leaderCommitsTheEntriesThatAMajorityHas() {
    Replica leader = new Replica(log(1, 1, 1, 1), 0);

    leader.advanceCommit(1, List.of(4, 0, 2, 1));

    assertThat(leader.commitIndex())
        .as("Three of five members have entry 2, including the leader, but only two have entry 3")
        .isEqualTo(2);
  }

  @Test
  void halfOfTheMembersAreNotAMajority() {
    Replica leader = new Replica(log(1, 1), 0);

    leader.advanceCommit(1, List.of(2, 1, 0));

    assertThat(leader.commitIndex())
        .as("Three of four members have entry 1, but only half of them have entry 2")
        .isEqualTo(1);
  }

  @Test
  void leaderCommitsAnOlderTermOnlyThroughAnEntryOfItsOwnTerm() {
    Replica leader = new Replica(log(1, 2, 4), 1);

    leader.advanceCommit(4, List.of(2, 2, 1, 1));
    assertThat(leader.commitIndex())
        .as(
            "Figure 8: a majority has entry 2 of term 2, but a member whose log ends in term 3"
                + " could still be elected and overwrite it")
        .isEqualTo(1);

    leader.advanceCommit(4, List.of(3, 3, 1, 1));
    assertThat(leader.commitIndex())
        .as("A majority has entry 3 of the leader's own term, which commits entry 2 as well")
        .isEqualTo(3);
  }

  @Test
  void newLeaderKeepsItsCommitIndex() {
    Replica leader = new Replica(log(1, 1, 2), 2);

    leader.advanceCommit(2, List.of(0, 0));

    assertThat(leader.commitIndex())
        .as("A new leader's match indexes start at 0, but committed entries stay committed")
        .isEqualTo(2);
  }
}
