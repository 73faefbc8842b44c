package io.ashlar.storage.log;

import static io.ashlar.storage.log.LogOptionsFixture.logOptions;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeedRange;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Weight;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reader finds each record once and in order, whatever the log does meanwhile. */
class LogReaderTest {
  private static final LogOptions SMALL = logOptions(false, 512, 2);
  private static final LogOptions MAPPED = logOptions(true, 1 << 16, 2);
  private static final FileFault DELAY = FileFault.delay(Duration.ofNanos(1));

  @TempDir private Path folder;

  /** Runs during each operation that is delayed. */
  private Runnable meanwhile = () -> {};

  private final CrashFileSystem disk =
      CrashFileSystem.builder().sleeper(nanos -> meanwhile.run()).build();

  private WriteAheadLog open(LogOptions options) {
    return open(folder, options);
  }

  private static WriteAheadLog open(Path path, LogOptions options) {
    return WriteAheadLog.open(path, options, (bytes, offset, length) -> {});
  }

  private static byte[] record(int index) {
    return (index + " " + "x".repeat(index * 977 % 50_000)).getBytes(UTF_8);
  }

  private static List<Integer> readAll(LogReader reader) {
    List<Integer> found = new ArrayList<>();
    while (reader.next()) {
      String text = new String(reader.record(), UTF_8);
      int index = Integer.parseInt(text.substring(0, text.indexOf(' ')));
      assertThat(reader.record()).isEqualTo(record(index));
      found.add(index);
    }
    return found;
  }

  private enum Step {
    ROLL,
    READ,
    @Weight(2)
    APPEND
  }

  /** Guards against this pitfall: a follower misses records when the log begins a new segment. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void followsALogThatGrowsRollsAndIsReopened(boolean mapped) {
    LogOptions options = mapped ? MAPPED : SMALL;
    long seed = SeedRange.selectOne(1);
    SeededRandom random = SeededRandom.of(seed);
    List<Integer> found = new ArrayList<>();
    int appended = 0;
    long position = 0;
    for (int life = 0; life < 5; life++) {
      try (WriteAheadLog log = open(options);
          LogReader reader = log.read(position)) {
        for (int step = 0; step < 60; step++) {
          switch (Choices.sample(random, Step.class)) {
            case ROLL -> log.roll();
            case READ -> found.addAll(readAll(reader));
            case APPEND -> log.append(record(appended++));
          }
        }
        found.addAll(readAll(reader));
        position = reader.position();
      }
    }

    assertThat(found).as("seed %s", seed).isEqualTo(IntStream.range(0, appended).boxed().toList());
  }

  @Test
  void continuesFromThePositionOfAnAppend() {
    try (WriteAheadLog log = open(SMALL)) {
      log.append(record(0));
      long position = log.append(record(1));
      log.append(record(2));

      try (LogReader reader = log.read(position)) {
        assertThat(readAll(reader)).containsExactly(2);
      }
    }
  }

  @Test
  void rejectsAPositionThatWasReleased() {
    try (WriteAheadLog log = open(SMALL)) {
      long position = log.append(record(0));
      log.append(record(1));
      try (LogReader lagging = log.read(position)) {
        log.release(log.roll());
        log.append(record(2));

        assertThatExceptionOfType(StorageException.class)
            .isThrownBy(lagging::next)
            .withMessageContaining("released");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void continuesAfterAReleaseIfItHasCaughtUp(int spares) {
    try (WriteAheadLog log = open(logOptions(false, 512, spares));
        LogReader reader = log.read(0)) {
      for (int i = 0; i < 5; i++) {
        long position = reader.position();
        log.append(record(i));

        assertThat(readAll(reader)).containsExactly(i);
        try (LogReader resumed = log.read(position)) {
          assertThat(readAll(resumed)).containsExactly(i);
        }
        log.release(log.roll());
      }
    }
  }

  @Test
  void rejectsReadsAfterClose() {
    try (WriteAheadLog log = open(SMALL)) {
      log.append(record(0));
      LogReader reader = log.read(0);

      reader.close();

      assertThatExceptionOfType(IllegalStateException.class).isThrownBy(reader::next);
    }
  }

  @Test
  void reportsACorruptedRecord() throws IOException {
    try (WriteAheadLog log = open(SMALL)) {
      log.append(record(0));
      long position = log.append(record(1));
      log.append(record(2));
      try (RandomAccessFile file = new RandomAccessFile(segment().toFile(), "rw")) {
        file.seek(LogPosition.offset(position) + 20);
        file.write('?');
      }

      try (LogReader reader = log.read(0)) {
        assertThat(reader.next()).isTrue();
        assertThat(reader.next()).isTrue();
        assertThatExceptionOfType(CorruptionException.class).isThrownBy(reader::next);
      }
    }
  }

  private Path segment() throws IOException {
    try (var files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(".log")).findFirst().orElseThrow();
    }
  }

  @Test
  void keepsTheCurrentSegmentWhateverIsReleased() {
    try (WriteAheadLog log = open(SMALL)) {
      log.append(record(0));
      log.release(100);
    }

    try (WriteAheadLog log = open(SMALL);
        LogReader reader = log.read(0)) {
      assertThat(readAll(reader)).containsExactly(0);
    }
  }

  @Test
  void beginsWithTheOldestRecordAfterAnInterruptedRelease() {
    Path path = disk.getPath("/log");
    try (WriteAheadLog log = open(path, SMALL)) {
      log.append(record(0));
      long kept = log.roll();
      log.append(record(1));
      disk.injectAt(1, FileFault.ioError(), OperationKind.RENAME);

      assertThatExceptionOfType(StorageException.class).isThrownBy(() -> log.release(kept));
    }

    try (WriteAheadLog log = open(path, SMALL);
        LogReader reader = log.read(0)) {
      assertThat(readAll(reader)).containsExactly(1);
    }
  }

  // While other threads use the log

  /** A record is appended during each operation of the reader in turn. */
  @Test
  void findsARecordAppendedDuringNext() {
    LogOptions spacious = logOptions(false, 4096, 2); // No file grows.
    boolean[] isAppended = {true};
    int operations = 0;
    for (; isAppended[0]; operations++) {
      isAppended[0] = false;
      try (WriteAheadLog log = open(disk.getPath("/" + operations), spacious);
          LogReader reader = log.read(0)) {
        log.append(record(0));
        log.roll();
        meanwhile =
            () -> {
              log.append(record(1));
              isAppended[0] = true;
            };
        disk.injectAt(operations + 1, DELAY, operation -> true);

        List<Integer> found = readAll(reader);
        found.addAll(readAll(reader));

        disk.clearFaults();
        assertThat(found).isEqualTo(isAppended[0] ? List.of(0, 1) : List.of(0));
      }
    }
    assertThat(operations).isGreaterThan(5);
  }

