package io.ashlar.kafka.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.random.SeededRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Reducer;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.processor.StateRestoreListener;
import org.apache.kafka.streams.processor.internals.DefaultKafkaClientSupplier;

/**
 * Counts the records of each key exactly once, and halts its process at a chosen moment. Each kind
 * of store has a task of its own, so none is saved by another one's report of corruption.
 */
final class CountingApplication {
  static final List<String> KINDS = List.of("table", "window", "session");
  static final int HALTED = 9;

  /** One record for each key is more than four memtables can hold, so it forces a flush. */
  static final int KEYS = 400;

  enum Moment {
    IN_TRANSACTION,
    AFTER_FLUSH,
    DURING_COMMIT,
    DURING_RESTORE,
    AFTER_CLEAN_STOP,
    NEVER
  }

  private final String id;
  private final int round;
  private final Moment moment;
  private final SeededRandom random;
  private final Properties settings = new Properties();

  /** Counts down the records of the latest round. */
  private final CountDownLatch remaining;

  CountingApplication(String... arguments) {
    id = arguments[2];
    round = Integer.parseInt(arguments[4]);
    moment = Moment.valueOf(arguments[5]);
    random = SeededRandom.of(Long.parseLong(arguments[6]));
    int records = KINDS.size() * KEYS;
    boolean endsEarly = moment == Moment.IN_TRANSACTION || moment == Moment.DURING_COMMIT;
    remaining = new CountDownLatch(endsEarly ? random.nextInt(1, records) : records);
    settings.put("bootstrap.servers", arguments[0]);
    settings.put("state.dir", arguments[1]);
    settings.put("application.id", id);
    settings.put("dsl.store.format", arguments[3]);
    settings.put("group.instance.id", "only"); // A restart does not wait for the old session.
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);
    settings.put("processing.guarantee", "exactly_once_v2");
    settings.put("commit.interval.ms", endsEarly ? 100 : 60_000);
    settings.put("producer.transaction.timeout.ms", 120_000);
    settings.put("statestore.cache.max.bytes", 0);
    settings.put("dsl.store.suppliers.class", LsmStoreSuppliers.class);
    settings.put(LsmStoreSuppliers.MEMORY_BYTES_CONFIG, 1 << 20);
  }

  public static void main(String[] arguments) throws InterruptedException {
    new CountingApplication(arguments).run();
  }

  /** Processes all rounds so far and stops cleanly, unless the moment comes first. */
  void run() throws InterruptedException {
    try (KafkaStreams streams = new KafkaStreams(topology(), settings, new HaltingClients())) {
      streams.setGlobalStateRestoreListener(new HaltingRestore());
      streams.start();
      assertThat(remaining.await(3, TimeUnit.MINUTES)).as("round %d has ended", round).isTrue();
    }
  }

  private Topology topology() {
    StreamsBuilder builder = new StreamsBuilder();
    Duration day = Duration.ofDays(1);
    Reducer<String> sum = (a, b) -> padded(Integer.parseInt(a.trim()) + Integer.parseInt(b.trim()));
    for (String kind : KINDS) {
      KGroupedStream<String, String> ones =
          builder.<String, String>stream(id + kind)
              .peek((key, value) -> received(Integer.parseInt(value)))
              .mapValues(value -> padded(1))
              .groupByKey();
      KStream<String, String> counts =
          switch (kind) {
            case "table" -> ones.reduce(sum).toStream();
            case "window" ->
                ones.windowedBy(TimeWindows.ofSizeWithNoGrace(day))
                    .reduce(sum)
                    .toStream((window, count) -> window.key());
            default ->
                ones.windowedBy(SessionWindows.ofInactivityGapWithNoGrace(day))
                    .reduce(sum)
                    .toStream((session, count) -> session.key());
          };
      counts
          .filter((key, count) -> count != null)
          .mapValues(count -> count.trim())
          .to(id + "counts");
    }
    return builder.build();
  }

  private static String padded(int count) {
    return count + " ".repeat(1000);
  }

  private void received(int roundOfRecord) {
    if (roundOfRecord == round) {
      haltIf(
          remaining.getCount() == 1
              && Set.of(Moment.IN_TRANSACTION, Moment.AFTER_FLUSH, Moment.AFTER_CLEAN_STOP)
                  .contains(moment));
      remaining.countDown();
    }
  }

  private static void haltIf(boolean isDue) {
    if (isDue) {
      Runtime.getRuntime().halt(HALTED);
    }
  }

  private final class HaltingClients extends DefaultKafkaClientSupplier {
    @Override
    public Producer<byte[], byte[]> getProducer(Map<String, Object> config) {
      return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer()) {
        @Override
        public void commitTransaction() {
          boolean isDue = moment == Moment.DURING_COMMIT && remaining.getCount() == 0;
          haltIf(isDue && random.nextBoolean());
          super.commitTransaction();
          haltIf(isDue);
        }
      };
    }
  }

  private final class HaltingRestore implements StateRestoreListener {
    @Override
    public void onRestoreStart(TopicPartition changelog, String store, long from, long to) {}

    @Override
    public void onBatchRestored(TopicPartition changelog, String store, long offset, long count) {
      haltIf(moment == Moment.DURING_RESTORE && random.nextBoolean());
    }

    @Override
    public void onRestoreEnd(TopicPartition changelog, String store, long count) {
      haltIf(moment == Moment.DURING_RESTORE);
    }
  }
}
