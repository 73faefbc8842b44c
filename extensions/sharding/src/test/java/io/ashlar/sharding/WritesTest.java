package io.ashlar.sharding;

import static io.ashlar.sharding.Databases.update;
import static io.ashlar.sharding.Databases.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.sharding.jdbc.Jdbc;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Writes and transactions: what is routed, and what is rejected. */
class WritesTest extends AccountsFixture {

  @Test
  void insertOrBatchOverSeveralShardsIsRejected() throws SQLException {
    assertRejected(() -> update(db, "insert into account(id) values (6), (7)"), "forKey");
    try (Connection connection = db.getConnection();
        Statement batch = connection.createStatement()) {
      batch.addBatch("insert into account(id) values (6)");
      batch.addBatch("insert into account(id) values (7)");
      assertRejected(batch::executeBatch, "forKey");
      assertThat(connection.getAutoCommit()).isTrue();
    }
    assertThat(value(db, "select count(*) from account")).isEqualTo("4");
  }

  /** The lock's shard used to commit first, which released the lock before the write. */
  @Test
  void lockOnOneShardCannotProtectAWriteOnAnother() throws SQLException {
    for (String lock :
        List.of(
            "select pg_advisory_xact_lock(1)",
            "lock plain",
            "notify changes",
            "select 1 from account where id = 0 for update")) {
      try (Connection connection = transaction()) {
        Jdbc.update(connection, lock);
        assertRejected(() -> Jdbc.update(connection, "delete from account where id = 1"), "forKey");
      }
    }
  }

  @Test
  void serializableTransactionStaysOnOneShard() throws SQLException {
    try (Connection connection = transaction()) {
      Jdbc.update(connection, "set transaction isolation level serializable");
      Jdbc.update(connection, "select cents from account where id = 1");

      assertRejected(
          () -> Jdbc.update(connection, "select cents from account where id = 2"), "isolation");
    }
  }

