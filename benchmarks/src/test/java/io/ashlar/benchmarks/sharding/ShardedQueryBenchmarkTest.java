package io.ashlar.benchmarks.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class ShardedQueryBenchmarkTest {
  @ParameterizedTest
  @ValueSource(strings = {"ashlar", "jdbc"})
  void queriesFindTheirUsers(String library) throws Exception {
    ShardedQueryBenchmark benchmark = new ShardedQueryBenchmark();
    benchmark.library = library;
    benchmark.start();
    try {
      assertThat(benchmark.users.nameOf(7)).isEqualTo("user7");
      assertThat(benchmark.users.namesOf(new int[] {1, 2, 3, 4, 5, ShardedQueryBenchmark.USERS}))
          .containsExactlyInAnyOrder("user1", "user2", "user3", "user4", "user5");
    } finally {
      benchmark.stop();
    }
  }
}
