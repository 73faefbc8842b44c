package io.ashlar.kafka.streams;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TestInputTopic;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.KeyValueStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Kafka Streams application keeps its state in Ashlar. The test driver needs no broker. */
class KafkaStreamsExampleTest {
  @TempDir Path stateDirectory;

  @Test
  void countsPageViewsInAStoreThatCanBeQueried() {
    StreamsBuilder builder = new StreamsBuilder();
    builder.stream("views", Consumed.with(Serdes.String(), Serdes.String()))
        .groupByKey()
        .count(Materialized.as("views-by-page"));

    Properties properties = new Properties();
    properties.put(StreamsConfig.STATE_DIR_CONFIG, stateDirectory.toString());
    // snippet: properties
    properties.put(StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG, LsmStoreSuppliers.class);
    properties.put(LsmStoreSuppliers.MEMORY_BYTES_CONFIG, 64 << 20); // optional, for all stores
    // end

    try (TopologyTestDriver driver = new TopologyTestDriver(builder.build(), properties)) {
      TestInputTopic<String, String> views =
          driver.createInputTopic("views", new StringSerializer(), new StringSerializer());
      views.pipeInput("/home", "ann");
      views.pipeInput("/shop", "ann");
      views.pipeInput("/home", "bob");

      KeyValueStore<String, Long> counts = driver.getKeyValueStore("views-by-page");
      assertThat(counts.get("/home")).isEqualTo(2);
      assertThat(counts.get("/shop")).isEqualTo(1);
      assertThat(stateDirectory).isDirectoryRecursivelyContaining("glob:**/ashlar/views-by-page");
    }
  }
}
