package io.ashlar.messaging;

import static io.ashlar.testkit.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.conventions.FormatSample;
import io.ashlar.conventions.PostgresDump;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.inbox.InboxBacklog;
import io.ashlar.messaging.inbox.Message;
import io.ashlar.messaging.inbox.MessageHandler;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.messaging.outbox.OutboxBuilder;
import io.ashlar.messaging.schema.Schema;
import io.ashlar.testkit.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
@Tag("server")
class FormatSamplesTest {
  private static final String TABLES = "tables-cb6c7eed1.zip";
  private static final Instant WRITTEN = Instant.parse("2026-01-01T00:00:00.123Z");

  /** Keeps the rows of the sample from being purged, however old it becomes. */
  private static final Duration RETENTION = Duration.ofDays(36_500);

  @MessageType("order.placed")
  record Order(String name) {}

  @RegisterExtension final Fixture test = new Fixture();
  @TempDir Path directory;

  private final List<Message<Order>> handled = new CopyOnWriteArrayList<>();
  private final HikariDataSource database = test.own(new HikariDataSource());

  @BeforeEach
  void createDatabase() {
    database.setJdbcUrl(PostgresServer.shared().createDatabase());
    database.setMinimumIdle(0);
    test.bus().createTopic("orders", 1);
  }

  @Test
  void outboxSendsItsWaitingMessagesWithTheirHeaders() throws Exception {
    restore();
    List<Envelope> sent = new CopyOnWriteArrayList<>();

    test.own(outbox((topic, envelopes) -> sent.addAll(envelopes)).build());

    eventually(() -> assertThat(describe(sent)).isEqualTo(waitingInTheSample()));
  }

  /** Inboxes of an earlier build read these headers, and recognize a duplicate by its id. */
  @Test
  void newMessagesGetTheSameIdsAndHeaders() throws Exception {
    restore();
    new Database(database).update("empty the outbox", "DELETE FROM ashlar_outbox");
    List<Envelope> sent = new CopyOnWriteArrayList<>();

    sendWaitingMessages(test.own(outbox((topic, envelopes) -> sent.addAll(envelopes)).build()));

    eventually(() -> assertThat(describe(sent)).isEqualTo(waitingInTheSample()));
  }

  @Test
  void deadLetterOfTheOutboxStillHoldsUpItsKey() throws Exception {
    restore();
    List<Envelope> sent = new CopyOnWriteArrayList<>();
    Outbox outbox = test.own(outbox((topic, envelopes) -> sent.addAll(envelopes)).build());

    send(outbox, "rejected", "later");
    eventually(() ->
        assertThat(outbox.listDeadLetters(9)).extracting(DeadLetter::waiting).containsExactly(1L));
    outbox.retryAll();

    eventually(() ->
        assertThat(sent)
            .filteredOn(envelope -> envelope.key().equals("rejected"))
            .map(envelope -> Fixture.JSON.deserialize(envelope.payload(), Order.class).name())
            .containsExactly("too large", "later"));
  }

  @Test
  void inboxRemembersItsPositionItsMessagesAndItsParkedKey() throws Exception {
    restore();
    Inbox inbox = inbox((connection, message) -> handled.add(message));
    // The stored position belongs to the topic of the recording, and not to this new one.
    eventually(() -> assertThat(inbox.stoppedPartitions()).hasSize(1));
    inbox.resume(0);

    // A relay might send further messages first, which the replay would then include.
    try (Outbox outbox = outbox(test.bus()).withoutRelay().build()) {
      send(outbox, "parked", "third");
      assertThat(outbox.replay("orders", Instant.EPOCH)).isEqualTo(3);
    }
    test.own(outbox(test.bus()).build());

    eventually(() -> assertThat(inbox.stats().duplicates()).isEqualTo(3));
    eventually(() ->
        assertThat(inbox.listDeadLetters(9))
            .extracting(DeadLetter::attempts, DeadLetter::waiting)
            .containsExactly(tuple(1, 2L)));
    eventually(() ->
        assertThat(handled).extracting(Message::payload).containsExactly(new Order("waiting")));
    assertThat(inbox.retry(Files.readString(directory.resolve("dead-letter-id")))).isTrue();
    eventually(() ->
        assertThat(handled)
            .map(message -> message.payload().name())
            .containsExactly("waiting", "first", "second", "third"));
    assertThat(handled).extracting(Message::producedAt).containsOnly(WRITTEN);
    assertThat(handled.get(1).idempotencyKey())
        .isEqualTo(Files.readString(directory.resolve("idempotency-key")));
  }

