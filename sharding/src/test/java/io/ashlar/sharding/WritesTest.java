package io.ashlar.sharding;

import static io.ashlar.sharding.Databases.table;
import static io.ashlar.sharding.Databases.update;
import static io.ashlar.sharding.Databases.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.FailureKind;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.metrics.ShardingMetrics;
import io.ashlar.sharding.plan.Table;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.ByteArrayInputStream;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTimeoutException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.PGConnection;

/** Writes, transactions, DDL and the JDBC API. Account {@code n} is on shard {@code n % 3}. */
@Timeout(120)
class WritesTest {
  private static final Databases DATABASES = new Databases();
  private static final List<HikariDataSource> POOLS = DATABASES.create(3);
  private static final AtomicLong NANOS = new AtomicLong();
  private static ShardedDataSource db;

  private static ShardedDataSourceBuilder builder(List<? extends DataSource> pools) {
    return Databases.shards(pools)
        .ticker(NANOS::get)
        .tableByModulo("account", "id", 3)
        .table("other", "id")
        .copiedTable("country")
        .copiedTable("lookup");
  }

  @BeforeAll
  static void start() throws SQLException {
    db = builder(POOLS).build();
    update(
        db,
        "create table country(code text primary key); create table plain(id serial, note text)");
    update(
        db,
        "create table account(id int primary key, cents int, photo bytea, country text references country deferrable initially deferred)");
  }

  @BeforeEach
  void reset() throws SQLException {
    update(db, "delete from plain");
    for (DataSource pool : POOLS) {
      update(
          pool,
          "delete from account; delete from country; drop table if exists other, lookup cascade");
    }
    NANOS.addAndGet(TimeUnit.SECONDS.toNanos(2));
    assertThat(
            update(
                db,
                "insert into account(cents, id) values (10, 0), (10, ?), (?, 2), (10, 3)",
                1,
                10))
        .isEqualTo(4);
  }

  @AfterAll
  static void stop() {
    db.close();
    DATABASES.close();
  }

  private static void assertRejected(ThrowingCallable call, String reason) {
    assertThatThrownBy(call)
        .isInstanceOf(SQLFeatureNotSupportedException.class)
        .hasMessageContaining(reason);
  }

  private static Connection transaction() throws SQLException {
    Connection connection = db.getConnection();
    connection.setAutoCommit(false);
    return connection;
  }

  @Test
  void rowsOfOneInsertGoToTheirShards() throws SQLException {
    assertThat(value(POOLS.get(0), "select array_agg(id order by id) from account"))
        .isEqualTo("{0,3}");
    assertThat(value(POOLS.get(2), "select array_agg(id) from account")).isEqualTo("{2}");
  }

  @Test
  void failureOnOneShardUndoesTheWholeInsert() throws SQLException {
    assertThatThrownBy(() -> update(db, "insert into account(id) values (6), (7), (2)"))
        .hasMessageContaining("duplicate");
    assertThatThrownBy(
            () -> update(db, "insert into account(id, country) values (6, 'deferred'), (7, null)"))
        .hasMessageContaining("foreign key");

    assertThat(value(db, "select count(*) from account")).isEqualTo("4");
  }

  @Test
  void batchReturnsItsCountsInOrder() throws SQLException {
    try (Connection connection = db.getConnection();
        Statement batch = connection.createStatement()) {
      batch.addBatch("update account set cents = 1 where id = 1");
      batch.addBatch("insert into account(id) values (4), (5), (6)");
      batch.addBatch("delete from account where id in (0, 3)");
      batch.addBatch("insert into country values ('de')");
      batch.addBatch("update account set cents = 1 where id = 99");

      assertThat(batch.executeBatch()).containsExactly(1, 3, 2, 1, 0);
      assertThat(batch.executeLargeBatch()).isEmpty();
      batch.addBatch("select 1");
      assertRejected(batch::executeBatch, "only writes");
    }
  }

  @Test
  void nullKeyIsRejectedInAnInsertAndMatchesNothing() throws SQLException {
    assertRejected(
        () -> update(db, "insert into account(id) values (?)", (Object) null), "cannot be null");
    assertThat(update(db, "delete from account where id = ?", (Object) null)).isZero();
  }

