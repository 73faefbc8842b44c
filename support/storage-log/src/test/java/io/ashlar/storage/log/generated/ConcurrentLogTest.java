package io.ashlar.storage.log.generated;

import static io.ashlar.storage.log.LogOptionsFixture.logOptions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.Internals;
import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.LogPosition;
import io.ashlar.storage.log.LogReader;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.WriteAheadLog;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.recovery.ConcurrentWritesContract;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Threads append under a lock, and sync, follow, prepare and release without it. */
@Tag("generated")
class ConcurrentLogTest extends ConcurrentWritesContract<ConcurrentLogTest.Counters> {
  /** Each record holds all counters, so the last record is the whole content. */
  static final class Counters implements AutoCloseable {
    final WriteAheadLog log;

    /** The counters of the writers, followed by the number of records. */
    int[] counts = new int[WRITERS + 1];

    /** The position before a record, and the counters at that position. */
    long readPosition;

    int[] readCounts;

    /** Stays open for a while, so that it meets rolls and releases. Null in between. */
    LogReader follower;

    Counters(Path directory, LogOptions options) {
      log =
          WriteAheadLog.open(
              directory,
              options,
              (bytes, offset, length) -> counts = decode(ByteBuffer.wrap(bytes, offset, length)));
      readPosition = log.written();
      readCounts = counts.clone();
    }

    /** Raises a counter, unless the writer is negative. */
    synchronized long append(int writer) {
      int[] next = counts.clone();
      if (writer >= 0) {
        next[writer]++;
      }
      next[WRITERS]++;
      ByteBuffer record = ByteBuffer.allocate(next[WRITERS] % 50 == 0 ? 40_000 : 100);
      Arrays.stream(next).forEach(record::putInt);
      long position = log.append(record.array());
      counts = next;
      return position;
    }

    synchronized void roll() {
      log.roll();
    }

    @Override
    public synchronized void close() {
      log.close();
    }
  }

  private final Object reading = new Object();

  ConcurrentLogTest() {
    require("overtaken reader");
  }

  private static int[] decode(ByteBuffer record) {
    return IntStream.generate(record::getInt).limit(WRITERS + 1).toArray();
  }

  @Override
  protected int rounds() {
    return Tier.select(2, 15, 1_500);
  }

  @Override
  protected Counters open(Path directory, SeededRandom random) {
    return new Counters(
        directory, logOptions(false, 512, random.nextInt(3), 512L << random.nextInt(5)));
  }

  @Override
  protected void write(Counters counters, int writer, int count, boolean isSynced) {
    long position = counters.append(writer);
    if (isSynced) {
      boolean isInterrupted = count % 5 == 0;
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
      counters.log.sync(position);
      assertThat(Thread.interrupted()).isEqualTo(isInterrupted);
      assertThat(counters.log.synced()).isGreaterThanOrEqualTo(position);
    }
  }

  @Override
  protected int[] read(Counters counters) {
    if (ThreadLocalRandom.current().nextInt(3) == 0) {
      raceTheReleases(counters.log);
    }
    synchronized (reading) {
      if (counters.follower == null) {
        counters.follower = counters.log.read(counters.readPosition);
      }
      LogReader reader = counters.follower;
      while (reader.next()) {
        int[] next = decode(ByteBuffer.wrap(reader.record()));
        assertThat(next[WRITERS])
            .as("no record is skipped or repeated")
            .isEqualTo(counters.readCounts[WRITERS] + 1);
        counters.readCounts = next;
        counters.readPosition = reader.position();
      }
      if (counters.readCounts[WRITERS] % 4 == 0) {
        counters.follower = null;
        reader.close();
      }
      return counters.readCounts;
    }
  }

  /** A reader that is overtaken by a release says so, and never skips a record. */
  private void raceTheReleases(WriteAheadLog log) {
    try (LogReader reader = log.read(0)) {
      int last = 0;
      for (int left = 30; left > 0 && reader.next(); left--) {
        int number = decode(ByteBuffer.wrap(reader.record()))[WRITERS];
        assertThat(last).as("the record before %s", number).isIn(0, number - 1);
        last = number;
      }
    } catch (StorageException e) {
      if (!e.getMessage().contains("were released")) {
        throw e;
      }
      count("overtaken reader");
    }
  }

  private enum Activity {
    PREPARE,
    ROLL,
    WAKE_A_READER,
    RELEASE
  }

