package io.ashlar.sharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.testkit.postgres.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The four operations of a sharded database: three orders of three users on two shards. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ShardingExampleTest {
  @AutoClose private final HikariDataSource s0 = new HikariDataSource();
  @AutoClose private final HikariDataSource s1 = new HikariDataSource();
  @AutoClose private ShardedDatabase shop;

  @BeforeAll
  void createOrders(@TempDir Path scripts) throws Exception {
    s0.setJdbcUrl(PostgresServer.shared().createDatabase());
    s1.setJdbcUrl(PostgresServer.shared().createDatabase());
    shop =
        ShardedDatabase.builder()
            .shard("s0", s0)
            .shard("s1", s1)
            .table("orders", "user_id")
            .build();

    Files.writeString(
        scripts.resolve("V1__orders.sql"),
        "CREATE TABLE orders (user_id int, city text, cents int)");
    String location = "filesystem:" + scripts;
    // snippet: migrate
    shop.migrate(
        shard -> Flyway.configure().dataSource(shard).locations(location).load().migrate());
    // end

    String insert = "INSERT INTO orders (user_id, city, cents) VALUES (?, ?, ?)";
    shop.insert(insert, 1, "Oslo", 500);
    shop.insert(insert, 2, "Oslo", 700);
    shop.insert(insert, 3, "Paris", 900);
  }

  @Test
  void queryWithTheShardKeyRunsOnOneShard() throws SQLException {
    String query = "SELECT cents FROM orders WHERE user_id = ?";

    assertThat(shop.query(query, row -> row.getInt(1), 2)).containsExactly(700);
    assertThat(shop.explain(query, 2).shards()).containsExactly(shop.shardOf(2));
  }

  @Test
  void groupsAreMergedFromAllShards() throws SQLException {
    String query = "SELECT city, avg(cents) FROM orders GROUP BY city ORDER BY city";

    List<String> averages = shop.query(query, row -> row.getString(1) + " " + row.getInt(2));

    assertThat(averages).containsExactly("Oslo 600", "Paris 900");
    assertThat(shop.explain(query).shards()).containsExactly("s0", "s1");
  }

  @Test
  void transactionRunsAnySqlOnTheRowsOfOneUser() throws SQLException {
    int userId = 3;

    // snippet: transaction
    int changed =
        shop.transaction(
            userId,
            connection -> {
              try (PreparedStatement update =
                  connection.prepareStatement(
                      "UPDATE orders SET city = initcap(city) WHERE user_id = ?")) {
                update.setInt(1, userId);
                return update.executeUpdate();
              }
            });
    // end

    assertThat(changed).isOne();
  }

  @Test
  void queryOutsideTheGrammarIsRejected() {
    assertThatThrownBy(() -> shop.query("SELECT city FROM orders JOIN users", row -> true))
        .hasMessageStartingWith("At position 25: expected the end of the statement")
        .hasMessageContaining("transaction(key, ...)");
  }
}
