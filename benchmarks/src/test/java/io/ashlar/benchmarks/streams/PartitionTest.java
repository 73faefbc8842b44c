package io.ashlar.benchmarks.streams;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Both engines run the same topology, so it is enough to check that each operator does its job. */
@Tag("server")
class PartitionTest {
  @TempDir Path folder;

  private List<Object> results(Operator operator) {
    List<Object> results = new ArrayList<>();
    try (Partition partition =
        new Partition("ashlar", operator, folder, 0, (key, value) -> results.add(value))) {
      partition.process("a", 0);
      partition.process("b", 1);
      partition.process("a", 3);
      partition.process("a", 70_001);
    }
    return results;
  }

  @Test
  void countNeverForgets() {
    assertThat(results(Operator.COUNT)).containsExactly(1L, 1L, 2L, 3L);
  }

  @Test
  void closingEmitsWhatTheRecordCacheHolds() {
    List<Object> results = new ArrayList<>();
    try (Partition partition =
        new Partition("ashlar", Operator.COUNT, folder, 1 << 20, (key, n) -> results.add(n))) {
      partition.process("a", 0);
      partition.process("a", 1);
    }

    assertThat(results).containsExactly(2L);
  }

  @Test
  void windowedCountBeginsAgainEachMinute() {
    assertThat(results(Operator.WINDOWED_COUNT)).containsExactly(1L, 1L, 2L, 1L);
  }

  @Test
  void joinMatchesOnlyTheSameKeyWithinAMinute() {
    assertThat(results(Operator.JOIN)).singleElement().asString().hasSize(200);
  }
}
