package io.ashlar.messaging.kafka;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** The properties of Kafka's three clients: defaults, the user's choices, and fixed ones. */
record ClientSettings(
    Map<String, Object> producer, Map<String, Object> consumer, Map<String, Object> admin) {

  private static final Pattern SERVERS =
      Pattern.compile("\\s*[^,\\s]+:\\d+\\s*(,\\s*[^,\\s]+:\\d+\\s*)*");

  private static final Map<String, Object> FIXED =
      Map.of(
          "acks",
          "all",
          "enable.idempotence",
          true,
          "enable.auto.commit",
          false,
          "isolation.level",
          "read_committed",
          "key.serializer",
          ByteArraySerializer.class,
          "value.serializer",
          ByteArraySerializer.class,
          "key.deserializer",
          ByteArrayDeserializer.class,
          "value.deserializer",
          ByteArrayDeserializer.class);

  /** Properties that the bus sets itself, or that would break its guarantees. */
  private static final Set<String> RESERVED =
      Set.of(
          "bootstrap.servers",
          "group.id",
          "transactional.id",
          "partitioner.ignore.keys",
          "partitioner.class",
          "auto.offset.reset");

  /** The outbox retries, so the producer should give up early and let it report the failure. */
  private static final Map<String, Object> PRODUCER_DEFAULTS =
      Map.of("linger.ms", 0, "batch.size", 64 << 10, "max.block.ms", 5_000);

  static ClientSettings of(String bootstrapServers, Map<String, Object> chosen) {
    Map<String, Object> all = new HashMap<>(chosen);
    all.putAll(FIXED);
    all.put("auto.offset.reset", "none"); // A lost position must never go unnoticed.
    all.put("bootstrap.servers", bootstrapServers);
    ClientSettings settings =
        new ClientSettings(
            select(all, ProducerConfig.configNames()),
            select(all, ConsumerConfig.configNames()),
            select(all, AdminClientConfig.configNames()));
    PRODUCER_DEFAULTS.forEach(settings.producer::putIfAbsent);
    try {
      new ProducerConfig(settings.producer);
      new ConsumerConfig(settings.consumer);
    } catch (KafkaException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
    return settings;
  }

  private static Map<String, Object> select(Map<String, Object> all, Set<String> names) {
    Map<String, Object> selected = new HashMap<>(all);
    selected.keySet().removeIf(name -> isKnown(name) && !names.contains(name));
    return selected;
  }

  static boolean isKnown(String name) {
    return Stream.of(
            ProducerConfig.configNames(),
            ConsumerConfig.configNames(),
            AdminClientConfig.configNames())
        .anyMatch(names -> names.contains(name));
  }

  static void checkChangeable(String name) {
    if (FIXED.containsKey(name) || RESERVED.contains(name)) {
      throw new IllegalArgumentException("the property " + name + " is set by the bus: remove it");
    }
  }

  static String checkServers(String servers) {
    if (!SERVERS.matcher(requireNonNull(servers, "bootstrapServers")).matches()) {
      throw new IllegalArgumentException(
          "bootstrapServers=\""
              + servers
              + "\", must be host:port, or several separated by commas");
    }
    return servers;
  }
}
