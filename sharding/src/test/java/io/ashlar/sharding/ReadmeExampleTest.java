package io.ashlar.sharding;

import static io.ashlar.sharding.Databases.table;
import static io.ashlar.sharding.Databases.update;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.conventions.TestedTraps;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

class ReadmeExampleTest {
  @Test
  void ordersAreSpreadAndQueriedAsOneTable() throws SQLException {
    try (Databases databases = new Databases()) {
      DataSource pool0 = databases.create();
      DataSource pool1 = databases.create();
      // snippet: sharded
      ShardedDataSource shop =
          ShardedDataSource.builder()
              .shard("s0", pool0)
              .shard("s1", pool1)
              .table("orders", "user_id")
              .copiedTable("country")
              .build();

      update(
          shop, "CREATE TABLE orders (user_id int, id int, cents int, PRIMARY KEY (user_id, id))");
      update(shop, "INSERT INTO orders VALUES (1, 1, 500), (2, 1, 700), (3, 1, 900)"); // row by row
      table(shop, "SELECT * FROM orders WHERE user_id = ?", 2); // one shard, unchanged
      table(shop, "SELECT avg(cents) FROM orders"); // all shards, merged by PostgreSQL
      // end

      assertThat(table(shop, "SELECT sum(cents) FROM orders")).containsExactly("sum:int8", "2100");
      assertThatThrownBy(() -> table(shop, "SELECT rank() OVER (ORDER BY cents) FROM orders"))
          .hasMessage(
              "A window function (OVER) is not supported across shards. Compute it in the application, or fix orders.user_id to one value with = in WHERE.");
      shop.close();
    }
  }

  @Test
  void documentsAreTested() {
    MarkdownSnippets.assertTested("README.md", "src/test/java");
    TestedTraps.assertTested("docs/traps.md", "src/test/java");
  }
}
