package io.ashlar.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.core.Persist;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.storage.MemberStorage;
import io.ashlar.raft.wire.EncodedEntries;
import io.ashlar.testkit.files.CrashFileSystem;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SnapshotScheduleTest {
  private static final int MAX_LOG_BYTES = 10_000;
  private static final int HEAP_BYTES = 100 * MAX_LOG_BYTES;

  private final Tuning tuning =
      new Tuning(
          UnaryOperator.identity(), 1 << 16, 0, MAX_LOG_BYTES, 1, 1, new HeapBudget(HEAP_BYTES));
  private boolean isStateAhead;

  private SnapshotSchedule schedule(long maxLogBytes, boolean isInMemory) {
    return new SnapshotSchedule(
        new LogLimits(maxLogBytes, tuning, tuning.heap(), isInMemory),
        MemberStorage.none(),
        () -> isStateAhead,
        new SplittableRandom(1));
  }

  private static long bytesUntil(BooleanSupplier condition, SnapshotSchedule schedule) {
    List<Entry> command = List.of(new Entry(1, 1, new byte[100]));
    long bytes = 0;
    while (!condition.getAsBoolean()) {
      schedule.onCommitted(command);
      bytes += command.get(0).heapBytes();
    }
    return bytes;
  }

  @Test
  void costlySnapshotLengthensTheIntervalBeyondTheHeap() {
    SnapshotSchedule schedule = schedule(MAX_LOG_BYTES, false);

    schedule.onSnapshot(10L * HEAP_BYTES, 10L * HEAP_BYTES);

    assertThat(bytesUntil(schedule::isDue, schedule)).isBetween(5L * HEAP_BYTES, 10L * HEAP_BYTES);
    assertThat(schedule.isFull()).isFalse();
  }

  @Test
  void largeSnapshotOfHardLinksKeepsTheBasicInterval() {
    SnapshotSchedule schedule = schedule(MAX_LOG_BYTES, false);

    schedule.onSnapshot(10L * HEAP_BYTES, 100);

    assertThat(bytesUntil(schedule::isDue, schedule)).isLessThan(MAX_LOG_BYTES + 200);
  }

  @Test
  void logInMemoryStaysWithinItsShareOfTheHeap() {
    SnapshotSchedule schedule = schedule(Long.MAX_VALUE, true);

    long due = bytesUntil(schedule::isDue, schedule);

    assertThat(due).isLessThan(HEAP_BYTES / 2 + 200);
    assertThat(due + bytesUntil(schedule::isFull, schedule)).isLessThan(HEAP_BYTES + 200);
  }

  @Test
  void logIsNeitherDueNorFullWhileTheStateIsAheadOfIt() {
    SnapshotSchedule schedule = schedule(MAX_LOG_BYTES, false);
    bytesUntil(schedule::isFull, schedule);

    isStateAhead = true;

    assertThat(schedule.isDue()).isFalse();
    assertThat(schedule.isFull()).isFalse();
  }

  /**
   * Fails if the member waits for an index that its log no longer has, and takes no snapshot until
   * then.
   */
  @Test
  void replacedEndOfTheStoredLogDoesNotPostponeSnapshots() {
    Path directory = CrashFileSystem.create().getPath("/raft");
    List<Entry> stored =
        LongStream.rangeClosed(1, 1_000)
            .mapToObj(index -> new Entry(index, 1, new byte[1]))
            .toList();
    try (MemberStorage storage = MemberStorage.open(directory, 1 << 16)) {
      storage.write(new Persist(1, 1, 0, null, stored), EncodedEntries.of(stored));
    }
    try (MemberStorage storage = MemberStorage.open(directory, 1 << 16)) {
      LogLimits limits = new LogLimits(MAX_LOG_BYTES, tuning, tuning.heap(), false);
      SnapshotSchedule schedule =
          new SnapshotSchedule(limits, storage, () -> false, new SplittableRandom(1));
      List<Entry> replacing = List.of(new Entry(1, 2, new byte[MAX_LOG_BYTES]));

      schedule.onPersist(new Persist(1, 2, 0, null, replacing));
      schedule.onCommitted(replacing);

      assertThat(schedule.isDue()).isTrue();
    }
  }

  @Test
  void largestLogSizeDoesNotOverflow() {
    SnapshotSchedule schedule = schedule(Long.MAX_VALUE, false);

    schedule.onCommitted(List.of(new Entry(1, 1, new byte[1 << 20])));

    assertThat(schedule.isDue()).isFalse();
    assertThat(schedule.admitsCommands()).isTrue();
  }
}
