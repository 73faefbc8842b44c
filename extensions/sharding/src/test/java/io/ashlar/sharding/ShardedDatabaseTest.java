package io.ashlar.sharding;

import static io.ashlar.sharding.Databases.update;
import static io.ashlar.sharding.Databases.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.conventions.LogCapture;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.FailureKind;
import io.ashlar.sharding.cluster.ClusterLock;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.metrics.ShardingMetrics;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two shards with four accounts before each test. Account {@code n} is on shard {@code n % 2}. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("server")
class ShardedDatabaseTest {
  @AutoClose private final Databases databases = new Databases();
  private final List<HikariDataSource> pools = databases.create(2);
  private final ShardedDatabase db = builder(pools).build();

  ShardedDatabaseTest() throws SQLException {
    migrate(
        "create table account(id int primary key, cents int, share float8, \"user\" text, count int);"
            + "create table notes(id int primary key)");
  }

  private static ShardedDatabaseBuilder builder(List<? extends DataSource> pools) {
    return Databases.shards(pools)
        .byModulo(4)
        .table("account", "id")
        .table("other", "id")
        .localTable("notes");
  }

  @BeforeEach
  void reset() throws SQLException {
    migrate("drop table if exists other, stray cascade; delete from account");
    for (int id = 0; id < 4; id++) {
      db.insert("insert into account (cents, id) values (10, ?)", id);
    }
  }

  @AfterAll
  void stop() {
    db.close();
  }

  private void migrate(String sql) throws SQLException {
    db.migrate(shard -> update(shard, sql));
  }

  private static int add(Connection connection, int id, int cents) throws SQLException {
    return Jdbc.update(connection, "update account set cents = cents + ? where id = ?", cents, id);
  }

  private static void assertState(String state, ThrowingCallable call) {
    assertThatThrownBy(call).hasFieldOrPropertyWithValue("SQLState", state);
  }

