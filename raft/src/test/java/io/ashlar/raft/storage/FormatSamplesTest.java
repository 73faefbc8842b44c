package io.ashlar.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.FormatSample;
import io.ashlar.raft.core.Persist;
import io.ashlar.raft.core.SnapshotMark;
import io.ashlar.raft.core.StoredState;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Member;
import io.ashlar.raft.protocol.Membership;
import io.ashlar.raft.simulation.StoredLogs;
import io.ashlar.raft.wire.EncodedEntries;
import io.ashlar.raft.wire.ObservedProgress;
import io.ashlar.raft.wire.SessionCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
class FormatSamplesTest {
  private static final int SEGMENT_BYTES = 1 << 20;

  /** All numbers differ, so that no two fields can change places unnoticed. */
  private static final MemberRecord MEMBER =
      MemberRecord.create("shop", "alpha", 4711)
          .withStart(21)
          .withStart(22)
          .withObservations(
              new TreeMap<>(Map.of("beta", new ObservedProgress(31, 32, 33, 34, 35, 36))));

  private static final Membership MEMBERSHIP =
      new Membership(
          51,
          52,
          List.of(
              new Member(61, "alpha", "alpha:1", Member.Status.VOTER, ""),
              new Member(62, "beta", "beta:1", Member.Status.LEARNER, ""),
              new Member(63, "gamma", "gamma:1", Member.Status.STAGING, "alpha"),
              new Member(64, "delta", "delta:1", Member.Status.INCOMING, ""),
              new Member(65, "epsilon", "epsilon:1", Member.Status.OUTGOING, "")));

  private static final List<Entry> ENTRIES =
      List.of(
          new Entry(11, 4, Entry.Type.COMMAND, new byte[] {1}),
          new Entry(12, 5, Entry.Type.MEMBERSHIP, MEMBERSHIP.encode()),
          new Entry(13, 5, Entry.Type.SESSION, SessionCommand.OPEN.encode()),
          new Entry(14, 5, Entry.Type.TIME, new byte[] {0, 0, 0, 9}));

  @TempDir Path directory;

  @Test
  void recoversTheVoteTheObservationsAndTheEntriesThatCount() throws Exception {
    FormatSample.extract("follower-cb6c7eed1.zip", directory, this::record);

    try (MemberStorage storage = MemberStorage.open(directory, SEGMENT_BYTES)) {
      assertThat(storage.member()).isEqualTo(MEMBER);
      assertThat(StoredLogs.readAll(storage)).isEqualTo(new StoredState(6, 42, 10, 3, ENTRIES));
    }
  }

  private void record() {
    try (MemberStorage storage = MemberStorage.open(directory, SEGMENT_BYTES)) {
      storage.write(MEMBER);
      write(storage, new Persist(1, 1, 7, null, List.of(new Entry(1, 1, new byte[] {2}))));
      // A leader's snapshot replaces that log, and the next leader overwrites the entry 12.
      Entry overwritten = new Entry(12, 4, new byte[] {3});
      write(
          storage,
          new Persist(2, 4, 0, new SnapshotMark(10, 3), List.of(ENTRIES.get(0), overwritten)));
      write(storage, new Persist(3, 6, 42, null, ENTRIES.subList(1, 4)));
      storage.sync();
    }
  }

  private static void write(MemberStorage storage, Persist persist) {
    storage.write(persist, EncodedEntries.of(persist.entries()));
  }
}
