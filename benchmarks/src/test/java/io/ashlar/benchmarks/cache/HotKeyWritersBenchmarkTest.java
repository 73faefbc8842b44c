package io.ashlar.benchmarks.cache;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HotKeyWritersBenchmarkTest {
  @ParameterizedTest
  @ValueSource(strings = {"ashlar", "caffeine"})
  void everyWriterWritesOnce(String library) throws InterruptedException {
    HotKeyWritersBenchmark benchmark = new HotKeyWritersBenchmark();
    benchmark.library = library;
    benchmark.writers = 40;

    assertThat(benchmark.compute().values()).containsExactly(10L, 10L, 10L, 10L);
  }
}
