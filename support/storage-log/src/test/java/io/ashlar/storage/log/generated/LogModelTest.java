package io.ashlar.storage.log.generated;

import static io.ashlar.storage.log.LogOptionsFixture.logOptions;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.Internals;
import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.LogPosition;
import io.ashlar.storage.log.LogReader;
import io.ashlar.storage.log.Logs;
import io.ashlar.storage.log.PositionedRecordConsumer;
import io.ashlar.storage.log.RecoveryMode;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.WriteAheadLog;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * A log on the real file system agrees with a list, for readers that are ahead of the releases or
 * behind them.
 */
@Tag("generated")
class LogModelTest {
  private record Appended(long position, ByteBuffer bytes) {}

  /** A reader, and the index of the record that it must return next. */
  private record Follower(LogReader reader, AtomicInteger next) {}

  private final List<Appended> records = new ArrayList<>();
  private final List<Follower> followers = new ArrayList<>();
  private final Map<Path, List<Appended>> backups = new HashMap<>();
  private SeededRandom random;
  private Path directory;
  private WriteAheadLog log;
  private int firstKept;
  private int lateReaders;
  private int readersAtTheEdge;

  @Seeds(value = 4, quick = 1)
  void agreesWithAList(SeededRandom seeded, @TempDir Path folder) throws IOException {
    random = seeded;
    directory = folder.resolve("log");
    open(0);
    try {
      for (int step = 0; step < 400 || lateReaders == 0 || readersAtTheEdge == 0; step++) {
        step();
      }
    } finally {
      close();
    }
    backups.forEach((backup, expected) -> {
      List<Appended> found = new ArrayList<>();
      WriteAheadLog.replay(backup, 0, RecoveryMode.POINT_IN_TIME, into(found));
      assertThat(found).as("a backup made of hard links").isEqualTo(expected);
    });
  }

  private enum Step {
    SYNC,
    @Weight(3)
    ROLL,
    PREPARE,
    @Weight(2)
    RELEASE,
    REOPEN,
    @Weight(2)
    START_READER,
    @Weight(4)
    FOLLOW,
    @Weight(10)
    APPEND
  }

  private void step() throws IOException {
    switch (Choices.sample(random, Step.class)) {
      case SYNC -> log.sync(log.written());
      case ROLL -> log.roll();
      case PREPARE -> Internals.of(log).prepare();
      case RELEASE -> release(log.segment() - random.nextInt(-1, 4));
      case REOPEN -> reopen();
      case START_READER -> startReader();
      case FOLLOW -> List.copyOf(followers).forEach(this::follow);
      case APPEND -> append();
    }
  }

  private enum Length {
    EMPTY,
    @Weight(2)
    TO_END_OF_BLOCK,
    SEVERAL_BLOCKS,
    @Weight(8)
    SHORT
  }

  private void append() {
    int length =
        switch (Choices.sample(random, Length.class)) {
          case EMPTY -> 0;
          case TO_END_OF_BLOCK -> Logs.lengthToEndOfBlock(log, random);
          case SEVERAL_BLOCKS -> random.nextInt(200_000);
          case SHORT -> random.nextInt(300);
        };
    int offset = random.nextInt(3);
    byte[] bytes = new byte[offset + length + random.nextInt(3)];
    if (random.nextInt(8) > 0) {
      random.nextBytes(bytes);
    }
    records.add(
        new Appended(log.append(bytes, offset, length), ByteBuffer.wrap(bytes, offset, length)));
  }

  private void release(long below) {
    log.release(below);
    long kept = Math.min(below, log.segment());
    while (firstKept < records.size()
        && LogPosition.segment(records.get(firstKept).position) < kept) {
      firstKept++;
    }
  }

  /** Returns the index of a record that follows another one, often near the oldest that is kept. */
  private int anyStart() {
    int start =
        random.nextBoolean()
            ? firstKept + random.nextInt(-1, 2)
            : random.nextInt(firstKept, records.size() + 1);
    return Math.min(Math.max(1, start), records.size());
  }

