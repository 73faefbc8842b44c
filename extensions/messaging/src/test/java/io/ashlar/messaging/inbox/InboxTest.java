package io.ashlar.messaging.inbox;

import static io.ashlar.testkit.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.messaging.Bus;
import io.ashlar.messaging.DeadLetter;
import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.Fixture;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.Sql;
import io.ashlar.messaging.format.MessageIds;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.messaging.schema.Schema;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.testkit.Tier;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("server")
class InboxTest {
  @RegisterExtension final Fixture test = new Fixture();

  private final Outbox outbox = test.outbox(test.bus());

  private Inbox start(InboxBuilder builder, MessageHandler<String> handler) {
    return test.own(builder.build(String.class, handler));
  }

  /** Records the message first, so that a missing rollback shows. */
  private static MessageHandler<String> failing(Predicate<Message<String>> fails) {
    return (connection, message) -> {
      Fixture.record(connection, message);
      if (fails.test(message)) {
        throw new IOException("cannot bill " + message.payload() + "\0");
      }
    };
  }

  private void sendForeign(String id, String key, String payload) {
    test.bus()
        .send(
            "orders", List.of(new Envelope(key, Map.of(Envelope.ID, id), payload.getBytes(UTF_8))));
  }

  @Test
  void newMessagesDoNotWaitForThePollInterval() {
    Inbox inbox = start(test.inbox().pollInterval(Duration.ofDays(1)), Fixture::record);

    test.send(outbox, "a1");

    eventually(() -> assertThat(inbox.stats().handled()).isEqualTo(1));
    assertThatThrownBy(() -> test.inbox().pollInterval(Duration.ZERO))
        .hasMessageContaining("pollInterval");
  }

  @Test
  void handlerGetsAStableIdempotencyKeyAndPassesTheTraceOn() {
    List<Message<String>> calls = new CopyOnWriteArrayList<>();
    start(
        test.inbox(),
        (connection, message) -> {
          calls.add(message);
          if (message.payload().equals("a1")) {
            outbox.send(connection, "orders", "b", "b1");
            assertThat(message.attempt()).isEqualTo(3);
          }
        });

    UUID id = test.send(outbox, "a1").get(0);

    eventually(() ->
        assertThat(calls.stream().map(call -> call.payload() + "/" + call.attempt()).distinct())
            .containsExactly("a1/1", "a1/2", "a1/3", "b1/1"));
    assertThat(calls.subList(0, 3))
        .extracting(Message::idempotencyKey)
        .containsOnly("billing/orders/" + MessageIds.hash("/ashlar/shop\0" + id));
    assertThat(calls.stream().map(call -> call.headers().get("traceparent")).distinct()).hasSize(1);
  }

  @Test
  void failingMessageParksItsKeyWhileOthersGoOn() {

    List<UUID> ids = test.send(outbox, "a1", "b1", "a2", "a3", "b2");
    Inbox inbox =
        start(test.inbox().maxAttempts(3), failing(message -> message.payload().equals("a2")));

    eventually(() -> assertThat(inbox.backlog()).isEqualTo(new InboxBacklog(0, 1, 2, 0)));
    eventually(() -> assertThat(test.effects()).containsExactlyInAnyOrder("a1", "b1", "b2"));

    DeadLetter letter = inbox.listDeadLetters(10).get(0);
    assertThat(letter.id()).isEqualTo(ids.get(2).toString());
    assertThat(letter).extracting(DeadLetter::attempts, DeadLetter::waiting).containsExactly(3, 1L);
    assertThat(inbox.describe())
        .contains("has failed 3 times and is a dead letter: java.io.IOException: cannot bill a2");
    assertThat(inbox.discard(ids.get(3).toString())).as("a waiting message").isFalse();

    assertThat(inbox.discard(letter.id())).isTrue();

    eventually(() -> assertThat(inbox.backlog()).isEqualTo(new InboxBacklog(0, 0, 0, 0)));
    assertThat(test.effects()).hasSize(4).endsWith("a3");
    assertThat(inbox.retry(letter.id())).isFalse();
  }

