package io.ashlar.messaging.outbox;

import static io.ashlar.testkit.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.messaging.DeadLetter;
import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.Fixture;
import io.ashlar.messaging.InvalidMessageException;
import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.Sender;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.Sql;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.schema.Schema;
import io.ashlar.testkit.Tier;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.MDC;

@Tag("server")
class OutboxTest {
  @RegisterExtension final Fixture test = new Fixture();

  private final List<Envelope> sent = new CopyOnWriteArrayList<>();
  private final Sender collector = (topic, envelopes) -> sent.addAll(envelopes);

  private List<String> payloads() {
    return sent.stream().map(envelope -> new String(envelope.payload(), UTF_8)).distinct().toList();
  }

  private OutboxBuilder builder(Sender sender) {
    return Outbox.builder(test.database(), sender, "shop");
  }

  private Connection begin() throws SQLException {
    Connection connection = test.own(test.database().getConnection());
    connection.setAutoCommit(false);
    return connection;
  }

  @Test
  void sendsInCommitOrderAndOmitsRollbacks() throws SQLException {
    Outbox outbox = test.own(builder(collector).lease(Duration.ofHours(1)).build());
    Connection slow = begin();
    outbox.send(slow, "orders", "a", "written first");
    Connection failing = begin();
    outbox.send(failing, "orders", "a", "rolled back");
    failing.rollback();

    test.send(outbox, "a committed first");
    eventually(() -> assertThat(sent).hasSize(1));
    slow.commit();

    eventually(() -> assertThat(payloads()).containsExactly("a committed first", "written first"));
    assertThat(sent).hasSize(2);
  }

  @Test
  void headersCarryIdTimeAndTraceContext() {
    Instant now = Instant.parse("2026-03-01T10:00:00Z");
    Outbox outbox = test.own(builder(collector).clock(() -> now).serializer(Fixture.JSON).build());
    String trace = "4bf92f3577b34da6a3ce929d0e0e4736";

    UUID id = test.send(outbox, "a1").get(0);
    MDC.put("traceId", trace);
    MDC.put("spanId", "00f067aa0ba902b7");
    test.transaction(
        c -> outbox.send(c, "orders", "a", "a2", Map.of("tenant", "x", Envelope.ID, "forged")));
    MDC.clear();

    eventually(() -> assertThat(payloads()).hasSize(2));
    assertThat(sent.get(0).headers())
        .containsEntry("ce_id", id.toString())
        .containsEntry("ce_specversion", "1.0")
        .containsEntry("ce_source", "/ashlar/shop")
        .containsEntry("ce_type", "String")
        .containsEntry("ce_time", now.toString());
    assertThat(sent.get(0).headers().get("traceparent"))
        .startsWith("00-" + id.toString().replace("-", ""));
    assertThat(sent.get(1).headers())
        .containsEntry("tenant", "x")
        .doesNotContainValue("forged")
        .containsEntry("traceparent", "00-" + trace + "-00f067aa0ba902b7-01");
  }

  @Test
  void competingRelaysSendEachMessageOnceAndInOrder() {
    Outbox writer = test.own(builder(collector).withoutRelay().build());
    test.transaction(c ->
        IntStream.range(0, 1000)
            .mapToObj(i -> writer.send(c, "orders", "key" + i % 100, "" + i))
            .toList());
    assertThat(writer.describe()).contains("messages=1000", "no relay");

    Outbox first = test.own(builder(collector).lease(Duration.ofHours(1)).build());
    Outbox second = test.own(builder(collector).lease(Duration.ofHours(1)).build());

    eventually(
        () -> assertThat(writer.backlog()).isEqualTo(new OutboxBacklog(0, Duration.ZERO, 0)));
    assertThat(first.stats().sent() + second.stats().sent()).isEqualTo(1000);
    assertThat(sent).hasSize(1000);
    sent.stream()
        .collect(Collectors.groupingBy(Envelope::key))
        .values()
        .forEach(ofKey ->
            assertThat(ofKey.stream().map(e -> Integer.valueOf(new String(e.payload(), UTF_8))))
                .isSorted());
  }

