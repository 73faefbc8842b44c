package io.ashlar.storage.log;

import static io.ashlar.storage.log.LogOptionsFixture.logOptions;
import static io.ashlar.storage.log.Logs.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.file.StoreKind;
import io.ashlar.storage.log.record.FragmentWriter;
import io.ashlar.storage.log.record.LogLayout;
import io.ashlar.storage.log.segment.LogRecovery;
import io.ashlar.storage.log.segment.SegmentedLog;
import io.ashlar.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * What each {@link RecoveryMode} makes of the same corruptions. The log has the records {@code a}
 * to {@code f}, two in each of the segments 1, 2 and 3; where a test says so, all up to {@code d}
 * was durable when {@code e} was written.
 */
class LogRecoveryTest {
  private static final RecordConsumer IGNORE = (bytes, offset, length) -> {};

  private final Path path = CrashFileSystem.create().getPath("/");
  private final long[] ends = new long[6];

  private void writeUnsynced() {
    write(-1);
  }

  private void writeAndSyncD() {
    write(3);
  }

  /** Leaves the log open: a clean close would note what is durable. */
  private void write(int synced) {
    try (StoreDirectory directory = StoreDirectory.lock(path, StoreKind.LOG, false)) {
      SegmentedLog log = SegmentedLog.createEmbedded(directory, 1, logOptions(false, 512, 0));
      for (int i = 0; i < 6; i++) {
        if (i == 2 || i == 4) {
          log.roll();
        }
        ends[i] = append(log, String.valueOf((char) ('a' + i)));
        if (i == synced) {
          log.sync(ends[i]);
        }
      }
    }
  }

  private Path segment(long number) {
    return path.resolve("00000" + number + ".log");
  }

