package io.ashlar.messaging;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.memory.MemoryBus;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.messaging.outbox.OutboxBuilder;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Instances of one service share their tables, and nothing else does so unnoticed. */
@Tag("server")
class SharedTablesTest {
  @RegisterExtension final Fixture test = new Fixture();

  private OutboxBuilder outbox(String name) {
    return Outbox.builder(test.database(), test.bus(), name);
  }

  @Test
  void schemaRejectsAnOutboxWithAnotherNameEvenAfterTheFirstIsClosed() {
    outbox("internal").build().close();

    for (OutboxBuilder other : List.of(outbox("partner"), outbox("partner").withoutRelay())) {
      assertThatIllegalStateException()
          .isThrownBy(other::build)
          .withMessageContainingAll("name=partner", "the outbox internal", "a schema of its own");
    }
  }

  @Test
  void instancesOfOneOutboxShareItsMessagesAndItCanBeRenamed() {
    try (Outbox writer = outbox("shop").withoutRelay().build();
        Outbox relay = outbox("shop").build()) {
      test.send(writer, "a1");
      eventually(() -> assertThat(relay.stats().sent()).isEqualTo(1));
    }

    test.run("UPDATE ashlar_outbox_owner SET name = 'store'");

    outbox("store").build().close();
  }

  @Test
  void inboxStopsAPartitionThatItsGroupHasReadFromAnotherBus() {
    test.send(test.outbox(test.bus()), "a1");
    Inbox first = test.own(test.inbox().build(String.class, Fixture::record));
    eventually(() -> assertThat(test.effects()).containsExactly("a1"));
    first.close();
    Bus other = new MemoryBus();
    other.send("orders", List.of(new Envelope("a", Map.of(), new byte[1])));

    Inbox second =
        test.own(
            Inbox.builder(test.database(), other, "orders", "billing")
                .build(String.class, Fixture::record));

    eventually(() -> assertThat(second.stoppedPartitions()).isNotEmpty());
    assertThat(test.effects()).containsExactly("a1");
  }
}
