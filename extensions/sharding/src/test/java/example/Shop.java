package example;

// snippet: complete program
import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.sharding.ShardedDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

class Shop {
  public static void main(String[] arguments) throws SQLException {
    try (HikariDataSource s0 = new HikariDataSource();
        HikariDataSource s1 = new HikariDataSource()) {
      s0.setJdbcUrl(arguments[0]);
      s1.setJdbcUrl(arguments[1]);
      var shards = ShardedDatabase.builder().shard("s0", s0).shard("s1", s1);
      try (ShardedDatabase shop = shards.table("orders", "user_id").build()) {
        if (List.of(arguments).contains("--migrate")) { // once for each deployment
          shop.migrate(shard -> {
            try (Connection connection = shard.getConnection();
                Statement sql = connection.createStatement()) {
              sql.execute(
                  "CREATE TABLE IF NOT EXISTS orders (user_id int, cents int,"
                      + " id uuid DEFAULT gen_random_uuid(), PRIMARY KEY (user_id, id))");
            }
          });
        }
        for (int user = 1; user <= 3; user++) {
          shop.insert("INSERT INTO orders (user_id, cents) VALUES (?, ?)", user, 300 + 200 * user);
        }
        var average = shop.query("SELECT avg(cents) FROM orders", row -> row.getDouble(1));
        System.out.println(average.get(0)); // 700.0
      }
    }
  }
}
// end
