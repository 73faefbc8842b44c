package io.ashlar.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.core.Entry;
import io.ashlar.raft.core.StoredState;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SnapshotScheduleTest {
  private static final int MAX_LOG_BYTES = 10_000;

  private static SnapshotSchedule schedule(long maxLogBytes) {
    return new SnapshotSchedule(
        maxLogBytes, 2 * MAX_LOG_BYTES, StoredState.empty(), new SplittableRandom(1));
  }

  private static List<Entry> command(int bytes) {
    return List.of(new Entry(1, 1, new byte[bytes]));
  }

  /** With a slow connection, the follower would begin again and again. */
  @Test
  void waitsWhileAFollowerGetsTheLastSnapshot() {
    SnapshotSchedule schedule = schedule(MAX_LOG_BYTES);

    schedule.onCommitted(command(MAX_LOG_BYTES));

    assertThat(schedule.isDue(true)).isFalse();
    assertThat(schedule.isDue(false)).isTrue();
  }

  @Test
  void slowFollowerDoesNotFillTheLog() {
    SnapshotSchedule schedule = schedule(MAX_LOG_BYTES);

    while (!schedule.isDue(true)) {
      schedule.onCommitted(command(100));
    }

    assertThat(schedule.isFull()).isFalse();
  }

  @Test
  void largestLogSizeDoesNotOverflow() {
    SnapshotSchedule schedule = schedule(Long.MAX_VALUE);

    schedule.onCommitted(command(1 << 20));

    assertThat(schedule.isDue(true)).isFalse();
    assertThat(schedule.admitsCommands()).isTrue();
  }
}
