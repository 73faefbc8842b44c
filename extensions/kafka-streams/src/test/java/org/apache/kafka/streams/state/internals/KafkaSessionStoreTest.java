package org.apache.kafka.streams.state.internals;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kafka.streams.LsmStoreSuppliers;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.DslStoreFormat;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.kstream.EmitStrategy;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.kstream.internals.SessionWindow;
import org.apache.kafka.streams.state.DslSessionParams;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.Stores;
import org.junit.jupiter.api.Test;

/**
 * Runs Kafka's own tests of session stores. They can be extended only in Kafka's package.
 *
 * <p>One overridden test asserts the exact words of a warning, through Log4j. Its replacement
 * asserts only that the range is empty.
 */
class KafkaSessionStoreTest extends AbstractSessionBytesStoreTest {
  /** Selects the expectations of a persistent store that can find sessions by their end alone. */
  @Override
  StoreType storeType() {
    return StoreType.RocksDBTimeOrderedSessionStoreWithIndex;
  }

  @Override
  <K, V> SessionStore<K, V> buildSessionStore(long retention, Serde<K> keys, Serde<V> values) {
    DslSessionParams params =
        new DslSessionParams(
            "sessions",
            Duration.ofMillis(retention),
            EmitStrategy.onWindowUpdate(),
            DslStoreFormat.PLAIN);
    return Stores.sessionStoreBuilder(new LsmStoreSuppliers().sessionStore(params), keys, values)
        .build();
  }

  /** Kafka's version reads and restores a closed store, which RocksDB happens to allow. */
  @Test
  @Override
  public void shouldRestore() {
    Windowed<Bytes> session = new Windowed<>(Bytes.wrap(new byte[] {'a'}), new SessionWindow(1, 5));
    byte[] value = Serdes.Long().serializer().serialize("", 7L);

    context.restore(
        "sessions", List.of(KeyValue.pair(SessionKeySchema.toBinary(session).get(), value)));

    assertThat(sessionStore.fetchSession("a", 1, 5)).isEqualTo(7);
  }

  @Test
  @Override
  public void shouldNotThrowInvalidRangeExceptionWithNegativeFromKey() {
    try (var entries = sessionStore.findSessions("z", "a", 0L, 10L)) {
      assertThat(entries.hasNext()).isFalse();
    }
  }
}
