package io.ashlar.messaging.event;

import static io.ashlar.messaging.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.messaging.Fixture;
import io.ashlar.messaging.Serializer;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.Sql;
import io.ashlar.messaging.schema.Schema;
import io.ashlar.resilience.Outcome;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.postgresql.PGConnection;
import tools.jackson.databind.json.JsonMapper;

class EventStoreTest {
  private static final Duration LONG = Duration.ofMinutes(2);

  @RegisterExtension final Fixture test = new Fixture();

  record Added(int cents) {}

  record AddedInEuros(int euros) {}

  enum Signal {
    STOP {}
  }

  private final EventStore<Object> store =
      builder().event("Added", Added.class).event("Signal", Signal.class).build();

  private EventStoreBuilder<Object> builder() {
    return EventStore.builder(test.database(), "accounts", Object.class)
        .serializer(Serializer.json());
  }

  private static List<Added> added(int... cents) {
    return IntStream.of(cents).mapToObj(Added::new).toList();
  }

  private long append(String stream, long version, int... cents) {
    return test.transaction(connection -> store.append(connection, stream, version, added(cents)));
  }

  private Connection begin() throws SQLException {
    Connection connection = test.own(test.database().getConnection());
    connection.setAutoCommit(false);
    return connection;
  }

  private static void record(Connection connection, RecordedEvent<Object> event)
      throws SQLException {
    Sql.update(connection, "INSERT INTO effects (value) VALUES (?)", "" + event.position());
  }

  @Test
  void ofTwoWritersAtOneVersionOneSucceeds() throws SQLException {
    Connection first = begin();
    Connection second = begin();
    store.append(first, "a", 0, added(1));

    CompletableFuture<Long> loser =
        CompletableFuture.supplyAsync(
            () -> store.append(second, "a", 0, added(2, 3)), work -> new Thread(work).start());
    eventually(() ->
        assertThat(test.number("SELECT count(*) FROM pg_locks WHERE NOT granted")).isPositive());
    first.commit();

    assertThatThrownBy(loser::join)
        .hasCauseInstanceOf(VersionConflictException.class)
        .satisfies(failure -> assertThat(Outcome.of(failure)).isEqualTo(Outcome.NONE));
    assertThat(store.append(second, "a", 1, List.of(Signal.STOP))).isEqualTo(2);
    assertThat(store.read(second, "a"))
        .extracting(RecordedEvent::event)
        .containsExactly(new Added(1), Signal.STOP);
  }

  @Test
  void versionAheadOfTheStreamIsAConflict() {
    append("a", 0, 1);

    assertThatThrownBy(() -> append("a", 2, 1))
        .hasMessageContaining("stream a is not at version 2");
    assertThat(append("a", 1)).isEqualTo(1);
  }

  @Test
  void readerMissesNoEventThatCommitsLate() throws SQLException {
    Connection slow = begin();
    store.append(slow, "slow", 0, added(1, 2));
    Connection failing = begin();
    store.append(failing, "failing", 0, added(9));
    failing.rollback();
    append("fast", 0, 3);

    assertThat(store.readAll(0, 10)).extracting(RecordedEvent::stream).containsExactly("fast");
    slow.commit();

    assertThat(store.readAll(1, 10))
        .extracting(e -> e.position() + " " + e.stream() + e.version())
        .containsExactly("2 slow1", "3 slow2");
  }

  @Test
  void concurrentWritersAndProjectorsAgreeOnOneOrderWithoutGaps() {
    Aggregate<Integer, Object> counters = store.aggregate(0, (count, event) -> count + 1);
    Projection first =
        test.own(
            store
                .projection("log", 1)
                .pollInterval(Duration.ofMillis(1))
                .build(EventStoreTest::record));
    test.own(
        store
            .projection("log", 1)
            .pollInterval(Duration.ofMillis(1))
            .build(EventStoreTest::record));
    Runnable writer =
        () -> {
          for (int done = 0; done < 25; ) {
            try {
              String stream = "s" + done % 2;
              test.transaction(connection ->
                  counters.update(connection, stream, count -> added(count, count + 1)));
              done++;
            } catch (VersionConflictException retry) {
              Thread.onSpinWait();
            }
          }
        };

    Stream.generate(() -> CompletableFuture.runAsync(writer, work -> new Thread(work).start()))
        .limit(4)
        .toList()
        .forEach(CompletableFuture::join);

    assertThat(first.awaitCaughtUp(LONG)).isTrue();
    assertThat(test.effects())
        .isEqualTo(IntStream.rangeClosed(1, 200).mapToObj(Integer::toString).toList());
    List<RecordedEvent<Object>> all = store.readAll(0, 1_000);
    assertThat(all).allMatch(event -> ((Added) event.event()).cents() == event.version() - 1);
    assertThat(
            all.stream().filter(event -> event.stream().equals("s0")).map(RecordedEvent::version))
        .isSorted();
  }

