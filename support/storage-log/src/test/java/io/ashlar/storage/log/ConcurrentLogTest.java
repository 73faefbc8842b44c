package io.ashlar.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.recovery.ConcurrentWritesContract;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Threads append under a lock, and sync, follow, prepare and release without it. */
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
        directory, new LogOptions(false, 512, random.nextInt(3), 512L << random.nextInt(5)));
  }

  @Override
  protected void write(Counters counters, int writer, int count, boolean isSynced) {
    long position = counters.append(writer);
    if (isSynced) {
      counters.log.sync(position);
      assertThat(counters.log.synced()).isGreaterThanOrEqualTo(position);
    }
  }

  @Override
  protected int[] read(Counters counters) {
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

  @Override
  protected void maintain(Counters counters, SeededRandom random) {
    switch (random.nextInt(4)) {
      case 0 -> counters.log.prepare();
      case 1 -> counters.roll();
      case 2 -> wakeAReader(counters);
      default -> {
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
}
