package io.ashlar.benchmarks.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The peers need their own flags or class path, so {@link CounterGroup#close} checks their work.
 */
@Tag("server")
class CounterGroupTest {
  @ParameterizedTest
  @ValueSource(strings = {"ashlar", "fsync"})
  void everyCommandAddsOne(String library) throws IOException {
    try (CounterGroup group = new CounterGroup(library, Workload.COUNTER)) {
      assertThat(group.increment().join()).isEqualTo(1);
      assertThat(group.increment().join()).isEqualTo(2);
    }
  }

  @Test
  void everyPutReachesTheReplicatedStore() throws IOException {
    try (CounterGroup group = new CounterGroup("ashlar", Workload.STORE)) {
      assertThat(group.increment().join()).isEqualTo(1);
    }
  }
}
