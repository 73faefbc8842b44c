package io.ashlar.kafka.streams;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.test.InternalMockProcessorContext;

/** Creates the context in which Kafka Streams would open a store. */
final class Contexts {
  private Contexts() {}

  static InternalMockProcessorContext<?, ?> create(Path taskDirectory, Map<String, ?> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put(StreamsConfig.APPLICATION_ID_CONFIG, "test");
    all.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, "localhost:1");
    File directory = taskDirectory.toFile();
    assertThat(directory.isDirectory() || directory.mkdirs()).isTrue();
    return new InternalMockProcessorContext<>(directory, new StreamsConfig(all));
  }
}
