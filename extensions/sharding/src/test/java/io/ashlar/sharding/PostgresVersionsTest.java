package io.ashlar.sharding;

import static io.ashlar.sharding.Databases.update;
import static io.ashlar.sharding.Databases.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.testkit.postgres.PostgresServer;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves that meet what PostgreSQL 18 has changed in its catalog and in logical replication. */
@Timeout(300)
@Tag("long")
class PostgresVersionsTest {
  private static final int ORDERS = 50;

  private final Databases databases = new Databases();
  private List<HikariDataSource> pools = databases.create(2);
  private ShardedDatabase shop;

  @AfterEach
  void stop() {
    shop.close();
    databases.close();
  }

  /** Fills the first shard, and prepares the second one. */
  private void start(String sourceSchema, String targetSchema) throws SQLException {
    try (ShardedDatabase first = builder(pools.subList(0, 1)).build()) {
      first.migrate(shard -> update(shard, sourceSchema));
      for (int id = 0; id < ORDERS; id++) {
        first.insert("insert into orders (id, cents) values (?, 1)", id);
      }
    }
    update(pools.get(1), targetSchema);
    shop = builder(pools).build();
  }

  private static ShardedDatabaseBuilder builder(List<? extends DataSource> pools) {
    return Databases.shards(pools).table("orders", "id").table("refunds", "order_id");
  }

  /** Moves half of the buckets, and updates an order while the publication exists. */
  private void assertMovesWhileUpdatesContinue() throws SQLException {
    AtomicInteger updates = new AtomicInteger();
    Outage observer = new Outage();
    observer.at(event -> {
      if (event.startsWith("before CREATE SUBSCRIPTION")) {
        try {
          updates.addAndGet(update(pools.getFirst(), "update orders set cents = 2 where id = 0"));
        } catch (SQLException e) {
          throw new AssertionError(e);
        }
      }
      return false;
    });

    try (ShardedDatabase observed = builder(pools.stream().map(observer::wrap).toList()).build()) {
      assertThat(Databases.rebalancer(observed, pools).build().rebalance().rows()).isPositive();
    }

    assertThat(updates).hasValue(1);
    assertThat(value(shop, "select sum(cents) from orders")).isEqualTo("" + (ORDERS + 1));
  }

  @Test
  void rowsMoveFromPostgres17ToTheLatestVersion() throws SQLException {
    String schema =
        """
        create domain amount as int not null default 1 check (value > 0);
        create table orders(id int primary key, cents int not null, items amount,
          tax int generated always as (cents / 5) stored) partition by hash (id);
        create table orders_0 partition of orders for values with (modulus 2, remainder 0);
        create table orders_1 partition of orders for values with (modulus 2, remainder 1);
        alter table orders_0 replica identity full;
        create table refunds(order_id int primary key references orders);
        create view large_orders as select id from orders where cents > 100;
        create function twice(int) returns int language sql as 'select 2 * $1'
        """;
    Path binaries = MarkdownSnippets.moduleDirectory().resolve("target/postgres17.jar");
    try (PostgresServer old = PostgresServer.startVersion(binaries, "wal_level=logical")) {
      pools = List.of(databases.pool(old.createDatabase()), pools.getLast());
      assertThat(value(pools.getFirst(), "show server_version")).startsWith("17.");
      start(schema, schema);

      assertMovesWhileUpdatesContinue();
    }
  }

  @Test
  void refusalAcrossVersionsNamesAViewThatTheyPrintDifferently() throws SQLException {
    String schema =
        """
        create table orders(id int primary key, cents int);
        create view summary as select json_array(select id from orders) a, json_object('a':1) b
        """;
    Path binaries = MarkdownSnippets.moduleDirectory().resolve("target/postgres17.jar");
    try (PostgresServer old = PostgresServer.startVersion(binaries, "wal_level=logical")) {
      pools = List.of(databases.pool(old.createDatabase()), pools.getLast());
      start(schema, schema);

      assertThatThrownBy(Databases.rebalancer(shop, pools).build()::rebalance)
          .hasMessageContainingAll("summary", "drop such a view for the move");
    }
  }

  /** Only the second source has the version that cannot publish this table. */
  @Test
  void refusalOfALaterSourceComesBeforeTheFirstMove() throws SQLException {
    String schema = withGeneratedColumn("stored, primary key (id, tax))");
    Path binaries = MarkdownSnippets.moduleDirectory().resolve("target/postgres17.jar");
    try (PostgresServer old = PostgresServer.startVersion(binaries, "wal_level=logical")) {
      pools =
          List.of(
              databases.pool(old.createDatabase()),
              pools.getFirst(),
              pools.getLast(),
              databases.create());
      try (ShardedDatabase sources = builder(pools.subList(0, 2)).build()) {
        sources.migrate(shard -> update(shard, schema));
      }
      update(pools.get(2), schema);
      update(pools.get(3), schema);
      shop = builder(pools).build();
      String before = shop.describe();

      assertThatThrownBy(Databases.rebalancer(shop, pools).build()::rebalance)
          .hasMessageContaining("contains a generated column");

      assertThat(shop.describe()).isEqualTo(before);
    }
  }

  @Test
  void namesOfNotNullConstraintsDoNotMatter() throws SQLException {
    start(
        """
        create domain price as int not null default 1; alter domain price rename to amount;
        create table orders(id int primary key, total int not null, items amount);
        alter table orders rename total to cents
        """,
        """
        create domain amount as int not null default 1;
        create table orders(id int primary key, cents int not null, items amount)
        """);

    assertMovesWhileUpdatesContinue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "alter table orders alter cents set not null",
        "alter domain amount set not null",
        "alter table orders alter note drop not null; alter table orders add not null note not valid"
      })
  void notNullOnOneShardOnlyIsADifference(String change) throws SQLException {
    String schema =
        "create domain amount as int;"
            + "create table orders(id int primary key, cents int, items amount, note text not null default '');";
    start(schema, schema + change);

    assertThatThrownBy(Databases.rebalancer(shop, pools).build()::rebalance)
        .hasMessageContaining("The schema of shard s1 differs");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "stored, primary key (id)); alter table orders replica identity full",
        "virtual, primary key (id)); alter table orders replica identity full",
        "stored, primary key (id, tax))",
        "stored not null, constraint u unique (id, tax)); alter table orders replica identity using index u",
        "stored) partition by range (id); create table rest partition of orders default; alter table rest replica identity full"
      })
  void generatedColumnInTheReplicaIdentityIsRejectedBeforeAnyChange(String rest)
      throws SQLException {
    String schema = withGeneratedColumn(rest);
    start(schema, schema);
    String before = shop.describe();

    assertThatThrownBy(Databases.rebalancer(shop, pools).build()::rebalance)
        .hasMessageContaining("replica identity of public.orders contains a generated column");

    assertThat(shop.describe()).isEqualTo(before);
    assertThat(update(pools.getFirst(), "update orders set cents = 2")).isEqualTo(ORDERS);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "virtual, primary key (id))",
        "stored, primary key (id) include (tax))",
      })
  void generatedColumnOutsideTheReplicaIdentityMoves(String rest) throws SQLException {
    start(withGeneratedColumn(rest), withGeneratedColumn(rest));

    assertMovesWhileUpdatesContinue();
  }

  private static String withGeneratedColumn(String rest) {
    return "create table orders(id int not null, cents int, tax int generated always as (cents / 5) "
        + rest;
  }
}
