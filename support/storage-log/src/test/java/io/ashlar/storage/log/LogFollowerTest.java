package io.ashlar.storage.log;

import static io.ashlar.storage.log.Logs.append;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeedRange;
import io.ashlar.testkit.random.Weight;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** A reader that follows a log waits for records, and never skips one silently. */
class LogFollowerTest extends StandaloneLogFixture {
  private static List<String> readAll(LogReader reader) {
    List<String> records = new ArrayList<>();
    while (reader.next()) {
      records.add(new String(reader.record(), UTF_8));
    }
    return records;
  }

  /** Guards against this pitfall: a follower that has missed nothing fails after a restart. */
  @Test
  void followerFailsIfAndOnlyIfItMissedARecord() {
    SeedRange.select(0, 20).forEach(this::followAgainstAModel);
  }

  private enum Step {
    ROLL,
    RELEASE,
    REOPEN,
    READ,
    @Weight(2)
    APPEND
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
      switch (Choices.sample(random, Step.class)) {
        case ROLL -> log.roll();
        case RELEASE -> {
          long below = log.segment() - random.nextInt(3);
          log.release(below);
          missed |= !unread.isEmpty() && LogPosition.segment(firstUnread) < below;
        }
        case REOPEN -> {
          reader.close();
          log.close();
          log = openIntact(directory, options, 0);
          reader = log.read(reader.position());
        }
        case READ -> {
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
        case APPEND -> {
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
}