  /** The reader has read the place of the record when the record is appended. */
  @Test
  void findsARecordWhenTheLogRollsDuringNext() {
    try (WriteAheadLog log = open(disk.getPath("/log"), SMALL);
        LogReader reader = log.read(0)) {
      meanwhile =
          () -> {
            log.append(record(0));
            log.roll();
          };
      disk.injectAt(1, FileFault.shortTransfer(64), OperationKind.READ);
      disk.injectAt(2, DELAY, OperationKind.READ);

      assertThat(readAll(reader)).containsExactly(0);
    }
  }

  /** All segments end at the same offset. */
  @Test
  void doesNotSilentlySkipConcurrentlyReleasedSegments() {
    try (WriteAheadLog log = open(disk.getPath("/log"), SMALL);
        LogReader reader = log.read(0)) {
      log.append(record(0));
      assertThat(reader.next()).isTrue();
      for (int i = 0; i < 3; i++) {
        log.roll();
        log.append(record(0));
      }
      meanwhile = () -> log.release(3);
      disk.injectAt(1, DELAY, OperationKind.LIST);

      assertThatExceptionOfType(StorageException.class)
          .isThrownBy(reader::next)
          .withMessageContaining("released");
    }
  }

  /** The file of a released segment is truncated if it is not reused. */
  @Test
  void rejectsARecordThatIsReleasedWhileItReadsTheSegment() {
    try (WriteAheadLog log = open(logOptions(false, 512, 0));
        LogReader reader = log.read(0)) {
      log.append(record(0));
      log.append(record(40)); // Ends in the next block.
      assertThat(reader.next()).isTrue();

      log.release(log.roll());

      assertThatExceptionOfType(StorageException.class)
          .isThrownBy(reader::next)
          .withMessageContaining("released");
    }
  }

  /** The whole record reaches the disk. */
  @Test
  void returnsNoRecordWhoseAppendHasFailed() {
    try (WriteAheadLog log = open(disk.getPath("/log"), SMALL);
        LogReader reader = log.read(0)) {
      log.append("first".getBytes(UTF_8));
      disk.injectAt(1, FileFault.shortTransfer(21), OperationKind.WRITE);
      disk.injectAt(2, FileFault.ioError(), OperationKind.WRITE);
      assertThatExceptionOfType(StorageException.class)
          .isThrownBy(() -> log.append("wrong".getBytes(UTF_8)));
      assertThat(reader.next()).isTrue();

      log.append("other".getBytes(UTF_8));

      assertThat(reader.next()).isTrue();
      assertThat(reader.record()).asString(UTF_8).isEqualTo("other");
    }
  }

  /**
   * Closing truncates the segment, which a reader in the middle of a call must not take for
   * corruption.
   */
  @Test
  void readerReportsThatTheLogWasClosedDuringItsCall() {
    List<WriteAheadLog> logs = new ArrayList<>();
    CrashFileSystem slow = CrashFileSystem.builder().sleeper(nanos -> logs.get(0).close()).build();
    logs.add(
        WriteAheadLog.open(
            slow.getPath("/log"), logOptions(false, 512, 0), (bytes, offset, length) -> {}));
    logs.get(0).append(new byte[10]);
    slow.injectAt(1, FileFault.delay(Duration.ofSeconds(1)), OperationKind.READ);

    try (LogReader reader = logs.get(0).read(0)) {
      assertThatThrownBy(reader::next)
          .isInstanceOf(IllegalStateException.class)
          .hasMessage("the log is closed");
    }
  }
}
