package io.ashlar.benchmarks.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogLineBenchmarkTest {
  @ParameterizedTest
  @ValueSource(strings = {"ashlar", "logstash"})
  void encoderWritesTheContextThePairsAndTheRecords(String library) {
    LogLineBenchmark benchmark = new LogLineBenchmark();
    benchmark.library = library;
    benchmark.start();

    assertThat(new String(benchmark.pairs(), UTF_8))
        .contains("\"tenant\":\"north\"", "00f067aa0ba902b7", "\"cents\":1900", "\"express\":true");
    assertThat(new String(benchmark.records(), UTF_8)).contains("name=tea0,", "name=tea999,");
  }
}