  @Test
  void inboxDropsTheDuplicatesOfASenderThatCannotFence() {
    Inbox inbox = test.own(test.inbox().build(String.class, Fixture::record));
    CountDownLatch suspended = new CountDownLatch(1);
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    Outbox zombie =
        test.own(
            builder(
                    (topic, envelopes) -> {
                      suspended.countDown();
                      resumed.join();
                      test.bus().send(topic, envelopes);
                    })
                .lease(Duration.ofMillis(1))
                .build());
    test.send(zombie, "a1", "a2");
    eventually(() -> assertThat(suspended.getCount()).isZero());
    assertThat(zombie.describe()).contains("topic orders is being sent");

    Outbox successor = test.outbox(test.bus());
    test.send(successor, "a3");
    eventually(() -> assertThat(test.effects()).hasSize(3));
    resumed.complete(null);
    eventually(() -> assertThat(inbox.stats().duplicates()).isGreaterThanOrEqualTo(2));
    test.send(zombie, "a4");

    eventually(() -> assertThat(test.effects()).containsExactly("a1", "a2", "a3", "a4"));
  }

  @Test
  void brokerDownForADayLosesNothing() {
    AtomicBoolean isDown = new AtomicBoolean(true);
    AtomicReference<Instant> now = new AtomicReference<>(Instant.parse("2026-03-01T10:00:00Z"));
    Outbox outbox =
        test.own(
            builder(
                    (topic, envelopes) -> {
                      if (isDown.get()) {
                        Fixture.sneak(new IOException("connection refused"));
                      }
                      sent.addAll(envelopes);
                    })
                .clock(now::get)
                .lease(Duration.ofMillis(10))
                .retention(Duration.ofMillis(1))
                .pollInterval(Duration.ofMillis(5))
                .build());
    List<String> written = IntStream.range(0, 24).mapToObj(hour -> "a" + hour).toList();

    for (String payload : written) {
      test.send(outbox, payload);
      now.updateAndGet(time -> time.plus(Duration.ofHours(1)));
    }
    eventually(() -> assertThat(outbox.stats().failures()).isGreaterThan(2));
    assertThat(outbox.backlog()).isEqualTo(new OutboxBacklog(24, Duration.ofDays(1), 0));
    assertThat(outbox.describe()).contains("for topic orders has failed", "connection refused");
    isDown.set(false);

    eventually(() -> assertThat(payloads()).isEqualTo(written));
    eventually(() -> assertThat(test.number("SELECT count(*) FROM ashlar_outbox_sent")).isZero());
    eventually(() -> assertThat(outbox.describe()).doesNotContain("has failed"));
  }

  @Test
  void topicThatHangsDoesNotStopOthers() {
    CompletableFuture<Void> never = new CompletableFuture<>();
    Outbox outbox =
        test.outbox((topic, envelopes) -> {
          if (topic.equals("audit")) {
            never.join();
          }
          sent.addAll(envelopes);
        });
    test.own(() -> never.complete(null));

    test.transaction(connection -> outbox.send(connection, "audit", "a", "stuck"));
    eventually(() -> assertThat(outbox.describe()).contains("topic audit is being sent"));
    test.send(outbox, "a1");

    eventually(() -> assertThat(payloads()).containsExactly("a1"));
  }

  @Test
  void messageAboveALoweredLimitBlocksOnlyItsKey() {
    AtomicInteger limit = new AtomicInteger(3_000);
    Outbox writer = test.own(builder(collector).withoutRelay().build());
    String large = "a".repeat(5_000);
    test.send(writer, large, "a2", "b1");

    Outbox outbox =
        test.outbox(
            new Sender() {
              @Override
              public void send(String topic, List<Envelope> envelopes) {
                sent.addAll(envelopes);
              }

              @Override
              public int maxMessageBytes(String topic) {
                return limit.get();
              }
            });

    eventually(() -> assertThat(payloads()).containsExactly("b1"));
    assertThat(outbox.listDeadLetters(1).get(0).failure()).contains("exceeds the maximum of 3000");
    assertThatThrownBy(() -> test.send(outbox, large)).isInstanceOf(InvalidMessageException.class);
    limit.set(10_000);
    assertThat(outbox.retryAll()).isEqualTo(1);
    eventually(() -> assertThat(payloads()).containsExactly("b1", large, "a2"));
  }

  @Test
  void batchOfLargeMessagesIsBoundedInBytes() {
    Outbox writer = test.own(builder(collector).withoutRelay().build());
    test.send(writer, Stream.generate(() -> "a".repeat(900_000)).limit(7).toArray(String[]::new));

    OutboxTables tables = new OutboxTables(new Database(test.database()));
    OutboxTables.Lease lease = tables.acquire("orders", Duration.ofHours(1)).orElseThrow();
    assertThat(tables.claim(lease, lease, 100)).hasSize(5);
  }

