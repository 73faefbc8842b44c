package example;

// snippet: complete program
import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.sharding.ShardedDataSource;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

class Shop {
  public static void main(String[] urls) throws SQLException {
    try (HikariDataSource s0 = new HikariDataSource();
        HikariDataSource s1 = new HikariDataSource()) {
      s0.setJdbcUrl(urls[0]);
      s1.setJdbcUrl(urls[1]);
      var shards = ShardedDataSource.builder().shard("s0", s0).shard("s1", s1);
      try (ShardedDataSource shop = shards.table("orders", "user_id").build();
          Connection connection = shop.getConnection();
          Statement sql = connection.createStatement()) {
        sql.execute("CREATE TABLE IF NOT EXISTS orders (user_id int, cents int)");
        for (int user = 1; user <= 3; user++) {
          try (Connection bound = shop.forKey(user).getConnection(); // one real connection
              var insert = bound.prepareStatement("INSERT INTO orders VALUES (?, ?)")) {
            insert.setInt(1, user);
            insert.setInt(2, 300 + 200 * user);
            insert.execute();
          }
        }
        ResultSet average = sql.executeQuery("SELECT avg(cents) FROM orders");
        average.next();
        System.out.println(average.getDouble(1)); // 700.0
      }
    }
  }
}
// end