  @Test
  void updateOfTheKeyIsRejected() throws SQLException {
    assertRejected(
        () -> update(db, "update account set cents = 1, id = 5 where id = 1"),
        "changes the shard key");
    assertRejected(
        () -> update(db, "update account set (cents, id) = (1, 5) where id = 1"),
        "changes the shard key");
    String upsert = "insert into account as a (id) values (1) on conflict (id) do update set id = ";
    assertRejected(() -> update(db, upsert + "5"), "changes the shard key");

    assertThat(update(db, upsert + "excluded.id, cents = a.cents + 1")).isOne();
  }

  @Test
  void selectForUpdateLocksOnOneShardAndIsRejectedAcrossShards() throws SQLException {
    try (Connection holder = transaction()) {
      Jdbc.string(holder, "select cents from account where id = 1 for update");

      assertThatThrownBy(
              () -> value(db, "select cents from account where id = 1 for update nowait"))
          .hasMessageContaining("lock");
      assertRejected(
          () -> value(db, "select cents from account where id in (1, 2) for update"), "FOR UPDATE");
    }
  }

  @Test
  void transactionThatWritesToASecondShardCannotCommit() throws SQLException {
    try (Connection connection = transaction()) {
      Jdbc.update(connection, "update account set cents = 5 where id = 1");
      assertThat(Jdbc.string(connection, "select sum(cents) from account")).isEqualTo("35");

      assertRejected(
          () -> Jdbc.update(connection, "update account set cents = 15 where id = 2"), "Saga");
      assertThatThrownBy(() -> Jdbc.string(connection, "select 1")).hasMessageContaining("aborted");
      assertThatThrownBy(connection::commit).hasMessageContaining("rolled back");
      assertRejected(
          () -> Jdbc.update(connection, "insert into account(id) values (7), (8)"), "[s1, s2]");
    }
    assertThat(value(db, "select sum(cents) from account")).isEqualTo("40");
  }

  @Test
  void savepointCoversAShardThatJoinsLater() throws SQLException {
    try (Connection connection = transaction()) {
      Savepoint savepoint = connection.setSavepoint("first");
      Jdbc.update(connection, "update account set cents = 5 where id = 1");
      assertThatThrownBy(() -> Jdbc.update(connection, "insert into account(id) values (1)"));
      connection.rollback(savepoint);
      connection.releaseSavepoint(connection.setSavepoint());
      Jdbc.update(connection, "update account set cents = cents + 1 where id = 1");
      connection.setAutoCommit(true);

      assertThat(savepoint.getSavepointName()).isEqualTo("first");
      assertThatThrownBy(connection::commit).hasMessageContaining("autoCommit");
    }
    assertThat(value(db, "select cents from account where id = 1")).isEqualTo("11");
  }

  @Test
  void copiedTableIsWrittenEverywhereAndOthersOnlyAtHome() throws SQLException {
    try (Connection connection = transaction()) {
      assertThat(Jdbc.update(connection, "insert into country select 'de' on conflict do nothing"))
          .isOne();
      Jdbc.update(connection, "insert into plain(note) select code from country");
      connection.commit();
    }

    assertThat(
            value(
                POOLS.get(2),
                "select (select count(*) from country) || '/' || count(*) from plain"))
        .isEqualTo("1/0");
    assertThat(value(db, "select note from plain")).isEqualTo("de");
  }

