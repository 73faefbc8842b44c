package io.ashlar.storage.log;

import static io.ashlar.storage.log.Logs.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.file.FileKind;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How segments are begun, grown and mapped. */
class LogSegmentsTest extends StandaloneLogFixture {
  /** Guards against this pitfall: each restart leaves a file behind. */
  @Test
  void idleRestartsAndRollsLeaveNothingBehind() throws IOException {
    try (WriteAheadLog log = open()) {
      log.sync(append(log, "still needed"));
    }

    for (int i = 0; i < 50; i++) {
      try (WriteAheadLog log = open()) {
        log.roll();
      }
    }

    assertThat(segments()).hasSize(2);
    assertThat(recovered).containsExactly("still needed");
  }

  @Test
  void openingDoesNotFsyncSegmentsThatAreKnownToBeDurable() {
    for (int i = 0; i < 30; i++) {
      try (WriteAheadLog log = open()) {
        append(log, "a");
      }
    }
    long before = disk.operationCount(OperationKind.FORCE);

    open().close();

    assertThat(disk.operationCount(OperationKind.FORCE) - before).isLessThan(10);
  }

  @Test
  void segmentsRollBySize() throws IOException {
    try (WriteAheadLog log = openIntact(path, SMALL.withSegmentBytes(1_000), 0)) {
      for (int length : new int[] {400, 400, 400, 5_000, 1}) {
        log.reserve(length);
        log.append(new byte[length]);
      }
    }

    assertThat(segments()).hasSize(4);
    assertThatThrownBy(() -> SMALL.withSegmentBytes(0))
        .hasMessage("segmentBytes=0, must be from 512 to 2147483648");
    assertThatThrownBy(() -> SMALL.withSegmentBytes(1L << 32))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void logThatConservesSpaceKeepsNoSparesAndGrowsInSmallSteps() throws IOException {
    Path home = CrashFileSystem.builder().mapping().build().getPath("/log");
    try (WriteAheadLog log =
        WriteAheadLog.open(home, LogOptions.buffered(), (bytes, offset, length) -> {})) {
      log.append(new byte[10]);
      Internals.of(log).prepare();
      Internals.of(log).setConservingSpace(true);
      log.release(log.roll());
      log.append(new byte[5_000]);

      assertThat(home).isDirectoryNotContaining("glob:**.spare");
      assertThat(Files.size(home.resolve("000002.log"))).isEqualTo(8_192);
      assertThat(Internals.of(log).isWritable()).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void logKeepsSpareSegmentsExceptOnWindows(boolean isWindows) {
    CrashFileSystem.Builder builder = CrashFileSystem.builder();
    Path home = (isWindows ? builder.windows() : builder).build().getPath("/log");
    try (WriteAheadLog log =
        WriteAheadLog.open(home, LogOptions.buffered(), (bytes, offset, length) -> {})) {
      log.append(new byte[10]);

      log.release(log.roll());

      assertThat(StoreDirectory.readOnly(home).numbers(FileKind.SPARE)).hasSize(isWindows ? 0 : 1);
    }
  }

  @Test
  @Tag("long")
  void onlyOneSyncWaitsForAControlFileThatStaysHeld() {
    CrashFileSystem disk = CrashFileSystem.builder().windows().build();
    try (WriteAheadLog log =
        WriteAheadLog.open(
            disk.getPath("/log"), LogOptions.buffered(), (bytes, offset, length) -> {})) {
      disk.inject(FileFault.sharingViolation(), OperationKind.RENAME);
      log.sync(log.append(new byte[10]));
      long attempts = disk.operationCount(OperationKind.RENAME);

      log.sync(log.append(new byte[10]));

      assertThat(disk.operationCount(OperationKind.RENAME)).isEqualTo(attempts + 1);
    }
  }

  /** Windows cannot truncate a mapped file, so a log that had mapped one could not be reopened. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void logMapsItsSegmentsExceptOnWindows(boolean isWindows) throws IOException {
    CrashFileSystem.Builder builder = CrashFileSystem.builder().mapping();
    CrashFileSystem volume = (isWindows ? builder.windows() : builder).build();
    Path home = Files.createDirectory(volume.getPath("/log"));
    try (WriteAheadLog log =
        WriteAheadLog.open(home, LogOptions.buffered(), (bytes, offset, length) -> {})) {
      log.append(new byte[10]);
      List<OperationKind> operations = new ArrayList<>();
      volume.onOperation(operation -> operations.add(operation.kind()));

      log.append(new byte[20]);

      // A write to mapped memory is not a file operation.
      assertThat(operations.contains(OperationKind.WRITE)).isEqualTo(isWindows);
    }
    List<Integer> lengths = new ArrayList<>();
    WriteAheadLog.open(home, LogOptions.buffered(), (bytes, offset, length) -> lengths.add(length))
        .close();
    assertThat(lengths).containsExactly(10, 20);
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "1, 0", "2, 1", "3, 1"})
  void segmentSwitchesToSystemCallsAfterItsSecondFsync(int fsyncs, int writesPerAppend) {
    CrashFileSystem volume = CrashFileSystem.builder().mapping().build();
    try (WriteAheadLog log =
        WriteAheadLog.open(
            volume.getPath("/log"), LogOptions.buffered(), (bytes, offset, length) -> {})) {
      for (int i = 0; i < fsyncs; i++) {
        log.sync(log.append(new byte[10]));
      }
      long before = volume.operationCount(OperationKind.WRITE);

      log.append(new byte[20]);

      assertThat(volume.operationCount(OperationKind.WRITE) - before).isEqualTo(writesPerAppend);
    }
  }

  @Test
  void rollSucceedsAsSoonAsFileDescriptorsAreAvailableAgain() {
    CrashFileSystem scarce = CrashFileSystem.create();
    try (WriteAheadLog log =
        WriteAheadLog.open(
            scarce.getPath("/log"), LogOptions.synced(), (bytes, offset, length) -> {})) {
      log.sync(log.append(new byte[1]));
      long before = log.segment();
      scarce.inject(FileFault.tooManyOpenFiles(), OperationKind.OPEN.or(OperationKind.CREATE));
      assertThatThrownBy(log::roll).isInstanceOf(StorageException.class);
      scarce.clearFaults();

      assertThat(log.roll()).isGreaterThan(before);
    }
  }

  @Test
  void segmentsBeforeACheckpointAreReadableUntilTheNextOpenWhichSkipsThem() {
    Path directory = CrashFileSystem.create().getPath("/log");
    try (WriteAheadLog log =
        WriteAheadLog.open(directory, LogOptions.synced(), (bytes, offset, length) -> {})) {
      log.append(new byte[] {1});
      long second = log.roll();
      log.append(new byte[] {2});
      long third = log.roll();
      log.sync(log.append(new byte[] {3}));

      log.checkpoint(third);
      log.release(second);

      try (LogReader reader = log.read(0)) {
        assertThat(reader.next()).isTrue();
        assertThat(reader.record()).containsExactly(2);
      }
    }

    List<Byte> recovered = new ArrayList<>();
    WriteAheadLog.open(
            directory, LogOptions.synced(), (bytes, offset, length) -> recovered.add(bytes[offset]))
        .close();
    assertThat(recovered).containsExactly((byte) 3);
  }
}
