package io.ashlar.messaging.inbox;

import static io.ashlar.testkit.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ashlar.messaging.DeadLetter;
import io.ashlar.messaging.Delivery;
import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.Fixture;
import io.ashlar.messaging.Position;
import io.ashlar.messaging.engine.Sql;
import io.ashlar.messaging.outbox.Outbox;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.postgresql.ds.PGSimpleDataSource;

/** Which records are duplicates of each other, and which are not. */
@Tag("server")
class MessageIdentityTest {
  @RegisterExtension final Fixture test = new Fixture();

  private Inbox recording(String topic) {
    return test.own(
        Inbox.builder(test.database(), test.bus(), topic, "warehouse")
            .pollInterval(Duration.ofMillis(30))
            .build(String.class, Fixture::record));
  }

  /** Kafka Streams copies the headers of a record to all records that it derives from it. */
  @Test
  void recordsDerivedFromOneMessageAreAllHandled() {
    List<Envelope> sent = new CopyOnWriteArrayList<>();
    test.send(test.outbox((topic, envelopes) -> sent.addAll(envelopes)), "a cart");
    eventually(() -> assertThat(sent).isNotEmpty());
    Map<String, String> inherited = sent.get(0).headers();
    Map<String, String> withOwnId = new HashMap<>(inherited);
    withOwnId.put(Envelope.ID, "line-3");

    test.bus()
        .send(
            "lines",
            List.of(
                line(inherited, "book"),
                line(withOwnId, "lamp"),
                line(withOwnId, "lamp"),
                line(inherited, "pen")));
    recording("lines");

    eventually(() -> assertThat(test.effects()).containsExactly("book", "lamp", "pen"));
  }

  private static Envelope line(Map<String, String> headers, String item) {
    return new Envelope("a", headers, item.getBytes(UTF_8));
  }

  @Test
  void handlerThatRunsAgainAfterARestoreHasNoSecondEffectDownstream() {
    Outbox outbox = test.outbox(test.bus());
    Inbox downstream = recording("invoices");
    test.own(
        test.inbox()
            .build(
                String.class,
                (connection, message) -> {
                  if (test.effects().isEmpty()) {
                    outbox.send(connection, "invoices", "b", "only the first time");
                  }
                  for (String fact : List.of("invoice", "receipt")) {
                    String key = message.idempotencyKey() + "/" + fact;
                    outbox.send(
                        connection, "invoices", "a", fact, Map.of(Outbox.IDEMPOTENCY_KEY, key));
                  }
                }));
    test.send(outbox, "a1");
    eventually(() -> assertThat(test.effects()).hasSize(3));

    String ofBilling = " WHERE inbox = (SELECT inbox FROM ashlar_inbox WHERE topic = 'orders');";
    test.run(
        "DELETE FROM ashlar_inbox_position"
            + ofBilling
            + "DELETE FROM ashlar_inbox_seen"
            + ofBilling);

    eventually(() -> assertThat(downstream.stats().duplicates()).isEqualTo(2));
    assertThat(test.effects())
        .containsExactlyInAnyOrder("only the first time", "invoice", "receipt");
  }

  @Test
  void restoredOutboxRepeatsNoEffect() {
    Inbox inbox = recording("orders");
    Outbox writer =
        test.own(Outbox.builder(test.database(), test.bus(), "shop").withoutRelay().build());
    test.send(writer, "a1");
    Runnable restore = test.backUp("ashlar_outbox", "ashlar_outbox_sent", "ashlar_outbox_lease");
    try (Outbox relay = test.outbox(test.bus())) {
      test.send(relay, "a2");
      eventually(() -> assertThat(test.effects()).hasSize(2));
    }

    restore.run();
    test.send(test.outbox(test.bus()), "a3");

    eventually(() -> assertThat(test.effects()).containsExactly("a1", "a2", "a3"));
    eventually(() -> assertThat(inbox.stats().duplicates()).isEqualTo(1));
  }

  @Test
  void duplicateRestartsTheRetentionOfItsId() {
    Inbox inbox = recording("orders");
    Outbox outbox = test.outbox(test.bus());
    test.send(outbox, "a1");
    eventually(() -> assertThat(inbox.stats().handled() - outbox.backlog().messages()).isOne());
    test.run("UPDATE ashlar_inbox_seen SET received_at = now() - interval '6 days'");

    outbox.replay("orders", Instant.EPOCH);

    eventually(() ->
        assertThat(test.column("SELECT 1 FROM ashlar_inbox_seen WHERE received_at > 'yesterday'"))
            .hasSize(1));
  }

  @Test
  void deadLettersWithEqualIdsAreToldApartByTheirSource() {
    for (String source : List.of("/precious", "/junk")) {
      test.bus()
          .send(
              "orders",
              List.of(new Envelope(null, Map.of(Envelope.ID, "1", Envelope.SOURCE, source), null)));
    }
    Inbox inbox = recording("orders");
    eventually(() -> assertThat(inbox.listDeadLetters(9)).hasSize(2));

    inbox.discard("/junk#1");

    assertThat(inbox.listDeadLetters(9)).extracting(DeadLetter::id).containsExactly("/precious#1");
  }

  @Test
  void timestampInNanosecondsIsClampedSoThatTheMessageCanBeStored() {
    Delivery delivery =
        new Delivery(
            0, 0, Instant.ofEpochMilli(Long.MAX_VALUE), line(Map.of(), ""), Position.OLDEST);

    assertThat(ReceivedMessage.of(delivery, "orders", Envelope.ID).producedAt)
        .isBeforeOrEqualTo(Instant.now());
  }

  /** After a restore, partitions can interleave differently, so another order empties the stock. */
  @Test
  void sendWithAnIdempotencyKeyHasOneEffectWhicheverMessageCausesIt() {
    Outbox outbox = test.outbox(test.bus());
    Inbox supplier = recording("supplies");
    test.own(
        test.inbox()
            .build(
                String.class,
                (connection, order) -> {
                  String fact = "reorder-" + order.payload().substring(1);
                  outbox.send(
                      connection, "supplies", "pens", fact, Map.of(Outbox.IDEMPOTENCY_KEY, fact));
                }));

    test.send(outbox, "a1", "b1", "b2");

    eventually(() -> assertThat(supplier.stats().duplicates()).isOne());
    eventually(() -> assertThat(test.effects()).containsExactly("reorder-1", "reorder-2"));
  }

  /**
   * Such a database cannot store an id or an exception with a euro sign, which would then block its
   * partition.
   */
  @Test
  @Tag("long")
  void rejectsADatabaseThatCannotStoreUnicode() throws SQLException {
    String name = Fixture.unique("latin");
    try (Connection connection = test.database().getConnection()) {
      Sql.update(connection, "CREATE DATABASE " + name + " ENCODING 'LATIN1' TEMPLATE template0");
    }
    PGSimpleDataSource latin = new PGSimpleDataSource();
    latin.setUrl(test.database().getJdbcUrl());
    latin.setDatabaseName(name);
    InboxBuilder builder = Inbox.builder(latin, test.bus(), "orders", "billing");

    assertThatIllegalStateException()
        .isThrownBy(() -> builder.build(String.class, Fixture::record))
        .withMessageContaining("encoding LATIN1");
  }
}
