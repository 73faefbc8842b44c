package io.ashlar.messaging.inbox;

import static io.ashlar.testkit.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.Fixture;
import io.ashlar.messaging.MessageType;
import io.ashlar.messaging.Tombstone;
import io.ashlar.messaging.outbox.Outbox;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("server")
class MessageTypesTest {
  @RegisterExtension final Fixture test = new Fixture();
  private final Outbox outbox = test.outbox(test.bus());
  private final List<Object> handled = new CopyOnWriteArrayList<>();

  sealed interface Payment {}

  record Paid(long cents) implements Payment {}

  @MessageType("payment.refunded")
  record Refunded(long cents) implements Payment {}

  enum Signal implements Payment {
    CANCELLED {}
  }

  interface Supplier {
    record Paid(long cents) {}
  }

  private void send(Object... payloads) {
    test.transaction(connection ->
        Stream.of(payloads)
            .map(payload -> outbox.send(connection, "orders", "a", payload))
            .toList());
  }

  private void sendForeign(Map<String, String> headers) {
    test.bus()
        .send("orders", List.of(new Envelope("a", headers, "{\"cents\": 7}".getBytes(UTF_8))));
  }

  private <T> MessageHandler<T> collect() {
    return (connection, message) -> handled.add(message.payload());
  }

  private static void awaitDeadLetter(Inbox inbox, String failure) {
    eventually(() ->
        assertThat(inbox.listDeadLetters(9))
            .singleElement()
            .satisfies(letter -> assertThat(letter.failure()).contains(failure)));
  }

  /** A refund has the fields of a payment, but must not be handled as one. */
  @Test
  void messageOfAnotherTypeBecomesADeadLetter() {
    sendForeign(Map.of());
    send(new Paid(1), new Refunded(1));

    awaitDeadLetter(test.own(test.inbox().build(Paid.class, collect())), "payment.refunded");

    assertThat(handled).containsExactly(new Paid(7), new Paid(1));
  }

  /** The class has kept its name, although its messages have a new type. */
  @Test
  void declaredTypeIsNeverTakenForTheNameOfAClass() {
    sendForeign(Map.of("__TypeId__", Refunded.class.getName()));
    sendForeign(Map.of(Envelope.TYPE, "Refunded"));

    awaitDeadLetter(test.own(test.inbox().build(Refunded.class, collect())), "\"Refunded\"");

    assertThat(handled).containsExactly(new Refunded(7));
  }

  @Test
  void sealedVariantsTombstonesAndTheFallbackEachGetTheirMessages() {
    sendForeign(Map.of(Envelope.TYPE, "legacy"));
    sendForeign(Map.of("__TypeId__", "payment.refunded"));
    send(new Paid(1), new Refunded(1), Signal.CANCELLED, Tombstone.INSTANCE, "", 42);

    test.own(
        test.inbox()
            .on(Payment.class, collect())
            .on("legacy", Paid.class, collect())
            .on(Tombstone.class, collect())
            .on(String.class, collect())
            .build());

    eventually(() ->
        assertThat(handled)
            .containsExactly(
                new Paid(7),
                new Refunded(7),
                new Paid(1),
                new Refunded(1),
                Signal.CANCELLED,
                Tombstone.INSTANCE,
                "",
                "42"));
  }

  @Test
  void recordWithoutATypeIsNotGuessedAndATombstoneNeedsItsHandler() {
    sendForeign(Map.of());
    send(Tombstone.INSTANCE);
    Inbox inbox = test.own(test.inbox().build(Payment.class, collect()));

    awaitDeadLetter(inbox, "the message type \"\"");
    inbox.discard(inbox.listDeadLetters(1).get(0).id());
    awaitDeadLetter(inbox, "ashlar.tombstone");
  }

  @Test
  void neitherAnEqualSimpleNameNorForwardedHeadersChangeTheType() {
    Map<String, String> forwarded = Map.of(Envelope.TYPE, Paid.class.getName());
    test.transaction(c -> outbox.send(c, "orders", "a", new Supplier.Paid(1), forwarded));

    awaitDeadLetter(test.own(test.inbox().build(Paid.class, collect())), "Supplier$Paid");
  }

  @Test
  void inboxNeedsExactlyOneHandlerForAType() {
    assertThatThrownBy(() -> test.inbox().on(Payment.class, collect()).on(Paid.class, collect()))
        .hasMessageContaining("registered twice");
    assertThatThrownBy(() -> test.inbox().build()).hasMessageContaining("no handler");
  }

  @Test
  void mapDoesNotTakeTheTypeOfAnotherMessage() {
    Map<String, String> forwarded = Map.of(Envelope.ID, "1", Envelope.TYPE, Paid.class.getName());
    test.transaction(
        c -> outbox.send(c, "orders", "a", new TreeMap<>(Map.of("cents", 1)), forwarded));

    awaitDeadLetter(test.own(test.inbox().build(Paid.class, collect())), "TreeMap");
  }

  @Test
  void arrayIsNamedAfterTheFullNameOfItsElements() {
    test.transaction(c -> outbox.send(c, "orders", "a", new Supplier.Paid[0]));

    awaitDeadLetter(test.own(test.inbox().build(Paid[].class, collect())), "Supplier$Paid");
  }
}