  @Test
  void pollDoesNotScanTheBacklog() throws SQLException {
    String poll =
        "SELECT count(*) FROM ashlar_outbox_topics(), ashlar_outbox_claim('orders',"
            + " (SELECT token FROM ashlar_outbox_lease), 1, 200, 100000)";
    String rowsRead =
        "SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_xact_user_tables WHERE relid = 'ashlar_outbox'::regclass";
    String fill =
        "INSERT INTO ashlar_outbox (id, key_hash, topic, envelope)"
            + " SELECT '01900000-0000-7000-8000-000000000000', md5('')::uuid, 'orders', 'x' FROM generate_series(1, ?) i";
    test.run("ALTER TABLE ashlar_outbox SET UNLOGGED"); // Only speeds up the filling.
    // The worst case: statistics and cached plans are those of an almost empty table.
    Connection connection = begin();
    Sql.update(
        connection,
        "INSERT INTO ashlar_outbox_lease (topic, token) VALUES ('orders', gen_random_uuid())");
    Sql.update(connection, fill, 3);
    Sql.update(connection, "ANALYZE ashlar_outbox");
    for (int i = 0; i < 10; i++) {
      Sql.update(connection, poll);
    }
    Sql.update(connection, fill, Tier.select(10_000, 100_000, 1_000_000));

    long before = Sql.query(connection, rowsRead, row -> row.getLong(1)).get(0);
    Sql.update(connection, poll);
    Sql.update(
        connection,
        "SELECT ashlar_outbox_acknowledge('orders', token, '{1, 2}') FROM ashlar_outbox_lease");
    long read = Sql.query(connection, rowsRead, row -> row.getLong(1)).get(0) - before;

    assertThat(read).isBetween(200L, 1_000L);
  }

  @Test
  void routedTopicWaitsForAnInstanceWithItsRoute() {
    Outbox writer = test.own(builder(collector).withoutRelay().build());
    Outbox relay = test.outbox((topic, envelopes) -> {});
    assertThatIllegalArgumentException().isThrownBy(() -> writer.route("orders", collector));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> test.transaction(c -> writer.send(c, "ashlar.x", "a", "1")));
    writer.route("ashlar.x", collector);

    test.transaction(connection -> writer.send(connection, "ashlar.x", "a", "1"));
    eventually(() -> assertThat(relay.describe()).contains("ashlar.x has no route"));
    relay.route("ashlar.x", collector);

