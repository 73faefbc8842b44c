package io.ashlar.sharding;

import static io.ashlar.sharding.Databases.update;
import static io.ashlar.sharding.Databases.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.sharding.jdbc.Jdbc;
import java.sql.Connection;
import java.sql.JDBCType;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.ShardingKey;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

class BoundConnectionTest extends AccountsFixture {
  private DataSource account(int id) {
    return db.forKey("account", id);
  }

  @Test
  void supportsViewsMergeLocksAndSerializableTransactions() throws SQLException {
    try (Connection connection = account(1).getConnection()) {
      connection.setAutoCommit(false);
      Jdbc.update(connection, "set transaction isolation level serializable;");
      Jdbc.update(connection, "select pg_advisory_xact_lock(1)");
      Jdbc.update(connection, "create temp view own as select * from account where id = 1");
      Jdbc.update(
          connection,
          "merge into account a using own on a.id = own.id when matched then update set cents = 11");
      Jdbc.update(connection, "drop view pg_temp.own");
      connection.setAutoCommit(true);

      assertThat(db.shardOf(connection)).isEqualTo("s1");
      assertThat(connection).hasToString("BoundConnection[sharded, bucket 1 on s1]");
    }
    assertThat(value(db, "select cents from account where id = 1")).isEqualTo("11");
  }

  @Test
  void fenceRejectsWhatBelongsElsewhere() throws SQLException {
    update(db, "create sequence numbers; create view notes as select * from plain");
    Map<String, String> reasons =
        Map.of(
            "insert into account(id) values (2)", "belongs to shard s2",
            "update account set id = 2 where id = 1", "belongs to shard s2",
            "delete from country", "reference table",
            "truncate account", "all shards",
            "select * from plain", "home shard",
            "select * from notes", "home shard",
            "insert into plain default values", "home shard",
            "select nextval('numbers')", "maximum value",
            "alter table account add n int", "forMigrations",
            "select 1; commit", "must not begin or end");

    try (Connection connection = account(1).getConnection()) {
      reasons.forEach((sql, reason) ->
          assertThatThrownBy(() -> Jdbc.update(connection, sql), sql).hasMessageContaining(reason));
    }
    assertThat(value(account(0), "select nextval('numbers') + count(*) from plain")).isEqualTo("1");
  }

