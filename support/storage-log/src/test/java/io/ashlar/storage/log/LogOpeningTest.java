package io.ashlar.storage.log;

import static io.ashlar.storage.log.Logs.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.segment.Positions;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.FileOperation;
import io.ashlar.testkit.files.OperationKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a log finds when it opens: positions, lost files, backups and power losses. */
class LogOpeningTest extends StandaloneLogFixture {
  @Test
  void replaysFromAPositionAndReportsEachRecordsPosition() {
    long first;
    long second;
    try (WriteAheadLog log = open()) {
      first = append(log, "a");
      second = append(log, "b");
    }

    List<Long> positions = new ArrayList<>();
    try (WriteAheadLog log =
        WriteAheadLog.open(
            path, SMALL, first, RecoveryMode.POINT_IN_TIME, (at, b, o, l) -> positions.add(at))) {
      assertThat(positions).containsExactly(second);
      assertThat(log.recovery()).isEqualTo(new RecoveryResult(2, null));
      assertThat(log).hasToString("WriteAheadLog[/log, ends at byte 40 of segment 2]");
    }
  }

  @Test
  void openingRejectsAPositionThatIsUnknownOrReleased() {
    long first;
    long second;
    try (WriteAheadLog log = open()) {
      first = append(log, "a");
      second = append(log, "b");
    }

    for (long unknown : new long[] {first + 1, second + 16, Positions.of(9, 0)}) {
      assertThatThrownBy(() -> openIntact(path, SMALL, unknown))
          .isInstanceOf(IllegalArgumentException.class);
      assertThat(recovered).isEmpty();
    }
    try (WriteAheadLog log = open()) {
      log.release(log.segment());
    }
    assertThatThrownBy(() -> openIntact(path, SMALL, first)).hasMessageContaining("were released");
    openIntact(path, SMALL, second).close();
  }

  /**
   * Guards against this pitfall: a log whose last segments were deleted opens as if it were
   * complete.
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void openingReportsThatTheLastSegmentsAreGone(int remaining) throws IOException {
    try (WriteAheadLog log = open()) {
      append(log, "a");
      log.roll();
      log.sync(append(log, "b"));
    }
    for (Path segment : segments().subList(remaining, 2)) {
      Files.delete(segment);
    }

    assertThatThrownBy(this::open)
        .isInstanceOf(CorruptionException.class)
        .hasMessageContaining("000002.log is missing");
    try (WriteAheadLog log = open(path, SMALL, 0, RecoveryMode.SKIP_CORRUPT)) {
      assertThat(recovered).hasSize(remaining);
      assertThat(log.recovery().corruption()).contains("000002.log is missing");
      assertThat(log.segment()).isEqualTo(3);
    }
  }

  @Test
  void salvagedLogIsIntactOnceItsCorruptSegmentsAreReleased() throws IOException {
    try (WriteAheadLog log = open()) {
      for (String record : List.of("a", "b", "c")) {
        log.roll();
        log.sync(append(log, record));
      }
    }
    Files.delete(segments().get(1));
    Files.write(path.resolve("OLDEST"), new byte[3]);
    assertThatThrownBy(this::open).hasMessage("/log/OLDEST is corrupted");

    try (WriteAheadLog log = open(path, SMALL, 0, RecoveryMode.SKIP_CORRUPT)) {
      assertThat(log.recovery().corruption()).isNotNull();
      recovered.forEach(record -> log.sync(append(log, record)));
      log.release(log.segment());
    }

    open().close();
    assertThat(recovered).containsExactly("a", "c");
  }

  @Test
  void openingKeepsATextFileWithTheNameOfASegment() throws IOException {
    open().close();
    Path text = Files.writeString(path.resolve("20261226.log"), "12:00 Grüße from the service\n");

    assertThatThrownBy(this::open).hasMessageContaining("20261226.log is a text file");
    assertThat(text).exists();
  }

  @Test
  void releaseDoesNotChangeAHardLinkedBackup(@TempDir Path real) throws IOException {
    Path directory = real.resolve("log");
    openIntact(directory, SMALL, 0).close();
    Path backup = Files.createLink(real.resolve("backup"), directory.resolve("OLDEST"));
    byte[] before = Files.readAllBytes(backup);

    try (WriteAheadLog log = openIntact(directory, SMALL, 0)) {
      append(log, "a");
      log.release(log.roll());
    }

    assertThat(backup).hasBinaryContent(before);
  }

  @Test
  void replayReadsAClosedLogWithoutWriting() {
    CrashFileSystem volume = CrashFileSystem.create();
    try (WriteAheadLog log =
        WriteAheadLog.open(
            volume.getPath("/log"), LogOptions.synced(), (bytes, offset, length) -> {})) {
      log.append(new byte[10]);
    }
    volume.onOperation(operation ->
        assertThat(operation)
            .extracting(FileOperation::kind)
            .isIn(OperationKind.OPEN, OperationKind.READ, OperationKind.LIST, OperationKind.LOCK));
    List<Integer> lengths = new ArrayList<>();

    WriteAheadLog.replay(
        volume.getPath("/log"),
        0,
        RecoveryMode.POINT_IN_TIME,
        (position, bytes, offset, length) -> lengths.add(length));

    assertThat(lengths).containsExactly(10);
  }

  /** Fails if the second segment's header is taken as proof that the first one had been durable. */
  @Test
  void lossOfTheUnsyncedFirstSegmentOfARunIsATornTail() throws IOException {
    try (WriteAheadLog log = open()) {
      log.sync(append(log, "synced"));
    }
    try (WriteAheadLog log = open()) {
      append(log, "lost");
      log.roll();
      append(log, "after the gap");
    }
    Files.write(path.resolve("000002.log"), new byte[0]);

    open().close();

    assertThat(recovered).containsExactly("synced");
  }

