package org.apache.kafka.streams.state.internals;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kafka.streams.LsmStoreSuppliers;
import java.time.Duration;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.streams.DslStoreFormat;
import org.apache.kafka.streams.kstream.EmitStrategy;
import org.apache.kafka.streams.state.DslWindowParams;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.state.WindowStore;
import org.junit.jupiter.api.Test;

/**
 * Runs Kafka's own tests of window stores. They can be extended only in Kafka's package.
 *
 * <p>The overridden tests assert the exact words of a warning, through Log4j. Their replacements
 * assert only that the range is empty.
 */
class KafkaWindowStoreTest extends AbstractWindowBytesStoreTest {
  @Override
  <K, V> WindowStore<K, V> buildWindowStore(
      long retention, long windowSize, boolean retainDuplicates, Serde<K> keys, Serde<V> values) {
    DslWindowParams params =
        new DslWindowParams(
            "windows",
            Duration.ofMillis(retention),
            Duration.ofMillis(windowSize),
            retainDuplicates,
            EmitStrategy.onWindowUpdate(),
            false,
            DslStoreFormat.PLAIN);
    return Stores.windowStoreBuilder(new LsmStoreSuppliers().windowStore(params), keys, values)
        .build();
  }

  @Test
  @Override
  public void shouldNotThrowInvalidRangeExceptionWithNegativeFromKey() {
    try (var entries = windowStore.fetch(-1, 1, 0L, 10L)) {
      assertThat(entries.hasNext()).isFalse();
    }
  }
}