  private void restore() throws Exception {
    FormatSample.extract(TABLES, directory, this::record);
    PostgresDump.restore(directory.resolve("dump.sql"), database.getJdbcUrl());
  }

  private List<String> waitingInTheSample() throws IOException {
    return Files.readAllLines(directory.resolve("waiting.txt"));
  }

  /** Returns what the records in Kafka would contain. */
  private static List<String> describe(List<Envelope> envelopes) {
    return envelopes.stream()
        .map(envelope ->
            String.join(
                " ",
                envelope.key(),
                new TreeMap<>(envelope.headers()).toString(),
                envelope.isTombstone() ? "null" : new String(envelope.payload(), UTF_8)))
        .sorted()
        .toList();
  }

  private void record() throws Exception {
    Schema.install(database);
    List<Envelope> waiting = new CopyOnWriteArrayList<>();
    try (Outbox outbox = outbox((topic, envelopes) -> waiting.addAll(envelopes)).build()) {
      sendWaitingMessages(outbox);
      assertThat(outbox.drain(Duration.ofMinutes(1))).isTrue();
    }
    Files.write(directory.resolve("waiting.txt"), describe(waiting));
    new Database(database).update("forget those messages", "DELETE FROM ashlar_outbox_sent");

    try (Outbox outbox = outbox(this::sendUnlessRejected).build();
        Inbox inbox = inbox(this::handleUnlessParked)) {
      send(outbox, "handled", "once");
      Files.writeString(
          directory.resolve("dead-letter-id"), send(outbox, "parked", "first").toString());
      send(outbox, "parked", "second");
      send(outbox, "rejected", "too large");
      eventually(() -> assertThat(inbox.backlog()).isEqualTo(new InboxBacklog(0, 1, 2, 0)));
      eventually(() -> assertThat(outbox.listDeadLetters(1)).hasSize(1));
    }
    try (Outbox outbox = outbox(test.bus()).withoutRelay().build()) {
      sendWaitingMessages(outbox);
    }
    PostgresDump.write(database.getJdbcUrl(), directory.resolve("dump.sql"));
  }

  private void sendUnlessRejected(String topic, List<Envelope> envelopes) {
    if (envelopes.stream().anyMatch(envelope -> envelope.key().equals("rejected"))) {
      throw new InvalidMessageException("the broker rejects it", null);
    }
    test.bus().send(topic, envelopes);
  }

  private void handleUnlessParked(Connection connection, Message<Order> message)
      throws IOException {
    if (message.key().equals("parked")) {
      Files.writeString(directory.resolve("idempotency-key"), message.idempotencyKey());
      throw new IOException("the handler fails");
    }
  }

  private void sendWaitingMessages(Outbox outbox) {
    send(outbox, "orders", "grüße", new Order("waiting"));
    send(outbox, "prices", "tea", Tombstone.INSTANCE);
    send(outbox, "prices", "jam", "450");
  }

  private UUID send(Outbox outbox, String key, String name) {
    return send(outbox, "orders", key, new Order(name));
  }

  private UUID send(Outbox outbox, String topic, String key, Object payload) {
    Map<String, String> headers =
        Map.of(Outbox.IDEMPOTENCY_KEY, payload.toString(), "tenant", "acme");
    return new Database(database)
        .transaction("send", connection -> outbox.send(connection, topic, key, payload, headers));
  }

  private OutboxBuilder outbox(Sender sender) {
    return Outbox.builder(database, sender, "shop")
        .serializer(Fixture.JSON)
        .clock(InstantSource.fixed(WRITTEN))
        .retention(RETENTION);
  }

  private Inbox inbox(MessageHandler<Order> handler) {
    return test.own(
        Inbox.builder(database, test.bus(), "orders", "billing")
            .serializer(Fixture.JSON)
            .maxAttempts(1)
            .retention(RETENTION)
            .build(Order.class, handler));
  }
}
