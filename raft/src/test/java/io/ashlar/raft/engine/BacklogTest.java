package io.ashlar.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.core.CoreOptions;
import io.ashlar.raft.core.Cores;
import io.ashlar.raft.core.Output;
import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.core.Role;
import io.ashlar.raft.core.StoredState;
import io.ashlar.raft.protocol.AppendRequest;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Message;
import io.ashlar.raft.protocol.SnapshotRequest;
import io.ashlar.raft.protocol.VoteRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A follower whose state machine is slower than that of its leader. */
class BacklogTest {
  private static final int MAX_BYTES = 2_000;
  private static final int COMMANDS = 200;
  private static final int COMMAND_BYTES = 100 - Entry.OVERHEAD_BYTES;

  private final RaftCore leader =
      new RaftCore(
          CoreOptions.of(1)
              .withMaxBatchBytes(500)
              .withMaxInflightEntries(4)
              .withMaxInflightBytes(1 << 20),
          Cores.voters(2),
          StoredState.empty(),
          new Random(1));
  private final RaftCore follower =
      new RaftCore(CoreOptions.of(2), Cores.voters(2), StoredState.empty(), new Random(2));
  private final Backlog backlog =
      new Backlog(follower, () -> MAX_BYTES, () -> 2 * MAX_BYTES, () -> false);

  /** The entries that the follower's state machine has not applied yet. */
  private final Queue<Entry> waiting = new ArrayDeque<>();

  /** Carries out what both members want done. Their disks finish immediately. */
  private void exchange() {
    while (leader.hasOutput() || follower.hasOutput()) {
      carryOut(leader, follower);
      carryOut(follower, leader);
    }
  }

  private void carryOut(RaftCore from, RaftCore to) {
    Output output = from.drain();
    if (output.persist() != null) {
      from.onPersisted(output.persist().number());
      backlog.onDurable(backlog.add(from == follower ? output.persist().entries() : List.of()));
    }
    List<Message> messages = new ArrayList<>(output.messages());
    messages.addAll(output.messagesAfterPersist());
    messages.forEach(message -> to.step(to == follower ? backlog.limit(message) : message));
    for (Entry entry : output.committed()) {
      if (from == leader) {
        leader.onApplied(entry.index());
      } else {
        waiting.add(entry);
      }
    }
  }

  private void tick() {
    leader.tick();
    follower.tick();
    exchange();
  }

  @Test
  void followerTakesEntriesOnlyAsFastAsItsStateMachineAppliesThem() {
    for (int ticks = 0; leader.role() != Role.LEADER && ticks < 100; ticks++) {
      leader.tick();
      exchange();
    }
    for (int i = 0; i < COMMANDS; i++) {
      assertThat(leader.propose(new byte[COMMAND_BYTES])).isPositive();
    }
    for (int ticks = 0; ticks < 100; ticks++) {
      tick();
    }
    long taken = follower.lastIndex();

    List<Long> applied = new ArrayList<>();
    for (int ticks = 0; ticks < 5_000 && applied.size() <= COMMANDS; ticks++) {
      Entry next = waiting.poll();
      if (next != null) {
        applied.add(next.index());
        backlog.remove(next.index());
      }
      tick();
    }

    assertThat(taken).isLessThan(COMMANDS / 2);
    assertThat(applied).hasSize(COMMANDS + 1).isSorted(); // one entry begins the leader's term
    assertThat(follower.term()).isEqualTo(1); // it has heard its leader all the time
  }

  @Test
  void limitsOnlyRequestsOfTheLeader() {
    SnapshotRequest offer = new SnapshotRequest(1, 2, 5, 40, 4, Cores.voters(3));
    VoteRequest candidacy = new VoteRequest(1, 2, 6, 40, 4, false, false);
    List<Entry> large = List.of(new Entry(1, 5, new byte[MAX_BYTES]));

    follower.step(new AppendRequest(1, 2, 5, 0, 0, large, 0, 0));
    backlog.add(large);
    assertThat(backlog.limit(offer)).as("nothing is committed").isSameAs(offer);
    follower.step(new AppendRequest(1, 2, 5, 1, 5, List.of(), 1, 0));

    assertThat(backlog.limit(offer)).isEqualTo(new AppendRequest(1, 2, 5, 0, 0, List.of(), 0, 0));
    assertThat(backlog.limit(candidacy)).isSameAs(candidacy);
    backlog.remove(1);
    assertThat(backlog.limit(offer)).isSameAs(offer);
  }

  /**
   * Without this limit, the windows of 24 leaders would fill the heap of a process whose disk
   * hangs.
   */
  @Test
  void followerTakesNoEntriesWhileTooManyWaitForItsDisk() {
    List<Entry> large = List.of(new Entry(1, 5, new byte[2 * MAX_BYTES]));
    AppendRequest next =
        new AppendRequest(1, 2, 5, 1, 5, List.of(new Entry(2, 5, new byte[1])), 0, 0);

    long bytes = backlog.add(large);
    assertThat(backlog.limit(next)).isEqualTo(new AppendRequest(1, 2, 5, 0, 0, List.of(), 0, 0));

    backlog.onDurable(bytes);
    assertThat(backlog.limit(next)).isSameAs(next);
  }
}
