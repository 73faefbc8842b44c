package io.ashlar.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.recovery.ConcurrentWritesContract;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.IntStream;

/** Threads append under a lock, and sync, follow, prepare and release without it. */
class ConcurrentLogTest extends ConcurrentWritesContract<ConcurrentLogTest.Counters> {
  /** Each record holds all counters, so the last record is the whole content. */
  static final class Counters implements AutoCloseable {
    final WriteAheadLog log;
    int[] counts = new int[WRITERS];

    /** The position before a record, and the counters at that position. */
    long readPosition;

    int[] readCounts;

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
      ByteBuffer record = ByteBuffer.allocate(100);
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
    return IntStream.generate(record::getInt).limit(WRITERS).toArray();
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
      try (LogReader reader = counters.log.read(counters.readPosition)) {
        while (reader.next()) {
          int[] next = decode(ByteBuffer.wrap(reader.record()));
          assertThat(IntStream.of(next).sum() - IntStream.of(counters.readCounts).sum())
              .as("no record is skipped")
              .isBetween(0, 1);
          counters.readCounts = next;
          counters.readPosition = reader.position();
        }
      }
      return counters.readCounts;
    }
  }

  @Override
  protected void maintain(Counters counters, SeededRandom random) {
    switch (random.nextInt(3)) {
      case 0 -> counters.log.prepare();
      case 1 -> counters.roll();
      default -> {
        long position = counters.append(-1);
        counters.log.sync(position);
        read(counters); // The follower must have passed the released records.
        counters.log.release(LogPosition.segment(position));
      }
    }
  }

  @Override
  protected boolean reportsFault(RuntimeException failure) {
    return failure instanceof StorageException && !(failure instanceof CorruptionException);
  }
}