  @Test
  void retryWaitsForItsBackoff() {
    Inbox inbox =
        start(test.inbox().backoff(Backoff.fixed(Duration.ofHours(1))), failing(message -> true));

    test.send(outbox, "a1");

    eventually(() -> assertThat(inbox.describe()).contains("has failed 1 times and is retried at"));
    assertThat(
            test.number(
                "SELECT extract(epoch FROM due_at - failed_at)::int FROM ashlar_inbox_parked"))
        .isBetween(3500L, 3601L);
    assertThat(inbox.listDeadLetters(1)).isEmpty();
  }

  @Test
  void retryAllRevivesTheDeadLettersOfAnOutage() {
    AtomicBoolean isDown = new AtomicBoolean(true);
    Inbox inbox =
        start(
            test.inbox().retryIf(failure -> !(failure instanceof IOException)),
            failing(message -> isDown.get()));
    test.send(outbox, "a1", "b1");
    sendForeign("x", null, "c1");
    eventually(() ->
        assertThat(inbox.listDeadLetters(10))
            .extracting(DeadLetter::attempts)
            .containsExactly(1, 1, 1));

    isDown.set(false);
    assertThat(inbox.retry("x")).isTrue();
    assertThat(inbox.retryAll()).isEqualTo(2);

    eventually(() -> assertThat(test.effects()).containsExactlyInAnyOrder("a1", "b1", "c1"));
  }

  record Order(int cents) {}

  @Test
  void undecodableMessageImmediatelyBecomesADeadLetter() {
    List<Order> handled = new CopyOnWriteArrayList<>();
    Inbox inbox =
        test.own(test.inbox().build(Order.class, (c, message) -> handled.add(message.payload())));

    test.transaction(c ->
        List.of(
            outbox.send(
                c,
                "orders",
                "a",
                "{\"cents\": \"many\"}",
                Map.of(Envelope.TYPE, Order.class.getName())),
            outbox.send(c, "orders", "b", new Order(5))));

    eventually(() ->
        assertThat(inbox.listDeadLetters(1))
            .singleElement()
            .satisfies(letter -> {
              assertThat(letter.attempts()).isEqualTo(1);
              assertThat(letter.failure()).contains("cannot deserialize", "InboxTest$Order");
            }));
    eventually(() -> assertThat(handled).contains(new Order(5)));
  }

  @Test
  void misbehavingHandlerFailsOnlyItsOwnMessage() {
    test.run("CREATE TABLE deferred (n int UNIQUE DEFERRABLE INITIALLY DEFERRED)");
    // Without keys, all are independent; in one partition, they keep their order.
    test.bus().createTopic("orders", 1);
    List<String> kinds =
        List.of(
            "ok1",
            "swallows",
            "ok2",
            "deferred",
            "ok3",
            "commits",
            "error",
            "ok4",
            "interrupts",
            "closes",
            "autocommit",
            "ok5",
            "savepoint",
            "ok6",
            "rolls back",
            "SET LOCAL search_path = tenant");
    kinds.forEach(kind -> sendForeign(kind, null, kind));

    Inbox inbox =
        start(
            test.inbox().maxAttempts(2),
            (connection, message) -> {
              Fixture.record(connection, message);
              switch (message.payload()) {
                case "swallows" -> assertThatThrownBy(() -> Sql.update(connection, "SELECT 1/0"));
                case "deferred" -> Sql.update(connection, "INSERT INTO deferred VALUES (1), (1)");
                case "commits" -> connection.commit();
                case "autocommit" -> connection.setAutoCommit(true);
                case "error" -> throw new StackOverflowError();
                case "interrupts" -> Thread.currentThread().interrupt();
                case "rolls back" -> connection.rollback();
                case "savepoint" -> connection.rollback(connection.setSavepoint());
                case "SET LOCAL search_path = tenant" -> Sql.update(connection, message.payload());
                case "closes" -> connection.close();
                default -> assertThat(connection).isEqualTo(connection);
              }
            });

    eventually(() ->
        assertThat(inbox.listDeadLetters(10))
            .extracting(DeadLetter::id)
            .containsExactlyInAnyOrder(
                "swallows", "deferred", "commits", "error", "autocommit", "closes", "rolls back"));
    eventually(() ->
        assertThat(test.effects())
            .containsExactly(
                "ok1",
                "ok2",
                "ok3",
                "ok4",
                "interrupts",
                "ok5",
                "savepoint",
                "ok6",
                "SET LOCAL search_path = tenant"));
  }

  /** Sends messages without keys to one partition, so that they keep their order. */
  private void sendInOrder(String... payloads) {
    test.bus().createTopic("orders", 1);
    List.of(payloads).forEach(payload -> sendForeign(payload, null, payload));
  }

