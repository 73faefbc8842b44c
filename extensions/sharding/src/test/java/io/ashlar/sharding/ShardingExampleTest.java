package io.ashlar.sharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.testkit.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The common uses of a sharded data source: three orders of three users on two shards. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ShardingExampleTest {
  @AutoClose private final HikariDataSource s0 = new HikariDataSource();
  @AutoClose private final HikariDataSource s1 = new HikariDataSource();
  private final ShardedDataSource shop;

  ShardingExampleTest() throws SQLException {
    s0.setJdbcUrl(PostgresServer.shared().createDatabase());
    s1.setJdbcUrl(PostgresServer.shared().createDatabase());
    shop =
        ShardedDataSource.builder()
            .shard("s0", s0)
            .shard("s1", s1)
            .table("orders", "user_id")
            .referenceTable("country")
            .build();
  }

  @BeforeAll
  void createTables() throws SQLException {
    try (Connection connection = shop.getConnection();
        Statement sql = connection.createStatement()) {
      sql.execute("CREATE TABLE orders (user_id int, country text, cents int)");
      sql.execute("CREATE TABLE country (code text PRIMARY KEY, name text)");
      sql.execute("INSERT INTO orders VALUES (1, 'no', 500)");
      sql.execute("INSERT INTO orders VALUES (2, 'no', 700)");
      sql.execute("INSERT INTO orders VALUES (3, 'fr', 900)");
      sql.execute("INSERT INTO country VALUES ('no', 'Norway'), ('fr', 'France')");
    }
  }

  @AfterAll
  void close() {
    shop.close();
  }

  @Test
  void queryWithTheShardKeyRunsOnOneShard() throws SQLException {
    String query = "SELECT cents FROM orders WHERE user_id = 2";

    assertThat(number(query)).isEqualTo(700);
    assertThat(shop.explain(query).shards()).containsExactly(shop.shardOf("orders", 2));
  }

  @Test
  void aggregateIsMergedFromAllShards() throws SQLException {
    String query = "SELECT sum(cents) FROM orders";

    assertThat(number(query)).isEqualTo(2_100);
    assertThat(shop.explain(query).shards()).containsExactlyInAnyOrder("s0", "s1");
  }

  @Test
  void referenceTableIsJoinedOnEachShard() throws SQLException {
    String query =
        "SELECT sum(o.cents) FROM orders o JOIN country c ON c.code = o.country"
            + " WHERE c.name = 'Norway'";

    assertThat(number(query)).isEqualTo(1_200);
  }

  @Test
  void transactionOfOneUserRollsBack() throws SQLException {
    try (Connection connection = shop.forKey(1).getConnection();
        Statement sql = connection.createStatement()) {
      connection.setAutoCommit(false);
      assertThat(sql.executeUpdate("UPDATE orders SET cents = 0 WHERE user_id = 1")).isOne();
      connection.rollback();
    }

    assertThat(number("SELECT cents FROM orders WHERE user_id = 1")).isEqualTo(500);
  }

  @Test
  void queryThatCannotBeMergedIsRejected() {
    assertThatThrownBy(() -> number("SELECT rank() OVER (ORDER BY cents) FROM orders"))
        .hasMessageStartingWith("A window function (OVER) is not supported across shards.");
  }

  private long number(String query) throws SQLException {
    try (Connection connection = shop.getConnection();
        Statement sql = connection.createStatement();
        ResultSet rows = sql.executeQuery(query)) {
      rows.next();
      return rows.getLong(1);
    }
  }
}