  @Test
  void tableThatWasCreatedThroughThePoolsIsFencedAndMakesABareKeyAmbiguous() throws SQLException {
    for (DataSource pool : shards) {
      update(pool, "create table other(id int)");
    }
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));

    assertThatThrownBy(
            () -> update(db.forKey("other", 1), "insert into other select generate_series(1, 20)"))
        .hasMessageContaining("belongs to shard");
    assertThatThrownBy(db.forKey(1)::getConnection).hasMessageContaining("ambiguous");
    assertThatThrownBy(db.forKey("account", "one")::getConnection)
        .hasMessageContaining("not a key");
  }

  @Test
  void bucketStaysHeldAfterARollbackToASavepoint() throws SQLException {
    String holds =
        "select count(*) from pg_locks l, pg_database d where locktype = 'advisory' and l.database = d.oid and datname = current_database()";
    try (Connection connection = account(1).getConnection()) {
      connection.setAutoCommit(false);
      Savepoint start = connection.setSavepoint("start");
      Jdbc.update(connection, "select 1");

      connection.rollback(start);

      assertThat(value(shards.get(1), holds)).isEqualTo("1");
      connection.rollback();
      assertThat(value(shards.get(1), holds)).isEqualTo("0");
      assertThat(connection.isWrapperFor(PGConnection.class)).isTrue();
      connection.unwrap(PGConnection.class);
      assertThat(value(shards.get(1), holds)).isEqualTo("1");
    }
  }

  @Test
  void jdbcsBuilderTakesAKeyWithItsTableOrNoKey() throws SQLException {
    ShardingKey key =
        db.createShardingKeyBuilder()
            .subkey("account", JDBCType.VARCHAR)
            .subkey(2, JDBCType.INTEGER)
            .build();

    try (Connection bound = db.createConnectionBuilder().shardingKey(key).build();
        Connection unbound = db.createConnectionBuilder().shardingKey(null).build()) {
      assertThat(db.shardOf(bound)).isEqualTo("s2");
      assertRejected(() -> db.shardOf(unbound), "forKey");
    }
    assertRejected(db.createConnectionBuilder().user("a").password("b")::build, "password");
    assertThatThrownBy(db.createShardingKeyBuilder()::build).hasMessageContaining("a value");
    assertThatThrownBy(db.createConnectionBuilder().shardingKey(new ShardingKey() {})::build)
        .hasMessageContaining("createShardingKeyBuilder");
  }

  @Test
  void sequenceIssuesNumbersOnlyOnTheHomeShard() throws SQLException {
    update(
        db,
        "create sequence tickets as int; create table ticket(n int default nextval('tickets'))");

    for (String change : List.of("cache 1", "as bigint", "cycle", "restart")) {
      update(db, "alter sequence tickets " + change);
      assertThatThrownBy(() -> value(account(1), "select nextval('tickets')"), change)
          .hasMessageContaining("maximum value");
    }
  }

  /** The sequence of shard 1 used to be revived, and then repeated the home shard's numbers. */
  @Test
  void setvalIsRejectedAtAnyDepth() throws SQLException {
    update(
        db,
        """
        create sequence invoices;
        create function rewind() returns bigint return setval('invoices', 1);
        create view rewound as select setval('invoices', 1)
        """);

    for (String sql :
        List.of(
            "select setval('invoices', 1)",
            "select pg_catalog.\"setval\" /* again */ ('invoices', 1, false)",
            "do $$ begin perform SETVAL('invoices', 1); end $$",
            "select rewind()",
            "{call rewind}",
            "table rewound")) {
      assertRejected(() -> update(account(1), sql), "without a shard key");
    }
    try (ShardedDataSource trusting = builder(shards).trustedFunction("rewind").build()) {
      assertRejected(() -> update(trusting, "select rewind() from account where id = 1"), "setval");
    }

    assertThatThrownBy(() -> value(account(1), "select nextval('invoices')"))
        .hasMessageContaining("maximum value");
    assertThat(value(db, "select setval('invoices', 7)")).isEqualTo("7");
  }

  /** Transactions on two shards used to hold the lock on the same row at the same time. */
  @Test
  void lockOnAReferenceRowIsRejectedAtAnyDepth() throws SQLException {
    update(
        db,
        """
        create table lookup(id int) partition by list(id);
        create table lookup_rest partition of lookup default;
        create view lookups as select id from lookup;
        create view sorted_lookups as select id from lookups order by id;
        create view locked_lookups as select id from lookup for update;
        create function lock_countries() returns void language plpgsql as $$
          begin perform from country for update; end $$
        """);

    for (String sql :
        List.of(
            "select from country for update",
            "select from lookup_rest for share",
            "select from sorted_lookups for update",
            "table locked_lookups",
            "select lock_countries()")) {
      assertRejected(() -> update(account(1), sql), "FOR UPDATE OF");
    }
    assertRejected(
        () -> update(account(1), "create temp view hidden as select id from lookup"),
        "temporary view");

    String lockAccount =
        "select cents from account a left join country on code = country where id = 1 for update of a";
    assertThat(value(account(1), lockAccount)).isEqualTo("10");
    assertThat(value(account(1), "select count(*) from sorted_lookups")).isEqualTo("0");
  }

  @Test
  void lockOnAReferenceRowIsFoundBehindACascadeAPartitionAViewOrADefault() throws SQLException {
    try (ShardedDataSource trusting =
        builder(shards).trustedFunction("on_change").trustedFunction("pick").build()) {
      update(
          trusting,
          """
          create function pick() returns text language sql as 'select code from country for update';
          create function on_change() returns trigger language plpgsql as $$
            begin perform pick(); return null; end $$;
          create table parent(id int primary key);
          create table child(id int references parent on delete cascade) partition by list(id);
          create table child_rest partition of child default;
          create trigger on_change after insert or delete on child_rest
            for each row execute function on_change();
          create view children as select id from child;
          create table visit(code text default pick())
          """);

      try {
        for (String sql :
            List.of(
                "delete from parent",
                "insert into child values (null)",
                "insert into children values (null)",
                "insert into visit default values")) {
          assertRejected(() -> update(trusting.forKey("account", 0), sql), "FOR UPDATE OF");
        }
      } finally {
        // The other tests share these shards, and do not trust the functions.
        update(trusting, "drop table parent, child, visit cascade");
      }
    }
  }

  @Test
  void partitionsHaveTheFenceOfTheirTable() throws SQLException {
    for (String table : List.of("other", "journal")) {
      update(
          db,
          "create table %1$s(id int) partition by list(id); create table %1$s_1 partition of %1$s default"
              .formatted(table));
    }

    for (String sql :
        List.of("truncate other_1", "table journal_1", "insert into journal_1 values (1)")) {
      assertThatThrownBy(() -> update(account(1), sql), sql)
          .hasMessageContaining("without a shard key");
    }
    assertThat(update(db.forKey("other", 1), "insert into other_1 values (1)")).isOne();
  }

  @Test
  void unwrappingAndUpdatableResultSetsNeedATransaction() throws SQLException {
    try (Connection connection = account(1).getConnection();
        Statement updatable =
            connection.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE)) {
      assertRejected(() -> connection.unwrap(PGConnection.class), "auto-commit");
      assertRejected(() -> updatable.executeQuery("table country"), "auto-commit");
    }
  }

  @Test
  void lockTableTakesNoSnapshot() throws SQLException {
    try (Connection connection = account(1).getConnection()) {
      connection.setAutoCommit(false);
      connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
      Jdbc.update(connection, "lock account in access share mode");

      update(db, "update account set cents = 99 where id = 1");

      assertThat(Jdbc.string(connection, "select cents from account where id = 1")).isEqualTo("99");
    }
  }

  @Test
  void lockThatWouldFollowTheSnapshotIsRejected() throws SQLException {
    try (Connection connection = account(1).getConnection();
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      statement.execute("lock account; table account");
      connection.rollback();
      connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);

      assertRejected(() -> statement.execute("lock account; table account"), "snapshot");
      statement.addBatch("lock account");
      assertRejected(statement::executeBatch, "snapshot");
      connection.setSavepoint();
      assertRejected(() -> statement.execute("lock account"), "snapshot");
    }
  }

  @Test
  void neitherABlockNorAnUnwrappedConnectionChangesOnlyOneShard() throws SQLException {
    try (Connection connection = account(1).getConnection()) {
      connection.setAutoCommit(false);
      Connection kept = (Connection) connection.unwrap(PGConnection.class);
      connection.setAutoCommit(true);

      Jdbc.execute(connection, "do $$ begin perform from account; end $$");
      assertRejected(
          () -> Jdbc.execute(connection, "do $$ begin alter table account add n int; end $$"),
          "forMigrations");
      assertThatThrownBy(() -> Jdbc.execute(kept, "insert into country values ('de')"))
          .hasMessageContaining("must change on all shards");
    }
  }

  @Test
  void functionThatContainsDdlIsRejectedAtAnyDepth() throws SQLException {
    update(
        db,
        """
        create procedure widen() language plpgsql as $$
          begin execute format('ALTER TABLE %I ADD n int', 'account'); end $$;
        create function upgrade() returns int language plpgsql as $$ begin call widen(); return 1; end $$;
        create view upgraded as select upgrade();
        create function scratch() returns int language plpgsql as $$
          begin create temp table t(); drop table pg_temp.t; return 1; end $$
        """);

    for (String sql : List.of("call widen()", "select public.UPGRADE ()", "table upgraded")) {
      assertRejected(() -> update(account(1), sql), "contains DDL");
    }
    try (ShardedDataSource trusting = builder(shards).trustedFunction("upgrade").build()) {
      assertRejected(() -> update(trusting, "select upgrade()"), "contains DDL");
    }
    assertThat(value(account(1), "select scratch()")).isEqualTo("1");
  }

  @Test
  void triggerOrPolicyThatContainsDdlIsRejected() throws SQLException {
    try (ShardedDataSource trusting =
        builder(shards).trustedFunction("on_write").trustedFunction("on_read").build()) {
      update(
          trusting,
          """
          create function on_write() returns trigger language plpgsql as $$
            begin create table archive(); return new; end $$;
          create table triggered(id int primary key);
          create trigger on_write before insert on triggered for each row execute function on_write();
          create function on_read() returns boolean language plpgsql as $$
            begin create table visits(); return true; end $$;
          create table secured(id int primary key);
          create policy on_read on secured using (on_read())
          """);
      DataSource bound = trusting.forKey("account", 0);

      for (String sql : List.of("insert into public.triggered values (1)", "table secured")) {
        assertRejected(() -> update(bound, sql), "contains DDL");
      }
      assertThat(value(bound, "select count(*) from triggered")).isEqualTo("0");
      // The other tests share these shards, and do not trust the functions.
      update(trusting, "drop table triggered, secured");
    }
  }
}