    eventually(() -> assertThat(payloads()).containsExactly("1"));
  }

  @Test
  void lingeringRelayLeavesMessagesInTheOutbox() {
    Outbox outbox = test.own(builder(collector).linger(Duration.ofHours(1)).build());

    test.send(outbox, "a1");

    assertThat(outbox.drain(Duration.ofMillis(200))).isFalse();
    assertThat(sent).isEmpty();
  }

  @Test
  void rejectsMisuse() throws SQLException {
    Outbox outbox = test.own(builder(collector).build());
    Connection autoCommitting = test.own(test.database().getConnection());

    assertThatIllegalStateException()
        .isThrownBy(() -> outbox.send(autoCommitting, "orders", "a", "1"))
        .withMessageContaining("auto-commit");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> outbox.send(autoCommitting, "my orders", "a", "1"));
    autoCommitting.close();
    assertThatThrownBy(() -> outbox.send(autoCommitting, "orders", "a", "1"))
        .isInstanceOf(MessagingException.class)
        .hasCauseInstanceOf(SQLException.class);
    outbox.close();
    assertThat(outbox.isClosed()).isTrue();
    assertThatIllegalStateException()
        .isThrownBy(() -> test.send(outbox, "a1"))
        .withMessage("Outbox[shop] is closed");
    test.database().close();
    assertThat(outbox.describe()).contains("is closed", "unsent: unknown");
  }

  @Test
  void messageThatTheBrokerRejectsBlocksOnlyItsKey() {
    AtomicBoolean rejects = new AtomicBoolean(true);
    Outbox outbox =
        test.outbox((topic, envelopes) -> {
          if (rejects.get()
              && envelopes.stream().anyMatch(envelope -> envelope.key().equals("a"))) {
            throw new InvalidMessageException("the schema does not match", null);
          }
          sent.addAll(envelopes);
        });

    test.send(outbox, "a1", "b1", "a2", "c1");

    eventually(() -> assertThat(payloads()).containsExactlyInAnyOrder("b1", "c1"));
    DeadLetter letter = outbox.listDeadLetters(9).get(0);
    assertThat(letter.waiting()).isEqualTo(1);
    assertThat(outbox.backlog().dead()).isEqualTo(1);
    assertThat(outbox.discard("unknown")).isFalse();
    assertThat(outbox.drain(Duration.ofMillis(20))).isFalse();

    rejects.set(false);
    assertThat(outbox.retry(letter.id())).isTrue();

    assertThat(outbox.drain(Duration.ofMinutes(2))).isTrue();
    assertThat(payloads()).containsExactly("b1", "c1", "a1", "a2");
    assertThat(sent).hasSize(4);
    assertThat(outbox.retry(letter.id())).isFalse();
  }

  @Test
  void replayDuringASendEndsWithTheNewestMessage() {
    CompletableFuture<Void> replayed = new CompletableFuture<>();
    Outbox outbox =
        test.outbox((topic, envelopes) -> {
          sent.addAll(envelopes);
          if (sent.size() == 3) {
            replayed.join();
          }
        });
    test.own(() -> replayed.complete(null));
    test.send(outbox, "a1");
    eventually(() -> assertThat(sent).hasSize(1));
    UUID second = test.send(outbox, "a2").get(0);
    eventually(() -> assertThat(sent).hasSize(2));
    test.send(outbox, "a3");
    eventually(() -> assertThat(sent).hasSize(3));

    assertThat(outbox.replay("orders", sentAt(second))).isEqualTo(1);
    replayed.complete(null);

    eventually(() ->
        assertThat(sent)
            .extracting(envelope -> new String(envelope.payload(), UTF_8))
            .containsExactly("a1", "a2", "a3", "a2", "a3"));
  }

  private Instant sentAt(UUID id) {
    String sql = "SELECT sent_at FROM ashlar_outbox_sent WHERE id = ?";
    return test.transaction(c -> Sql.query(c, sql, row -> Sql.instant(row, "sent_at"), id).get(0));
  }

  @Test
  void sendRejectsAConnectionToAnotherTenantsOutbox() {
    Outbox outbox = test.outbox(collector);
    Database tenant = new Database(test.emptyDatabase());
    Schema.install(tenant.source());

    assertThatIllegalStateException()
        .isThrownBy(() -> tenant.transaction(c -> outbox.send(c, "orders", "a", "lost")))
        .withMessageContaining("another database or schema");
  }

  @Test
  void sendFollowsADatabaseThatWasRestoredFromADump() {
    Outbox outbox = test.outbox(collector);
    test.run("UPDATE ashlar_schema SET installation = gen_random_uuid()");

    test.send(outbox, "a1");

    eventually(() -> assertThat(payloads()).containsExactly("a1"));
  }

  /** The application sends a corrected message before the operator discards the rejected one. */
  @Test
  void discardKeepsAWaitingMessageWithTheSameIdempotencyKey() {
    Outbox outbox =
        test.outbox((topic, envelopes) -> {
          if (envelopes.stream().anyMatch(envelope -> envelope.payload().length == 0)) {
            throw new InvalidMessageException("the payload is empty", null);
          }
          sent.addAll(envelopes);
        });
    Map<String, String> fact = Map.of(Outbox.IDEMPOTENCY_KEY, "invoice-17");
    UUID id =
        test.transaction(connection -> {
          outbox.send(connection, "orders", "a", "", fact);
          return outbox.send(connection, "orders", "a", "corrected", fact);
        });
    eventually(() ->
        assertThat(outbox.listDeadLetters(9)).extracting(DeadLetter::waiting).containsExactly(1L));

    assertThat(outbox.discard(id.toString())).isTrue();

    assertThat(outbox.drain(Duration.ofMinutes(2))).isTrue();
    assertThat(payloads()).containsExactly("corrected");
  }

  /**
   * The database fails over while a batch is in flight, and reuses that batch's sequence number.
   */
  @Test
  void acknowledgementFromBeforeAFailoverDoesNotRemoveANewMessage() {
    CompletableFuture<Boolean> inFlight = new CompletableFuture<>();
    CompletableFuture<Boolean> failedOver = new CompletableFuture<>();
    Sender slow =
        (topic, envelopes) -> {
          sent.addAll(envelopes);
          if (payloads().contains("b lost")) {
            inFlight.complete(true);
            failedOver.join();
          }
        };
    Outbox outbox = test.own(builder(slow).lease(Duration.ofMillis(50)).build());
    test.send(outbox, "a replicated");
    assertThat(outbox.drain(Duration.ofMinutes(2))).isTrue();
    Runnable failOver = test.backUp("ashlar_outbox", "ashlar_outbox_lease");
    test.send(outbox, "b lost");
    eventually(() -> assertThat(inFlight).isDone());

    failOver.run();
    test.run("ALTER TABLE ashlar_outbox ALTER seq RESTART WITH 2");
    test.send(outbox, "c new");
    failedOver.complete(true);

    assertThat(outbox.drain(Duration.ofMinutes(2))).isTrue();
    assertThat(payloads()).containsExactly("a replicated", "b lost", "c new");
  }
}
