package io.ashlar.storage.log;

import static io.ashlar.storage.log.LogOptionsFixture.logOptions;
import static io.ashlar.storage.log.Logs.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.file.FileKind;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.file.StoreKind;
import io.ashlar.storage.log.record.LogLayout;
import io.ashlar.storage.log.segment.SegmentedLog;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** What the log promises beyond the contract of all logs, and the pitfalls on the way there. */
@Isolated("counts the mapped buffers of the whole JVM")
class WriteAheadLogTest {
  private static final LogOptions SMALL = logOptions(false, 512, 2);

  private final CrashFileSystem disk = CrashFileSystem.create();
  private final Path path = disk.getPath("/");
  private StoreDirectory directory;

  @BeforeEach
  void lock() {
    directory = StoreDirectory.lock(path, StoreKind.LOG, false);
  }

  @AfterEach
  void unlock() {
    directory.close();
    Thread.interrupted();
  }

  private CrashFileSystem afterPowerLoss() {
    return disk.crash(CrashPolicy.LOSE_UNSYNCED, new SplittableRandom(1));
  }

  // Positions and sizes

  @Test
  @Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void rejectsASyncBeyondTheLastRecord() {
    try (SegmentedLog log = SegmentedLog.createEmbedded(directory, 1, SMALL)) {
      long position = append(log, "a");

      assertThatThrownBy(() -> log.sync(position + 1)).isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void durableSegmentsKeepNoFileOpen(@TempDir Path real) throws IOException {
    try (WriteAheadLog log = WriteAheadLog.open(real, SMALL, (bytes, offset, length) -> {})) {
      for (int i = 0; i < 20; i++) {
        log.roll();
        log.sync(append(log, "a"));
      }

      assertThat(openFilesIn(real.toRealPath())).isLessThan(10);
      log.release(10);
    }

    assertThat(Logs.lookAtIntact(real, 10)).hasSize(11);
  }

  private static int openFilesIn(Path folder) throws IOException {
    int open = 0;
    try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
      for (Path descriptor : descriptors.toList()) {
        try {
          open += Files.readSymbolicLink(descriptor).startsWith(folder) ? 1 : 0;
        } catch (NoSuchFileException e) {
          // Another thread has closed it.
        }
      }
    }
    return open;
  }

  @Test
  void positionsIncreaseAcrossSegments() {
    try (SegmentedLog log = SegmentedLog.createEmbedded(directory, 3, SMALL)) {
      long first = append(log, "a");
      long second = append(log, "b");
      assertThat(log.roll()).isEqualTo(4);
      long third = append(log, "c");

      assertThat(first).isLessThan(second);
      assertThat(second).isLessThan(third);
      assertThat(LogPosition.segment(second)).isEqualTo(3);
      assertThat(LogPosition.segment(third)).isEqualTo(4);

      log.sync(third);
      assertThat(log.synced()).isEqualTo(third);
      assertThat(LogPosition.offset(third)).isLessThanOrEqualTo(sizeOf(4));
    }
  }

  private long sizeOf(long segment) {
    try {
      return Files.size(directory.log(segment));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** Also of records larger than the buffer, mapped and written. */
  @Test
  void keepsRecordsOfAnySize(@TempDir Path real) {
    for (boolean mapped : new boolean[] {true, false}) {
      Path store = real.resolve("mapped-" + mapped);
      List<String> written = new ArrayList<>();
      try (StoreDirectory stored = StoreDirectory.lock(store, StoreKind.LOG, true);
          SegmentedLog log =
              SegmentedLog.createEmbedded(stored, 1, logOptions(mapped, 40_000, 0))) {
        for (int length : new int[] {0, 1, 32_000, 32_753, 32_754, 70_000, 500_000, 3}) {
          written.add(String.valueOf((char) ('a' + written.size())).repeat(length));
          append(log, written.get(written.size() - 1));
        }
        assertThat(Logs.look(store)).isEqualTo(written);
      }
    }
  }

  @Test
  void newSegmentNumberExceedsAllExistingNumbers() throws IOException {
    Files.createFile(directory.log(12));

    try (SegmentedLog log = SegmentedLog.createEmbedded(directory, 5, SMALL)) {
      assertThat(log.segment()).isEqualTo(13);
    }
  }

  @Test
  void rejectsOptionsOutOfRangeWithTheirValues() {
    assertThatThrownBy(() -> logOptions(true, 511, 0))
        .hasMessage("stepBytes=511, must be from 512 to 1073741824");
    assertThatThrownBy(() -> logOptions(true, (1 << 30) + 1, 0))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> logOptions(true, 512, -1)).hasMessage("spares=-1, must be >= 0");
    assertThatThrownBy(() -> SegmentedLog.createEmbedded(directory, 0, SMALL))
        .hasMessage("firstNumber=0, must be from 1 to 2147483647");
    assertThatThrownBy(() -> SegmentedLog.createEmbedded(directory, 1L << 31, SMALL))
        .isInstanceOf(IllegalArgumentException.class);
  }

  // Segments used again

  /**
   * Fails if {@code isLinkedElsewhere} says no: the new records are then written into the backup,
   * too.
   */
  @Test
  void recycledSegmentThatIsHardLinkedElsewhereIsLeftAlone(@TempDir Path real) throws IOException {
    Path backup = real.resolve("backup");
    try (StoreDirectory stored = StoreDirectory.lock(real, StoreKind.LOG, false);
        SegmentedLog log = SegmentedLog.createEmbedded(stored, 1, LogOptions.synced())) {
      append(log, "in the backup");
      Files.createLink(backup, stored.log(1));
      byte[] before = Files.readAllBytes(backup);

      log.release(log.roll());
      log.roll();
      append(log, "later");

      assertThat(Files.readAllBytes(backup)).isEqualTo(before);
      assertThat(stored.numbers(FileKind.SPARE)).isEmpty();
    }
  }

  /**
   * Memory is unmapped by the garbage collector only. Fails if {@code Spare} forgets its windows:
   * then there are as many as there were segments.
   */
  @Test
  void mappedMemoryDoesNotGrowWithTheNumberOfSegments(@TempDir Path real) {
    LogOptions mapped = logOptions(true, 1 << 16, 2);
    try (StoreDirectory stored = StoreDirectory.lock(real, StoreKind.LOG, false);
        SegmentedLog log = SegmentedLog.createEmbedded(stored, 1, mapped)) {
      long before = mappedBuffers();
      byte[] twoWindows = new byte[100_000];

      for (int i = 0; i < 100; i++) {
        log.append(twoWindows, 0, twoWindows.length);
        if (i % 7 == 0) {
          log.sync(log.append(twoWindows, 0, 10));
        }
        log.release(log.roll());
      }

      assertThat(mappedBuffers() - before).isLessThanOrEqualTo(10);
    }
  }

  private static long mappedBuffers() {
    return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
        .filter(pool -> pool.getName().equals("mapped"))
        .mapToLong(BufferPoolMXBean::getCount)
        .sum();
  }

  /**
   * Fails if the first window has the full size: after each log a megabyte would stay mapped, and
   * so on the disk, until a garbage collection.
   */
  @Test
  @EnabledOnOs(OS.LINUX)
  void deletedLogsKeepHardlyAnyMappedMemory(@TempDir Path real) throws IOException {
    for (int i = 0; i < 20; i++) {
      Path tenant = real.resolve("tenant" + i);
      try (WriteAheadLog log =
          WriteAheadLog.open(tenant, LogOptions.buffered(), (bytes, offset, length) -> {})) {
        append(log, "a record");
      }
      delete(tenant);
    }

    long mapped = 0;
    for (String line : Files.readAllLines(Path.of("/proc/self/maps"))) {
      if (line.contains(real.toString()) && line.endsWith("(deleted)")) {
        String[] range = line.split(" ")[0].split("-");
        mapped += Long.parseLong(range[1], 16) - Long.parseLong(range[0], 16);
      }
    }
    assertThat(mapped).isLessThanOrEqualTo(20 * 64 << 10);
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
    }
    Files.delete(directory);
  }

  /** Fails if closing leaves the zeros after the last record, or the spares. */
  @Test
  void closedLogTakesNoMoreSpaceThanItsRecords(@TempDir Path real) throws IOException {
    try (StoreDirectory stored = StoreDirectory.lock(real, StoreKind.LOG, false)) {
      SegmentedLog log = SegmentedLog.createEmbedded(stored, 1, LogOptions.buffered());
      append(log, "old");
      log.release(log.roll());
      log.roll();
      append(log, "kept");
      log.prepare();

      log.close();

      long bytes = 0;
      for (Path file : stored.files()) {
        bytes += Files.size(file);
      }
      assertThat(bytes).isLessThan(500);
      assertThat(Logs.lookAtIntact(real, 2)).containsExactly("kept");
    }
  }

  /** Fails if a segment used again maps its file from where its earlier incarnation has stopped. */
  @Test
  void recycledSegmentReusesItsMappedMemory(@TempDir Path real) {
    LogOptions mapped = logOptions(true, 1 << 16, 2);
    List<String> expected = new ArrayList<>();
    try (StoreDirectory stored = StoreDirectory.lock(real, StoreKind.LOG, false);
        SegmentedLog log = SegmentedLog.createEmbedded(stored, 1, mapped)) {
      append(log, "a".repeat(200_000));
      log.sync(append(log, "b"));
      append(log, "c".repeat(100_000));
      log.release(log.roll());
      long oldest = log.roll();

      for (int i = 0; i < 9; i++) {
        expected.add(i + "-".repeat(50_000));
        long position = append(log, expected.get(i));
        if (i == 6) {
          log.sync(position);
        }
      }

      assertThat(Logs.lookAtIntact(real, oldest)).isEqualTo(expected);
    }
  }

  /** Fails without the call of {@code terminator}: the end is then not explicit, and looks torn. */
  @Test
  void recycledTailIsNotReplayedAndTheEndIsExplicit() {
    try (SegmentedLog log = SegmentedLog.createEmbedded(directory, 1, SMALL)) {
      for (int i = 0; i < 40; i++) {
        append(log, "of the first life, " + i);
      }
      log.release(log.roll());
      long again = log.roll();
      for (int i = 0; i < 40; i++) {
        append(log, "again " + i);

        assertThat(Logs.lookAtIntact(path, again)).hasSize(i + 1);
      }
      assertThat(directory.numbers(FileKind.SPARE)).isEmpty();
    }
  }

  @Test
  void limitsSpareSegmentsAndDeletesSparesFromEarlierRuns() {
    try (SegmentedLog log = SegmentedLog.createEmbedded(directory, 1, SMALL)) {
      for (int i = 0; i < 4; i++) {
        log.roll();
      }
      log.release(5);
      assertThat(directory.numbers(FileKind.SPARE)).containsExactly(1L, 2L);
      assertThat(directory.numbers(FileKind.LOG)).containsExactly(5L);
    }

    try (SegmentedLog log = SegmentedLog.createEmbedded(directory, 1, SMALL)) {
      assertThat(log.segment()).isEqualTo(6);
      assertThat(directory.numbers(FileKind.SPARE)).isEmpty();

      log.release(6);
      assertThat(directory.numbers(FileKind.LOG)).containsExactly(6L);
      assertThat(directory.numbers(FileKind.SPARE)).isEmpty();
    }
  }

  /** The newest segment takes the next record, whatever the caller thinks. */
  @Test
  void neverReleasesTheSegmentInUse() {
    try (SegmentedLog log = SegmentedLog.createEmbedded(directory, 1, SMALL)) {
      log.release(100);
      append(log, "still here");

      assertThat(Logs.look(path)).containsExactly("still here");
    }
  }

  // Segments opened ahead

  @Test
  void rollOpensNoFileAfterPrepare() {
    try (SegmentedLog log = SegmentedLog.createEmbedded(directory, 1, SMALL)) {
      log.prepare();
      log.prepare();
      long before = disk.operationCount();

      assertThat(log.roll()).isEqualTo(2);
      assertThat(disk.operationCount() - before).as("the header is written").isOne();

      append(log, "in the second");
      assertThat(log.roll()).isEqualTo(3);
      assertThat(Logs.lookAtIntact(path, 1)).containsExactly("in the second");
    }
  }

  /**
   * Fails if the file that is left behind makes the next roll fail, although the disk has
   * recovered.
   */
  @Test
  void rollsAfterAPreparedSegmentCouldNotBeDeleted() {
    try (SegmentedLog log = SegmentedLog.createEmbedded(directory, 1, SMALL)) {
      log.prepare();
      disk.failLookups(anyPath -> true);
      assertThatThrownBy(log::deleteSpares).isInstanceOf(StorageException.class);
      disk.failLookups(anyPath -> false);

      assertThat(log.roll()).isEqualTo(2);
    }
  }

  @Test
  void preparedSegmentIsNotPartOfTheLog() {
    try (SegmentedLog log = SegmentedLog.createEmbedded(directory, 1, SMALL)) {
      append(log, "released");
      log.release(log.roll());
      append(log, "kept");
      log.prepare();
      assertThat(directory.numbers(FileKind.LOG)).containsExactly(2L, 3L);

      assertThat(Logs.lookAtIntact(path, 2)).containsExactly("kept");
    }

    assertThat(directory.numbers(FileKind.LOG)).containsExactly(2L);
  }

  // Holes

  /**
   * Segment 1 loses what was not fsynced, segment 2 keeps all: nothing of it may come back. Fails
   * if {@code follows} does not compare where the one before has ended.
   */
  @Test
  void walHoleBetweenSegmentsEndsTheLog() throws IOException {
    try (SegmentedLog log = SegmentedLog.createEmbedded(directory, 1, SMALL)) {
      append(log, "kept");
      long lost = LogPosition.offset(append(log, "lost"));
      log.roll();
      append(log, "behind the hole");

      byte[] first = Files.readAllBytes(directory.log(1));
      Arrays.fill(first, (int) lost - 4 - LogLayout.HEADER_BYTES, first.length, (byte) 0);
      Files.write(directory.log(1), first);
    }

    assertThat(Logs.look(path)).containsExactly("kept");
  }

  /** Fails if {@code force} fsyncs only the newest segment. */
  @Test
  void syncingTheNewestSegmentAlsoSyncsEarlierSegments() {
    try (SegmentedLog log = SegmentedLog.createEmbedded(directory, 1, SMALL)) {
      append(log, "a");
      log.roll();
      append(log, "b");
      log.roll();
      log.sync(append(log, "c"));

      assertThat(Logs.look(afterPowerLoss().getPath("/"))).containsExactly("a", "b", "c");
    }
  }

  /** Fails if {@code syncAndTruncate} leaves the torn segment as it is, and the new one says so. */
  @Test
  void appendingAfterATornTailLosesNothing() throws IOException {
    try (SegmentedLog log = SegmentedLog.createEmbedded(directory, 1, SMALL)) {
      append(log, "whole");
      long end = LogPosition.offset(append(log, "torn"));
      try (FileChannel file = FileChannel.open(directory.log(1), StandardOpenOption.WRITE)) {
        file.truncate(end - 1);
      }
    }

    assertThat(Logs.replay(directory, 1, RecoveryMode.POINT_IN_TIME)).containsExactly("whole");
    try (SegmentedLog log = SegmentedLog.createEmbedded(directory, 1, SMALL)) {
      append(log, "after");
    }

    assertThat(Logs.lookAtIntact(path, 1)).containsExactly("whole", "after");
  }

  // Mapped memory

  /**
   * Nothing is reserved to be filled later: whatever has been acknowledged can be read by others
   * immediately, without a gap before it. Fails if {@code append} does not copy the record before
   * it returns.
   */
  @Test
  void mappedAppendIsNeverAcknowledgedBehindAnUnfilledReservation(@TempDir Path real) {
    try (StoreDirectory stored = StoreDirectory.lock(real, StoreKind.LOG, false);
        SegmentedLog log = SegmentedLog.createEmbedded(stored, 1, logOptions(true, 1 << 15, 0))) {
      for (int i = 1; i <= 300; i++) {
        append(log, "record ".repeat(i));

        assertThat(Logs.look(real)).hasSize(i);
      }
    }
  }

  @Test
  void mappedSegmentSwitchesToSystemCallsAfterItsFirstSync(@TempDir Path real) {
    List<String> written = new ArrayList<>();
    try (StoreDirectory stored = StoreDirectory.lock(real, StoreKind.LOG, false);
        SegmentedLog log = SegmentedLog.createEmbedded(stored, 1, LogOptions.buffered())) {
      for (int i = 0; i < 200; i++) {
        written.add("record " + i);
        long position = append(log, written.get(i));
        if (i % 30 == 29) {
          log.sync(position);
        }
        if (i % 70 == 69) {
          log.roll();
        }
      }
      assertThat(Logs.lookAtIntact(real, 1)).isEqualTo(written);
    }
  }

  // Errors

  @Test
  void appendThatFailsOnAFullDiskIsErasedByTheNext() {
    try (SegmentedLog log = SegmentedLog.createEmbedded(directory, 1, SMALL)) {
      append(log, "before");
      disk.injectAt(2, FileFault.noSpace(), OperationKind.WRITE);
      String large = "x".repeat(100_000);

      assertThatThrownBy(() -> append(log, large))
          .isInstanceOf(StorageException.class)
          .hasRootCauseMessage("No space left on device");

      log.sync(append(log, "after"));
    }

    assertThat(Logs.look(afterPowerLoss().getPath("/"))).containsExactly("before", "after");
  }

  /**
   * The whole record reaches the disk, although its append fails. Fails if {@code roll} leaves it
   * there, or if no fsync follows: recovery would take the new segment for one with a gap before.
   */
  @Test
  void rollAfterAnAppendThatFailedLosesNothing() {
    try (SegmentedLog log = SegmentedLog.createEmbedded(directory, 1, SMALL)) {
      log.sync(append(log, "before"));
      disk.injectAt(1, FileFault.shortTransfer(21), OperationKind.WRITE);
      disk.injectAt(2, FileFault.ioError(), OperationKind.WRITE);
      assertThatThrownBy(() -> append(log, "wrong")).isInstanceOf(StorageException.class);
      disk.sync(); // as the operating system does from time to time

      log.roll();
      log.sync(append(log, "after"));

      assertThat(Logs.look(afterPowerLoss().getPath("/"))).containsExactly("before", "after");
    }
  }

  /** Fails if {@code latestEnd} is too early: a record would then find no space half-way. */
  @Test
  void appendDoesNotGrowTheFileAfterReserve() throws IOException {
    LogOptions exact = logOptions(false, 512, 0);
    try (SegmentedLog log = SegmentedLog.createEmbedded(directory, 1, exact)) {
      for (int i = 0; i < 1000; i++) {
        byte[] record = new byte[i % 10 == 0 ? 60 * i : i];
        log.reserve(record.length);
        long size = Files.size(directory.log(1));

        log.append(record, 0, record.length);

        assertThat(Files.size(directory.log(1))).isEqualTo(size);
      }
    }
  }

  @Test
  void rollOnAFullDiskKeepsTheOldSegment() {
    try (SegmentedLog log = SegmentedLog.createEmbedded(directory, 1, SMALL)) {
      append(log, "before");
      disk.injectAt(1, FileFault.noSpace(), OperationKind.WRITE);

      assertThatThrownBy(log::roll).isInstanceOf(StorageException.class);

      append(log, "after");
      assertThat(log.roll()).isEqualTo(2);
      append(log, "at last");
    }

    assertThat(Logs.look(path)).containsExactly("before", "after", "at last");
  }

  /**
   * Fails if {@code lead} forgets the failure: the next fsync would succeed, and acknowledge a
   * loss.
   */
  @Test
  void fsyncErrorIsNeverRetriedAndEndsTheLog() {
    try (SegmentedLog log = SegmentedLog.createEmbedded(directory, 1, SMALL)) {
      log.sync(append(log, "durable"));
      long position = append(log, "lost");
      disk.injectAt(1, FileFault.ioError(), OperationKind.FORCE);
      long forces = disk.operationCount(OperationKind.FORCE);

      assertThatThrownBy(() -> log.sync(position)).isInstanceOf(StorageException.class);

      assertThatThrownBy(() -> log.sync(position))
          .isInstanceOf(StorageException.class)
          .hasRootCauseMessage("Input/output error");
      assertThatThrownBy(() -> append(log, "more")).isInstanceOf(StorageException.class);
      assertThatThrownBy(log::roll).isInstanceOf(StorageException.class);
      assertThat(disk.operationCount(OperationKind.FORCE)).isEqualTo(forces + 1);
    }

    assertThat(Logs.look(afterPowerLoss().getPath("/"))).containsExactly("durable");
  }

  @Test
  void closedLogRejectsOperations() {
    SegmentedLog log = SegmentedLog.createEmbedded(directory, 1, SMALL);
    long position = append(log, "unforced");
    log.close();
    log.close();

    assertThatThrownBy(() -> append(log, "more"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("the log is closed");
    assertThatThrownBy(() -> log.sync(position)).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(log::roll).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> log.release(1)).isInstanceOf(IllegalStateException.class);
  }

  /** Fails if {@code close} leaves no note: the last record is then taken for a torn tail. */
  @Test
  void corruptionOfTheLastDurableRecordIsNoticedAfterACleanClose() throws IOException {
    long end;
    try (SegmentedLog log = SegmentedLog.createEmbedded(directory, 1, SMALL)) {
      end = append(log, "durable");
      log.sync(end);
    }
    byte[] bytes = Files.readAllBytes(directory.log(1));
    bytes[(int) LogPosition.offset(end) - 1] ^= 1;
    Files.write(directory.log(1), bytes);

    assertThatThrownBy(() -> Logs.look(path))
        .isInstanceOf(CorruptionException.class)
        .hasMessageContaining("and was durable up to byte " + LogPosition.offset(end));
  }
}
