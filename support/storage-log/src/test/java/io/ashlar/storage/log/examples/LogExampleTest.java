package io.ashlar.storage.log.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.LogReader;
import io.ashlar.storage.log.RecordConsumer;
import io.ashlar.storage.log.RecoveryMode;
import io.ashlar.storage.log.Timing;
import io.ashlar.storage.log.WriteAheadLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a log is used alone. Begin reading here. */
class LogExampleTest {
  @TempDir private Path folder;

  @Test
  void recoversRecordsAfterARestart() {
    // snippet: log
    List<String> orders = new ArrayList<>();
    RecordConsumer recovered =
        (bytes, offset, length) -> orders.add(new String(bytes, offset, length, UTF_8));

    try (WriteAheadLog log = WriteAheadLog.open(folder, LogOptions.synced(), recovered)) {
      log.append("survives a kill of the process".getBytes(UTF_8));
      long position = log.append("survives a power loss".getBytes(UTF_8));
      log.sync(position); // concurrent callers share one fsync
    }

    try (WriteAheadLog log = WriteAheadLog.open(folder, LogOptions.synced(), recovered)) {
      System.out.println(orders.size() + " orders"); // 2 orders
      log.release(log.roll()); // all are stored elsewhere by now: free their space
    }
    // end

    assertThat(orders).containsExactly("survives a kill of the process", "survives a power loss");
    orders.clear();
    WriteAheadLog.open(folder, LogOptions.synced(), recovered).close();
    assertThat(orders).isEmpty();
  }

  @Test
  void bringsAFollowerUpToDate() {
    try (WriteAheadLog log = WriteAheadLog.open(folder, LogOptions.buffered(), (b, o, l) -> {})) {
      log.append("first".getBytes(UTF_8));

      try (LogReader follower = log.read(0)) {
        assertThat(follower.next()).isTrue();
        assertThat(follower.record()).asString(UTF_8).isEqualTo("first");
        assertThat(follower.next()).isFalse(); // it has caught up

        log.append("second".getBytes(UTF_8));

        assertThat(follower.next()).isTrue();
        assertThat(follower.record()).asString(UTF_8).isEqualTo("second");
      }
    }
  }

  /** A store that has saved its state with a position replays only the records after it. */
  @Test
  void recoversFromACheckpoint() {
    long checkpoint;
    try (WriteAheadLog log = WriteAheadLog.open(folder, LogOptions.buffered(), (b, o, l) -> {})) {
      checkpoint = log.append("in the checkpoint".getBytes(UTF_8));
      log.append("after the checkpoint".getBytes(UTF_8));
    }
    List<String> replayed = new ArrayList<>();

    WriteAheadLog.open(
            folder,
            LogOptions.buffered(),
            checkpoint,
            RecoveryMode.POINT_IN_TIME,
            (position, bytes, offset, length) ->
                replayed.add(new String(bytes, offset, length, UTF_8)))
        .close();

    assertThat(replayed).containsExactly("after the checkpoint");
  }

  @Test
  void oneFsyncMakesSeveralRecordsDurable() {
    try (WriteAheadLog log = WriteAheadLog.open(folder, LogOptions.synced(), (b, o, l) -> {})) {
      long debit = log.append("debit 100".getBytes(UTF_8));
      long credit = log.append("credit 100".getBytes(UTF_8));
      assertThat(log.synced()).isLessThan(debit);

      log.sync(credit);

      assertThat(log.synced()).isGreaterThanOrEqualTo(credit);
    }
  }

  @Test
  void timingShowsHowLongTheDiskTakes() {
    try (WriteAheadLog log = WriteAheadLog.open(folder, LogOptions.synced(), (b, o, l) -> {})) {
      assertThat(log.fsyncTiming().mean()).isZero();
      log.sync(log.append("opening balance".getBytes(UTF_8)));
      Timing before = log.fsyncTiming();
      long debit = log.append("debit 100".getBytes(UTF_8));
      long credit = log.append("credit 100".getBytes(UTF_8));

      log.sync(credit);
      log.sync(debit); // already durable

      Timing period = log.fsyncTiming().minus(before);
      assertThat(period.count()).isOne();
      assertThat(period.mean()).isPositive().hasNanos(period.totalNanos());
    }
  }

  /** Segments let a store free the log in steps: one for each memtable, or for each snapshot. */
  @Test
  void releasesOldSegments() {
    try (WriteAheadLog log = WriteAheadLog.open(folder, LogOptions.buffered(), (b, o, l) -> {})) {
      log.append("in the first segment".getBytes(UTF_8));
      long second = log.roll();
      log.append("in the second segment".getBytes(UTF_8));

      log.release(second);

      try (LogReader reader = log.read(0)) {
        assertThat(reader.next()).isTrue();
        assertThat(reader.record()).asString(UTF_8).isEqualTo("in the second segment");
      }
    }
  }
}
