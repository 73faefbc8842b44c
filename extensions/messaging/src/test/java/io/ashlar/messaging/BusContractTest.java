package io.ashlar.messaging;

import static io.ashlar.testkit.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.inbox.InboxBuilder;
import io.ashlar.messaging.inbox.StoppedPartition;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What every {@link Bus} promises. */
@Tag("server")
public abstract class BusContractTest {
  @RegisterExtension protected final Fixture test = new Fixture();
  protected final String topic = Fixture.unique("topic");
  protected final String group = Fixture.unique("group");

  /** Returns the same bus in each call of one test. */
  protected abstract Bus bus();

  protected static Envelope envelope(String key, Object payload) {
    return new Envelope(key, Map.of(), payload.toString().getBytes(UTF_8));
  }

  protected static List<Envelope> numbered(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> envelope("key" + i % 20, i)).toList();
  }

  protected static List<Integer> numbers(List<Delivery> deliveries) {
    return deliveries.stream()
        .map(d -> Integer.valueOf(new String(d.envelope().payload(), UTF_8)))
        .toList();
  }

  protected static List<Delivery> receive(Subscription subscription, int count) {
    List<Delivery> received = new ArrayList<>();
    eventually(() -> {
      received.addAll(subscription.poll(Duration.ofMillis(50)));
      assertThat(received).hasSizeGreaterThanOrEqualTo(count);
    });
    return received;
  }

  protected static void awaitStop(Inbox inbox, String reason) {
    eventually(() ->
        assertThat(inbox.stoppedPartitions())
            .extracting(StoppedPartition::reason)
            .singleElement()
            .asString()
            .contains(reason));
  }

  protected Subscription subscribe(String group) {
    return test.own(bus().subscribe(topic, group));
  }

  @Test
  void deliversKeyHeadersAndPayloadUnchanged() {
    Envelope full = new Envelope("schlüssel", Map.of("a", "ü", "b", ""), new byte[] {0, -1});
    Envelope bare = new Envelope(null, Map.of(), new byte[0]);

    bus().send(topic, List.of(full, bare));

    assertThat(receive(subscribe(group), 2))
        .extracting(Delivery::envelope)
        .containsExactlyInAnyOrder(full, bare);
  }

  @Test
  void keepsEachKeyInOnePartitionAndInOrder() {
    bus().createTopic(topic, 3);
    bus().createTopic(topic, 5);

    bus().send(topic, numbered(0, 1200));

    List<Delivery> received = receive(subscribe(group), 1200);
    assertThat(received.stream().map(Delivery::partition).distinct())
        .containsExactlyInAnyOrder(0, 1, 2);
    received.stream()
        .collect(Collectors.groupingBy(d -> d.envelope().key()))
        .values()
        .forEach(ofKey -> {
          assertThat(numbers(ofKey)).hasSize(60).isSorted();
          assertThat(ofKey).extracting(Delivery::partition).containsOnly(ofKey.get(0).partition());
        });
  }

  @Test
  void groupContinuesAfterItsCommitAndAnotherGroupGetsEverything() {
    assertThat(bus().lag(topic, group)).isZero();
    bus().createTopic(topic, 1);
    bus().send(topic, numbered(0, 3));
    try (Subscription first = subscribe(group)) {
      receive(first, 3);
      first.commit();
      bus().send(topic, numbered(3, 5));
      receive(first, 2);
    }

    assertThat(bus().lag(topic, group)).isEqualTo(2);
    assertThat(numbers(receive(subscribe(group), 2))).containsExactly(3, 4);
    assertThat(receive(subscribe(group + "-other"), 5))
        .extracting(Delivery::offset)
        .containsExactly(0L, 1L, 2L, 3L, 4L);
  }

  @Test
  void membersShareThePartitionsAndTakeOverFromOneThatLeaves() {
    bus().createTopic(topic, 2);
    Subscription first = subscribe(group);
    Subscription second = subscribe(group);
    eventually(() -> {
      first.poll(Duration.ofMillis(20));
      second.poll(Duration.ofMillis(20));
      assertThat(List.of(first.toString(), second.toString()))
          .allMatch(text -> text.matches(".*partitions \\[\\d]"));
    });

    bus().send(topic, numbered(0, 20));
    List<Delivery> ofFirst = new ArrayList<>();
    List<Delivery> ofSecond = new ArrayList<>();
    eventually(() -> {
      ofFirst.addAll(first.poll(Duration.ofMillis(20)));
      ofSecond.addAll(second.poll(Duration.ofMillis(20)));
      assertThat(ofFirst.size() + ofSecond.size()).isGreaterThanOrEqualTo(20);
    });
    assertThat(ofFirst).isNotEmpty();
    second.commit();
    first.close();

    assertThat(numbers(ofFirst)).doesNotContainAnyElementsOf(numbers(ofSecond));
    assertThat(numbers(receive(second, ofFirst.size()))).containsAll(numbers(ofFirst));
  }

  @Test
  void takesTheLargestMessageAndRejectsALargerOne() {
    bus().createTopic(topic, 1);
    int limit = bus().maxMessageBytes(topic);

    bus().send(topic, List.of(new Envelope(null, Map.of(), new byte[limit])));

    assertThatThrownBy(
            () -> bus().send(topic, List.of(new Envelope(null, Map.of(), new byte[2 * limit]))))
        .isInstanceOf(InvalidMessageException.class);
    assertThat(bus().lag(topic, group)).isEqualTo(1);
  }

  @Test
  void obeysDeadlinesAndInterrupts() {
    Subscription idle = subscribe(group);

    assertThat(Deadline.after(Duration.ofMillis(1)).call(() -> idle.poll(Duration.ofDays(1))))
        .isEmpty();
    assertThatThrownBy(() ->
            Deadline.after(Duration.ofNanos(1))
                .call(() -> {
                  bus().send(topic, numbered(0, 1));
                  return 0;
                }))
        .isInstanceOf(DeadlineExceededException.class);
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> idle.poll(Duration.ofDays(1)))
        .isInstanceOf(CallAbandonedException.class);
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void rejectsInvalidNamesAndUseAfterClose() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> bus().send("..", List.of()))
        .withMessageContaining("topic=\"..\"");
    assertThatIllegalArgumentException().isThrownBy(() -> bus().subscribe(topic, "a b"));
    assertThatIllegalArgumentException().isThrownBy(() -> bus().createTopic(topic, 0));
    Subscription subscription = subscribe(group);

    subscription.close();
    bus().close();

    assertThatIllegalStateException().isThrownBy(() -> subscription.poll(Duration.ZERO));
    assertThatIllegalStateException().isThrownBy(() -> bus().send(topic, List.of()));
  }

  @Test
  void suspendedRelayCannotAppendAStaleMessage() {
    bus().createTopic(topic, 1);
    CompletableFuture<Void> suspended = new CompletableFuture<>();
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    CompletableFuture<Void> finished = new CompletableFuture<>();
    Sender suspending =
        new Sender() {
          @Override
          public void send(String target, List<Envelope> envelopes) {
            throw new AssertionError("a relay must send in a session");
          }

          @Override
          public Session openSession(String target, UUID writerId) {
            Session session = test.own(bus().openSession(target, writerId));
            return envelopes -> {
              suspended.complete(null);
              resumed.join();
              try {
                session.send(envelopes);
              } finally {
                finished.complete(null);
              }
            };
          }
        };
    Outbox zombie = test.outbox(suspending);
    test.own(() -> resumed.complete(null));
    test.transaction(connection -> zombie.send(connection, topic, "key", "1"));
    eventually(() -> assertThat(suspended).isDone());

    test.run("UPDATE ashlar_outbox_lease SET token = NULL, leased_until = now()");
    Outbox successor =
        test.own(Outbox.builder(test.database(), bus(), "shop").lease(Duration.ofHours(1)).build());
    test.transaction(connection -> successor.send(connection, topic, "key", "2"));
    eventually(() -> assertThat(successor.backlog().messages()).isZero());
    resumed.complete(null);
    eventually(() -> assertThat(finished).isDone());
    bus().send(topic, List.of(envelope("key", 3)));

    assertThat(numbers(receive(subscribe(group), 3))).containsExactly(1, 2, 3);
  }

  @Test
  void inboxCatchesUpAfterAFailoverAndAfterARestore() {
    bus().createTopic(topic, 1);
    InboxBuilder builder =
        Inbox.builder(test.database(), bus(), topic, group).pollInterval(Duration.ofMillis(30));
    Inbox inbox = test.own(builder.build(String.class, Fixture::record));
    bus().send(topic, numbered(0, 2));
    eventually(() -> assertThat(test.effects()).hasSize(2));
    Runnable restore = test.backUp("ashlar_inbox_position", "ashlar_inbox_seen", "effects");
    bus().send(topic, numbered(2, 4));
    eventually(() -> assertThat(inbox.lag()).isZero());

    restore.run();
    eventually(() -> assertThat(test.effects()).containsExactly("0", "1", "2", "3"));

    inbox.close();
    restore.run();
    test.own(builder.pollInterval(Duration.ofDays(1)).build(String.class, Fixture::record));
    eventually(() -> assertThat(test.effects()).containsExactly("0", "1", "2", "3"));

    // This inbox does not poll its database, so the next message must reveal the failover.
    restore.run();
    bus().send(topic, numbered(4, 5));
    eventually(() -> assertThat(test.effects()).containsExactly("0", "1", "2", "3", "4"));
  }

  @Test
  void positionBeyondTheEndStopsOnlyItsPartition() {
    bus().createTopic(topic, 2);
    Inbox inbox =
        test.own(
            Inbox.builder(test.database(), bus(), topic, group)
                .pollInterval(Duration.ofMillis(30))
                .build(String.class, Fixture::record));
    eventually(() -> assertThat(test.column("TABLE ashlar_inbox_position")).hasSize(2));

    test.run(
        "UPDATE ashlar_inbox_position SET next_offset = 99, scanned_offset = 99 WHERE partition = 1");
    eventually(() ->
        assertThat(inbox.stoppedPartitions())
            .extracting(StoppedPartition::partition)
            .containsExactly(1));
    bus().send(topic, numbered(0, 20));

    eventually(() -> assertThat(test.effects()).hasSizeBetween(1, 19));
    assertThat(inbox.backlog().stopped()).isEqualTo(1);
    assertThat(inbox.describe()).contains("truncat", "Inbox.resume");
    assertThat(inbox.resume(0)).isFalse();
    assertThat(inbox.resume(1)).isTrue();
    eventually(() -> assertThat(test.effects()).hasSize(20).doesNotHaveDuplicates());
  }

  @Test
  void resumeRefusesToHandleMessagesAgainWhoseIdsHaveBeenPurged() {
    bus().createTopic(topic, 1);
    Inbox inbox =
        test.own(
            Inbox.builder(test.database(), bus(), topic, group)
                .pollInterval(Duration.ofMillis(30))
                .build(String.class, Fixture::record));
    String lastMonth = Instant.now().minus(Duration.ofDays(30)).toString();
    Map<String, String> old = Map.of(Envelope.ID, "1", Envelope.PRODUCED_AT, lastMonth);
    bus().send(topic, List.of(new Envelope("key", old, "old".getBytes(UTF_8))));
    Runnable truncate =
        () -> {
          test.run("UPDATE ashlar_inbox_position SET next_offset = 99, scanned_offset = 99");
          awaitStop(inbox, "truncat");
        };
    eventually(() -> assertThat(test.effects()).containsExactly("old"));
    truncate.run();
    assertThat(inbox.resume(0)).as("while the id is known").isTrue();
    eventually(() -> assertThat(inbox.stats().duplicates()).isOne());

    truncate.run();
    test.run("DELETE FROM ashlar_inbox_seen");

    assertThatThrownBy(() -> inbox.resume(0))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContainingAll("1 of its messages", lastMonth, "resumeAllowingDuplicates");
    assertThat(inbox.stoppedPartitions()).hasSize(1);
    assertThat(inbox.resumeAllowingDuplicates(0)).isTrue();
    eventually(() -> assertThat(test.effects()).containsExactly("old", "old"));
  }
}
