package org.apache.kafka.streams.state.internals;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kafka.streams.LsmStoreSuppliers;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.streams.DslStoreFormat;
import org.apache.kafka.streams.processor.StateStoreContext;
import org.apache.kafka.streams.state.DslKeyValueParams;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;
import org.junit.jupiter.api.Test;

/**
 * Runs Kafka's own tests of key-value stores. They can be extended only in Kafka's package.
 *
 * <p>The overridden tests assert the exact words of a warning, through Log4j. Their replacements
 * assert only that the range is empty.
 */
class KafkaKeyValueStoreTest extends AbstractKeyValueStoreTest {
  @Override
  @SuppressWarnings("unchecked") // The test's context has the serializers of its store.
  protected <K, V> KeyValueStore<K, V> createKeyValueStore(StateStoreContext context) {
    KeyValueStore<K, V> created =
        Stores.keyValueStoreBuilder(
                new LsmStoreSuppliers()
                    .keyValueStore(new DslKeyValueParams("my-store", DslStoreFormat.PLAIN)),
                (Serde<K>) context.keySerde(),
                (Serde<V>) context.valueSerde())
            .build();
    created.init(context, created);
    return created;
  }

  @Test
  @Override
  public void shouldNotThrowInvalidRangeExceptionWithNegativeFromKey() {
    try (var entries = store.range(-1, 1)) {
      assertThat(entries.hasNext()).isFalse();
    }
  }

  @Test
  @Override
  public void shouldNotThrowInvalidReverseRangeExceptionWithNegativeFromKey() {
    try (var entries = store.reverseRange(-1, 1)) {
      assertThat(entries.hasNext()).isFalse();
    }
  }

  @Test
  @Override
  public void shouldNotThrowInvalidRangeExceptionWithFromLargerThanTo() {
    try (var entries = store.range(2, 1)) {
      assertThat(entries.hasNext()).isFalse();
    }
  }

  @Test
  @Override
  public void shouldNotThrowInvalidReverseRangeExceptionWithFromLargerThanTo() {
    try (var entries = store.reverseRange(2, 1)) {
      assertThat(entries.hasNext()).isFalse();
    }
  }
}
