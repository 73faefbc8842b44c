package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The meters of nodes and clients. */
class KvMetricsTest {
  private static Bucket<String, String> capitals(KvStore store) {
    return store.bucket("capitals", String.class, String.class);
  }

  @Test
  void restartedNodePublishesMetrics() {
    MeterRegistry registry = new SimpleMeterRegistry();
    try (LocalCluster cluster = LocalCluster.inMemory("ada")) {
      try (KvNode first = cluster.start("ada")) {
        new KvMetrics(first).bindTo(registry);
      }
      KvNode second = cluster.startAll().get(0);
      new KvMetrics(second).bindTo(registry);
      new KvMetrics(cluster.connect()).bindTo(registry);
      try (KvClient other = cluster.connect()) {
        new KvMetrics(other).bindTo(registry);
        assertThat(registry.get("ashlar.kv.inflight").gauges()).hasSize(3);
      }
      assertThat(registry.get("ashlar.kv.inflight").gauges()).hasSize(2);

      capitals(second).put("France", "Paris");

      assertThat(
              registry
                  .get("ashlar.kv.calls")
                  .tags("name", "ada", "call", "write", "outcome", "success")
                  .functionCounter()
                  .count())
          .isOne();
      capitals(second).getAsync("France").join();
      for (String call : List.of("write", "read")) {
        assertThat(
                registry
                    .get("ashlar.kv.duration")
                    .tags("name", "ada", "call", call)
                    .timer()
                    .count())
            .isOne();
      }
      assertThat(registry.get("ashlar.kv.readable").gauge().value()).isOne();
      assertThat(registry.getMeters())
          .allSatisfy(meter ->
              meter.measure().forEach(value -> assertThat(value.getValue()).isNotNegative()));
      assertThat(second).hasToString("KvNode[ada, SERVING]");
    }
  }
}