  private void flip(long segment, long offset) {
    try {
      byte[] bytes = Files.readAllBytes(segment(segment));
      bytes[(int) offset] ^= 1;
      Files.write(segment(segment), bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Corrupts the one byte of a record. */
  private void corruption(char record) {
    long end = ends[record - 'a'];
    flip(LogPosition.segment(end), LogPosition.offset(end) - 1);
  }

  private String look(RecoveryMode mode) {
    return String.join("", Logs.look(path, 1, mode));
  }

  private void assertCorrupt(RecoveryMode mode, String messagePart) {
    assertThatThrownBy(() -> look(mode))
        .isInstanceOf(CorruptionException.class)
        .hasMessageStartingWith("the log in / is not valid at byte ")
        .hasMessageContaining(messagePart);
  }

  @ParameterizedTest
  @EnumSource
  void everyModeReadsAWholeLog(RecoveryMode mode) {
    writeAndSyncD();

    assertThat(look(mode)).isEqualTo("abcdef");
  }

  // The modes

  @Test
  void pointInTimeStopsAtTheFirstTornRecord() {
    writeUnsynced();
    corruption('c');

    assertThat(look(RecoveryMode.POINT_IN_TIME)).isEqualTo("ab");
  }

  @Test
  void pointInTimeRejectsCorruptionOfDurableRecords() {
    writeAndSyncD();
    corruption('e');
    assertThat(look(RecoveryMode.POINT_IN_TIME)).isEqualTo("abcd");

    corruption('c');
    assertCorrupt(RecoveryMode.POINT_IN_TIME, "of segment 2, and was durable up to byte ");
  }

  @Test
  void reportsATornTail() {
    writeUnsynced();
    corruption('f');

    assertThat(result(RecoveryMode.POINT_IN_TIME).corruption())
        .contains("of segment 3, and no record follows");
  }

  @Test
  void tellsATornTailFromAHole() {
    writeUnsynced();
    corruption('f');
    assertThat(look(RecoveryMode.POINT_IN_TIME)).isEqualTo("abcde");

    corruption('b');
    assertThat(result(RecoveryMode.POINT_IN_TIME).corruption())
        .contains("of segment 1, but records follow");
  }

  @Test
  void skipCorruptRecoversAllValidRecords() throws IOException {
    writeAndSyncD();
    corruption('a');
    corruption('d');
    Files.delete(segment(3));

    assertThat(look(RecoveryMode.SKIP_CORRUPT)).isEqualTo("bc");
  }

  @Test
  void reportsDroppedData() {
    writeUnsynced();
    assertThat(result(RecoveryMode.POINT_IN_TIME)).isEqualTo(new RecoveryResult(6, null));
    assertThat(result(RecoveryMode.SKIP_CORRUPT)).isEqualTo(new RecoveryResult(6, null));

    corruption('c');

    assertThat(result(RecoveryMode.POINT_IN_TIME).corruption())
        .endsWith("of segment 2, but records follow");
    assertThat(result(RecoveryMode.SKIP_CORRUPT))
        .isEqualTo(new RecoveryResult(5, "the log in / is not valid in 1 places"));
  }

  private RecoveryResult result(RecoveryMode mode) {
    return LogRecovery.replay(
        StoreDirectory.readOnly(path), 1, 0, mode, (bytes, offset, length) -> {});
  }

  // Whole segments

  @Test
  void missingSegmentIsAHole() throws IOException {
    writeUnsynced();
    Files.delete(segment(2));

    assertThat(look(RecoveryMode.POINT_IN_TIME)).isEqualTo("ab");
    assertThat(result(RecoveryMode.POINT_IN_TIME).corruption()).contains("of segment 1");
    assertThat(look(RecoveryMode.SKIP_CORRUPT)).isEqualTo("abef");
  }

  @Test
  void missingFirstSegmentIsAHole() throws IOException {
    writeAndSyncD();
    Files.delete(segment(1));

    assertCorrupt(RecoveryMode.POINT_IN_TIME, "byte 0 of segment 1, and was durable up to");
  }

  /** The only trace that segment 2 was durable is in the beginning of segment 3. */
  @Test
  void segmentHeaderRecordsTheDurablePosition() throws IOException {
    writeAndSyncD();
    Files.delete(segment(2));
    byte[] third = Files.readAllBytes(segment(3));
    Files.write(segment(3), Arrays.copyOf(third, 40));

    assertCorrupt(RecoveryMode.POINT_IN_TIME, "and was durable up to byte ");
  }

  @Test
  void segmentWithACorruptedBeginningIsNotRead() {
    writeUnsynced();
    flip(2, LogLayout.HEADER_BYTES);

    assertThat(look(RecoveryMode.POINT_IN_TIME)).isEqualTo("ab");
    assertThat(look(RecoveryMode.SKIP_CORRUPT)).isEqualTo("abcdef");
  }

  @Test
  void rejectsALogOfANewerVersion() throws IOException {
    ByteBuffer file = ByteBuffer.allocate(100);
    new FragmentWriter((offset, bytes) -> file.position((int) offset), 1)
        .note(0, 0, new byte[] {2, 0, 0});
    Files.write(segment(1), file.array());

    assertThatThrownBy(() -> look(RecoveryMode.POINT_IN_TIME))
        .isInstanceOf(StorageException.class)
        .hasMessage("/000001.log is a log of version 2, this store reads version 1");
  }

  // What recovery leaves behind

  @Test
  void truncatesTheTornTailAndDeletesLaterSegments() throws IOException {
    writeUnsynced();
    corruption('d');

    try (StoreDirectory directory = StoreDirectory.lock(path, StoreKind.LOG, false)) {
      assertThat(Logs.replay(directory, 1, RecoveryMode.POINT_IN_TIME))
          .containsExactly("a", "b", "c");
    }

    assertThat(segment(3)).doesNotExist();
    assertThat(Files.size(segment(2))).isEqualTo(LogPosition.offset(ends[2]));
    assertThat(Logs.lookAtIntact(path, 1)).hasSize(3);
  }

  @Test
  void leavesAReadOnlyDirectoryUnchanged() throws IOException {
    writeUnsynced();
    corruption('d');
    byte[] before = Files.readAllBytes(segment(2));

    assertThat(look(RecoveryMode.POINT_IN_TIME)).isEqualTo("abc");

    assertThat(Files.readAllBytes(segment(2))).isEqualTo(before);
    assertThat(segment(3)).exists();
  }

  @Test
  void failedRecoveryLeavesTheFilesUnchanged() throws IOException {
    writeAndSyncD();
    corruption('a');

    try (StoreDirectory directory = StoreDirectory.lock(path, StoreKind.LOG, false)) {
      assertThatThrownBy(() -> Logs.replay(directory, 1, RecoveryMode.POINT_IN_TIME))
          .isInstanceOf(CorruptionException.class);
    }

    assertThat(segment(3)).exists();
    assertThat(look(RecoveryMode.SKIP_CORRUPT)).isEqualTo("bcdef");
  }

  @Test
  void fragmentedRecordIsRecoveredAtomically() {
    String large = "x".repeat(100_000);
    long end;
    try (StoreDirectory directory = StoreDirectory.lock(path, StoreKind.LOG, false)) {
      SegmentedLog log = SegmentedLog.createEmbedded(directory, 1, logOptions(false, 512, 0));
      append(log, "a");
      end = append(log, large);
      append(log, "b");
    }
    assertThat(look(RecoveryMode.POINT_IN_TIME)).isEqualTo("a" + large + "b");

    flip(1, LogPosition.offset(end) - 50_000);

    assertThat(look(RecoveryMode.POINT_IN_TIME)).isEqualTo("a");
    assertThat(look(RecoveryMode.SKIP_CORRUPT)).isEqualTo("ab");
  }

  /** A user has tidied up: they look like any other {@code *.log}. */
  @Test
  void reportsAMissingLog() {
    try (StoreDirectory directory = StoreDirectory.lock(path, StoreKind.LOG, false)) {
      assertThat(
              LogRecovery.replay(directory, 1, 0, RecoveryMode.POINT_IN_TIME, IGNORE).corruption())
          .isNull();
      assertThat(
              LogRecovery.replay(directory, 7, 0, RecoveryMode.POINT_IN_TIME, IGNORE).corruption())
          .isEqualTo("the log in / is not valid at byte 0 of segment 7, and no record follows");
    }
  }
}
