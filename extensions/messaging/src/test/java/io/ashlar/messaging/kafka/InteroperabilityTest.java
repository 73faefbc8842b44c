package io.ashlar.messaging.kafka;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.messaging.Fixture;
import io.ashlar.messaging.Tombstone;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.inbox.InboxBuilder;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.testkit.kafka.KafkaServer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.kafka.listener.MessageListener;
import org.springframework.kafka.support.serializer.JacksonJsonDeserializer;
import org.springframework.kafka.support.serializer.JacksonJsonSerializer;

/** Exchanges records with Spring Kafka and Kafka Streams, which know nothing about Ashlar. */
@Tag("long")
class InteroperabilityTest {
  @RegisterExtension final Fixture test = new Fixture();
  private final String topic = Fixture.unique("payments");
  private final String servers = KafkaServer.shared().bootstrapServers();
  private final Map<String, Object> settings =
      Map.of(
          "bootstrap.servers",
          servers,
          "auto.offset.reset",
          "earliest",
          "isolation.level",
          "read_committed",
          "fetch.max.wait.ms",
          50);
  private final KafkaBus bus =
      test.own(KafkaBus.builder(servers).property("fetch.max.wait.ms", 50).build());
  private final List<Object> received = new CopyOnWriteArrayList<>();

  record Paid(String order, long cents) {}

  record Refunded(String order, long cents) {}

  private void send(Object... payloads) {
    bus.createTopic(topic, 1);
    Outbox outbox = test.outbox(bus);
    test.transaction(connection ->
        Stream.of(payloads).map(payload -> outbox.send(connection, topic, "a", payload)).toList());
  }

  @Test
  void springKafkaListenerReadsMessagesAndTombstonesOfTheOutbox() {
    send(new Paid("a", 5), Tombstone.INSTANCE);
    ContainerProperties properties = new ContainerProperties(topic);
    properties.setGroupId(topic);
    properties.setMessageListener(
        (MessageListener<String, Paid>) record -> received.add(record.value()));
    var consumers =
        new DefaultKafkaConsumerFactory<>(
            settings, new StringDeserializer(), new JacksonJsonDeserializer<Paid>(Paid.class));
    var container = new KafkaMessageListenerContainer<>(consumers, properties);
    test.<AutoCloseable>own(container::stop);

    container.start();

    eventually(() -> assertThat(received).containsExactly(new Paid("a", 5), null));
  }

  @Test
  void inboxDispatchesTheRecordsOfAKafkaTemplateByType() {
    bus.createTopic(topic, 1);
    var producers =
        new DefaultKafkaProducerFactory<>(
            settings, new StringSerializer(), new JacksonJsonSerializer<>());
    test.own(producers::destroy);
    List<Object> payloads = Arrays.asList(new Paid("a", 5), new Refunded("a", 5), null);
    payloads.forEach(payload -> new KafkaTemplate<>(producers).send(topic, "a", payload).join());

    InboxBuilder inbox = Inbox.builder(test.database(), bus, topic, topic).serializer(Fixture.JSON);
    for (Class<?> type : List.of(Paid.class, Refunded.class, Tombstone.class)) {
      inbox.on(type, (connection, message) -> received.add(message.payload()));
    }
    test.own(inbox.build());

    eventually(() ->
        assertThat(received)
            .containsExactly(new Paid("a", 5), new Refunded("a", 5), Tombstone.INSTANCE));
  }

  @Test
  void inboxHandlesAllRecordsThatKafkaStreamsDerivesFromOneMessage() {
    String lines = topic + "-lines";
    bus.createTopic(lines, 1);
    send("book,pen,pen", "lamp");
    StreamsBuilder topology = new StreamsBuilder();
    topology.stream(topic, Consumed.with(Serdes.String(), Serdes.String()))
        .flatMapValues(cart -> List.of(cart.split(",")))
        .to(lines, Produced.with(Serdes.String(), Serdes.String()));
    Map<String, Object> properties = new HashMap<>(settings);
    properties.putAll(Map.of("application.id", topic, "state.dir", test.directory().toString()));

    test.own(new KafkaStreams(topology.build(), new StreamsConfig(properties))).start();
    test.own(
        Inbox.builder(test.database(), bus, lines, lines).build(String.class, Fixture::record));

    eventually(() -> assertThat(test.effects()).containsExactly("book", "pen", "pen", "lamp"));
  }
}
