package io.ashlar.sharding;

import static io.ashlar.sharding.Databases.table;
import static io.ashlar.sharding.Databases.update;
import static io.ashlar.sharding.Databases.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.plan.Table;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** The shard of a key, as Java and as PostgreSQL compute it. */
class RoutingTest extends AccountsFixture {

  @Test
  void textKeyIsRoutedOnlyAsPostgresqlWouldStoreIt() throws SQLException {
    update(db, "create table other(id varchar(3) primary key)");
    update(db, "insert into other values ('a')");
    update(db, "insert into other values ('b '::text)");
    update(db, "insert into other values (cast(? as varchar))", "c");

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
  void keysAreRecognizedAsJooqAndHibernateWriteThem() throws SQLException {
    for (String condition :
        List.of(
            "\"public\".\"account\".\"id\" = 1",
            "(cents, id) = (2, 1)",
            "(cents, id) in ((2, 1), (0, 4))")) {
      assertThat(db.explain("select cents from public.account where " + condition).shards())
          .containsExactly("s1");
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
  void keyCannotChangeItsHashFunction() throws SQLException {
    update(db, "create table other(id int)");
    update(db, "alter table other alter id type bigint");
    update(db, "create unique index concurrently on other(id)");

    assertRejected(
        () -> update(db, "alter table other alter id type text"), "hash its key differently");
  }

  @Test
  void javaAndPostgresqlAgreeOnEveryBucket() throws SQLException {
    RandomGenerator random = new java.util.Random(54);
    for (String type : List.of("bigint", "text", "uuid")) {
      update(db, "drop table if exists other");
      update(db, "create table other(id " + type + ")");
      Table other = Jdbc.with(shards.get(0), db.cluster()::refreshPlanner).catalog().table("other");
      for (int i = 0; i < 40; i++) {
        Object key =
            switch (type) {
              case "bigint" -> random.nextLong() >> i;
              case "text" -> "ä€😀".repeat(i % 2) + "x".repeat(i);
              default -> new UUID(random.nextLong(), random.nextLong());
            };
        assertThat(
                value(
                    shards.get(0),
                    "select " + other.bucketSql("") + " from (select ? as id) t",
                    key))
            .isEqualTo("" + other.bucket(key));
      }
    }
  }

  @Test
  void rangesAndRemaindersAgreeWithPostgresql() throws SQLException {
    try (ShardedDataSource ranged =
        builder(shards).tableByRange("\"Ranged\"", "id", 0, 100).build()) {
      update(ranged, "create table \"Ranged\"(id int)");
      for (long key : new long[] {-7, -1, 0, 99, 100, 101}) {
        assertThat(ranged.shardOf("Ranged", key))
            .isEqualTo(key < 0 ? "s0" : key < 100 ? "s1" : "s2");
        for (String name : List.of("Ranged", "account")) {
          Table table = ranged.cluster().planner().catalog().table(name);
          assertThat(
                  value(
                      shards.get(0),
                      "select " + table.bucketSql("") + " from (select ? as id) t",
                      key))
              .isEqualTo("" + table.bucket(key));
        }
      }
      assertThatThrownBy(() -> ranged.shardOf("plain", 1)).hasMessageContaining("not a key");
    }
  }
}
