package io.ashlar.messaging.kafka;

import static io.ashlar.messaging.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.messaging.Bus;
import io.ashlar.messaging.BusContract;
import io.ashlar.messaging.Fixture;
import io.ashlar.messaging.InvalidMessageException;
import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.Subscription;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.inbox.InboxBuilder;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.testkit.kafka.KafkaServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class KafkaBusTest extends BusContract {
  private final String servers = KafkaServer.shared().bootstrapServers();
  private final KafkaBus bus = test.own(builder().build());

  @Override
  protected Bus bus() {
    return bus;
  }

  private KafkaBusBuilder builder() {
    return KafkaBus.builder(servers)
        .property("heartbeat.interval.ms", 100)
        .property("fetch.max.wait.ms", 50);
  }

  private Admin admin() {
    return test.own(Admin.create(Map.<String, Object>of("bootstrap.servers", servers)));
  }

  private void send(Outbox outbox, String... payloads) {
    test.transaction(connection ->
        Stream.of(payloads).map(p -> outbox.send(connection, topic, "key", p)).toList());
  }

  private InboxBuilder inbox(Bus source) {
    return Inbox.builder(test.database(), source, topic, group);
  }

  @Test
  void handlerSlowerThanThePollIntervalHandlesEachMessageOnce() {
    bus.createTopic(topic, 1);
    KafkaBus impatient = test.own(builder().property("max.poll.interval.ms", 1000).build());
    CountDownLatch started = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    Inbox slow =
        test.own(
            inbox(impatient)
                .build(
                    String.class,
                    (connection, message) -> {
                      started.countDown();
                      release.await();
                      Fixture.record(connection, message);
                    }));
    send(test.outbox(bus), "1", "2", "3");
    eventually(() -> assertThat(started.getCount()).isZero());

    // Kafka gives the partition to another member, which then waits for the first one's
    // transaction.
    Inbox other = test.own(inbox(bus).build(String.class, Fixture::record));
    eventually(() -> assertThat(other.stats().lag()).isPositive());
    release.countDown();

    eventually(() -> assertThat(other.lag()).isZero());
    eventually(() -> assertThat(slow.stats().handled() + other.stats().handled()).isEqualTo(3));
    eventually(() -> assertThat(other.stats().duplicates()).isPositive());
    assertThat(test.effects()).containsExactly("1", "2", "3");
  }

  @Test
  void outboxRejectsAMessageAboveTheLimitOfItsTopic() throws Exception {
    admin()
        .createTopics(
            List.of(
                new NewTopic(topic, 1, (short) 1).configs(Map.of("max.message.bytes", "10000"))))
        .all()
        .get();
    eventually(() -> assertThat(bus.maxMessageBytes(topic)).isLessThan(10_000));
    Outbox outbox = test.outbox(bus);

    assertThatThrownBy(() -> send(outbox, "x".repeat(10_000)))
        .isInstanceOf(InvalidMessageException.class)
        .hasMessageContaining("exceeds the maximum of 9488");
    send(outbox, "x".repeat(9_100));

    eventually(() -> assertThat(bus.lag(topic, group)).isPositive());
  }

  @Test
  void learnsALoweredLimitFromARejection() throws Exception {
    bus.createTopic(topic, 1);
    bus.maxMessageBytes(topic);
    AlterConfigOp lower =
        new AlterConfigOp(new ConfigEntry("max.message.bytes", "5000"), AlterConfigOp.OpType.SET);
    admin()
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(lower)))
        .all()
        .get();

    eventually(() ->
        assertThatThrownBy(() -> bus.send(topic, List.of(envelope("key", "x".repeat(6000)))))
            .isInstanceOf(InvalidMessageException.class));

    eventually(() -> assertThat(bus.maxMessageBytes(topic)).isLessThan(5000));
  }

  @Test
  void retentionThatDeletesUnreadMessagesIsReportedAndRepaired() throws Exception {
    bus.createTopic(topic, 1);
    Outbox outbox =
        test.own(Outbox.builder(test.database(), bus).lease(Duration.ofHours(1)).build());
    try (Inbox before = inbox(bus).build(String.class, Fixture::record)) {
      send(outbox, "1");
      eventually(() -> assertThat(before.stats().handled() - before.lag()).isEqualTo(1));
    }
    send(outbox, "2", "3", "4");
    eventually(() -> assertThat(bus.lag(topic, group)).isEqualTo(3));
    admin()
        .deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(3)))
        .all()
        .get();

    Inbox inbox = test.own(inbox(bus).build(String.class, Fixture::record));
    eventually(() -> assertThat(inbox.gaps()).hasSize(1));
    assertThat(test.effects()).containsExactly("1");
    assertThat(outbox.resend(inbox.gaps().get(0))).isEqualTo(2);

    eventually(() -> assertThat(test.effects()).containsExactly("1", "2", "3", "4"));
  }

  @Test
  void foreignRecordsAreDeduplicatedAndMayLackKeyAndValue() {
    bus.createTopic(topic, 1);
    try (var foreign =
        new KafkaProducer<>(
            Map.<String, Object>of("bootstrap.servers", servers),
            new StringSerializer(),
            new StringSerializer())) {
      ProducerRecord<String, String> record = new ProducerRecord<>(topic, "key", "once");
      record.headers().add("ce_id", new byte[] {0, -1}).add("empty", null);
      ProducerRecord<String, String> similar = new ProducerRecord<>(topic, "key", "other");
      similar.headers().add("ce_id", new byte[] {0, -2}).add("text", "\ufffd".getBytes(UTF_8));
      List.of(record, record, similar, new ProducerRecord<String, String>(topic, null))
          .forEach(foreign::send);
    }

    test.own(inbox(bus).idHeader("ce_id").build(String.class, Fixture::record));

    eventually(() -> assertThat(test.effects()).containsExactly("once", "other", ""));
  }

  @Test
  void unreachableBrokerIsNamed() {
    KafkaBus unresolved = test.own(KafkaBus.builder("kafka.invalid:9092").build());
    KafkaBus down =
        test.own(
            KafkaBus.builder("127.0.0.1:1")
                .property("max.block.ms", 10)
                .pluginProperty("my.key", 1)
                .build());
    Subscription subscription = test.own(down.subscribe(topic, group));

    assertThatThrownBy(() -> unresolved.send(topic, numbered(0, 1)))
        .isInstanceOf(MessagingException.class)
        .hasMessageContaining("bootstrap");
    assertThatThrownBy(() -> unresolved.subscribe(topic, group))
        .hasMessageContaining("kafka.invalid");
    assertThat(unresolved.maxMessageBytes(topic)).isGreaterThan(1_000_000);
    assertThatThrownBy(() -> down.send(topic, numbered(0, 1)))
        .isInstanceOf(MessagingException.class)
        .hasMessageContaining("127.0.0.1:1");
    assertThatThrownBy(
            () -> Deadline.after(Duration.ofMillis(10)).call(() -> down.lag(topic, group)))
        .isInstanceOf(CallAbandonedException.class);
    assertThat(subscription.toString()).contains("has no partitions");
  }

  @Test
  void rejectsMistakesInTheConfiguration() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> KafkaBus.builder("localhost"))
        .withMessageContaining("host:port");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder().property("sesion.timeout.ms", 1))
        .withMessageContaining("spelling");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder().property("acks", "1"))
        .withMessageContaining("set by the bus");
    assertThatIllegalArgumentException().isThrownBy(() -> builder().property("group.id", "a"));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder().property("linger.ms", "soon").build())
        .withMessageContaining("linger.ms");
  }
}
