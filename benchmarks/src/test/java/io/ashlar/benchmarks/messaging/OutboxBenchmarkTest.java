package io.ashlar.benchmarks.messaging;

import static io.ashlar.testkit.Eventually.eventuallyReaches;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class OutboxBenchmarkTest {
  @ParameterizedTest
  @ValueSource(strings = {"ashlar", "plain"})
  void everyCommittedMessageReachesTheHandler(String library) throws Exception {
    OutboxBenchmark benchmark = new OutboxBenchmark();
    benchmark.library = library;
    benchmark.start();
    try {
      OutboxBenchmark.Handler handler = new OutboxBenchmark.Handler();
      handler.start(benchmark);
      assertThat(benchmark.commitToHandler(handler)).isEqualTo(OutboxBenchmark.PAYLOAD);

      OutboxBenchmark.Backlog backlog = new OutboxBenchmark.Backlog();
      backlog.write(benchmark);

      assertThat(benchmark.relay(backlog)).isEqualTo(1 + OutboxBenchmark.BACKLOG);
      eventuallyReaches(OutboxBenchmark.BACKLOG, handler.received::size);
    } finally {
      benchmark.stop();
    }
  }
}
