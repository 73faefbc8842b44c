package io.ashlar.kafka.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.DslStoreFormat;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TestInputTopic;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.kstream.EmitStrategy;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.SlidingWindows;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.kstream.internals.SessionWindow;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.api.ContextualFixedKeyProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyRecord;
import org.apache.kafka.streams.processor.api.InternalFixedKeyRecordFactory;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;
import org.apache.kafka.streams.state.DslSessionParams;
import org.apache.kafka.streams.state.DslStoreSuppliers;
import org.apache.kafka.streams.state.DslWindowParams;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Random input gives the same results with these stores as with Kafka's RocksDB stores. */
@Tag("generated")
class RocksDbDifferentialTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration GRACE = Duration.ofSeconds(20);
  private static final int RECORDS = 200;
  private static final int RECORDS_PER_COMMIT = 100;

  /** Some keys are prefixes of others, so their binary keys interleave. */
  private static final List<String> KEYS = List.of("a", "aa", "ab", "a\0", "b", "ba", "c");

  private static final List<DslStoreSuppliers> ENGINES =
      List.of(BuiltInDslStoreSuppliers.ROCKS_DB, new LsmStoreSuppliers());

  @TempDir Path directory;

  private static String key(SeededRandom random) {
    return KEYS.get(random.nextInt(KEYS.size()));
  }

  /**
   * Time mostly advances by seconds, but records can be late, and there are rare long pauses. It
   * advances slowly on average, because Kafka creates a new RocksDB for each segment of each store.
   */
  private static long step(SeededRandom random) {
    return random.nextInt(200) == 0 ? 200_000 : 1_000L * random.nextInt(-12, 15);
  }

  @Tag("long")
  @Seeds(value = 50, longTier = 1, quick = 1)
  void topologiesEmitTheSameRecords(SeededRandom random) {
    for (String format : List.of("default", "headers")) {
      compareTopologies(format, random.nextLong());
    }
  }

  private void compareTopologies(String format, long seed) {

    Map<String, List<String>> expected = run(ENGINES.get(0), format, SeededRandom.of(seed));
    Map<String, List<String>> actual = run(ENGINES.get(1), format, SeededRandom.of(seed));

    assertThat(expected).hasSize(9);
    expected.forEach(
        (operator, records) -> assertThat(actual.get(operator)).as(operator).isEqualTo(records));
  }

  private Map<String, List<String>> run(
      DslStoreSuppliers engine, String format, SeededRandom random) {
    Map<String, List<String>> output = new HashMap<>();
    List<Record<String, String>> batch = new ArrayList<>();
    Properties properties = new Properties();
    properties.put(StreamsConfig.DSL_STORE_FORMAT_CONFIG, format);
    properties.put(StreamsConfig.STATE_DIR_CONFIG, directory.toString());
    properties.put(StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG, engine.getClass());
    properties.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
    properties.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
    properties.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, random.nextInt(2) << 20);
    properties.put(StreamsConfig.InternalConfig.EMIT_INTERVAL_MS_KSTREAMS_WINDOWED_AGGREGATION, 0L);
    properties.put(
        StreamsConfig.InternalConfig.EMIT_INTERVAL_MS_KSTREAMS_OUTER_JOIN_SPURIOUS_RESULTS_FIX, 0L);
    try (TopologyTestDriver driver = new TopologyTestDriver(topology(batch, output), properties)) {
      TestInputTopic<String, String> batches =
          driver.createInputTopic("batches", new StringSerializer(), new StringSerializer());
      long time = 0;
      for (int i = 0; i < RECORDS; i++) {
        time = Math.max(0, time + step(random));
        batch.add(new Record<>(key(random), (random.nextInt(3) == 0 ? "R" : "L") + i, time));
        if ((i + 1) % RECORDS_PER_COMMIT == 0) {
          batches.pipeInput("", "", time);
          batch.clear();
        }
      }
    }
    return output;
  }

  /**
   * The test driver commits after each input record, which empties the record cache. One input
   * record therefore stands for a whole batch.
   */
  private static FixedKeyProcessor<String, String, String> forwarding(
      List<Record<String, String>> batch) {
    return new ContextualFixedKeyProcessor<>() {
      @Override
      public void process(FixedKeyRecord<String, String> trigger) {
        batch.forEach(record -> context().forward(InternalFixedKeyRecordFactory.create(record)));
      }
    };
  }

  private static Topology topology(
      List<Record<String, String>> batch, Map<String, List<String>> output) {
    StreamsBuilder builder = new StreamsBuilder();
    KStream<String, String> input =
        builder.<String, String>stream("batches").processValues(() -> forwarding(batch));
    KStream<String, String> left = input.filter((key, value) -> value.startsWith("L"));
    KStream<String, String> right = input.filter((key, value) -> value.startsWith("R"));
    KGroupedStream<String, String> groups = left.groupByKey();
    TimeWindows hopping = TimeWindows.ofSizeAndGrace(MINUTE, GRACE).advanceBy(GRACE);
    SessionWindows sessions = SessionWindows.ofInactivityGapAndGrace(GRACE, GRACE);
    EmitStrategy onClose = EmitStrategy.onWindowClose();
    Map<String, KStream<?, ?>> results =
        Map.of(
            "count", groups.count().toStream(),
            "hopping", groups.windowedBy(hopping).count().toStream(),
            "sliding",
                groups
                    .windowedBy(SlidingWindows.ofTimeDifferenceAndGrace(GRACE, GRACE))
                    .count()
                    .toStream(),
            "sessions", groups.windowedBy(sessions).count().toStream(),
            "final hopping", groups.windowedBy(hopping).emitStrategy(onClose).count().toStream(),
            "join of equal times",
                left.join(
                    input,
                    (a, b) -> a + "+" + b,
                    JoinWindows.ofTimeDifferenceAndGrace(Duration.ZERO, GRACE)),
            "final sessions", groups.windowedBy(sessions).emitStrategy(onClose).count().toStream(),
            "outer join",
                left.outerJoin(
                    right,
                    (a, b) -> a + "+" + b,
                    JoinWindows.ofTimeDifferenceAndGrace(MINUTE, GRACE)),
            "table join", left.join(right.toTable(), (a, b) -> a + "+" + b));
    results.forEach((operator, stream) ->
        stream.foreach((key, value) ->
            output.computeIfAbsent(operator, name -> new ArrayList<>()).add(key + "=" + value)));
    return builder.build();
  }

  @Seeds(value = 200, longTier = 5, quick = 1)
  void windowStoresAnswerEveryQueryAlike(SeededRandom random) {
    DslWindowParams params =
        new DslWindowParams(
            "windows",
            Duration.ofMinutes(3),
            GRACE,
            random.nextBoolean(),
            EmitStrategy.onWindowUpdate(),
            false,
            DslStoreFormat.PLAIN);
    compare(
        random,
        engine -> engine.windowStore(params).get(),
        (store, query) -> {
          store.put(query.key, query.value, query.now);
          return store.fetch(query.key, query.from);
        },
        List.of(
            (store, query) -> store.fetch(query.key, query.from, query.to),
            (store, query) -> store.backwardFetch(query.key, query.from, query.to),
            (store, query) -> store.fetch(query.first, query.last, query.from, query.to),
            (store, query) -> store.backwardFetch(query.first, query.last, query.from, query.to),
            (store, query) -> store.fetchAll(query.from, query.to),
            (store, query) -> store.backwardFetchAll(query.from, query.to),
            (store, query) -> store.all(),
            (store, query) -> store.backwardAll()));
  }

  @Seeds(value = 200, longTier = 5, quick = 1)
  void sessionStoresAnswerEveryQueryAlike(SeededRandom random) {
    DslSessionParams params =
        new DslSessionParams(
            "sessions", Duration.ofMinutes(3), EmitStrategy.onWindowUpdate(), DslStoreFormat.PLAIN);
    compare(
        random,
        engine -> engine.sessionStore(params).get(),
        (store, query) -> {
          long start = query.now / 30_000 * 30_000;
          store.put(new Windowed<>(query.key, new SessionWindow(start, query.now)), query.value);
          return store.fetchSession(query.key, query.from / 30_000 * 30_000, query.from);
        },
        List.of(
            (store, query) -> store.findSessions(query.key, query.from, query.to),
            (store, query) -> store.backwardFindSessions(query.key, query.from, query.to),
            (store, query) -> store.findSessions(query.first, query.last, query.from, query.to),
            (store, query) ->
                store.backwardFindSessions(query.first, query.last, query.from, query.to),
            (store, query) -> store.fetch(query.key),
            (store, query) -> store.backwardFetch(query.key),
            (store, query) -> store.fetch(query.first, query.last),
            (store, query) -> store.backwardFetch(query.first, query.last)));
  }

  /** The arguments of one step. The value and the bounds of the keys can be null. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Arguments(
      Bytes key, byte[] value, long now, Bytes first, Bytes last, long from, long to) {}

  private <S extends StateStore> void compare(
      SeededRandom random,
      Function<DslStoreSuppliers, S> factory,
      BiFunction<S, Arguments, byte[]> writeAndRead,
      List<BiFunction<S, Arguments, KeyValueIterator<?, byte[]>>> scans) {
    Supplier<Bytes> keys = () -> Bytes.wrap(new StringSerializer().serialize("", key(random)));
    Supplier<Bytes> bounds = () -> random.nextInt(5) == 0 ? null : keys.get();
    List<S> stores = ENGINES.stream().map(factory).toList();
    for (S store : stores) {
      Path own = directory.resolve(store.getClass().getSimpleName());
      store.init(Contexts.create(own, Map.of()), store);
    }
    try {
      long now = 0;
      int found = 0;
      for (int i = 0; i < 400; i++) {
        now = Math.max(0, now + step(random));
        long from = Math.max(0, now - 1_000L * random.nextInt(250));
        Arguments arguments =
            new Arguments(
                keys.get(),
                random.nextInt(8) == 0 ? null : new byte[] {(byte) i},
                now,
                bounds.get(),
                bounds.get(),
                from,
                random.nextInt(8) == 0 ? Long.MAX_VALUE : from + 1_000L * random.nextInt(200));
        assertThat(writeAndRead.apply(stores.get(1), arguments))
            .isEqualTo(writeAndRead.apply(stores.get(0), arguments));
        int scan = random.nextInt(scans.size());
        List<String> expected = drain(scans.get(scan).apply(stores.get(0), arguments));
        assertThat(drain(scans.get(scan).apply(stores.get(1), arguments)))
            .as("scan %s with %s", scan, arguments)
            .isEqualTo(expected);
        found += expected.size();
        if (random.nextInt(50) == 0) {
          stores.get(1).commit(Map.of());
        }
      }
      assertThat(found).isGreaterThan(400);
    } finally {
      stores.forEach(StateStore::close);
    }
  }

  private static List<String> drain(KeyValueIterator<?, byte[]> iterator) {
    List<String> entries = new ArrayList<>();
    try (iterator) {
      while (iterator.hasNext()) {
        entries.add(iterator.peekNextKey() + "=" + Arrays.toString(iterator.next().value));
      }
    }
    return entries;
  }
}
