package io.ashlar.contracts.threads;

import static io.ashlar.conventions.BlockingCall.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.conventions.BlockingCall;
import io.ashlar.conventions.BlockingCall.Waiting;
import io.ashlar.conventions.Subject;
import io.ashlar.sharding.ShardedDatabase;
import io.ashlar.sharding.ShardedDatabaseBuilder;
import io.ashlar.testkit.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** The blocking calls of a database with two shards, whose table is locked while it hangs. */
final class ShardingCalls {
  private ShardingCalls() {}

  static Stream<BlockingCall> all() {
    return Stream.of(
            // The caller's thread waits in JDBC, which cannot let a pool add a spare thread.
            query("SHARDING_ONE_SHARD", "SELECT count(*) FROM numbers WHERE id = ?")
                .withWaiting(Waiting.IN_A_DRIVER),
            query("SHARDING_ALL_SHARDS", "SELECT count(*) FROM numbers WHERE amount = ?"))
        .map(BlockingCall::withSmallBurst);
  }

  private static BlockingCall query(String name, String sql) {
    return BlockingCall.of(
        name,
        (subject, _) -> {
          ShardedDatabase database = open(subject);
          subject.call =
              key -> assertThat(database.query(sql, row -> row.getInt(1), key)).containsExactly(0);
        });
  }

  private static ShardedDatabase open(Subject subject) throws SQLException {
    PostgresServer.missing().ifPresent(Assumptions::abort);
    ShardedDatabaseBuilder builder = ShardedDatabase.builder().table("numbers", "id");
    List<Connection> blockers = new ArrayList<>();
    for (String shard : List.of("s0", "s1")) {
      HikariDataSource pool = subject.own(new HikariDataSource());
      pool.setJdbcUrl(PostgresServer.shared().createDatabase());
      pool.setConnectionTimeout(PATIENCE.toMillis());
      builder.shard(shard, pool);
      blockers.add(subject.own(DriverManager.getConnection(pool.getJdbcUrl())));
    }
    ShardedDatabase database = subject.own(builder.build());
    database.migrate(shard -> {
      try (Connection connection = shard.getConnection()) {
        execute(List.of(connection), "CREATE TABLE numbers (id int PRIMARY KEY, amount int)");
      }
    });
    subject.onHang = () -> execute(blockers, "BEGIN; LOCK TABLE numbers");
    subject.onRecovery = () -> execute(blockers, "ROLLBACK");
    return database;
  }

  private static void execute(List<Connection> connections, String sql) throws SQLException {
    for (Connection connection : connections) {
      try (Statement statement = connection.createStatement()) {
        statement.execute(sql);
      }
    }
  }
}
