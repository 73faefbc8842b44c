package io.ashlar.benchmarks.suites.messaging;

import io.ashlar.messaging.Bus;
import io.ashlar.messaging.kafka.KafkaBus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Clients of the run's broker. */
final class KafkaClients {
  private static final int PARTITIONS = 4;

  private KafkaClients() {}

  static Map<String, Object> settings() {
    return Map.of("bootstrap.servers", Servers.kafka());
  }

  /** Returns Ashlar's bus, on which a topic has been created. */
  static Bus busWith(String topic) {
    Bus bus = KafkaBus.builder(Servers.kafka()).build();
    bus.createTopic(topic, PARTITIONS);
    return bus;
  }

  /** Returns Kafka's own consumer, which reads a topic from its beginning. */
  static KafkaConsumer<String, byte[]> subscribe(String topic, Map<String, Object> overrides) {
    Map<String, Object> settings = new HashMap<>(settings());
    settings.put("group.id", topic);
    settings.put("auto.offset.reset", "earliest");
    settings.putAll(overrides);
    var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new ByteArrayDeserializer());
    consumer.subscribe(List.of(topic));
    return consumer;
  }
}