  @Tag("ci")
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          update account set cents = 0 | not confined
          delete from account where id in (1, 2) | not confined
          update account a set cents = b.cents from account b where a.id = 1 and b.id = 2 | not confined
          delete from account a using account b where a.id = 1 | not confined
          insert into account(id, cents) values (4, (select max(cents) from account)) | not confined
          insert into account(cents) values (1) | no plain value
          insert into account(id) values (1 + 5) | no plain value
          insert into account(id) select 5 | VALUES
          insert into account values (5) union select 6 | VALUES
          insert into account(cents, id) values (5) | no plain value
          insert into public.account values ('five') | cannot be five
          insert into country (with x as (select 1) select 'a') union (values ((select id from account))) | copies would differ
          update country set code = 'a' from plain | home shard
          alter table account attach partition plain default | moves rows
          alter table account rename cents to id | renames
          alter table plain add primary key (id); create table other(id int references plain) | crosses shards
          create table lookup(id int references account) | crosses shards
          alter table account add unique (id, cents), add foreign key (cents, id) references account(id, cents) not valid | crosses shards
          create table other(id text references country on delete set null) | changes the shard key
          create rule r as on insert to plain do also delete from account | rule r
          insert into account(id) values (7), (8) returning id | RETURNING
          insert into account(id, cents) values (7, nextval('plain_id_seq')) | sequences
          insert into plain(id) select id from account where id = 0 | home shard
          insert into country values (now()) | copies would differ
          insert into country select id from account where id = 1 | copies would differ
          delete from country where code = (select code from country limit 1) | copies would differ
          create table other(id int, mail text unique) | unique constraint
          create table other(id int, mail text, unique (mail) include (id)) | unique constraint
          create table other(id serial primary key) | sequence
          create table other(id int, n int generated always as identity) | sequence
          create table other(id float8) | no usable key
          create table other(id int references account) | crosses shards
          create table other(id text references country on update cascade) | changes the shard key
          create table lookup(at timestamp default now()) | would differ
          create table other as select 1 as id | CREATE ... AS
          create unique index concurrently on account(cents) | unique index
          alter table account rename to accounts | renames
          alter table account rename column id to key | renames
          alter table account alter id type int using id + 1 | rewrites
          create table other(id int); create table x(n int); create schema s; create table s.other(id int) | two schemas
          create function f() returns trigger language plpgsql as 'begin end'; create trigger t before insert on account execute function f() | trigger
          """)
  void isRejectedAndChangesNothing(String sql, String reason) throws SQLException {
    assertRejected(() -> update(db, sql), reason);

    assertThat(value(db, "select sum(cents) from account")).isEqualTo("40");
    assertThatThrownBy(() -> value(db, "select * from other"))
        .hasMessageContaining("does not exist");
  }

  @Test
  void textKeyIsRoutedOnlyAsPostgresqlWouldStoreIt() throws SQLException {
    update(db, "create table other(id varchar(3) primary key)");
    update(db, "insert into other values ('a'), ('b '::text), (cast(? as varchar))", "c");

    assertRejected(() -> update(db, "insert into other values ('abc ')"), "cannot be");
    assertRejected(() -> update(db, "insert into other values ('007'::int)"), "no plain value");
    assertRejected(() -> update(db, "insert into other values (7)"), "cannot be");
    assertThat(table(db, "select id from other where id in ('a', 'b ', 'c')")).hasSize(4);
  }

  @Test
  void keyThatTheDriverConvertsIsNotTrusted() throws SQLException {
    update(db, "create table other(id text)");
    try (Connection connection = db.getConnection();
        PreparedStatement text = connection.prepareStatement("insert into other values (?)");
        PreparedStatement number =
            connection.prepareStatement("delete from account where id = ?")) {
      text.setObject(1, "007", Types.INTEGER);
      assertRejected(text::execute, "converted by setObject");
      text.setObject(1, "007", Types.VARCHAR);
      assertThat(text.executeUpdate()).isOne();

      for (int type : new int[] {Types.INTEGER, Types.SMALLINT, Types.VARCHAR, Types.REAL}) {
        number.setObject(1, (1L << 32) + 1, type);
        assertRejected(number::execute, "not confined");
      }
      int id = 0;
      for (int type : new int[] {Types.INTEGER, Types.SMALLINT, Types.BIGINT, Types.OTHER}) {
        number.setObject(1, id++, type);
        assertThat(number.executeUpdate()).isOne();
      }
    }
  }

  @Test
  void copiesAreComparedBeforeTheyCommit() throws SQLException {
    update(db, "insert into country values ('de')");

    assertRejected(() -> update(db, "update country set code = xmin::text"), "copies would differ");
    assertRejected(
        () -> update(db, "update country set code = ?::timestamptz::text", "now"),
        "copies would differ");
    assertRejected(
        () -> update(db, "alter table country alter code type text using random()"),
        "copies would differ");
    assertThat(value(POOLS.get(1), "select code from country")).isEqualTo("de");
  }

  @Test
  void batchInATransactionStaysOnOneShard() throws SQLException {
    try (Connection connection = transaction();
        Statement batch = connection.createStatement()) {
      batch.addBatch("update account set cents = 0 where id = 0");
      batch.addBatch("update account set cents = 0 where id = 3");
      assertThat(batch.executeBatch()).containsExactly(1, 1);
      batch.addBatch("update account set cents = 0 where id = 1");
      assertRejected(batch::executeBatch, "[s0, s1]");
      connection.rollback();
      batch.addBatch("create index concurrently on account(cents)");
      assertRejected(batch::executeBatch, "only writes");
    }
    try (Connection connection = db.getConnection();
        PreparedStatement insert =
            connection.prepareStatement(
                "insert into account values (?), (?)", Statement.RETURN_GENERATED_KEYS)) {
      insert.setInt(1, 7);
      insert.setInt(2, 8);
      assertRejected(insert::execute, "generated keys");
      assertThat(Jdbc.strings(connection, "insert into country values ('de') returning code"))
          .containsExactly("de");
      assertThat(Jdbc.strings(connection, "delete from account where id = 9 returning id"))
          .isEmpty();
    }
  }

  @Test
  void operatorsGetReasons() throws SQLException {
    assertThat(db.describe()).contains("other: HASH id (does not exist)");
    assertThatThrownBy(() -> db.shardOf("missing", 1)).hasMessageContaining("no key");
    assertThatThrownBy(() -> builder(POOLS).tableByModulo("a", "id", 1_025))
        .hasMessageContaining("1025");
    assertThatThrownBy(() -> builder(POOLS).tableByRange("a", "id")).hasMessageContaining("bounds");
    assertThatThrownBy(
            () -> builder(POOLS).tableByRange("a", "id", LongStream.range(0, 1_024).toArray()))
        .hasMessageContaining("bounds");
    try (Connection other = POOLS.get(0).getConnection()) {
      Jdbc.update(other, "select pg_advisory_lock(" + (Jdbc.INSTALL_LOCK + 3) + ")");
      assertThatThrownBy(Rebalancer.builder(db, shard -> "").build()::recover)
          .hasMessageContaining("Another rebalancer");
      Jdbc.update(other, "select pg_advisory_unlock_all()");
    }
    update(POOLS.get(1), "update ashlar_sharding.shard set format = 2");
    Throwable newer = catchThrowable(builder(POOLS)::build);
    update(POOLS.get(1), "update ashlar_sharding.shard set format = 1");
    assertThat(newer).hasMessageContaining("Upgrade");
  }

  @Test
  void snapshotFromBeforeTheMapIsNotRead() throws SQLException {
    update(POOLS.get(1), "update ashlar_sharding.shard set version = 0");
    try (Connection snapshot = transaction()) {
      snapshot.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
      NANOS.addAndGet(Cluster.LEASE.toNanos());

      assertThatThrownBy(() -> Jdbc.string(snapshot, "select cents from account where id = 1"))
          .hasMessageContaining("older than a move");
      assertThat(value(db, "select cents from account where id = 1")).isEqualTo("10");
    } finally {
      update(POOLS.get(1), "update ashlar_sharding.shard set version = 1");
    }
  }

  @Test
  void partitionIsReachedOnlyThroughItsParent() throws SQLException {
    update(
        db,
        "create table other(id uuid, n int default 1) partition by list (n); create table part partition of other default");
    update(db, "create table lookup(n int default 1)");

    assertThat(update(db, "insert into other values (?)", UUID.randomUUID())).isOne();
    assertRejected(() -> table(db, "select * from part"), "partition");
    assertRejected(() -> update(db, "insert into other values ('{1}')"), "cannot be");
  }

  @Test
  void batchKeepsTheValuesThatItWasGiven() throws SQLException {
    try (Connection connection = db.getConnection();
        PreparedStatement insert =
            connection.prepareStatement(
                "insert into account(id, photo, cents) values (?, ?, length(?))",
                Statement.NO_GENERATED_KEYS)) {
      byte[] photo = {0};
      for (int id = 10; id < 13; id++) {
        photo[0] = (byte) id;
        insert.clearParameters();
        insert.setInt(1, id);
        insert.setBytes(2, photo);
        insert.setAsciiStream(3, id == 10 ? null : new ByteArrayInputStream(photo), 1);
        insert.addBatch();
      }
      insert.cancel();
      assertThat(insert.executeLargeBatch()).containsExactly(1, 1, 1);
      insert.addBatch();
      insert.clearBatch();
      assertThat(insert.executeBatch()).isEmpty();
      assertThat(insert.getLargeUpdateCount()).isEqualTo(-1);
      assertThat(insert.getMoreResults()).isFalse();

      PreparedStatement query =
          connection.prepareStatement(
              "select sum(get_byte(photo, 0)) from account where ?::date is null and ?::timestamp is not null");
      query.setNull(1, Types.DATE);
      query.setTimestamp(2, new Timestamp(0), Calendar.getInstance());
      ResultSet sum = query.executeQuery();
      assertThat(sum.next() ? sum.getInt(1) : 0).isEqualTo(33);
      assertThat(
              sum.isWrapperFor(ResultSet.class)
                  && sum.isWrapperFor(org.postgresql.jdbc.PgResultSet.class))
          .isTrue();
      assertThat(sum.unwrap(ResultSet.class)).isSameAs(sum);
      assertThat(query.getLargeUpdateCount()).isEqualTo(-1);
      assertThat(query.getMoreResults()).isFalse();

      connection.setAutoCommit(false);
      Savepoint released = connection.setSavepoint();
      connection.releaseSavepoint(released);
      assertThatThrownBy(() -> connection.rollback(released))
          .hasMessageContaining(" does not exist");
    }
  }

  @Test
  void keyCannotChangeItsHashFunction() throws SQLException {
    update(db, "create table other(id int)");
    update(db, "alter table other alter id type bigint");
    update(db, "create index concurrently on other(id)");

    assertRejected(
        () -> update(db, "alter table other alter id type text"), "hash its key differently");
  }

  @Test
  void viewsAndFunctionsAreRejectedEvenIfAnotherProcessHasJustCreatedThem() throws SQLException {
    update(POOLS.get(0), "create view rich as select * from account");
    assertRejected(() -> table(db, "select * from plain, rich"), "view");

    for (DataSource pool : POOLS) {
      update(
          pool, "create function twice(int) returns int immutable language sql as 'select 2 * $1'");
    }
    assertRejected(() -> table(db, "select twice(cents) from account"), "trustedFunction");
    try (ShardedDataSource trusting = builder(POOLS).trustedFunction("Twice").build()) {
      assertThat(value(trusting, "select sum(twice(cents)) from account")).isEqualTo("80");
    }
  }

  @Test
  void cachedPlanFollowsDdlOfAnotherProcess() throws SQLException {
    update(db, "create table other(id int)");
    assertThat(table(db, "select * from other order by id")).containsExactly("id:int4");

    for (DataSource pool : POOLS) {
      update(pool, "alter table other add note text");
    }
    NANOS.addAndGet(TimeUnit.SECONDS.toNanos(2));

    assertThat(table(db, "select * from other order by id")).containsExactly("id:int4 | note:text");
  }

  @Test
  void javaAndPostgresqlAgreeOnEveryBucket() throws SQLException {
    RandomGenerator random = new java.util.Random(54);
    for (String type : List.of("bigint", "text", "uuid")) {
      update(db, "drop table if exists other");
      update(db, "create table other(id " + type + ")");
      Table other = Jdbc.with(POOLS.get(0), db.cluster()::refreshPlanner).catalog().table("other");
      for (int i = 0; i < 40; i++) {
        Object key =
            switch (type) {
              case "bigint" -> random.nextLong() >> i;
              case "text" -> "ä€😀".repeat(i % 2) + "x".repeat(i);
              default -> new UUID(random.nextLong(), random.nextLong());
            };
        assertThat(
                value(
                    POOLS.get(0),
                    "select " + other.bucketSql("") + " from (select ? as id) t",
                    key))
            .isEqualTo("" + other.bucket(key));
      }
    }
  }

  @Test
  void rangesAndRemaindersAgreeWithPostgresql() throws SQLException {
    try (ShardedDataSource ranged =
        builder(POOLS).tableByRange("\"Ranged\"", "id", 0, 100).build()) {
      update(ranged, "create table \"Ranged\"(id int)");
      for (long key : new long[] {-7, -1, 0, 99, 100, 101}) {
        assertThat(ranged.shardOf("Ranged", key))
            .isEqualTo(key < 0 ? "s0" : key < 100 ? "s1" : "s2");
        for (String name : List.of("Ranged", "account")) {
          Table table = ranged.cluster().planner().catalog().table(name);
          assertThat(
                  value(
                      POOLS.get(0),
                      "select " + table.bucketSql("") + " from (select ? as id) t",
                      key))
              .isEqualTo("" + table.bucket(key));
        }
      }
      assertThatThrownBy(() -> ranged.shardOf("plain", 1)).hasMessageContaining("no key");
    }
  }

  @Tag("ci")
  @Test
  void slowShardEndsAtTheTimeoutOrDeadlineAndIsNamed() throws SQLException {
    try (Connection blocker = POOLS.get(1).getConnection()) {
      blocker.setAutoCommit(false);
      Jdbc.update(blocker, "lock account");

      assertThatThrownBy(() ->
              Deadline.after(Duration.ofMillis(900))
                  .call(() -> value(db, "select count(*) from account")))
          .isInstanceOf(SQLTimeoutException.class)
          .hasMessageMatching("(?s).*(Shard s1|deadline).*");
      assertThat(value(db, "select cents from account where id = 2")).isEqualTo("10");
      blocker.rollback();
    }
  }

  @Test
  void deadShardFailsOnlyTheStatementsThatNeedIt() throws SQLException {
    Outage outage = new Outage();
    try (ShardedDataSource partly =
        builder(List.of(outage.wrap(POOLS.get(0)), POOLS.get(1), POOLS.get(2))).build()) {
      outage.at(event -> true);

      assertThatThrownBy(() -> table(partly, "select id from account"))
          .hasMessageContaining("Shard s0");
      assertThatThrownBy(() -> table(partly, "select count(*) from account"))
          .hasMessageContaining("Shard s0");
      NANOS.addAndGet(TimeUnit.SECONDS.toNanos(2));
      assertThat(update(partly, "update account set cents = 0 where id = 1")).isOne();
    }
  }

  @Test
  void commitAnsweredByALostConnectionHasAnUnknownOutcome() throws SQLException {
    Outage outage = new Outage();
    try (ShardedDataSource lossy =
        builder(List.of(POOLS.get(0), POOLS.get(1), outage.wrap(POOLS.get(2)))).build()) {
      outage.at("after commit"::equals);
      Throwable one =
          catchThrowable(() ->
              Jdbc.transaction(
                  lossy, c -> Jdbc.update(c, "update account set cents = 0 where id = 2")));
      outage.end();
      outage.at("before commit"::equals);
      Throwable several =
          catchThrowable(() -> update(lossy, "insert into account(id) values (7), (8)"));

      assertThat(one)
          .hasMessageContaining("outcome is unknown")
          .hasFieldOrPropertyWithValue("SQLState", "08007");
      assertThat(FailureKind.of(one)).isEqualTo(FailureKind.UNCERTAIN);
      assertThat(value(db, "select cents from account where id = 2")).isEqualTo("0");
      assertThat(several).hasMessageContaining("[s1] have committed");
      assertThat(FailureKind.of(catchThrowable(() -> update(db, "delete from account"))))
          .isEqualTo(FailureKind.REJECTED);
    }
  }

  @Test
  void streamedResultSurvivesWritesOnItsConnection() throws SQLException {
    try (Connection connection = db.getConnection();
        Statement statement = connection.createStatement()) {
      statement.setFetchSize(1);
      ResultSet rows = statement.executeQuery("select id from account");
      List<Integer> ids = new ArrayList<>();
      while (rows.next()) {
        ids.add(rows.getInt("id"));
        assertThat(rows.getRow()).isEqualTo(ids.size());
        assertThat(rows.isFirst()).isEqualTo(ids.size() == 1);
        Jdbc.update(connection, "update account set cents = 0 where id = ?", rows.getInt(1));
      }

      assertThat(ids).containsExactlyInAnyOrder(0, 1, 2, 3);
      assertThat(rows.isAfterLast()).isTrue();
      assertThat(rows.getStatement()).isEqualTo(statement);
      assertRejected(rows::isLast, "streamed");
      assertThat(value(db, "select sum(cents) from account")).isEqualTo("0");
      assertThat(statement.getMoreResults()).isFalse();
      assertThat(rows.isClosed()).isTrue();
      assertThatThrownBy(rows::next).hasMessageContaining("closed");
      assertThat(Jdbc.strings(connection, "select name from pg_cursors where name <> ''"))
          .isEmpty();

      connection.setAutoCommit(false);
      statement.setMaxRows(3);
      rows = statement.executeQuery("select id from account");
      assertThat(List.of(rows.next(), rows.next(), rows.next(), rows.next()))
          .containsExactly(true, true, true, false);
      connection.rollback();
      rows.close();
      assertThat(Jdbc.string(connection, "select count(*) from account")).isEqualTo("4");
    }
  }

  @Test
  void statementsBehaveAsTheDriversOwn() throws Exception {
    Connection connection = db.getConnection();
    connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
    connection.setClientInfo("ApplicationName", "shop");
    PreparedStatement insert =
        connection.prepareStatement(
            "insert into account(id, photo, cents) values (?, ?, length(?))",
            new String[] {"cents"});
    assertThat(insert.getParameterMetaData().getParameterCount()).isEqualTo(3);
    assertThat(insert.getUpdateCount()).isEqualTo(-1);
    assertThatThrownBy(insert::execute).hasMessageContaining("parameter 1");
    insert.setInt(1, 7);
    insert.setBinaryStream(2, new ByteArrayInputStream(new byte[] {1, 2}), 1);
    insert.setCharacterStream(3, new StringReader("abc"));
    insert.setQueryTimeout(60);

    assertThat(insert.executeLargeUpdate()).isOne();
    ResultSet keys = insert.getGeneratedKeys();
    assertThat(keys.next() ? keys.getInt(1) : 0).isEqualTo(3);
    assertThat(insert.getQueryTimeout()).isEqualTo(60);
    assertThat((Object) insert.getWarnings()).isNull();
    assertThat(insert.getConnection())
        .isEqualTo(connection.getMetaData().getConnection())
        .hasSameHashCodeAs(connection);
    assertThatThrownBy(() -> insert.execute("select 1")).hasMessageContaining("no further SQL");
    assertThat(value(db, "select photo::text from account where id = 7")).isEqualTo("\\x01");

    Statement plain = connection.createStatement();
    plain.execute("set time zone 'Asia/Tokyo'");
    assertThat(
            Jdbc.string(
                connection,
                "select current_setting('timezone') || current_setting('transaction_isolation') from account where id = 2"))
        .isEqualTo("Asia/Tokyorepeatable read");
    Jdbc.string(
        connection,
        "select set_config('timezone', ?, false)",
        java.util.TimeZone.getDefault().getID());
    assertThat(
            plain.executeUpdate(
                "insert into account(id) values (8)", Statement.RETURN_GENERATED_KEYS))
        .isOne();
    assertThat(plain.getGeneratedKeys().next()).isTrue();
    assertThatThrownBy(() -> plain.executeQuery("delete from account where id = 8"))
        .hasMessageContaining("No results");
    assertThatThrownBy(() -> plain.executeUpdate("select 1"))
        .hasMessageContaining("none was expected");
    assertRejected(plain::closeOnCompletion, "closeOnCompletion");
    assertRejected(() -> connection.unwrap(PGConnection.class), "bypass");
    assertThat(connection.isWrapperFor(PGConnection.class)).isFalse();
    assertRejected(
        () ->
            connection
                .createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE)
                .execute("select 1"),
        "updatable");
    assertRejected(
        () ->
            connection
                .createStatement(ResultSet.TYPE_SCROLL_INSENSITIVE, ResultSet.CONCUR_READ_ONLY)
                .execute("select id from account"),
        "scroll");
    assertThat(connection.toString() + insert).contains("s1", "insert into");

    connection.abort(Runnable::run);
    connection.close();
    assertThat(List.of(connection.isClosed(), insert.isClosed(), connection.isValid(1)))
        .containsExactly(true, true, false);
    assertThatThrownBy(insert::execute).hasMessageContaining("closed");
    assertThatThrownBy(connection::createStatement).hasMessageContaining("closed");
    POOLS.forEach(pool -> pool.getHikariPoolMXBean().softEvictConnections());
  }

  @Tag("ci")
  @Test
  void mistakesInTheConfigurationAreRejected() throws SQLException {
    DataSource fresh = DATABASES.create();
    assertThatThrownBy(builder(List.of(POOLS.get(0), POOLS.get(2), POOLS.get(1)))::build)
        .hasMessageContaining("given as s1 is the shard s2");
    assertThatThrownBy(builder(POOLS.subList(0, 2))::build)
        .hasMessageContaining("The map has the shards");
    assertThatThrownBy(builder(List.of(POOLS.get(0), POOLS.get(1), fresh))::build)
        .hasMessageContaining("replaced");
    assertThatThrownBy(Databases.shards(POOLS).table("account", "cents")::build)
        .hasMessageContaining("distributed by MODULO id");
    update(db, "insert into plain(id) select generate_series(1, 20)");
    assertThatThrownBy(builder(POOLS).table("plain", "id")::build)
        .hasMessageContaining("already has rows");
    assertThatThrownBy(builder(POOLS).copiedTable("plain")::build)
        .hasMessageContaining("already has rows");
    assertThatThrownBy(builder(POOLS).table("plain", "typo")::build)
        .hasMessageContaining("Table plain");
    ShardedDataSource.builder().shard("s2", fresh).build().close();
    assertThatThrownBy(builder(List.of(POOLS.get(0), POOLS.get(1), fresh))::build)
        .hasMessageContaining("different sharded clusters");

    for (ThrowingCallable option :
        List.<ThrowingCallable>of(
            () -> builder(POOLS).shard("s0", fresh),
            () -> builder(POOLS).table("account", "id"),
            () -> builder(POOLS).table("a.b", "id"),
            () -> builder(POOLS).tableByModulo("a", "id", 0),
            () -> builder(POOLS).tableByRange("a", "id", 2, 1),
            () -> builder(POOLS).maxMergeBytes(0))) {
      assertThatThrownBy(option).isInstanceOf(IllegalArgumentException.class);
    }
    assertThatThrownBy(ShardedDataSource.builder()::build).hasMessageContaining("no shard");
  }

  @Test
  void instanceOfAnOlderReleaseFollowsRulesThatItDoesNotDeclare() throws SQLException {
    ShardedDataSource older = Databases.shards(POOLS).name("older").build();
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    ShardingMetrics metrics = ShardingMetrics.of(older).withTags(Tags.of("zone", "a"));
    metrics.bindTo(registry);

    assertThat(value(older, "select count(*) from account")).isEqualTo("4");
    assertThat(registry.get("ashlar.sharding.statements.scattered").functionCounter().count())
        .isOne();
    assertThat(registry.getMeters())
        .hasSize(4)
        .allMatch(meter -> meter.measure().iterator().next().getValue() >= 0);
    assertThatThrownBy(() -> metrics.bindTo(registry)).hasMessageContaining("another name");
    assertThat(older.unwrap(ShardedDataSource.class).getLoginTimeout()).isZero();
    assertThatThrownBy(() -> older.unwrap(String.class)).isInstanceOf(SQLException.class);
    assertRejected(() -> older.getConnection("a", "b"), "pools");
    assertRejected(() -> older.setLoginTimeout(1), "pools");

    older.close();
    assertThat(registry.getMeters()).isEmpty();
    assertThatThrownBy(older::getConnection).hasMessageContaining("closed");
  }
}
