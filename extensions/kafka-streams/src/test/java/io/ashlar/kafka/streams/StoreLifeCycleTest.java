package io.ashlar.kafka.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.DslStoreFormat;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.errors.ProcessorStateException;
import org.apache.kafka.streams.kstream.EmitStrategy;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.internals.ProcessorRecordContext;
import org.apache.kafka.streams.query.KeyQuery;
import org.apache.kafka.streams.query.PositionBound;
import org.apache.kafka.streams.query.QueryConfig;
import org.apache.kafka.streams.query.QueryResult;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;
import org.apache.kafka.streams.state.DslKeyValueParams;
import org.apache.kafka.streams.state.DslStoreSuppliers;
import org.apache.kafka.streams.state.DslWindowParams;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.state.ValueTimestampHeaders;
import org.apache.kafka.streams.state.WindowStore;
import org.apache.kafka.streams.state.internals.WindowKeySchema;
import org.apache.kafka.test.InternalMockProcessorContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens to a store when an application restarts, changes or loses a task. */
class StoreLifeCycleTest {
  private static final Bytes KEY = Bytes.wrap(new byte[] {1});
  private static final byte[] VALUE = {2};
  private static final DslStoreSuppliers ASHLAR = new LsmStoreSuppliers();
  private static final DslStoreSuppliers ROCKS_DB = BuiltInDslStoreSuppliers.ROCKS_DB;

  @TempDir Path directory;

  private <S extends StateStore> S open(S store) {
    store.init(Contexts.create(directory, Map.of()), store);
    return store;
  }

  private static KeyValueStore<Bytes, byte[]> table(DslStoreSuppliers engine, String name) {
    return engine.keyValueStore(new DslKeyValueParams(name, DslStoreFormat.PLAIN)).get();
  }

  private static WindowStore<Bytes, byte[]> windows(
      DslStoreSuppliers engine, String name, int retentionMinutes) {
    return engine
        .windowStore(
            new DslWindowParams(
                name,
                Duration.ofMinutes(retentionMinutes),
                Duration.ofMinutes(1),
                false,
                EmitStrategy.onWindowUpdate(),
                false,
                DslStoreFormat.PLAIN))
        .get();
  }

  private static long minutes(int count) {
    return Duration.ofMinutes(count).toMillis();
  }

  @Test
  void switchFromRocksDbWithoutCleanUpIsAnError() {
    open(table(ROCKS_DB, "table")).close();
    open(windows(ROCKS_DB, "windows", 10)).close();

    assertThatThrownBy(() -> open(table(ASHLAR, "table"))).hasMessageContaining("cleanUp()");
    assertThatThrownBy(() -> open(windows(ASHLAR, "windows", 10)))
        .hasMessageContaining("cleanUp()");
  }

  @Test
  void switchBackToRocksDbWithoutCleanUpIsAnError() {
    open(table(ASHLAR, "table")).close();
    open(windows(ASHLAR, "windows", 10)).close();

    assertThatThrownBy(() -> open(table(ROCKS_DB, "table")))
        .isInstanceOf(ProcessorStateException.class);
    assertThatThrownBy(() -> open(windows(ROCKS_DB, "windows", 10)).put(KEY, VALUE, 0))
        .isInstanceOf(ProcessorStateException.class);
  }

  /** Kafka would take the first eight bytes of each old value for its timestamp. */
  @Test
  void switchToTimestampedValuesWithoutCleanUpIsAnError() {
    open(table(ASHLAR, "table")).close();

    assertThatThrownBy(() ->
            open(
                ASHLAR
                    .keyValueStore(new DslKeyValueParams("table", DslStoreFormat.TIMESTAMPED))
                    .get()))
        .hasMessageContaining("cleanUp()");
  }

  @Test
  void rewordedMarkerFileIsAcceptedIfItNamesTheSameFormat() throws IOException {
    KeyValueStore<Bytes, byte[]> before = open(table(ASHLAR, "table"));
    before.put(KEY, VALUE);
    before.close();
    Files.writeString(directory.resolve("rocksdb/table"), "This store has plain values.\n");

    KeyValueStore<Bytes, byte[]> after = open(table(ASHLAR, "table"));

    assertThat(after.get(KEY)).isEqualTo(VALUE);
    after.close();
  }

  @Test
  void tornMarkerFileIsWrittenAgain() throws IOException {
    open(table(ASHLAR, "table")).close();
    Path marker = directory.resolve("rocksdb/table");
    String whole = Files.readString(marker);
    Files.writeString(marker, whole.substring(0, 10));

    open(table(ASHLAR, "table")).close();

    assertThat(Files.readString(marker)).isEqualTo(whole);
  }

  @Test
  void windowsSurviveAChangeOfTheRetention() {
    WindowStore<Bytes, byte[]> before = open(windows(ASHLAR, "windows", 10));
    for (int minute = 0; minute < 10; minute++) {
      before.put(KEY, new byte[4_000], minutes(minute));
    }
    before.close();

    WindowStore<Bytes, byte[]> after = open(windows(ASHLAR, "windows", 14));

    for (int minute = 0; minute < 10; minute++) {
      assertThat(after.fetch(KEY, minutes(minute))).hasSize(4_000);
    }
    try (var all = after.all()) {
      assertThat(all).toIterable().hasSize(10);
    }
    after.close();
  }

