package io.ashlar.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.raft.core.Persist;
import io.ashlar.raft.core.SnapshotMark;
import io.ashlar.raft.storage.MemberStorage;
import io.ashlar.raft.wire.EncodedEntries;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotStoreTest {
  private final CrashFileSystem disk = CrashFileSystem.create();
  private final Path directory = disk.getPath("/snapshots");
  private final SnapshotStore store = new SnapshotStore(directory);

  @Test
  void findsACompleteSnapshotByItsIndex() throws IOException {
    write(store, 7, "seven");

    Snapshot snapshot = store.verify(7);

    assertThat(snapshot.mark()).isEqualTo(new SnapshotMark(7, 2));
    assertThat(snapshot.state().resolve("text")).hasContent("seven");
    assertThatThrownBy(() -> store.open(8)).isInstanceOf(StorageException.class);
  }

  @Test
  void keepsOneSnapshotAndDeletesTheOthers() throws IOException {
    write(store, 7, "seven");
    write(store, 8, "eight");
    store.begin();

    store.keepOnly(8);
    store.deleteUnfinished();

    assertThat(directory).isDirectoryContaining(path -> path.endsWith("8"));
    assertThat(Files.list(directory)).hasSize(1);
  }

  @Test
  void aCompleteSnapshotSurvivesAPowerLoss() throws IOException {
    SeededRandom random = SeededRandom.of(3);
    write(store, 7, "seven");
    for (CrashPolicy policy : CrashPolicy.values()) {
      Path found = disk.crash(policy, random).getPath("/snapshots");

      assertThat(new SnapshotStore(found).verify(7).state().resolve("text")).hasContent("seven");
    }
  }

  /**
   * The second fsync of a directory can succeed although the first has dropped its new entry. Fails
   * if a snapshot relies on that second fsync. This snapshot takes seven fsyncs.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
  void snapshotAfterAFailedFsyncSurvivesAPowerLoss(int nth) throws IOException {
    disk.injectAt(nth, FileFault.ioError(), operation -> operation.kind() == OperationKind.FORCE);
    assertThatThrownBy(() -> write(store, 7, "seven")).isInstanceOf(IOException.class);

    write(store, 7, "seven");

    Path found = disk.crash(CrashPolicy.LOSE_UNSYNCED, SeededRandom.of(3)).getPath("/snapshots");
    assertThat(new SnapshotStore(found).verify(7).state().resolve("text")).hasContent("seven");
  }

  /**
   * Fails if a snapshot also fsyncs the log's directory. A failure of that fsync can drop the name
   * of a new segment, and the log's own fsync of the directory would then succeed without it.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
  void failedFsyncOfASnapshotDoesNotHarmTheLog(int nth) {
    AtomicBoolean isFaulty = new AtomicBoolean(true);
    MemberStorage.open(disk.getPath("/raft"), 1 << 16).close();
    SnapshotStore beside = new SnapshotStore(disk.getPath("/raft/snapshots"));
    try (MemberStorage log = MemberStorage.open(disk.getPath("/raft"), 1 << 16)) {
      disk.injectAt(
          nth,
          FileFault.ioError(),
          operation -> isFaulty.get() && operation.kind() == OperationKind.FORCE);
      catchThrowable(() -> write(beside, 7, "seven"));
      isFaulty.set(false);

      log.write(new Persist(1, 5, 2, null, List.of()), EncodedEntries.of(List.of()));
      log.sync();

      Path found = disk.crash(CrashPolicy.LOSE_UNSYNCED, SeededRandom.of(3)).getPath("/raft");
      try (MemberStorage restarted = MemberStorage.open(found, 1 << 16)) {
        assertThat(restarted.stored().vote()).isEqualTo(2);
      }
    }
  }

  /** If it did, a power loss in between would leave a log that names a missing snapshot. */
  @Test
  void secondSnapshotOfAnEntryDoesNotReplaceTheFirst() throws IOException {
    write(store, 7, "seven");

    Snapshot second = write(store, 7, "seven again");

    assertThat(second.state().resolve("text")).hasContent("seven");
    assertThat(Files.list(directory)).hasSize(1);
  }

  @Test
  void transfersASnapshotInPiecesOfAnySize() throws IOException {
    Snapshot sent = write(store, 7, "seven");
    for (int size = 1; size <= sent.length() + 1; size += 3) {
      SnapshotStore other = new SnapshotStore(CrashFileSystem.create().getPath("/other"));
      SnapshotReceiver receiver = other.receive();
      for (long offset = 0; offset < sent.length(); offset += size) {
        receiver.write(ByteBuffer.wrap(sent.read(offset, size)));
      }

      Snapshot received = receiver.complete();

      assertThat(received.manifest()).isEqualTo(sent.manifest());
      assertThat(received.state().resolve("text")).hasContent("seven");
      assertThat(received.state().resolve("folder/empty")).isEmptyFile();
      assertThat(sent.read(sent.length(), size)).isEmpty();
    }
  }

  @Test
  void rejectsACorruptSnapshot() throws IOException {
    Snapshot sent = write(store, 7, "seven");
    byte[] bytes = sent.read(0, (int) sent.length());
    List<Integer> accepted = new ArrayList<>();
    for (int place = 0; place < bytes.length; place++) {
      byte[] corrupt = bytes.clone();
      corrupt[place] ^= 4;
      SnapshotReceiver receiver = store.receive();
      try {
        receiver.write(ByteBuffer.wrap(corrupt));
        receiver.complete();
        accepted.add(place);
      } catch (CorruptionException e) {
        receiver.abandon();
      }
    }
    assertThat(accepted).isEmpty();
  }

  @Test
  void rejectsFilesOutsideOfTheSnapshot() throws IOException {
    Manifest manifest = new Manifest(1, 7, 2, List.of(new Manifest.Item("../evil", 1, 0)));
    byte[] encoded = manifest.encode();
    ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + encoded.length + 1);
    bytes.putInt(encoded.length).put(encoded).put((byte) 1).flip();
    SnapshotReceiver receiver = store.receive();

    assertThatThrownBy(() -> receiver.write(bytes)).hasMessageContaining("outside its folder");
  }

  private static Snapshot write(SnapshotStore store, long index, String text) throws IOException {
    Path state = store.begin();
    Files.writeString(state.resolve("text"), text);
    Files.createDirectory(state.resolve("folder"));
    Files.createFile(state.resolve("folder/empty"));
    return store.complete(state, 99, index, 2);
  }

  /** A snapshot from the leader is complete a moment before the log names it. */
  @Test
  void deletesOlderSnapshotsOnly() throws IOException {
    write(store, 7, "seven");
    write(store, 8, "eight");
    write(store, 10, "ten");
    Files.createFile(directory.resolve("notes"));

    store.deleteBefore(8, Set.of());

    assertThat(Files.list(directory).map(path -> path.getFileName().toString()))
        .containsExactlyInAnyOrder("8", "10", "notes");
  }

  /** Fails if a healed member silently lacks the empty folder, or cannot get the file at all. */
  @Test
  void transfersEmptyFoldersAndNamesWithABackslash() throws IOException {
    Path state = store.begin();
    Files.createDirectories(state.resolve("buckets/photos"));
    Files.writeString(state.resolve("CORP\\ada"), "Ada");
    Snapshot sent = store.complete(state, 99, 7, 2);
    SnapshotStore other = new SnapshotStore(CrashFileSystem.create().getPath("/other"));
    SnapshotReceiver receiver = other.receive();

    receiver.write(ByteBuffer.wrap(sent.read(0, (int) sent.length())));
    receiver.complete();

    Path received = other.verify(7).state();
    assertThat(received.resolve("buckets/photos")).isEmptyDirectory();
    assertThat(received.resolve("CORP\\ada")).hasContent("Ada");
  }
}