  private void startReader() {
    boolean isFromOldest = records.isEmpty() || random.nextInt(4) == 0;
    int next = isFromOldest ? firstKept : anyStart();
    followers.add(
        new Follower(
            log.read(isFromOldest ? 0 : records.get(next - 1).position), new AtomicInteger(next)));
  }

  private void follow(Follower follower) {
    if (follower.next.get() < firstKept) {
      lateReaders++;
      assertThatThrownBy(follower.reader::next)
          .isExactlyInstanceOf(StorageException.class)
          .hasMessageContaining("were released");
      follower.reader.close();
      followers.remove(follower);
      return;
    }
    readersAtTheEdge += firstKept > 0 && follower.next.get() == firstKept ? 1 : 0;
    for (int left = random.nextInt(8); left > 0; left--) {
      boolean hasNext = follower.next.get() < records.size();
      assertThat(follower.reader.next()).isEqualTo(hasNext);
      if (hasNext) {
        assertThat(
                new Appended(follower.reader.position(), ByteBuffer.wrap(follower.reader.record())))
            .isEqualTo(records.get(follower.next.getAndIncrement()));
      }
    }
  }

  private void reopen() throws IOException {
    close();
    if (random.nextInt(4) == 0) {
      Path backup = Files.createDirectory(directory.resolveSibling("backup" + backups.size()));
      try (Stream<Path> files = Files.list(directory)) {
        for (Path file : files.filter(each -> !each.endsWith("LOCK")).toList()) {
          Files.createLink(backup.resolve(file.getFileName()), file);
        }
      }
      backups.put(backup, List.copyOf(records.subList(firstKept, records.size())));
    }
    int start = anyStart();
    if (start < firstKept) {
      assertThatThrownBy(() -> open(records.get(start - 1).position))
          .hasMessageContaining("were released");
    }
    List<Appended> found =
        open(start < firstKept || start == 0 ? 0 : records.get(start - 1).position);
    assertThat(found).isEqualTo(records.subList(Math.max(start, firstKept), records.size()));
  }

  private List<Appended> open(long from) {
    List<Appended> found = new ArrayList<>();
    log =
        WriteAheadLog.open(directory, anyOptions(), from, RecoveryMode.POINT_IN_TIME, into(found));
    return found;
  }

  private LogOptions anyOptions() {
    return logOptions(
        random.nextBoolean(),
        512 << random.nextInt(10),
        random.nextInt(4),
        512L << random.nextInt(12));
  }

  private static PositionedRecordConsumer into(List<Appended> found) {
    return (position, bytes, offset, length) ->
        found.add(
            new Appended(
                position, ByteBuffer.wrap(Arrays.copyOfRange(bytes, offset, offset + length))));
  }

  private void close() {
    followers.forEach(follower -> follower.reader.close());
    followers.clear();
    log.close();
  }

  @Seeds(value = 10, quick = 2)
  void fullDiskLosesNothingAndIsFreedByARelease(SeededRandom seeded) {
    random = seeded;
    CrashFileSystem disk = CrashFileSystem.create();
    // At worst, a segment has two records, and is preallocated with 4 KiB.
    disk.setCapacity(random.nextInt(60_000, 90_000));
    LogOptions options =
        logOptions(false, 512 << random.nextInt(4), random.nextInt(4), 512L << random.nextInt(8));
    directory = disk.getPath("/log");
    log = WriteAheadLog.open(directory, options, (bytes, offset, length) -> {});
    for (int cycle = 0; cycle < 3; cycle++) {
      List<String> appended = new ArrayList<>();
      for (int rejections = 0; rejections < 20; ) {
        String record = appended.size() + "r".repeat(random.nextInt(300));
        try {
          log.sync(Logs.append(log, record));
          appended.add(record);
        } catch (StorageException full) {
          rejections++;
        }
      }
      assertThat(appended).hasSizeGreaterThan(20);
      for (int restarts = random.nextInt(3); restarts > 0; restarts--) {
        log.close();
        List<String> found = new ArrayList<>();
        log =
            WriteAheadLog.open(
                directory,
                options,
                (bytes, offset, length) -> found.add(new String(bytes, offset, length, UTF_8)));
        assertThat(found).isEqualTo(appended);
      }
      log.release(log.roll());
    }
    log.close();
  }
}