  @Override
  protected void maintain(Counters counters, SeededRandom random) {
    switch (Choices.sample(random, Activity.class)) {
      case PREPARE -> Internals.of(counters.log).prepare();
      case ROLL -> counters.roll();
      case WAKE_A_READER -> wakeAReader(counters);
      case RELEASE -> {
        long position = counters.append(-1);
        counters.log.sync(position);
        read(counters); // The follower must have passed the released records.
        counters.log.release(LogPosition.segment(position));
      }
    }
  }

  private static void wakeAReader(Counters counters) {
    long end = counters.log.written();
    CompletableFuture<Boolean> woken =
        CompletableFuture.supplyAsync(
            () -> {
              try (LogReader reader = counters.log.read(end)) {
                return reader.next(Duration.ofMinutes(1));
              } catch (InterruptedException e) {
                throw new AssertionError(e);
              }
            },
            task -> new Thread(task).start());
    counters.append(-1);
    assertThat(woken.orTimeout(20, TimeUnit.SECONDS).join()).isTrue();
  }

  @Override
  protected boolean reportsFault(RuntimeException failure) {
    return failure instanceof StorageException && !(failure instanceof CorruptionException);
  }

  /**
   * All threads meet after each round, so no later append or sync can make up for a wake-up that
   * was missed. Closing the log ends the last wait of the readers.
   */
  @Seeds(value = 12, quick = 2)
  void wakesEveryWaitingThread(SeededRandom random, @TempDir Path folder) throws Exception {
    boolean isMapped = random.nextBoolean();
    CrashFileSystem disk = CrashFileSystem.create();
    disk.afterOperation(operation -> {
      if (operation.kind() == OperationKind.FORCE && operation.index() % 3 == 0) {
        LockSupport.parkNanos(operation.index() % 60 == 0 ? 2_000_000 : 1);
      }
    });
    int writers = 1 + random.nextInt(WRITERS);
    int readers = 1 + random.nextInt(3);
    int rounds = 150;
    CyclicBarrier barrier = new CyclicBarrier(writers + readers + 1);
    List<FutureTask<Boolean>> threads = new ArrayList<>();
    try (Counters counters =
        new Counters(
            isMapped ? folder : disk.getPath("/log"),
            logOptions(isMapped, 512, 2, 512L << random.nextInt(9)))) {
      for (int i = 0; i < writers; i++) {
        threads.add(start(() -> appendInRounds(counters, rounds, barrier)));
      }
      for (int i = 0; i < readers; i++) {
        LogReader reader = counters.log.read(0);
        threads.add(start(() -> readInRounds(reader, rounds, writers, barrier)));
      }
      for (int round = 0; round < rounds; round++) {
        long passed = LogPosition.segment(counters.log.written());
        if (random.nextInt(4) == 0) {
          counters.roll();
        }
        meet(barrier);
        if (random.nextBoolean()) {
          counters.log.release(passed);
        }
        meet(barrier);
      }
      LockSupport.parkNanos(random.nextInt(2_000_000));
    }
    for (FutureTask<Boolean> thread : threads) {
      thread.get(30, TimeUnit.SECONDS);
    }
  }

  private static boolean appendInRounds(Counters counters, int rounds, CyclicBarrier barrier)
      throws Exception {
    for (int round = 0; round < rounds; round++) {
      meet(barrier);
      long position = counters.append(-1);
      if (round % 40 > 10) {
        counters.log.sync(position);
      }
      meet(barrier);
    }
    return true;
  }

  private static boolean readInRounds(
      LogReader reader, int rounds, int recordsPerRound, CyclicBarrier barrier) throws Exception {
    try (reader) {
      for (int round = 0; round < rounds; round++) {
        meet(barrier);
        for (int i = 1; i <= recordsPerRound; i++) {
          assertThat(reader.next(Duration.ofMinutes(1))).isTrue();
          assertThat(decode(ByteBuffer.wrap(reader.record()))[WRITERS])
              .isEqualTo(round * recordsPerRound + i);
        }
        meet(barrier);
      }
      assertThatThrownBy(() -> reader.next(Duration.ofMinutes(1)))
          .isInstanceOf(IllegalStateException.class);
    }
    return true;
  }

  private static void meet(CyclicBarrier barrier) throws Exception {
    barrier.await(30, TimeUnit.SECONDS);
    for (int spins = ThreadLocalRandom.current().nextInt(200); spins > 0; spins--) {
      Thread.onSpinWait();
    }
  }

  private static FutureTask<Boolean> start(Callable<Boolean> work) {
    FutureTask<Boolean> task = new FutureTask<>(work);
    Thread thread = new Thread(task);
    thread.setDaemon(true);
    thread.start();
    return task;
  }
}