  /**
   * Fails if the log continues before the saved position, because a follower would then skip the
   * next record.
   */
  @Test
  void syncedPositionInAnEmptySegmentSurvivesAPowerLoss() {
    try (WriteAheadLog log = open()) {
      log.sync(append(log, "old"));
    }
    open().close();
    long saved;
    Path restarted;
    try (WriteAheadLog log = open()) {
      saved = log.synced();
      restarted = disk.crash(CrashPolicy.LOSE_UNSYNCED, new SplittableRandom(1)).getPath("/log");
    }

    try (WriteAheadLog log = open(restarted, SMALL, saved, RecoveryMode.POINT_IN_TIME)) {
      append(log, "new");
    }
    open(restarted, SMALL, saved, RecoveryMode.POINT_IN_TIME).close();

    assertThat(recovered).containsExactly("new");
  }

  /** Both records have valid fragments at the same offsets. Fails if recovery joins them. */
  @Test
  void powerLossDoesNotJoinAFailedRecordWithTheNextOne() {
    String next = "y".repeat(150_000);
    try (WriteAheadLog log = open()) {
      log.reserve(2 * next.length());
      log.sync(log.written());
      disk.injectAt(2, FileFault.ioError(), OperationKind.WRITE);
      assertThatThrownBy(() -> append(log, "x".repeat(150_000)))
          .isInstanceOf(StorageException.class);
      disk.sync();
      long position = append(log, next);

      assertThat(LogPosition.segment(position)).isEqualTo(2);
      for (int seed = 0; seed < 8; seed++) {
        CrashFileSystem after = disk.crash(CrashPolicy.RANDOM_SUBSET, new SplittableRandom(seed));
        open(after.getPath("/log"), SMALL, 0, RecoveryMode.POINT_IN_TIME).close();
        assertThat(recovered).allMatch(next::equals);
      }
    }
  }

  /**
   * Fails if the backup's recovery truncates the segment to which the original is still appending.
   */
  @Test
  void openingAHardLinkedBackupDoesNotChangeTheOriginal(@TempDir Path real) throws IOException {
    Path original = real.resolve("log");
    Path backup = Files.createDirectory(real.resolve("backup"));
    try (WriteAheadLog log = openIntact(original, LogOptions.buffered(), 0)) {
      append(log, "a");
      for (String name : List.of("OLDEST", "000001.log")) {
        Files.createLink(backup.resolve(name), original.resolve(name));
      }

      open(backup, SMALL, 0, RecoveryMode.POINT_IN_TIME).close();
      log.sync(append(log, "b"));
    }

    openIntact(original, SMALL, 0).close();
    assertThat(recovered).containsExactly("a", "b");
    openIntact(backup, SMALL, 0).close();
    assertThat(recovered).containsExactly("a");
  }
}