  private static void assertRejected(ThrowingCallable call, String... parts) {
    assertThatThrownBy(call)
        .isInstanceOf(SQLFeatureNotSupportedException.class)
        .hasMessageContainingAll(parts);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          select * from account                                   |  8 | expected a name
          select distinct id from account                         |  8 | expected a name
          select user from account                                |  8 | expected a name
          select pg_sleep(id) from account                        |  8 | the only functions
          select sum(*) from account                              | 12 | expected a name
          select id from account a                                | 24 | found 'a'
          select id from public.account                           | 22 | found '.'
          select id from account for update                       | 24 | found 'for'
          select id from account; drop table account              | 23 | found ';'
          select id from account -- all                           | 24 | found '-'
          select id from account where id = 1 or id = 2           | 37 | found 'or'
          select id from account where id = (select 1)            | 35 | an integer or
          select id from account where id = 1.5                   | 35 | an integer or
          select id from account where id = 'open                 | 35 | an integer or
          select id from account where id = any('{1}')            | 39 | expected ?
          select id from account where                            | 29 | found the end
          select id from account limit 1 offset 1                 | 32 | found 'offset'
          select id, count(*) from account                        |  8 | not in GROUP BY
          select cents from account group by cents order by id    | 51 | not in GROUP BY
          select count(*) from account group by count order by count | 54 | not an aggregate
          delete from account                                     |  1 | expected SELECT
          insert into account values (1)                          | 21 | expected (
          insert into account (id) values (1), (2)                | 36 | found ','
          insert into account (id, cents) values (1)              | 42 | 2 columns have 1 values
          insert into account (id) values (9) on conflict do nothing | 37 | found 'on'
          """)
  void statementOutsideTheGrammarIsRejectedWithoutADatabase(String sql, int position, String reason)
      throws SQLException {
    Outage outage = new Outage();
    try (ShardedDatabase offline = builder(pools.stream().map(outage::wrap).toList()).build()) {
      outage.at(event -> true);

      assertRejected(
          sql.startsWith("insert") ? () -> offline.insert(sql) : () -> value(offline, sql),
          "At position " + position + ":",
          reason,
          "transaction(key, ...)");

      assertThat(outage.hasHappened()).isFalse();
      assertThat(offline.stats().rejected()).isOne();
    }
  }

  @ParameterizedTest
  @CsvSource({"1, false", "2, false", "2, true", "3, true"})
  void migrationRejectsConnectionsThatShareSessions(int count, boolean takesTurns)
      throws SQLException {
    try (Connection first = pools.get(1).getConnection();
        Connection second = pools.get(1).getConnection();
        Connection third = pools.get(1).getConnection()) {
      Deque<Connection> free = new ArrayDeque<>(List.of(first, second, third).subList(0, count));
      AtomicBoolean isSharing = new AtomicBoolean();
      DataSource pooler =
          proxy(
              DataSource.class,
              (self, method, arguments) ->
                  isSharing.get() && method.getName().equals("getConnection")
                      ? pooled(free, takesTurns ? free::addLast : free::addFirst)
                      : method.invoke(pools.get(1), arguments));
      try (ShardedDatabase pooled = builder(List.of(pools.get(0), pooler)).build()) {
        isSharing.set(true);

        assertThatThrownBy(() -> pooled.migrate(shard -> {}))
            .hasMessageContaining("shard s1 do not keep their sessions");
      }
      migrate("select 1"); // No lock has stayed behind.
    }
  }

  @Test
  void lockThatItsConnectionNoLongerHoldsIsReported() throws SQLException {
    List<Connection> lockHolders = new CopyOnWriteArrayList<>();
    DataSource watched =
        proxy(
            DataSource.class,
            (self, method, arguments) -> {
              Object result = method.invoke(pools.get(1), arguments);
              return result instanceof Connection connection
                  ? addingIfItLocks(connection, lockHolders)
                  : result;
            });
    try (ShardedDatabase database = builder(List.of(pools.get(0), watched)).build();
        LogCapture log = LogCapture.of(ClusterLock.class).level(Level.WARN).quiet()) {
      database.migrate(shard -> {});
      assertThat(log.messages()).isEmpty();
      lockHolders.clear();

      database.migrate(shard -> Jdbc.string(lockHolders.get(0), "select pg_advisory_unlock_all()"));

      assertThat(log.messages()).singleElement().asString().contains("s1 could not be released");
    }
  }

  private static Connection addingIfItLocks(Connection connection, List<Connection> lockHolders) {
    return proxy(
        Connection.class,
        (self, method, arguments) -> {
          if (method.getName().equals("prepareStatement")
              && arguments[0].toString().contains("pg_try_advisory_lock")) {
            lockHolders.add(connection);
          }
          return method.invoke(connection, arguments);
        });
  }

  /** Like PgBouncer in transaction mode, holds a session only for a statement or a transaction. */
  private static Connection pooled(Deque<Connection> free, Consumer<Connection> release) {
    AtomicBoolean commitsAtOnce = new AtomicBoolean(true);
    Deque<Connection> held = new ArrayDeque<>();
    return proxy(
        Connection.class,
        (self, method, arguments) -> {
          Object result = null;
          switch (method.getName()) {
            case "getAutoCommit" -> result = commitsAtOnce.get();
            case "setAutoCommit" -> commitsAtOnce.set((Boolean) arguments[0]);
            case "rollback", "close" -> Optional.ofNullable(held.poll()).ifPresent(release);
            case "prepareStatement", "createStatement" -> {
              if (held.isEmpty()) {
                held.add(free.remove());
              }
              result = method.invoke(held.element(), arguments);
              if (commitsAtOnce.get()) {
                release.accept(held.remove());
              }
            }
            default -> result = method.invoke(free.element(), arguments);
          }
          return result;
        });
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(
        Proxy.newProxyInstance(
            ShardedDatabaseTest.class.getClassLoader(), new Class<?>[] {type}, handler));
  }

  @Test
  void namesTypesKeysAndParametersAreChecked() {
    assertRejected(() -> value(db, "select sum(share) from account"), "position 12", "float8");
    assertRejected(() -> value(db, "select ctid from account"), "no column ctid");
    assertRejected(() -> value(db, "select id from notes"), "notes is not a sharded table");
    assertRejected(() -> value(db, "select id from other"), "other is not a sharded table");
    assertRejected(() -> db.insert("insert into account (cents) values (1)"), "shard key id");
    assertRejected(() -> db.insert("insert into account (id) values (?)", 1.5), "shard key id");
    assertState("22023", () -> value(db, "select id from account where id = ?"));
    assertState("22023", () -> db.transaction("one", connection -> 1));
  }

  @Test
  void onlyKeysThatConvertExactlyLimitTheShards() throws SQLException {
    String any = "select id from account where id = any(?)";
    for (Object odd : List.of(List.of(1, 3), new int[] {1}, new long[] {-1}, new Integer[] {3})) {
      assertThat(db.explain(any, odd).shards()).containsExactly("s1");
    }
    String equal = "select id from account where id = ?";
    assertThat(db.explain(equal, new BigDecimal("1"))).asString().startsWith("on s1: SELECT");
    assertThat(db.explain(equal, 1.0)).asString().contains("on s0, s1:", "then on s0:");
    assertThat(value(db, equal, 1.0)).isEqualTo("1");
    assertThat(value(db, any, List.of(1L << 40, 2))).isEqualTo("2");
  }

  @Test
  void mergeIsLimited() throws SQLException {
    try (ShardedDatabase small = builder(pools).maxMergeRows(3).build()) {
      assertRejected(() -> value(small, "select id from account"), "maxMergeRows=3");
      assertThat(value(small, "select id from account order by id desc limit 1")).isEqualTo("3");
    }
  }

  @Test
  void workThatFailsOrEndsItsTransactionIsNotReportedAsCommitted() throws SQLException {
    assertThatThrownBy(() ->
            db.transaction(
                1,
                connection -> {
                  add(connection, 1, 5);
                  throw new IOException("declined");
                }))
        .hasMessage("declined");
    assertState(
        "25P02",
        () ->
            db.transaction(
                1, c -> add(c, 1, 5) + "" + catchThrowable(() -> Jdbc.update(c, "select 1 / 0"))));
    assertState(
        "2D000",
        () ->
            db.transaction(
                1,
                connection -> {
                  connection.rollback();
                  return add(connection, 1, 5);
                }));

    assertThat(value(db, "select sum(cents) from account")).isEqualTo("40");
  }

  @Test
  void shardRejectsRowsOfOtherShards() {
    for (String write :
        List.of("insert into account values (6)", "update account set id = 6 where id = 1")) {
      assertState("AS001", () -> db.transaction(1, connection -> Jdbc.update(connection, write)));
      assertState("AS001", () -> update(pools.get(1), write));
    }
  }

  @Test
  void holdNeedsATransactionOnTheKeysShard() throws SQLException {
    try (Connection connection = db.poolOf(1).getConnection()) {
      assertState("25P01", () -> db.hold(connection, 1));
      connection.setAutoCommit(false);
      assertState("40001", () -> db.hold(connection, 2));
    }
  }

  @Test
  void transactionsAndQueriesCostTheDocumentedRoundTrips() throws SQLException {
    Outage counter = new Outage();
    AtomicInteger trips = new AtomicInteger();
    try (ShardedDatabase counted = builder(pools.stream().map(counter::wrap).toList()).build()) {
      counter.at(event -> event.startsWith("after") && trips.incrementAndGet() < 0);

      value(counted, "select cents from account where id = 1");
      assertThat(trips.getAndSet(0)).isOne();
      value(counted, "select sum(cents) from account");
      assertThat(trips.getAndSet(0)).isEqualTo(pools.size() + 1);
      counted.transaction(1, connection -> add(connection, 1, 1));
      assertThat(trips.getAndSet(0)).isEqualTo(3);
      counted.insert("insert into account (id) values (5)");
      assertThat(trips.getAndSet(0)).isEqualTo(3);
    }
  }

  @Test
  void deadShardFailsOnlyTheOperationsThatNeedIt() throws SQLException {
    Outage outage = new Outage();
    try (ShardedDatabase partly =
        builder(List.of(outage.wrap(pools.get(0)), pools.get(1))).build()) {
      outage.at(event -> event.startsWith("after") && event.endsWith("COMMIT"));

      Throwable lost = catchThrowable(() -> partly.transaction(0, c -> add(c, 0, 5)));

      assertThat(FailureKind.of(lost)).isEqualTo(FailureKind.UNCERTAIN);
      assertThatThrownBy(() -> value(partly, "select count(*) from account"))
          .isInstanceOf(SQLTransientConnectionException.class)
          .hasMessageContaining("Shard s0");
      assertRejected(() -> value(partly, "select typo from account"), "no column");
      partly.transaction(1, connection -> add(connection, 1, 1));
      assertThat(value(partly, "select cents from account where id = 1")).isEqualTo("11");
    }
  }

  @Test
  @Tag("long")
  void slowShardEndsAtTheDeadline() throws SQLException {
    try (Connection blocker = pools.get(1).getConnection()) {
      blocker.setAutoCommit(false);
      Jdbc.update(blocker, "lock account");

      assertThatThrownBy(() ->
              Deadline.after(Duration.ofMillis(900))
                  .call(() -> value(db, "select count(*) from account")))
          .isInstanceOf(SQLTimeoutException.class)
          .hasMessageContaining("Shard s");
    }
  }

  @Test
  void otherInstancesFollowNewTablesTypesAndCollations() throws SQLException {
    try (ShardedDatabase other = builder(pools).build()) {
      migrate("create table other(id int, word text collate \"C\", n int)");
      other.insert("insert into other (id, word, n) values (0, 'a', 1)");
      other.insert("insert into other (id, word, n) values (1, 'B', 1)");
      assertThat(value(other, "select min(word) from other")).isEqualTo("B");

      migrate(
          "alter table other alter word type text collate \"und-x-icu\", alter n type numeric using n / 4.0");

      assertThat(value(other, "select min(word) from other")).isEqualTo("a");
      assertThat(value(other, "select sum(n) from other")).startsWith("0.50");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          create table other(id int, n serial)                               | fills n from a sequence
          create table other(id int generated always as identity)            | fills id from a sequence
          create table other(id int, n int unique)                           | other_n_key without the shard key
          create table other(id int, n int, unique (n) include (id))         | without the shard key
          create table other(id int, r int4range, exclude using gist (r with &&)) | without the shard key
          create table other(id int, n int references account)               | could cross shards
          create table other(id int references notes)                        | could cross shards
          create table stray(id int references account)                      | could cross shards
          create table stray() inherits (account)                            | inheritance
          create table other(n int)                                          | no usable shard key
          create table other(id text)                                        | no usable shard key
          create table other as select generate_series(0, 1) id              | rows that belong elsewhere
          create table other(id int, n int) partition by list (n); create table stray partition of other (unique (n)) default | without the shard key
          """)
  void schemaThatShardsCannotEnforceIsRejected(String ddl, String reason) {
    assertRejected(() -> migrate(ddl), "On shard s0", reason);
    assertRejected(builder(pools)::build, reason);
  }

  @Test
  void keysCannotChangeTheirBuckets() throws SQLException {
    migrate("create table other(id int references account, n int, primary key (id, n))");
    writeOnEveryConnection("insert into other values (0, 1)");
    assertState(
        "22012",
        () ->
            db.migrate(shard -> {
              update(shard, "alter table other alter id type bigint");
              update(shard, "select 1 / 0");
            }));
    writeOnEveryConnection("insert into other values (0, 1)");
    migrate("alter table other alter id type bigint");

    assertRejected(builder(pools).byModulo(8)::build, "another key, key type or strategy");
    assertRejected(Databases.shards(pools).table("account", "cents")::build, "another key");
    assertRejected(Databases.shards(pools).localTable("account")::build, "declared as local");
    try (ShardedDatabase hashed =
        Databases.shards(databases.create(1)).table("a", "id").table("b", "id").build()) {
      assertState("42P01", () -> hashed.poolOf(1));
      hashed.migrate(shard -> update(shard, "create table a(id int)"));
      assertRejected(
          () -> hashed.migrate(shard -> update(shard, "create table b(id uuid)")), "another type");
      assertRejected(
          () -> hashed.migrate(shard -> update(shard, "alter table a alter id type text")),
          "another key");
    }
  }

  /** Each connection keeps its own plan of the fence. The writes are rolled back. */
  private void writeOnEveryConnection(String sql) throws SQLException {
    HikariDataSource pool = pools.get(0);
    List<Connection> connections = new ArrayList<>();
    try {
      while (connections.size() < pool.getMaximumPoolSize()) {
        Connection connection = pool.getConnection();
        connections.add(connection);
        connection.setAutoCommit(false);
        Jdbc.update(connection, sql);
        connection.rollback();
      }
    } finally {
      for (Connection connection : connections) {
        connection.close();
      }
    }
  }

  @Test
  void binaryValuesCanBeListed() throws SQLException {
    migrate("create table other(id int, digest bytea)");
    db.insert("insert into other (id, digest) values (1, ?)", (Object) new byte[] {7});

    assertThat(
            value(
                db,
                "select id from other where digest = any(?)",
                List.of(new byte[] {7}, new byte[0])))
        .isEqualTo("1");
  }

  @Test
  void olderReleaseStartsAlthoughItDoesNotDeclareANewTable() throws SQLException {
    migrate("create table other(id int references account)");

    try (ShardedDatabase older =
        Databases.shards(pools).byModulo(4).table("account", "id").build()) {
      assertThat(value(older, "select count(*) from account")).isEqualTo("4");
      assertRejected(Databases.rebalancer(older, pools).build()::rebalance, "is not declared");
    }
  }

  @Test
  void migrationExcludesOthersAndRebalancers() throws SQLException {
    try (ShardedDatabase other = builder(pools).maxWait(Duration.ofMillis(60)).build()) {
      db.migrate(shard -> {
        assertState("08001", () -> other.migrate(unused -> {}));
        assertState("08001", Databases.rebalancer(other, pools).build()::recover);
      });

      other.migrate(shard -> {});
    }
  }

  @Test
  void mistakesInTheConfigurationAreRejected() throws SQLException {
    DataSource fresh = databases.create();
    assertThatThrownBy(builder(List.of(pools.get(1), pools.get(0)))::build)
        .hasMessageContaining("given as s0 is the shard s1");
    assertThatThrownBy(builder(pools.subList(0, 1))::build).hasMessageContaining("The map has");
    assertThatThrownBy(builder(List.of(pools.get(0), fresh))::build)
        .hasMessageContaining("replaced");
    ShardedDatabase.builder().shard("s1", fresh).build().close();
    assertThatThrownBy(builder(List.of(pools.get(0), fresh))::build)
        .hasMessageContaining("different sharded clusters");
    update(fresh, "update ashlar_sharding.shard set format = 2");
    assertThatThrownBy(ShardedDatabase.builder().shard("s1", fresh)::build)
        .hasMessageContaining("Upgrade");
    for (ThrowingCallable option :
        List.<ThrowingCallable>of(
            () -> builder(pools).shard("s0", fresh),
            () -> builder(pools).localTable("account"),
            () -> builder(pools).table("notes", "id"),
            () -> builder(pools).byModulo(0),
            () -> builder(pools).byModulo(1_025),
            () -> builder(pools).byRange(),
            () -> builder(pools).byRange(2, 1),
            () -> builder(pools).maxMergeRows(0))) {
      assertThatThrownBy(option).isInstanceOf(IllegalArgumentException.class);
    }
    assertThatThrownBy(ShardedDatabase.builder()::build).hasMessageContaining("no shard");
  }

  @Test
  void metersCountUntilTheClose() throws SQLException {
    ShardedDatabase measured = builder(pools).name("measured").build();
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    ShardingMetrics.of(measured).withTags(Tags.of("zone", "a")).bindTo(registry);

    value(measured, "select count(*) from account");

    assertThat(registry.getMeters())
        .extracting(meter -> meter.measure().iterator().next().getValue())
        .containsExactlyInAnyOrder(0.0, 0.0, 1.0, (double) db.stats().mapVersion());
    measured.close();
    assertThat(registry.getMeters()).isEmpty();
    assertThatThrownBy(() -> value(measured, "select id from account"))
        .hasMessageContaining("closed");
  }
}