  @Test
  void localSettingsDoNotReachTheNextMessage() {
    sendInOrder(
        "SELECT 1",
        "SET LOCAL app.tenant = 'a'",
        "SELECT set_config('app.tenant', 'b', true)",
        "SET LOCAL ROLE pg_monitor",
        "SELECT 2");
    String leaked =
        "concat(current_setting('app.tenant', true), nullif(current_user, session_user))";

    Inbox inbox =
        start(
            test.inbox(),
            (connection, message) -> {
              Sql.update(connection, "INSERT INTO effects (value) SELECT " + leaked);
              Sql.update(connection, message.payload());
            });

    eventually(() -> assertThat(test.effects()).hasSize(5).containsOnly(""));
    assertThat(inbox.stats().failures()).isZero();
  }

  @Test
  @Tag("long")
  void handlerThatExceedsItsTimeoutIsRolledBackAndRetried() {
    List<Throwable> failures = new CopyOnWriteArrayList<>();
    sendInOrder("waits", "queries");

    start(
        test.inbox().timeout(Duration.ofMillis(200)).retryIf(failures::add),
        (connection, message) -> {
          Sql.update(connection, "LOCK effects");
          Fixture.record(connection, message);
          if (message.attempt() == 1 && message.payload().equals("waits")) {
            new CountDownLatch(1).await();
          } else if (message.attempt() == 1) {
            Sql.update(connection, "SELECT pg_sleep(3600)");
          }
        });

    eventually(() -> assertThat(test.effects()).containsExactlyInAnyOrder("waits", "queries"));
    assertThat(failures)
        .filteredOn(TimeoutException.class::isInstance)
        .extracting(Throwable::getMessage)
        .contains(
            "the handler of message waits exceeded its timeout of PT0.2S",
            "the handler of message queries exceeded its timeout of PT0.2S");
  }

  @Test
  @Tag("long")
  void handlerThatIgnoresItsTimeoutIsReportedAndLosesItsLocks() {
    CompletableFuture<Void> release = new CompletableFuture<>();
    Inbox inbox =
        start(
            test.inbox().timeout(Duration.ofMillis(100)),
            (connection, message) -> {
              try {
                Fixture.record(connection, message);
              } finally {
                release.join();
              }
            });
    test.own(() -> release.complete(null));

    test.send(outbox, "a1");

    eventually(() -> assertThat(inbox.stats().timeouts()).isPositive());
    eventually(() ->
        assertThat(inbox.describe())
            .containsPattern("handler of message .* ignores the interrupt"));
    test.run("SET LOCAL lock_timeout = '2min'; LOCK effects, ashlar_inbox_position");
    release.complete(null);
    eventually(() -> assertThat(test.effects()).containsExactly("a1"));
  }

  @Test
  void foreignMessagesAreDeduplicatedWithinTheRetention() {
    try (Inbox inbox = start(test.inbox(), Fixture::record)) {
      List.of("x", "x", "y", "x").forEach(id -> sendForeign(id, "key", id));
      Map<String, String> otherSource =
          Map.of(Envelope.ID, "x", Envelope.SOURCE, "/other", Envelope.PRODUCED_AT, "yesterday");
      test.bus().send("orders", List.of(new Envelope("key", otherSource, "z".getBytes(UTF_8))));
      test.send(outbox, "a1");
      eventually(() -> assertThat(test.effects()).containsExactlyInAnyOrder("x", "y", "z", "a1"));
      eventually(() -> assertThat(inbox.stats().duplicates()).isGreaterThanOrEqualTo(2));
    }

    start(test.inbox().retention(Duration.ofMillis(1)), Fixture::record);

    eventually(() -> assertThat(test.column("SELECT inbox FROM ashlar_inbox_seen")).isEmpty());
  }

