package io.ashlar.messaging.kafka;

import static io.ashlar.testkit.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.messaging.Bus;
import io.ashlar.messaging.BusContractTest;
import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.Fixture;
import io.ashlar.messaging.InvalidMessageException;
import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.Sender;
import io.ashlar.messaging.Subscription;
import io.ashlar.messaging.Tombstone;
import io.ashlar.messaging.engine.Sql;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.inbox.InboxBuilder;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.testkit.kafka.KafkaServer;
import io.cloudevents.CloudEvent;
import io.cloudevents.core.builder.CloudEventBuilder;
import io.cloudevents.kafka.CloudEventDeserializer;
import io.cloudevents.kafka.CloudEventSerializer;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeTopicsResult;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class KafkaBusTest extends BusContractTest {
  private final String servers = KafkaServer.shared().bootstrapServers();
  private final KafkaBus bus = test.own(builder().build());

  @Override
  protected Bus bus() {
    return bus;
  }

  private KafkaBusBuilder builder() {
    return KafkaBus.builder(servers)
        .property("max.block.ms", 60_000) // The first session waits for the transaction log.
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
        test.own(Outbox.builder(test.database(), bus, "shop").lease(Duration.ofHours(1)).build());
    try (Inbox before = inbox(bus).build(String.class, Fixture::record)) {
      send(outbox, "1");
      eventually(() -> assertThat(before.stats().handled() - before.lag()).isEqualTo(1));
    }
    // Deleting only handled records and their transaction marker is not a loss.
    deleteAllRecords();
    try (Inbox before = inbox(bus).build(String.class, Fixture::record)) {
      send(outbox, "2");
      eventually(() -> assertThat(before.stats().handled()).isEqualTo(1));
    }
    send(outbox, "3", "4");
    eventually(() -> assertThat(outbox.backlog().messages()).isZero());
    deleteAllRecords();

    Inbox inbox = test.own(inbox(bus).build(String.class, Fixture::record));
    awaitStop(inbox, "retention has deleted the unread offsets");
    assertThat(outbox.replay(topic, Instant.EPOCH)).isEqualTo(4);
    inbox.resume(0);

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

    test.own(
        inbox(bus)
            .on(
                Tombstone.class,
                (connection, message) ->
                    Sql.update(connection, "INSERT INTO effects (value) VALUES ('deleted')"))
            .idHeader("ce_id")
            .build(String.class, Fixture::record));

    eventually(() -> assertThat(test.effects()).containsExactly("once", "other", "deleted"));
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
    assertThatThrownBy(() -> down.openSession(topic, UUID.randomUUID()))
        .isInstanceOf(MessagingException.class);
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
        .isThrownBy(() -> builder().property("auto.offset.reset", "latest").build());
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder().property("linger.ms", "soon").build())
        .withMessageContaining("linger.ms");
  }

  private void deleteAllRecords() throws Exception {
    admin()
        .deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(-1)))
        .all()
        .get();
  }

  @Test
  void plainSubscriptionContinuesAfterDeletedRecords() throws Exception {
    bus.createTopic(topic, 1);
    bus.send(topic, numbered(0, 1));
    try (Subscription first = subscribe(group)) {
      receive(first, 1);
      first.commit();
    }
    bus.send(topic, numbered(1, 3));

    deleteAllRecords();
    bus.send(topic, numbered(3, 4));

    assertThat(numbers(receive(subscribe(group), 1))).containsExactly(3);
  }

  @Test
  void keyGoesToKafkasPartition() {
    bus.createTopic(topic, 6);

    bus.send(topic, numbered(0, 20));

    assertThat(receive(subscribe(group), 20))
        .allSatisfy(delivery ->
            assertThat(delivery.partition())
                .isEqualTo(
                    Utils.toPositive(Utils.murmur2(delivery.envelope().key().getBytes(UTF_8)))
                        % 6));
  }

  @Test
  void partlyFailedSendDeliversNothing() {
    bus.createTopic(topic, 1);
    UUID writer = UUID.randomUUID();
    Sender.Session failing = test.own(bus.openSession(topic, writer));
    List<Envelope> envelopes =
        List.of(envelope("key", 1), envelope("key", "2".repeat(2_000_000)), envelope("key", 3));

    assertThatThrownBy(() -> failing.send(envelopes)).isInstanceOf(InvalidMessageException.class);
    test.own(bus.openSession(topic, writer)).send(List.of(envelope("key", 4)));

    assertThat(numbers(receive(subscribe(group), 1))).containsExactly(4);
  }

  @Test
  void recreatedTopicStopsARunningInboxAndARestartedOne() throws Exception {
    bus.createTopic(topic, 1);
    Inbox running = test.own(inbox(bus).build(String.class, Fixture::record));
    InboxBuilder restarted = Inbox.builder(test.database(), bus, topic, group + "-restarted");
    try (Inbox before = restarted.build(String.class, Fixture::record)) {
      eventually(() ->
          assertThat(List.of(before.describe(), running.describe()))
              .allMatch(text -> text.contains("has the partitions")));
    }

    admin().deleteTopics(List.of(topic)).all().get();
    bus.createTopic(topic, 1);

    awaitStop(test.own(restarted.build(String.class, Fixture::record)), "created again");
    awaitStop(running, "created again");
  }

  @Test
  @Tag("soak")
  void compactedTopicDoesNotStopAnInbox() throws Exception {
    Map<String, String> compact =
        Map.of("cleanup.policy", "compact", "segment.ms", "100", "min.cleanable.dirty.ratio", "0");
    admin().createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(compact))).all().get();
    Outbox outbox = test.outbox(bus);
    try (Inbox before = inbox(bus).build(String.class, Fixture::record)) {
      send(outbox, "1");
      eventually(() -> assertThat(before.stats().handled()).isEqualTo(1));
    }
    send(outbox, "2", "3", "4");
    eventually(() -> assertThat(outbox.backlog().messages()).isZero());
    eventually(() -> {
      bus.send(topic, List.of(envelope("rolls the segment", 0)));
      try (Subscription reader = subscribe(Fixture.unique("reader"))) {
        assertThat(numbers(receive(reader, 1))).startsWith(4);
      }
    });

    Inbox inbox = test.own(inbox(bus).build(String.class, Fixture::record));

    eventually(() -> assertThat(test.effects()).startsWith("1", "4"));
    assertThat(inbox.stoppedPartitions()).isEmpty();
  }

  @Test
  @Tag("soak")
  void logThatWasTruncatedAndHasGrownAgainStopsTheInbox() throws IOException {
    Path directory = test.directory();
    KafkaServer broker = test.own(KafkaServer.startIn(directory));
    KafkaBus lossy = test.own(KafkaBus.builder(broker.bootstrapServers()).build());
    lossy.createTopic(topic, 1);
    lossy.send(topic, numbered(0, 2));
    Path segment = directory.resolve(topic + "-0/00000000000000000000.log");
    byte[] synced = Files.readAllBytes(segment);
    lossy.send(topic, numbered(2, 4));
    try (Inbox before = inbox(lossy).build(String.class, Fixture::record)) {
      eventually(() -> assertThat(before.stats().handled()).isEqualTo(4));
    }

    broker.kill();
    Files.write(segment, synced);
    broker.restart();
    lossy.send(topic, numbered(4, 10));

    awaitStop(test.own(inbox(lossy).build(String.class, Fixture::record)), "truncat");
    assertThat(test.effects()).hasSize(4);
  }

  @Test
  void exchangesRecordsWithTheCloudEventsSdk() {
    bus.createTopic(topic, 1);
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers", servers, "auto.offset.reset", "earliest", "fetch.max.wait.ms", 50);
    var consumer =
        test.own(
            new KafkaConsumer<>(settings, new StringDeserializer(), new CloudEventDeserializer()));
    var producer =
        test.own(new KafkaProducer<>(settings, new StringSerializer(), new CloudEventSerializer()));
    consumer.assign(List.of(new TopicPartition(topic, 0)));
    Outbox outbox = test.outbox(bus);

    UUID id = test.transaction(connection -> outbox.send(connection, topic, "key", "ours"));
    CloudEvent ours = consumer.poll(Duration.ofMinutes(2)).iterator().next().value();

    assertThat(ours.getId()).isEqualTo(id.toString());
    assertThat(ours.getType()).isEqualTo("String");
    assertThat(ours.getData().toBytes()).asString(UTF_8).isEqualTo("ours");

    eventually(() -> assertThat(outbox.backlog().messages()).isZero());
    Stream.of("/east", "/east", "/west")
        .map(source ->
            CloudEventBuilder.v1(ours)
                .withSource(URI.create(source))
                .withData(source.getBytes(UTF_8))
                .build())
        .map(event -> new ProducerRecord<>(topic, "key", event))
        .forEach(producer::send);
    test.own(inbox(bus).build(String.class, Fixture::record));

    eventually(() -> assertThat(test.effects()).containsExactly("ours", "/east", "/west"));
  }

  /** A real deletion usually causes a rebalance, so here only the reported topic id changes. */
  @Test
  void subscriptionNoticesANewTopicIdWithoutARebalance() {
    bus.createTopic(topic, 1);
    InvocationHandler describeWithNewId =
        (proxy, method, arguments) -> {
          var description =
              new TopicDescription(topic, false, List.of(), Set.of(), Uuid.randomUuid());
          return new DescribeTopicsResult(
              null, Map.of(topic, KafkaFuture.completedFuture(description))) {};
        };
    Admin admin =
        (Admin)
            Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Admin.class}, describeWithNewId);
    Topics topics = new Topics(new LazyClient<>(() -> admin, client -> {}), "test");
    Map<String, Object> settings = ClientSettings.of(servers, Map.of("group.id", group)).consumer();
    Subscription subscription =
        test.own(new KafkaSubscription(new KafkaConsumer<>(settings), topics, topic, group, null));
    subscription.reload(0); // Has no effect before the assignment.

    bus.send(topic, numbered(0, 1));

    assertThat(numbers(receive(subscription, 2))).as("begins again").containsExactly(0, 0);
  }

  @Test
  void recordThatTheBrokerRejectsIsInvalid() throws Exception {
    NewTopic compacted =
        new NewTopic(topic, 1, (short) 1).configs(Map.of("cleanup.policy", "compact"));
    admin().createTopics(List.of(compacted)).all().get();

    assertThatThrownBy(() -> bus.send(topic, List.of(envelope(null, "without a key"))))
        .isInstanceOf(InvalidMessageException.class);
  }

  @Test
  void interruptEndsASendThatWaitsForTheBroker() {
    KafkaBus down = test.own(KafkaBus.builder("127.0.0.1:1").build());

    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> down.send(topic, numbered(0, 1)))
        .isInstanceOf(CallAbandonedException.class);
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void messageThatKafkaRejectsHoldsUpOnlyItsKey() throws Exception {
    NewTopic small = new NewTopic(topic, 1, (short) 1).configs(Map.of("max.message.bytes", "1500"));
    admin().createTopics(List.of(small)).all().get();
    Outbox outbox = test.outbox(bus);
    test.own(inbox(bus).build(String.class, Fixture::record));

    test.transaction(connection ->
        Stream.of("a1", "a".repeat(1_500), "a3", "b1")
            .map(payload -> outbox.send(connection, topic, payload.substring(0, 1), payload))
            .toList());

    eventually(() -> assertThat(test.effects()).containsExactly("a1", "b1"));
    assertThat(outbox.discard(outbox.listDeadLetters(1).get(0).id())).isTrue();
    eventually(() -> assertThat(test.effects()).containsExactly("a1", "b1", "a3"));
  }

  @Test
  void inboxContinuesWhereThePlainConsumerOfItsGroupStopped() {
    bus.createTopic(topic, 1);
    bus.send(topic, numbered(0, 1));
    try (Subscription plain = subscribe(group)) {
      receive(plain, 1);
      plain.commit();
    }
    bus.send(topic, numbered(1, 2));

    test.own(inbox(bus).build(String.class, Fixture::record));

    eventually(() -> assertThat(test.effects()).containsExactly("1"));
  }

  /** Kafka moves keys to the new partitions, so their order is not promised. */
  @Test
  void addedPartitionsLoseAndRepeatNothing() throws Exception {
    KafkaBus refreshing = test.own(builder().property("metadata.max.age.ms", 200).build());
    bus.createTopic(topic, 1);
    bus.send(topic, numbered(0, 20));
    Inbox running = test.own(inbox(refreshing).build(String.class, Fixture::record));
    eventually(() -> assertThat(running.stats().handled()).isEqualTo(20));

    admin().createPartitions(Map.of(topic, NewPartitions.increaseTo(3))).all().get();
    eventually(() -> assertThat(test.column("TABLE ashlar_inbox_position")).hasSize(3));
    refreshing.send(topic, numbered(20, 40));
    Inbox newGroup =
        test.own(
            Inbox.builder(test.database(), bus, topic, group + "-new")
                .build(String.class, (connection, message) -> {}));

    eventually(() -> assertThat(test.effects()).hasSize(40).doesNotHaveDuplicates());
    eventually(() -> assertThat(newGroup.stats().handled()).isEqualTo(40));
  }
}