  /** A scan ends in the last segment, which a reopened store cannot tell from its stream time. */
  @Test
  void aScanOfOneKeyReachesTheLastSegmentAfterARestart() {
    WindowStore<Bytes, byte[]> before = open(windows(ASHLAR, "windows", 10));
    before.put(Bytes.wrap(new byte[] {9}), VALUE, minutes(0));
    before.put(KEY, VALUE, minutes(9));
    before.close();

    WindowStore<Bytes, byte[]> after = open(windows(ASHLAR, "windows", 10));

    try (var found = after.fetch(KEY, 0, minutes(10))) {
      assertThat(found).toIterable().hasSize(1);
    }
    after.close();
  }

  @Test
  void restoredWindowsExpireAndLeaveTheStore() {
    InternalMockProcessorContext<?, ?> context = Contexts.create(directory, Map.of());
    WindowStore<Bytes, byte[]> store = windows(ASHLAR, "windows", 10);
    store.init(context, store);
    List<KeyValue<byte[], byte[]>> changelog = new ArrayList<>();
    for (int minute = 0; minute <= 60; minute++) {
      Bytes key = WindowKeySchema.toStoreKeyBinary(KEY, minutes(minute), 0);
      changelog.add(KeyValue.pair(key.get(), new byte[4_000]));
    }

    context.restore("windows", changelog);
    store.close();

    // A reopened store has no stream time yet, so it shows all that was not deleted.
    WindowStore<Bytes, byte[]> reopened = open(windows(ASHLAR, "windows", 10));
    try (var all = reopened.all()) {
      assertThat(all.peekNextKey().window().start()).isEqualTo(minutes(50));
      assertThat(all).toIterable().hasSize(11);
    }
    reopened.close();
  }

  @Test
  void queryReportsThePositionOfItsResult() {
    InternalMockProcessorContext<?, ?> context = Contexts.create(directory, Map.of());
    KeyValueStore<Bytes, byte[]> store = table(ASHLAR, "table");
    store.init(context, store);
    context.setRecordContext(new ProcessorRecordContext(0, 7, 0, "input", new RecordHeaders()));
    store.put(KEY, VALUE);

    QueryResult<Object> result =
        store.query(KeyQuery.withKey(KEY), PositionBound.unbounded(), new QueryConfig(false));

    assertThat(result.getResult()).isEqualTo(VALUE);
    assertThat(result.getPosition().getPartitionPositions("input")).isEqualTo(Map.of(0, 7L));
    store.close();
  }

  /** Callers of interactive queries retry this exception after a rebalance. */
  @Test
  void closedStoreAndItsIteratorsAreInvalid() {
    KeyValueStore<Bytes, byte[]> store = open(table(ASHLAR, "table"));
    store.put(KEY, VALUE);
    KeyValueIterator<Bytes, byte[]> iterator = store.all();

    store.close();

    assertThatThrownBy(iterator::hasNext).isInstanceOf(InvalidStateStoreException.class);
    assertThatThrownBy(() -> store.get(KEY)).isInstanceOf(InvalidStateStoreException.class);
  }

  @Test
  void storesOfAProcessCannotHaveDifferentBudgets() {
    KeyValueStore<Bytes, byte[]> first = open(table(ASHLAR, "first"));
    KeyValueStore<Bytes, byte[]> second = table(ASHLAR, "second");
    InternalMockProcessorContext<?, ?> context =
        Contexts.create(directory, Map.of(LsmStoreSuppliers.MEMORY_BYTES_CONFIG, "2000000"));

    assertThatThrownBy(() -> second.init(context, second))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("other stores of this process");

    first.close();
    second.init(context, second);
    second.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.9.1", "4.1.2", "4.3.2", "4.40.0", "4.5.0"})
  void otherVersionsOfKafkaStreamsAreRejected(String version) {
    assertThatThrownBy(() -> SupportedSetup.requireVersion(version))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("only Kafka Streams 4.4", version);
  }

  @Test
  void transactionalStoresAreRejected() {
    Map<String, String> settings =
        Map.of(
            "enable.transactional.statestores", "true", "processing.guarantee", "exactly_once_v2");
    StateStore store = table(ASHLAR, "table");

    assertThatThrownBy(() -> ASHLAR.configure(settings)).hasMessageContaining("not transactional");
    // Kafka does not configure the suppliers that an application creates itself.
    assertThatThrownBy(() -> store.init(Contexts.create(directory, settings), store))
        .hasMessageContaining("not transactional");
  }

  @Test
  void valuesKeepTheirHeaders() {
    var store =
        open(
            Stores.timestampedKeyValueStoreWithHeadersBuilder(
                    ASHLAR.keyValueStore(new DslKeyValueParams("table", DslStoreFormat.HEADERS)),
                    Serdes.String(),
                    Serdes.String())
                .withLoggingDisabled()
                .build());
    var value = ValueTimestampHeaders.make("value", 7, new RecordHeaders().add("trace", VALUE));

    store.put("key", value);

    assertThat(store.get("key")).isEqualTo(value);
    store.close();
  }
}
