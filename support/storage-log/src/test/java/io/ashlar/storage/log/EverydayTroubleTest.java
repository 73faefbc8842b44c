package io.ashlar.storage.log;

import static io.ashlar.storage.log.Logs.append;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.FileOperation;
import io.ashlar.testkit.files.OperationKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A standalone log among full disks, restarts, followers and operators. */
@Timeout(60)
@Tag("ci")
class EverydayTroubleTest {
  private static final LogOptions SMALL = new LogOptions(false, 512, 2);

  /** The space between the two copies in the control file, which no record can use. */
  private static final long CONTROL_GAP = 4_096 - 28;

  private static final long CAPACITY = CONTROL_GAP + 19_500;

  private final CrashFileSystem disk = CrashFileSystem.create();
  private final Path path = disk.getPath("/log");
  private final Map<String, Long> sizes = new HashMap<>();
  private final List<String> recovered = new ArrayList<>();

  private WriteAheadLog open() {
    return open(path, SMALL, 0, RecoveryMode.POINT_IN_TIME);
  }

  private WriteAheadLog openIntact(Path directory, LogOptions options, long from) {
    WriteAheadLog log = open(directory, options, from, RecoveryMode.POINT_IN_TIME);
    assertThat(log.recovery().corruption()).isNull();
    return log;
  }

  private WriteAheadLog open(Path directory, LogOptions options, long from, RecoveryMode mode) {
    recovered.clear();
    return WriteAheadLog.open(
        directory,
        options,
        from,
        mode,
        (position, bytes, offset, length) ->
            recovered.add(new String(bytes, offset, length, UTF_8)));
  }