  @Test
  void oldEventsAreConvertedAndUnknownOnesAreNamed() {
    EventStore<Object> oldRelease = builder().event("AddedInEuros", AddedInEuros.class).build();
    test.transaction(
        connection -> oldRelease.append(connection, "a", 0, List.of(new AddedInEuros(2))));
    EventStore<Object> newRelease =
        builder()
            .event("Added", Added.class)
            .convert("AddedInEuros", AddedInEuros.class, old -> new Added(100 * old.euros()))
            .build();

    assertThat(newRelease.readAll(0, 1))
        .extracting(RecordedEvent::event)
        .containsExactly(new Added(200));
    assertThatThrownBy(() -> store.readAll(0, 1))
        .hasMessageContainingAll("version 1 of stream a", "AddedInEuros is unknown");
    assertThatThrownBy(() -> store.append(begin(), "a", 1, List.of("x")))
        .hasMessageContaining("String has no name");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder().event("A", Added.class).event("B", Added.class));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder().event("A", Added.class).event("A", Signal.class));
  }

  @Test
  void snapshotSavesTheReplayAndAnUnreadableOneIsIgnored() {
    AtomicInteger replayed = new AtomicInteger();
    Aggregate<Integer, Object> sum =
        store
            .aggregate(
                0,
                (total, event) -> {
                  replayed.incrementAndGet();
                  return total + ((Added) event).cents();
                })
            .withSnapshots("sum-1", Integer.class, 500);
    test.transaction(
        connection -> sum.update(connection, "a", total -> Collections.nCopies(600, new Added(1))));
    test.transaction(connection -> sum.update(connection, "a", total -> added(5)));

    replayed.set(0);
    assertThat(test.<Versioned<Integer>>transaction(connection -> sum.load(connection, "a")))
        .isEqualTo(new Versioned<>(605, 601));
    assertThat(replayed).hasValue(1);

    test.run("UPDATE ashlar_event_snapshot SET state = '\"7\"'"); // readable, but of another class
    assertThat(test.<Versioned<Integer>>transaction(connection -> sum.load(connection, "a")))
        .isEqualTo(new Versioned<>(605, 601));
    assertThat(replayed).hasValue(602);
  }

  record Lossy(@com.fasterxml.jackson.annotation.JsonIgnore Integer total) {}

  @Test
  void stateThatTheSerializerChangesGetsNoSnapshot() {
    Aggregate<Lossy, Object> lossy =
        store
            .aggregate(new Lossy(0), (state, event) -> new Lossy(1))
            .withSnapshots("lossy", Lossy.class, 1);

    test.transaction(connection -> lossy.update(connection, "a", state -> added(1)));

    assertThat(test.column("TABLE ashlar_event_snapshot")).isEmpty();
  }

  @Test
  void failingProjectionStopsAtItsEventAndContinuesAfterTheFix() {
    AtomicBoolean hasBug = new AtomicBoolean(true);
    append("a", 0, 1, 2, 3);
    Projection projection =
        test.own(
            store
                .projection("log", 1)
                .build((connection, event) -> {
                  record(connection, event);
                  if (hasBug.get() && event.position() == 2) {
                    throw new AssertionError("a bug");
                  }
                }));

    eventually(() ->
        assertThat(projection.describe())
            .contains("BUILDING", "lag=2", "position 2, version 2 of stream a", "a bug"));
    assertThat(projection.awaitCaughtUp(Duration.ofMillis(10))).isFalse();
    assertThat(test.effects()).containsExactly("1");
    hasBug.set(false);

    assertThat(projection.awaitCaughtUp(LONG)).isTrue();
    assertThat(test.effects()).containsExactly("1", "2", "3");
    assertThat(projection.status())
        .isEqualTo(new ProjectionStatus(ProjectionStatus.State.LIVE, 3, 0, Duration.ZERO));
  }

  @Test
  void unreadableEventDoesNotHoldBackTheEventsBeforeIt() {
    append("a", 0, 1, 2);
    EventStore<Object> newer = builder().event("AddedInEuros", AddedInEuros.class).build();
    test.transaction(connection -> newer.append(connection, "a", 2, List.of(new AddedInEuros(3))));

    Projection projection = test.own(store.projection("log", 1).build(EventStoreTest::record));

    eventually(() -> assertThat(projection.describe()).contains("AddedInEuros is unknown"));
    assertThat(test.effects()).containsExactly("1", "2");
    assertThat(store.readAll(0, 10)).hasSize(2);
  }

  @Test
  void eventThatFailsAtTheCommitDoesNotHoldBackTheEventsBeforeIt() {
    append("a", 0, 1, 2, 3, 3, 5);
    test.run("CREATE TABLE cents (n int UNIQUE DEFERRABLE INITIALLY DEFERRED)");

    Projection projection =
        test.own(
            store
                .projection("log", 1)
                .build((connection, recorded) ->
                    Sql.update(
                        connection,
                        "INSERT INTO cents VALUES (?)",
                        ((Added) recorded.event()).cents())));

    eventually(() -> assertThat(projection.describe()).contains("position=3", "duplicate key"));
  }

  @Test
  void projectionRetriesAfterATimeoutAndDoesNotPassSettingsOn() {
    AtomicBoolean hangs = new AtomicBoolean(true);
    append("a", 0, 1, 2, 3);
    String insert =
        "INSERT INTO effects (value) SELECT concat(current_setting('app.tenant', true))";

    Projection projection =
        test.own(
            store
                .projection("log", 1)
                .timeout(Duration.ofMillis(200))
                .build((connection, event) -> {
                  if (hangs.getAndSet(false)) {
                    new CountDownLatch(1).await();
                  }
                  Sql.update(connection, insert + "; SET LOCAL app.tenant = 'a'");
                }));

    assertThat(projection.awaitCaughtUp(LONG)).isTrue();
    assertThat(test.effects()).containsExactly("", "", "");
  }

  @Test
  void projectionStopsIfItsHandlerHasCommittedOnItsOwn() {
    append("a", 0, 1);

    Projection projection =
        test.own(
            store
                .projection("log", 1)
                .build((connection, event) -> {
                  Connection raw = (Connection) connection.unwrap(PGConnection.class);
                  raw.rollback();
                  record(raw, event);
                  raw.commit();
                }));

    eventually(() ->
        assertThat(projection.describe())
            .contains("may have committed")
            .doesNotContain("has failed 1 times"));
    assertThat(test.effects()).containsExactly("1");
  }

  @Test
  void updateRunsItsCommandAgainAfterAConflict() {
    Aggregate<Integer, Object> counter =
        store.aggregate(0, (count, event) -> count + 1).withMaxAttempts(3);

    Versioned<Integer> state =
        test.transaction(connection ->
            counter.update(connection, "a", count -> added(count < 2 ? race("a", count) : 9)));

    assertThat(state).isEqualTo(new Versioned<>(3, 3));
    assertThatThrownBy(() ->
            test.transaction(
                connection -> counter.update(connection, "b", count -> added(race("b", count)))))
        .isInstanceOf(VersionConflictException.class)
        .hasMessageContaining("not at version 2");
  }

  /** Lets another writer append first. */
  private int race(String stream, int version) {
    return (int) append(stream, version, 1);
  }

  @Test
  void newVersionCatchesUpWithTheOldOneBeforeItTakesOver() {
    append("a", 0, 1);
    Projection old = test.own(store.projection("log", 1).build((connection, event) -> {}));
    assertThat(old.awaitCaughtUp(LONG)).isTrue();

    Projection changed =
        test.own(
            store
                .projection("log", 2)
                .onTakeOver("INSERT INTO effects (value) VALUES ('switch')")
                .build((connection, event) -> {
                  if (event.position() == 1) {
                    append("a", 1, 2);
                    old.awaitCaughtUp(LONG);
                  }
                  record(connection, event);
                }));

    assertThat(changed.awaitCaughtUp(LONG)).isTrue();
    assertThat(test.effects()).containsExactly("1", "2", "switch");
  }

  @Test
  void olderVersionThatStartsLaterDoesNotTakeOver() {
    assertThat(
            test.own(store.projection("log", 2).build(EventStoreTest::record)).awaitCaughtUp(LONG))
        .isTrue();

    Projection older =
        test.own(
            store
                .projection("log", 1)
                .onTakeOver("DROP TABLE effects")
                .build((connection, event) -> {}));

    eventually(
        () -> assertThat(older.status().state()).isEqualTo(ProjectionStatus.State.SUPERSEDED));
    assertThat(older.awaitCaughtUp(LONG)).isTrue();
    assertThat(older.describe()).contains("a still higher version");
    assertThat(test.effects()).isEmpty();
  }

  static class Payment {
    public int cents;
  }

  static final class CardPayment extends Payment {
    public String card = "1234";
  }

  record Paid(Payment payment) {}

  @Test
  void eventThatWouldLoseDataIsNotAppended() throws SQLException {
    EventStore<Object> careless =
        builder().serializer(Serializer.json(new JsonMapper())).event("Paid", Paid.class).build();
    Connection connection = begin();
    careless.append(connection, "a", 0, List.of(new Paid(new Payment())));

    assertThatThrownBy(
            () -> careless.append(connection, "a", 1, List.of(new Paid(new CardPayment()))))
        .hasMessageContaining("loses data");
  }

  static final class WriteOnly {
    WriteOnly(int unusedFirst, int unusedSecond) {}

    public int getCents() {
      return 1;
    }
  }

  @Test
  void eventThatCouldNotBeReadIsNotAppended() {
    EventStore<Object> careless = builder().event("WriteOnly", WriteOnly.class).build();

    assertThatThrownBy(() -> careless.append(begin(), "a", 0, List.of(new WriteOnly(1, 2))))
        .hasMessageContaining("cannot deserialize");
  }

  @Test
  @Tag("ci")
  void takeoverDoesNotBlockReadersBehindALongQuery() throws SQLException {
    test.run("CREATE VIEW totals AS SELECT 1");
    Connection report = begin();
    Sql.update(report, "TABLE totals");

    Projection projection =
        test.own(
            store
                .projection("totals", 2)
                .onTakeOver("CREATE OR REPLACE VIEW totals AS SELECT 2")
                .build(EventStoreTest::record));

    eventually(() -> assertThat(projection.describe()).contains("lock timeout"));
    assertThat(test.number("TABLE totals")).isEqualTo(1);
    report.commit();
    eventually(() -> assertThat(test.number("TABLE totals")).isEqualTo(2));
  }

  record Bids(SortedSet<Integer> best, Map<String, List<Set<Integer>>> waiting) {}

  @Test
  void snapshotThatWouldLoseAnOrderIsNotSaved() {
    Snapshots<Bids> snapshots = new Snapshots<>(store, "bids", Bids.class, 1);
    Map<String, Bids> states =
        Map.of(
            "natural",
            new Bids(new TreeSet<>(), Map.of("a", List.of(Set.of(1)))),
            "reversed",
            new Bids(new TreeSet<>(Comparator.reverseOrder()), Map.of()),
            "wrapped",
            new Bids(
                null,
                Map.of(
                    "a", List.of(Collections.unmodifiableSet(new LinkedHashSet<>(List.of(2, 1)))))),
            "wrapped map",
            new Bids(null, Collections.unmodifiableMap(new TreeMap<>(Comparator.reverseOrder()))),
            "linked",
            new Bids(null, Map.of("a", List.of(new LinkedHashSet<>(List.of(2, 1))))));

    test.transaction(c -> {
      states.forEach(
          (stream, state) -> snapshots.saveIfDue(c, stream, 0, new Versioned<>(state, 1)));
      return true;
    });

    assertThat(test.column("SELECT stream FROM ashlar_event_snapshot")).containsExactly("natural");
  }

  @Test
  void appendRejectsAnotherTenantsSchemaAndAProjectionSurvivesARestore() {
    Database tenant = new Database(test.emptyDatabase());
    Schema.install(tenant.source());
    assertThatThrownBy(() -> tenant.transaction(c -> store.append(c, "a", 0, added(1))))
        .hasMessageContaining("another database or schema");
    test.own(store.projection("totals", 1).build(EventStoreTest::record));

    test.run("DELETE FROM ashlar_projection");
    append("a", 0, 1);

    eventually(() -> assertThat(test.effects()).containsExactly("1"));
  }

  @Test
  void localSettingDoesNotReachTheNextEventDuringATakeOver() {
    append("a", 0, 1);
    Projection old = test.own(store.projection("totals", 1).build((connection, event) -> {}));
    eventually(() -> assertThat(old.status().lag()).isZero());

    test.own(
        store
            .projection("totals", 2)
            .build((connection, event) -> {
              if (event.position() == 1) {
                append("a", 1, 2, 3);
                eventually(() -> assertThat(old.status().position()).isEqualTo(3));
              } else if (event.position() == 2) {
                Sql.update(connection, "SET LOCAL app.tenant = 'acme'");
              }
              Sql.update(
                  connection,
                  "INSERT INTO effects (value) VALUES (concat(current_setting('app.tenant', true)))");
            }));

    eventually(() -> assertThat(test.effects()).containsExactly("", "acme", ""));
  }
}
