package io.ashlar.messaging.inbox;

import static io.ashlar.messaging.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.Fixture;
import io.ashlar.messaging.Gap;
import io.ashlar.messaging.format.Buckets;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.testkit.postgres.PostgresServer;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Messages that are lost, overtaken, or numbered by a restored database. */
class GapTest {
  private static final List<String> OUTBOX_TABLES =
      List.of("ashlar_outbox", "ashlar_outbox_bucket", "ashlar_outbox_batch");

  @RegisterExtension final Fixture test = new Fixture();

  /** What the relay has sent, by payload. A test decides what reaches the bus. */
  private final Map<String, Envelope> sent = new ConcurrentHashMap<>();

  private final Outbox outbox =
      test.outbox((topic, envelopes) ->
          envelopes.forEach(e -> sent.put(new String(e.payload(), UTF_8), e)));

  private Inbox start() {
    return test.own(test.inbox().build(String.class, Fixture::record));
  }

  private void write(String... payloads) {
    test.send(outbox, payloads);
    eventually(() -> assertThat(outbox.backlog().messages()).isZero());
  }

  private void deliver(String... payloads) {
    test.bus().send("orders", Stream.of(payloads).map(sent::get).toList());
  }

  @Test
  void gapStopsOnlyItsBucketUntilItIsSkipped() {
    Inbox inbox = start();
    write("a1", "a2", "a3", "a4", "a5", "b1");

    deliver("a1", "a4", "a5", "b1");

    eventually(() -> assertThat(inbox.backlog()).isEqualTo(new InboxBacklog(0, 0, 2, 1)));
    eventually(() -> assertThat(test.effects()).containsExactlyInAnyOrder("a1", "b1"));
    Gap gap = inbox.gaps().get(0);
    assertThat(gap).isEqualTo(new Gap("orders", Buckets.of("a"), gap.epoch(), 2, 3));
    assertThat(inbox.describe()).contains("the numbers 2 to 3", "Outbox.resend");
    assertThat(outbox.resend(gap)).isEqualTo(2);
    assertThat(outbox.resend(new Gap("orders", 0, UUID.randomUUID(), 1, 2))).isZero();

    assertThat(inbox.skip(gap)).isTrue();

    eventually(() -> assertThat(inbox.backlog().stored()).isZero());
    assertThat(test.effects()).hasSize(4).endsWith("a4", "a5");
    assertThat(inbox.skip(gap)).isFalse();
  }

  @Test
  void overtakenMessagesAreHandledInOrder() {
    Inbox inbox = start();
    write("a1", "a2", "a3", "a4");

    deliver("a4", "a2", "a4", "a1", "a3", "a2");

    eventually(() -> assertThat(test.effects()).containsExactly("a1", "a2", "a3", "a4"));
    eventually(() -> assertThat(inbox.backlog()).isEqualTo(new InboxBacklog(0, 0, 0, 0)));
  }

  @Test
  void newGroupBeginsWithWhatTheTopicRetains() {
    write("a1", "a2", "a3", "a4");
    deliver("a3", "a4");

    Inbox inbox = start();
    eventually(() -> assertThat(test.effects()).containsExactly("a3", "a4"));
    deliver("a2", "a2");
    eventually(() -> assertThat(inbox.stats().duplicates()).isEqualTo(1));
    deliver("a2");

    eventually(() -> assertThat(inbox.stats().duplicates()).isEqualTo(2));
    assertThat(test.effects()).containsExactly("a3", "a4", "a2");
  }

  @Test
  void lossAtTheEndOfAnEpochIsFoundInTheNext() {
    Inbox inbox = start();
    write("a1", "a2", "a3", "a4");
    test.run("UPDATE ashlar_outbox_bucket SET origin = NULL");
    write("a5");

    deliver("a1", "a3", "a5");

    eventually(() -> assertThat(inbox.backlog().stored()).isEqualTo(2));
    assertThat(inbox.gaps()).extracting(Gap::first).containsExactly(2L);
    deliver("a2");
    eventually(() -> assertThat(inbox.gaps()).extracting(Gap::first).containsExactly(4L));
    deliver("a4");
    eventually(() -> assertThat(test.effects()).containsExactly("a1", "a2", "a3", "a4", "a5"));
  }

  @Test
  void copyInAnotherTopicIsAForeignMessage() {
    test.own(
        Inbox.builder(test.database(), test.bus(), "large-orders", "billing")
            .build(String.class, Fixture::record));
    write("a1", "a2");

    test.bus().send("large-orders", List.of(sent.get("a2")));

    eventually(() -> assertThat(test.effects()).containsExactly("a2"));
  }

  @Test
  void databaseRestoredFromADumpBeginsANewEpoch() {
    restoreAndContinue("TRUNCATE ", () -> {});
  }

  /** A restored volume differs in nothing but the start time of the server. */
  @Test
  @Tag("ci")
  void databaseRestoredFromASnapshotBeginsANewEpoch() {
    restoreAndContinue(
        "DELETE FROM ",
        () -> {
          PostgresServer.shared().kill();
          PostgresServer.shared().restart();
          test.database().getHikariPoolMXBean().softEvictConnections();
        });
  }

  private void restoreAndContinue(String clear, Runnable afterRestore) {
    outbox.close();
    Inbox inbox = start();
    Outbox writer = test.own(Outbox.builder(test.database(), test.bus()).withoutRelay().build());
    test.send(writer, "a1");
    relayAll();
    test.send(writer, "a2 is unsent in the backup");
    OUTBOX_TABLES.forEach(table -> test.run("CREATE TABLE backup_" + table + " AS TABLE " + table));
    test.send(writer, "a3 is not in the backup");
    relayAll();
    eventually(() -> assertThat(test.effects()).hasSize(3));

    for (String table : OUTBOX_TABLES) {
      test.run(clear + table);
      test.run("INSERT INTO " + table + " OVERRIDING SYSTEM VALUE TABLE backup_" + table);
    }
    afterRestore.run();
    test.send(writer, "a4 would get the number of a3");
    relayAll();

    eventually(() ->
        assertThat(test.effects())
            .extracting(effect -> effect.substring(0, 2))
            .containsExactly("a1", "a2", "a3", "a4"));
    assertThat(inbox.gaps()).isEmpty();
  }

  private void relayAll() {
    try (Outbox relay = test.outbox(test.bus())) {
      eventually(() -> assertThat(relay.backlog().messages()).isZero());
    }
  }
}