  private List<Path> segments() throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      return files.filter(file -> file.toString().endsWith(".log")).sorted().toList();
    }
  }

  private static List<String> readAll(LogReader reader) {
    List<String> records = new ArrayList<>();
    while (reader.next()) {
      records.add(new String(reader.record(), UTF_8));
    }
    return records;
  }

  // A full disk

  private long used() {
    return sizes.values().stream().mapToLong(Long::longValue).sum();
  }

  /** A write that does not fit takes the rest of the space. */
  private boolean exceedsCapacity(FileOperation operation) {
    String file = operation.path();
    switch (operation.kind()) {
      case WRITE -> {
        long end = operation.position() + operation.length();
        long size = sizes.getOrDefault(file, 0L);
        return sizes.merge(file, Math.min(end, size + CAPACITY - used()), Math::max) < end;
      }
      case TRUNCATE -> sizes.merge(file, operation.position(), Math::min);
      case RENAME -> {
        sizes.put(operation.target(), sizes.getOrDefault(file, 0L));
        sizes.remove(file);
      }
      case DELETE -> sizes.remove(file);
      default -> {}
    }
    return false;
  }

  private static int fill(WriteAheadLog log) {
    for (int records = 0; ; records++) {
      try {
        log.append(new byte[700]);
      } catch (StorageException e) {
        assertThat(e).hasRootCauseMessage("No space left on device");
        return records;
      }
    }
  }

  /** Guards against this pitfall: the way out of a full disk needs disk space. */
  @ParameterizedTest
  @ValueSource(longs = {4_000, LogOptions.NO_ROLLING})
  void releaseFreesSpaceOnAFullDisk(long segmentBytes) {
    disk.inject(FileFault.noSpace(), this::exceedsCapacity);
    LogOptions options = SMALL.withSegmentBytes(segmentBytes);
    try (WriteAheadLog log = open(path, options, 0, RecoveryMode.POINT_IN_TIME)) {
      for (int round = 0; round < 3; round++) {
        assertThat(fill(log)).isGreaterThan(20);

        log.release(log.roll());

        assertThat(used()).isLessThan(CONTROL_GAP + 2_500);
      }
    }
  }

  @Test
  void opensOnAFullDisk() {
    disk.inject(FileFault.noSpace(), this::exceedsCapacity);
    try (WriteAheadLog log = open()) {
      fill(log);
    }
    sizes.put("another program", CAPACITY - used());

    open().close();
    for (int restart = 0; restart < 3; restart++) {
      try (WriteAheadLog log = open()) {
        assertThatThrownBy(() -> log.append(new byte[10])).hasMessageContaining("release records");
      }
    }

    try (WriteAheadLog log = open()) {
      log.release(log.segment());

      assertThat(fill(log)).isGreaterThan(20);
    }
  }

  @Test
  void spareSegmentsAreDeletedWhenTheCurrentSegmentNeedsSpace() {
    disk.inject(FileFault.noSpace(), this::exceedsCapacity);
    try (WriteAheadLog log = open()) {
      log.append(new byte[15_000]);
      log.release(log.roll());

      assertThat(fill(log)).isGreaterThan(20);
    }
  }

  // Followers

  /** Guards against this pitfall: a follower that has missed nothing fails after a restart. */
  @Test
  void followerFailsIfAndOnlyIfItMissedARecord() {
    for (long seed = 0; seed < 20; seed++) {
      followAgainstAModel(seed);
    }
  }

  private void followAgainstAModel(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Path directory = disk.getPath("/" + seed);
    LogOptions options = SMALL.withSegmentBytes(512);
    WriteAheadLog log = openIntact(directory, options, 0);
    List<String> unread = new ArrayList<>();
    long firstUnread = 0;
    boolean missed = false;
    LogReader reader = log.read(0);
    for (int step = 0; step < 200; step++) {
      switch (random.nextInt(6)) {
        case 0 -> log.roll();
        case 1 -> {
          long below = log.segment() - random.nextInt(3);
          log.release(below);
          missed |= !unread.isEmpty() && LogPosition.segment(firstUnread) < below;
        }
        case 2 -> {
          reader.close();
          log.close();
          log = openIntact(directory, options, 0);
          reader = log.read(reader.position());
        }
        case 3 -> {
          if (missed) {
            assertThatThrownBy(reader::next).as("seed %s", seed).hasMessageContaining("released");
            reader.close();
            reader = log.read(log.written());
          } else {
            assertThat(readAll(reader)).as("seed %s", seed).isEqualTo(unread);
          }
          unread.clear();
          missed = false;
        }
        default -> {
          String record = step + "x".repeat(random.nextInt(300));
          long position = append(log, record);
          firstUnread = unread.isEmpty() ? position : firstUnread;
          unread.add(record);
        }
      }
    }
    reader.close();
    log.close();
  }

  /** Guards against this pitfall: a follower with a position beyond the end skips records. */
  @Test
  void readerRejectsAPositionBeyondTheEnd() {
    try (WriteAheadLog log = open()) {
      long end = append(log, "a");

      assertThatThrownBy(() -> log.read(end + 16)).hasMessageContaining("beyond the last record");
      assertThatThrownBy(() -> log.read(-1)).hasMessage("position=-1, must be >= 0");
    }
  }

  @Test
  void positionOfARecordThatAPowerLossRemovedIsNotReused() {
    long lost;
    Path restarted;
    try (WriteAheadLog log = open()) {
      log.sync(log.written());
      lost = append(log, "a");
      restarted = disk.crash(CrashPolicy.LOSE_UNSYNCED, new SplittableRandom(1)).getPath("/log");
    }

    try (WriteAheadLog log = open(restarted, SMALL, 0, RecoveryMode.POINT_IN_TIME)) {
      append(log, "b");
      append(log, "c");

      assertThatThrownBy(log.read(lost)::next).isInstanceOf(CorruptionException.class);
    }
  }

  private static Thread startAndAwaitWaiting(Runnable task) {
    Thread thread = new Thread(task);
    thread.start();
    while (thread.getState() != Thread.State.TIMED_WAITING && thread.isAlive()) {
      Thread.yield();
    }
    return thread;
  }

  @Test
  void readerWaitsForTheNextRecord() throws Exception {
    try (WriteAheadLog log = open();
        LogReader reader = log.read(0)) {
      assertThat(reader.next(Duration.ofMillis(1))).isFalse();
      FutureTask<Boolean> next = new FutureTask<>(() -> reader.next(Duration.ofDays(400_000)));
      startAndAwaitWaiting(next);

      append(log, "a");

      assertThat(next.get()).isTrue();
      assertThat(reader.record()).asString(UTF_8).isEqualTo("a");
    }
  }

  @Test
  void interruptAndCloseEndTheWaitOfAReader() {
    WriteAheadLog log = open();
    try (LogReader reader = log.read(0)) {
      FutureTask<Boolean> first = new FutureTask<>(() -> reader.next(Duration.ofDays(1)));
      startAndAwaitWaiting(first).interrupt();
      assertThatThrownBy(first::get).hasCauseInstanceOf(InterruptedException.class);

      FutureTask<Boolean> second = new FutureTask<>(() -> reader.next(Duration.ofDays(1)));
      startAndAwaitWaiting(second);
      log.close();
      assertThatThrownBy(second::get).hasRootCauseMessage("the log is closed");
    }
  }

  // Opening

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

    for (long unknown : new long[] {first + 1, second + 16, LogPosition.of(9, 0)}) {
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

  // Growth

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
      log.prepare();
      log.setConservingSpace(true);
      log.release(log.roll());
      log.append(new byte[5_000]);

      assertThat(home).isDirectoryNotContaining("glob:**.spare");
      assertThat(Files.size(home.resolve("000002.log"))).isEqualTo(8_192);
      assertThat(log.isWritable()).isTrue();
    }
  }

  /** Windows cannot truncate a mapped file, so a log that had mapped one could not be reopened. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void logMapsItsSegmentsExceptOnWindows(boolean isWindows) throws IOException {
    CrashFileSystem volume = CrashFileSystem.builder().mapping().build();
    Path real = Files.createDirectory(volume.getPath("/log"));
    Path home = isWindows ? WindowsDirectory.of(real) : real;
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

  // Power losses soon after a restart or an error

  /** The second segment's header seemed to prove that the first one had been durable. */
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

  /** The log continued before the saved position, so the follower skipped the next record. */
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

  /** Both records had valid fragments at the same offsets, and recovery joined them. */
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

  /** The backup's recovery truncated the segment to which the original was still appending. */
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
}