  @Test
  void rebalanceDuringATransactionHandlesTheMessageOnce() {
    CompletableFuture<Void> release = new CompletableFuture<>();
    AtomicInteger calls = new AtomicInteger();
    MessageHandler<String> handler =
        (connection, message) -> {
          calls.incrementAndGet();
          Fixture.record(connection, message);
          release.join();
        };
    Inbox oldOwner = start(test.inbox(), handler);
    test.own(() -> release.complete(null));
    test.send(outbox, "a1");
    eventually(
        () -> assertThat(oldOwner.describe()).contains("has been in the handler of message"));

    // A second group on the bus stands in for a broker that has reassigned the partition.
    InvocationHandler regroup =
        (proxy, method, arguments) -> {
          arguments[1] = "reassigned";
          return method.invoke(test.bus(), arguments);
        };
    Bus reassigned =
        (Bus)
            Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Bus.class}, regroup);
    Inbox newOwner =
        start(Inbox.builder(test.database(), reassigned, "orders", "billing"), handler);
    eventually(() ->
        assertThat(test.number("SELECT count(*) FROM pg_locks WHERE NOT granted")).isPositive());
    release.complete(null);

    eventually(() -> assertThat(newOwner.lag()).isZero());
    assertThat(test.effects()).containsExactly("a1");
    assertThat(calls).hasValue(1);
  }

  @Test
  void instancesKeepEachKeyInOrderThroughRandomFailures() {
    int count = Tier.select(100, 400, 20_000);
    MessageHandler<String> flaky =
        failing(message ->
            new SplittableRandom(31L * message.payload().hashCode() + message.attempt()).nextInt(10)
                == 0);
    start(test.inbox().concurrency(2), flaky);
    Inbox second = start(test.inbox(), flaky);

    for (int i = 0; i < count; i += 20) {
      test.send(
          outbox,
          IntStream.range(i, i + 20)
              .mapToObj(n -> (char) ('a' + n % 7) + "%06d".formatted(n))
              .toArray(String[]::new));
    }

    eventually(() -> assertThat(test.number("SELECT count(*) FROM effects")).isEqualTo(count));
    assertThat(test.effects()).doesNotHaveDuplicates();
    test.effects().stream()
        .collect(Collectors.groupingBy(effect -> effect.charAt(0)))
        .values()
        .forEach(ofKey -> assertThat(ofKey).isSorted());
    eventually(() -> assertThat(second.backlog()).isEqualTo(new InboxBacklog(0, 0, 0, 0)));
  }

  @Test
  void closeWaitsForASlowHandlerAndCommitsItsMessage() {
    CompletableFuture<Void> mayFinish = new CompletableFuture<>();
    Inbox inbox =
        start(
            test.inbox(),
            (connection, message) -> {
              mayFinish.get();
              Fixture.record(connection, message);
            });
    test.send(outbox, "a1");
    eventually(() -> assertThat(inbox.describe()).contains("has been in the handler"));

    CompletableFuture<Void> closed =
        CompletableFuture.runAsync(inbox::close, task -> new Thread(task).start());
    eventually(() -> assertThat(inbox.isClosed()).isTrue());
    mayFinish.complete(null);
    closed.join();

    assertThat(test.effects()).containsExactly("a1");
  }

  @Test
  void closeInterruptsAHandlerThatHangsWithoutCountingAFailure() {
    Inbox inbox =
        start(
            test.inbox().maxAttempts(1).shutdownTimeout(Duration.ofMillis(10)),
            (connection, message) -> catchThrowable(new CountDownLatch(1)::await));
    test.send(outbox, "a1");
    eventually(() -> assertThat(inbox.describe()).contains("has been in the handler"));

    inbox.close();
    start(test.inbox(), Fixture::record);

    assertThat(inbox.isClosed()).isTrue();
    assertThat(inbox.describe()).contains("Inbox[billing/orders] is closed", "not subscribed");
    eventually(() -> assertThat(test.effects()).containsExactly("a1"));
  }

  @Test
  void worksWithAPoolThatDoesNotAutoCommitAndIsSerializable() {
    HikariDataSource pool = test.emptyDatabase();
    pool.setAutoCommit(false);
    pool.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
    Schema.install(pool);
    Outbox strict =
        test.own(Outbox.builder(pool, test.bus(), "shop").lease(Duration.ofMillis(500)).build());
    Inbox inbox =
        start(Inbox.builder(pool, test.bus(), "orders", "billing"), (connection, message) -> {});

    new Database(pool)
        .transaction("send", connection -> strict.send(connection, "orders", "a", "a1"));

    eventually(() -> assertThat(inbox.stats().handled()).isEqualTo(1));
  }

  @Test
  @Tag("long")
  void serializationConflictDoesNotCountAsAnAttempt() {
    AtomicInteger calls = new AtomicInteger();
    Inbox inbox =
        start(
            test.inbox().maxAttempts(2),
            (connection, message) -> {
              int call = calls.incrementAndGet();
              if (call < 5) {
                throw new SQLException("conflict", call == 2 ? "23505" : "40001");
              }
              Fixture.record(connection, message);
            });

    sendForeign("order", "a", "a1");

    eventually(() -> assertThat(test.effects()).containsExactly("a1"));
    eventually(() -> assertThat(inbox.stats().failures()).isEqualTo(1));
  }

  /** With a backoff after each of these failures, the last message would wait for minutes. */
  @ParameterizedTest
  @ValueSource(strings = {"08001", "40001", "57P01"})
  void failuresThatLookTransientHoldUpNoOtherKey(String state) {
    for (int key = 0; key < 20; key++) {
      sendForeign("order" + key, "key" + key, "fails");
    }
    sendForeign("last", "b", "b1");

    start(
        test.inbox().concurrency(1).backoff(Backoff.fixed(Duration.ofHours(1))),
        (connection, message) -> {
          if (message.payload().equals("fails")) {
            throw new SQLException("another database is down", state);
          }
          Fixture.record(connection, message);
        });

    eventually(() -> assertThat(test.effects()).containsExactly("b1"));
  }

  @Test
  @Tag("long")
  void retryThatHangsDoesNotStopTheRetriesOfOtherKeys() {
    CompletableFuture<Void> hangs = new CompletableFuture<>();
    CompletableFuture<Void> release = new CompletableFuture<>();
    start(
        test.inbox(),
        failing(message -> {
          if (message.payload().equals("a1") && message.attempt() == 2) {
            hangs.complete(null);
            release.join();
          }
          return message.attempt() == 1;
        }));
    test.own(() -> release.complete(null));
    test.send(outbox, "a1");
    eventually(() -> assertThat(hangs).isDone());

    test.send(outbox, "b1");

    eventually(() -> assertThat(test.effects()).containsExactly("b1"));
  }

  /** In shared transactions, handlers that each update one row would deadlock. */
  @Test
  void eachMessageHasItsOwnTransaction() {
    sendInOrder("a", "b", "c");

    start(test.inbox(), Fixture::record);

    eventually(() -> assertThat(test.column("SELECT DISTINCT xmin::text FROM effects")).hasSize(3));
  }

  @Test
  @Tag("long")
  void lostConnectionCountsOnlyIfTheMessageKeepsCausingIt() {
    sendInOrder("once", "always", "never");
    AtomicInteger calls = new AtomicInteger();

    Inbox inbox =
        start(
            test.inbox().maxAttempts(1),
            (connection, message) -> {
              if (calls.incrementAndGet() == 1 || message.payload().equals("always")) {
                Sql.update(connection, "SELECT pg_terminate_backend(pg_backend_pid())");
              }
              Fixture.record(connection, message);
            });

    eventually(() -> assertThat(test.effects()).containsExactly("once", "never"));
    assertThat(inbox.listDeadLetters(9)).extracting(DeadLetter::id).containsExactly("always");
  }

  @Test
  void pauseStopsMessagesAndRetriesOfAllInstancesUntilResume() {
    sendInOrder("fails");
    Inbox first = start(test.inbox().maxAttempts(1), failing(message -> true));
    eventually(() -> assertThat(first.backlog().dead()).isEqualTo(1));

    first.pause();
    first.retryAll();
    sendInOrder("waits");
    first.close();
    Inbox second =
        start(
            test.inbox(),
            (connection, message) ->
                Sql.update(
                    connection, "INSERT INTO effects (value) SELECT is_paused FROM ashlar_inbox"));
    eventually(
        () -> assertThat(second.describe()).contains("is paused").doesNotContain("not subscribed"));
    assertThat(second.lag()).isPositive();
    second.resume();

    eventually(() -> assertThat(test.effects()).containsExactly("false", "false"));
    assertThat(first.stats().failures()).isEqualTo(1);
  }

  @Test
  void retryDoesNotWaitForThePollInterval() {
    sendInOrder("a");

    start(
        test.inbox().pollInterval(Duration.ofDays(1)).backoff(Backoff.fixed(Duration.ofMillis(20))),
        failing(message -> message.attempt() < 4));

    eventually(() -> assertThat(test.effects()).containsExactly("a"));
  }
}