  @Test
  void lostPhysicalConnectionClosesTheLogicalOneWithItsRole() throws SQLException {
    try (Connection connection = transaction()) {
      value(
          shards.get(0),
          "select pg_terminate_backend(?::int, 60000)",
          Jdbc.string(connection, "select pg_backend_pid()"));

      connection.rollback();

      assertThat(connection.isClosed()).isTrue();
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
          () -> Jdbc.update(connection, "insert into account(id) values (7), (8)"), "not confined");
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
  void referenceTableIsWrittenEverywhereAndOthersOnlyAtHome() throws SQLException {
    try (Connection connection = transaction()) {
      assertThat(Jdbc.update(connection, "insert into country select 'de' on conflict do nothing"))
          .isOne();
      Jdbc.update(connection, "insert into plain(note) select code from country");
      connection.commit();
    }

    assertThat(
            value(
                shards.get(2),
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
          insert into account(id) values (7), (8) returning id | not confined
          create table other(id int, document oid) | type oid
          create domain lob as oid; create table other(id int, documents lob[]) | type oid
          create domain number as int default nextval('plain_id_seq'); create table other(id int, n number) | sequence
          create function n() returns int8 return nextval('plain_id_seq'); create table other(id int, n int default n()) | function n
          select set_config('timezone', note, true) from plain | comes from a table
          select set_config('timezone', code, true) from country | differs between shards
          select set_config('app.request', gen_random_uuid()::text, true) | would differ between shards
          update pg_settings set setting = 'UTC' where name = 'TimeZone' | only one shard
          create table base(id int); alter table account inherit base | parent table
          create function total() returns int8 return (select count(*) from account); alter table plain add n int8 default total() | function total
          create function one() returns int return 1; create function two() returns int return one() + 1; alter table plain add check (id > two()) not valid | function two
          create view everyone as select id from account; create function f() returns trigger language plpgsql as 'begin perform from everyone; end'; create trigger t after insert on plain execute function f() | trigger
          create table child(id int) inherits (account) | child table
          select 1 from account, country where id = 1 for update | reference table
          select 1 from account, country c where id = 1 for share of c | reference table
          select a.count from account a | notation
          select (cents * interval '1 h')::interval day from account order by id | notation
          select setseed(0) from account | differs between shards
          create table other(id int, n int) partition by list(n); create table part partition of other default; create unique index on part(n) | unique constraint
          create function visible(int) returns bool return true; create policy p on account using (visible(id)) | policy p
          create function credit() returns int return 1; create function f() returns trigger language plpgsql as 'begin perform credit(); end'; create trigger t after insert on plain execute function f() | trigger
          create index concurrently on account(cents); alter table account add unique (cents) | several statements
          select name 'x' from account | notation
          select (select json_arrayagg(a.id)) from account a | aggregate
          create temp table scratch(n int) | forKey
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
          create unique index concurrently on account(cents, abs(id)) include (id) | unique index
          alter table account drop column if exists id, add id int default 2 | drops the shard key
          alter table account rename to accounts | renames
          alter table account rename column id to key | renames
          alter table account alter id type int using id + 1 | rewrites
          create table other(id int); create table x(n int); create schema s; create table s.other(id int) | two schemas
          create function f() returns trigger language plpgsql as 'begin end'; create trigger t before insert on account execute function f() | trigger
          """)
  void unsafeStatementIsRejectedAndChangesNothing(String sql, String reason) throws SQLException {
    assertRejected(() -> update(db, sql), reason);

    assertThat(value(db, "select sum(cents) from account")).isEqualTo("40");
    assertThatThrownBy(() -> value(db, "select * from other"))
        .hasMessageContaining("does not exist");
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
    assertThat(value(shards.get(1), "select code from country")).isEqualTo("de");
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
      assertRejected(insert::execute, "not confined");
      assertThat(Jdbc.strings(connection, "insert into country values ('de') returning code"))
          .containsExactly("de");
      assertThat(Jdbc.strings(connection, "delete from account where id = 9 returning id"))
          .isEmpty();
    }
  }

  @Test
  void lockConflictDoesNotRepeatAnInsertWhoseKeyTheCallerHas() throws SQLException {
    update(db, "insert into country values ('de')");
    try (Connection reader = shards.get(1).getConnection();
        Connection writer = transaction();
        Statement statement = writer.createStatement()) {
      reader.setAutoCommit(false);
      Jdbc.update(reader, "select from country for share");
      statement.execute("insert into country values ('fr')");
      statement.execute("insert into plain(note) values ('a')", Statement.RETURN_GENERATED_KEYS);

      assertThatThrownBy(() -> statement.execute("delete from country"))
          .hasMessageContaining("returned rows or keys");
    }
  }

  @Test
  void functionInColumnNotationIsRecognized() throws SQLException {
    update(
        db,
        "create function peers(account) returns bigint stable return (select count(*) from account)");

    assertRejected(() -> value(db, "select a.peers from account a where id = 1"), "function peers");
  }

  @Test
  void migrationCannotNumberRowsWithASequenceThatItHasJustCreated() {
    assertThatThrownBy(() ->
            update(
                db, "alter table account add n serial; alter table account alter n drop default"))
        .hasMessageContaining("the same numbers");
  }

  /** jOOQ quotes the names of functions, and the setting used to reach only the home shard. */
  @Test
  void quotedSetConfigReachesEveryShard() throws SQLException {
    try (Connection connection = transaction()) {
      Jdbc.update(connection, "select \"pg_catalog\".\"set_config\"('app.tenant', 'a', true)");

      assertThat(
              Jdbc.string(
                  connection, "select current_setting('app.tenant') from account where id = 1"))
          .isEqualTo("a");
    }
  }

  /** The router's own queries took the snapshot, which then missed the awaited commits. */
  @Test
  void tableLockIsRejectedAboveReadCommitted() throws SQLException {
    try (Connection connection = transaction()) {
      connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);

      assertRejected(() -> Jdbc.update(connection, "lock table plain"), "snapshot");
    }
  }

  /** The implicit commit used to close the driver's cursor after the first page. */
  @Test
  void autoCommitWriteReturnsAllRowsWhateverTheFetchSize() throws SQLException {
    try (Connection connection = db.getConnection();
        Statement statement = connection.createStatement()) {
      statement.setFetchSize(1);
      ResultSet rows =
          statement.executeQuery("insert into country values ('de'), ('fr') returning code");

      assertThat(List.of(rows.next(), rows.next(), rows.next())).containsExactly(true, true, false);
    }
  }

  @Test
  void lockThatCoversOnlyShardedRowsMayUseAReferenceTable() throws SQLException {
    update(db, "insert into country values ('de')");

    for (String sql :
        List.of(
            "select cents from account a, country where id = 1 for update of a",
            "select cents from account where id = 1 and exists (select 1 from country) for update")) {
      assertThat(value(db, sql)).isEqualTo("10");
    }
  }

  /** The index could not be rolled back, and no bound connection opened until it was dropped. */
  @Test
  void concurrentUniqueIndexOnAPartitionIsRejected() throws SQLException {
    update(
        db,
        "create table other(id int, n int) partition by list(n); create table rest partition of other default");

    assertRejected(() -> update(db, "create unique index concurrently on rest(n)"), "partition");
  }

  /** The router's query for the new schema used to begin the transaction. */
  @Test
  void isolationLevelCanBeSetRightAfterASchemaChange() throws SQLException {
    update(db, "create table other(id int)");

    try (Connection connection = transaction()) {
      Jdbc.update(connection, "set transaction isolation level serializable");

      assertThat(Jdbc.string(connection, "show transaction_isolation")).isEqualTo("serializable");
    }
  }

  /** Only the keys of the home shard used to be returned. */
  @Test
  void backfillThatRequestsGeneratedKeysIsRejected() throws SQLException {
    try (Connection connection = db.forMigrations().getConnection();
        Statement statement = connection.createStatement()) {
      assertRejected(
          () -> statement.execute("update account set cents = 0", Statement.RETURN_GENERATED_KEYS),
          "generated keys");
    }
    assertThat(value(db, "select sum(cents) from account")).isEqualTo("40");
  }
}
