package io.ashlar.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.raft.core.Persist;
import io.ashlar.raft.core.SnapshotMark;
import io.ashlar.raft.core.StoredState;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.simulation.StoredLogs;
import io.ashlar.raft.wire.EncodedEntries;
import io.ashlar.raft.wire.ObservedProgress;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.WriteAheadLog;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Weight;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberStorageTest {
  private static final MemberRecord ALPHA =
      MemberRecord.create("raft", "alpha", 4711)
          .withStart(9)
          .withObservations(new TreeMap<>(Map.of("beta", new ObservedProgress(42, 1, 2, 3, 4, 5))));

  private final CrashFileSystem disk = CrashFileSystem.create();
  private final Path directory = disk.getPath("/raft");

  @Test
  void recoversTheLatestState() {
    try (MemberStorage storage = MemberStorage.open(directory, 64 << 20)) {
      assertThat(storage.member()).isNull();
      storage.write(ALPHA);
      persist(storage, new Persist(1, 3, 2, null, List.of(entry(1, 1), entry(2, 2))));
      persist(storage, new Persist(2, 4, 0, null, List.of()));
      storage.sync();
    }

    try (MemberStorage storage = MemberStorage.open(directory, 64 << 20)) {
      assertThat(storage.member()).isEqualTo(ALPHA);
      assertThat(StoredLogs.readAll(storage))
          .isEqualTo(new StoredState(4, 0, 0, 0, List.of(entry(1, 1), entry(2, 2))));
    }
  }

  @Test
  void anEntryReplacesAllFromItsIndexOn() {
    try (MemberStorage storage = MemberStorage.open(directory, 64 << 20)) {
      persist(
          storage,
          new Persist(1, 1, 0, null, List.of(entry(1, 1), entry(2, 1), entry(3, 1), entry(4, 1))));
      persist(storage, new Persist(2, 2, 0, null, List.of(entry(2, 2))));
    }

    try (MemberStorage storage = MemberStorage.open(directory, 64 << 20)) {
      assertThat(StoredLogs.readAll(storage).entries()).containsExactly(entry(1, 1), entry(2, 2));
    }
  }

  /** Fails if the second restart after a received snapshot loses the entries. */
  @Test
  void entriesAfterAReceivedSnapshotSurviveSeveralRestarts() {
    try (MemberStorage storage = MemberStorage.open(directory, 64 << 20)) {
      persist(storage, new Persist(1, 1, 0, new SnapshotMark(5, 1), List.of(entry(6, 1))));
    }

    for (int term = 2; term <= 4; term++) {
      try (MemberStorage storage = MemberStorage.open(directory, 64 << 20)) {
        assertThat(StoredLogs.readAll(storage).entries()).containsExactly(entry(6, 1));
        persist(storage, new Persist(1, term, 0, null, List.of()));
      }
    }
  }

  @Test
  void manyEntriesAreDividedIntoRecordsAndSegments() {
    List<Entry> entries = new ArrayList<>();
    for (int index = 1; index <= 500; index++) {
      entries.add(new Entry(index, 1, new byte[2_000]));
    }
    entries.add(new Entry(501, 1, new byte[1 << 20]));
    try (MemberStorage storage = MemberStorage.open(directory, 1 << 19)) {
      storage.write(ALPHA);
      persist(storage, new Persist(1, 7, 1, null, entries));
      storage.sync();
    }

    try (MemberStorage storage = MemberStorage.open(directory, 64 << 20)) {
      assertThat(storage.member()).isEqualTo(ALPHA);
      assertThat(StoredLogs.readAll(storage)).isEqualTo(new StoredState(7, 1, 0, 0, entries));
    }
  }

  /** What was written so far, and how much of it was synced. */
  private record Image(CrashFileSystem disk, int synced) {}

  @Test
  void keepsWhatWasSyncedWhenThePowerFailsAtAnyOperation() {
    SeededRandom random = SeededRandom.of(29);
    List<StoredState> states = new ArrayList<>();
    states.add(StoredState.empty());
    List<Image> images = new ArrayList<>();
    int[] synced = {0};
    disk.onOperation(operation -> {
      CrashPolicy[] policies = CrashPolicy.values();
      CrashPolicy policy = policies[random.nextInt(policies.length)];
      images.add(new Image(disk.crash(policy, random), synced[0]));
    });

    try (MemberStorage storage = MemberStorage.open(directory, 4_000)) {
      for (int i = 1; i <= 150; i++) {
        // An image that is taken during the write can have it.
        states.add(change(storage, i, states.get(i - 1), random));
        if (random.nextInt(3) == 0) {
          storage.sync();
          synced[0] = i;
        } else if (random.nextInt(5) == 0) {
          storage.checkpoint();
          storage.release(states.get(i).snapshotIndex() - random.nextInt(20));
          synced[0] = i;
        }
        assertReads(storage, states.get(i).entries());
      }
    }

    assertThat(images).hasSizeGreaterThan(200);
    for (Image image : images) {
      try (MemberStorage storage = MemberStorage.open(image.disk.getPath("/raft"), 4_000)) {
        assertThat(states.subList(image.synced, states.size()))
            .contains(StoredLogs.readAll(storage));
      }
    }
  }

  private static void assertReads(MemberStorage storage, List<Entry> entries) {
    for (int i = 0; i < entries.size(); i++) {
      List<Entry> found = storage.read(entries.get(i).index(), Long.MAX_VALUE, Long.MAX_VALUE);
      assertThat(entries.subList(i, entries.size())).startsWith(found.toArray(Entry[]::new));
    }
  }

  private enum Write {
    @Weight(2)
    VOTE,
    OWN_SNAPSHOT,
    RECEIVED_SNAPSHOT,
    @Weight(6)
    APPEND
  }

  /**
   * Writes the next state: another vote, other entries or a snapshot, each of which is a record.
   */
  private static StoredState change(
      MemberStorage storage, int number, StoredState state, SeededRandom random) {
    long base = state.snapshotIndex();
    List<Entry> entries = state.entries();
    Write kind = Choices.sample(random, Write.class);
    if (kind == Write.VOTE) {
      StoredState next =
          new StoredState(state.term() + 1, random.nextInt(3), base, state.snapshotTerm(), entries);
      persist(storage, new Persist(number, next.term(), next.vote(), null, List.of()));
      return next;
    } else if (kind == Write.OWN_SNAPSHOT && !entries.isEmpty()) {
      int covered = random.nextInt(entries.size());
      Entry last = entries.get(covered);
      storage.write(new SnapshotMark(last.index(), last.term()));
      List<Entry> rest = entries.subList(covered + 1, entries.size());
      return new StoredState(state.term(), state.vote(), last.index(), last.term(), rest);
    } else if (kind == Write.RECEIVED_SNAPSHOT) {
      SnapshotMark received = new SnapshotMark(base + entries.size() + 5, state.term());
      persist(storage, new Persist(number, state.term(), state.vote(), received, List.of()));
      return new StoredState(
          state.term(), state.vote(), received.index(), received.term(), List.of());
    }
    List<Entry> next =
        new ArrayList<>(entries.subList(0, Math.max(0, entries.size() - random.nextInt(3))));
    int kept = next.size();
    for (int i = random.nextInt(4); i >= 0; i--) {
      byte[] command = new byte[random.nextInt(300)];
      random.nextBytes(command);
      next.add(new Entry(base + next.size() + 1, state.term(), command));
    }
    List<Entry> added = List.copyOf(next.subList(kept, next.size()));
    persist(storage, new Persist(number, state.term(), state.vote(), null, added));
    return new StoredState(state.term(), state.vote(), base, state.snapshotTerm(), next);
  }

  @Test
  void deletesSegmentsWhoseEntriesASnapshotCovers() throws IOException {
    try (MemberStorage storage = MemberStorage.open(directory, 4_000)) {
      storage.write(ALPHA);
      for (int index = 1; index <= 50; index++) {
        persist(
            storage, new Persist(index, 1, 2, null, List.of(new Entry(index, 1, new byte[1_000]))));
      }
      storage.sync();
      long before = segments();

      storage.write(new SnapshotMark(48, 1));
      storage.release(Long.MAX_VALUE);

      assertThat(before).isGreaterThan(10);
      assertThat(segments()).isLessThan(before);
    }
    try (MemberStorage storage = MemberStorage.open(directory, 4_000)) {
      assertThat(storage.member()).isEqualTo(ALPHA);
      assertThat(StoredLogs.readAll(storage))
          .isEqualTo(
              new StoredState(
                  1,
                  2,
                  48,
                  1,
                  List.of(new Entry(49, 1, new byte[1_000]), new Entry(50, 1, new byte[1_000]))));
    }
  }

  @Test
  void segmentWithEntriesAfterTheSnapshotStays() throws IOException {
    try (MemberStorage storage = MemberStorage.open(directory, 4_000)) {
      storage.write(ALPHA);
      for (int index = 1; index <= 50; index++) {
        persist(
            storage, new Persist(index, 1, 2, null, List.of(new Entry(index, 1, new byte[1_000]))));
      }
      storage.sync();
      storage.write(new SnapshotMark(20, 1));
      storage.release(Long.MAX_VALUE);
    }
    try (MemberStorage storage = MemberStorage.open(directory, 4_000)) {
      assertThat(StoredLogs.readAll(storage).entries()).hasSize(30);
    }
  }

  @Test
  void oldLogIsReadableUntilARestartWhichDoesNotScanIt() throws IOException {
    try (MemberStorage storage = MemberStorage.open(directory, 4_000)) {
      storage.write(ALPHA);
      for (int index = 1; index <= 50; index++) {
        persist(
            storage, new Persist(index, 1, 2, null, List.of(new Entry(index, 1, new byte[1_000]))));
      }
      storage.write(new SnapshotMark(48, 1));
      storage.checkpoint();
      storage.release(10);

      assertThat(storage.read(11, 48, 1)).containsExactly(new Entry(11, 1, new byte[1_000]));
      assertThat(storage.bytesBetween(10, 48)).isEqualTo(38 * (1_000 + Entry.OVERHEAD_BYTES));
      assertThatThrownBy(() -> storage.read(5, 48, 1)).hasMessage("the log does not hold entry 5");
    }
    Set<String> read = new HashSet<>();
    disk.onOperation(operation -> {
      if (operation.kind() == OperationKind.READ && operation.path().endsWith(".log")) {
        read.add(operation.path());
      }
    });

    try (MemberStorage storage = MemberStorage.open(directory, 4_000)) {
      assertThat(storage.stored().lastIndex()).isEqualTo(50);
      assertThat(read).hasSizeLessThanOrEqualTo(2);
      assertThat(segments()).isLessThanOrEqualTo(3);
    }
  }

  private long segments() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(".log")).count();
    }
  }

  @Test
  void reportsThatTheDiskHasFailedAndWritesNothingAfterwards() {
    try (MemberStorage storage = MemberStorage.open(directory, 64 << 20)) {
      storage.write(ALPHA);
      disk.injectAt(1, FileFault.ioError(), OperationKind.FORCE);

      assertThatThrownBy(storage::sync).isInstanceOf(StorageException.class);
      assertThatThrownBy(() -> storage.write(ALPHA)).isInstanceOf(StorageException.class);
    }
  }

  @Test
  void rejectsALogOfANewerVersion() {
    byte[] record = RecordFormat.encode(ALPHA);
    record[1] = 3;
    write(record);

    assertThatThrownBy(() -> MemberStorage.open(directory, 64 << 20))
        .isInstanceOf(StorageException.class)
        .hasMessage(
            "the log was written in version 3 of its format, but this release supports version 2");
  }

  @Test
  void rejectsMalformedRecords() {
    List<Entry> late = List.of(entry(9, 1));
    ByteBuffer bytes = EncodedEntries.of(late).part(late);
    byte[] gap = new byte[RecordFormat.size(bytes)];
    RecordFormat.encode(9, bytes, gap);
    assertRejected(gap, "the log has entry 9 where 1 was expected");
    assertRejected(new byte[0], "a record is empty");
    assertRejected(new byte[] {99}, "a log record has the unknown kind 99");
    assertRejected(new byte[] {RecordFormat.VOTE, 1}, "a record of kind 2 has 2 bytes, needs 13");
    assertRejected(new byte[] {RecordFormat.MEMBER, 2, 1}, "a member's record of 3 bytes");
    assertRejected(new byte[9 + 3], "a log record has the unknown kind 0");
    byte[] cut = new byte[9 + 3];
    cut[0] = RecordFormat.ENTRIES;
    assertRejected(cut, "a record of entries is corrupt");
  }

  private static void assertRejected(byte[] record, String message) {
    MemberStorageTest other = new MemberStorageTest();
    other.write(record);
    assertThatThrownBy(() -> MemberStorage.open(other.directory, 64 << 20))
        .isInstanceOf(CorruptionException.class)
        .hasMessageContaining(message);
  }

  private void write(byte[] record) {
    try (WriteAheadLog log =
        WriteAheadLog.open(directory, LogOptions.synced(), (bytes, offset, length) -> {})) {
      log.append(record);
    }
  }

  private static void persist(MemberStorage storage, Persist persist) {
    storage.write(persist, EncodedEntries.of(persist.entries()));
  }

  private static Entry entry(long index, long term) {
    return new Entry(index, term, new byte[] {(byte) index, (byte) term});
  }

  /**
   * A leader without a majority has written 20,000 entries. Fails if their segment keeps all later
   * ones from being deleted.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void replacedEntriesDoNotKeepTheirSegments(boolean restarts) throws IOException {
    MemberStorage storage = MemberStorage.open(directory, 4_000);
    for (int index = 1; index <= 1_000; index++) {
      persist(storage, new Persist(index, 1, 0, null, List.of(entry(index, 1))));
    }
    for (int index = 2; index <= 50; index++) {
      persist(
          storage, new Persist(index, 2, 0, null, List.of(new Entry(index, 2, new byte[1_000]))));
    }
    if (restarts) {
      storage.close();
      storage = MemberStorage.open(directory, 4_000);
    }

    storage.write(new SnapshotMark(50, 2));
    while (storage.release(50)) {
      assertThat(
              StoredLogs.readAll(
                  MemberStorage.open(
                      disk.crash(CrashPolicy.LOSE_UNSYNCED, SeededRandom.of(1)).getPath("/raft"),
                      4_000)))
          .isEqualTo(new StoredState(2, 0, 50, 2, List.of()));
    }

    storage.close();
    assertThat(segments()).isEqualTo(1);
  }
}
