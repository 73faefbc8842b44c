package io.ashlar.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LogLimitsTest {
  private static final int MEBIBYTE = 1 << 20;

  private final HeapBudget heap = new HeapBudget(32 * MEBIBYTE);

  @Test
  void piecesOfSnapshotsShrinkWhileManyGroupsShareTheHeap() {
    LogLimits first = busyGroup();
    assertThat(first.pieceBytes()).isEqualTo(MEBIBYTE);

    List<LogLimits> others = Stream.generate(this::busyGroup).limit(31).toList();
    assertThat(first.pieceBytes()).isEqualTo(MEBIBYTE / 8);

    others.forEach(group -> group.reportHeapUsage(0));
    assertThat(first.pieceBytes()).isEqualTo(MEBIBYTE);
  }

  private LogLimits busyGroup() {
    LogLimits limits = new LogLimits(MEBIBYTE, Tuning.DEFAULTS, heap, false);
    limits.reportHeapUsage(MEBIBYTE);
    return limits;
  }
}
