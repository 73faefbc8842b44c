package io.ashlar.examples.streams;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.kafka.streams.LsmStoreSuppliers;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.TimeWindows;

/**
 * A Kafka Streams application that counts the visits of each user, in total and per minute. Only
 * its first two properties concern Ashlar.
 */
public final class VisitCounter {
  static final String VISITS = "visits";
  static final String COUNTS = "counts";

  /** A profile begins with the number of visits. The rest stands for the user's other data. */
  private static final int PROFILE_BYTES = 10_000;

  private VisitCounter() {}

  /** Reads the broker's address and the state directory. Answers each input line with a status. */
  public static void main(String[] arguments) throws IOException {
    try (KafkaStreams streams =
        new KafkaStreams(topology(), properties(arguments[0], arguments[1]))) {
      streams.start();
      BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      while (input.readLine() != null) {
        System.out.println(status(streams));
      }
    }
  }

  private static Topology topology() {
    StreamsBuilder builder = new StreamsBuilder();
    KGroupedStream<String, String> visits =
        builder.stream(VISITS, Consumed.with(Serdes.String(), Serdes.String())).groupByKey();
    visits
        .aggregate(
            () -> new byte[PROFILE_BYTES],
            (user, page, profile) ->
                ByteBuffer.wrap(profile.clone()).putLong(visitsOf(profile) + 1).array(),
            Materialized.with(Serdes.String(), Serdes.ByteArray()))
        .toStream()
        .map((user, profile) -> KeyValue.pair(user, visitsOf(profile)))
        .to(COUNTS, Produced.with(Serdes.String(), Serdes.Long()));
    visits
        .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMinutes(1)))
        .count()
        .toStream((window, count) -> window.key() + " at " + window.window().start())
        .to(COUNTS, Produced.with(Serdes.String(), Serdes.Long()));
    return builder.build();
  }

  private static long visitsOf(byte[] profile) {
    return ByteBuffer.wrap(profile).getLong();
  }

  private static Properties properties(String broker, String stateDirectory) {
    Properties properties = new Properties();
    properties.put(StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG, LsmStoreSuppliers.class);
    properties.put(LsmStoreSuppliers.MEMORY_BYTES_CONFIG, 24 << 20);

    properties.put(StreamsConfig.APPLICATION_ID_CONFIG, "visit-counter");
    properties.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, broker);
    properties.put(StreamsConfig.STATE_DIR_CONFIG, stateDirectory);
    properties.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.EXACTLY_ONCE_V2);
    properties.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, 500);

    // With the default batch of 16 KiB, each profile would need a request of its own.
    properties.put(ProducerConfig.BATCH_SIZE_CONFIG, 256 << 10);
    properties.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, "lz4");

    // Kafka's own buffers are outside the budget, and must fit into the small heap too.
    properties.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, 1 << 20);
    properties.put(ProducerConfig.BUFFER_MEMORY_CONFIG, 8 << 20);
    properties.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, 200);

    // Notice a killed instance after six seconds, and move tasks without warming them up first.
    properties.put(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, 6_000);
    properties.put(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG, 500);
    properties.put(StreamsConfig.ACCEPTABLE_RECOVERY_LAG_CONFIG, Long.MAX_VALUE);
    return properties;
  }

  private static String status(KafkaStreams streams) {
    int tasks =
        streams.metadataForLocalThreads().stream()
            .mapToInt(thread -> thread.activeTasks().size())
            .sum();
    if (streams.state() != KafkaStreams.State.RUNNING || tasks == 0) {
      return "waits for partitions";
    }
    System.gc();
    Runtime runtime = Runtime.getRuntime();
    return "processes %d partitions, and uses %d MiB of its heap"
        .formatted(tasks, (runtime.totalMemory() - runtime.freeMemory()) >> 20);
  }
}
