package io.ashlar.sharding;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.testkit.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/** Databases on the one server that the tests share, and SQL for assertions. */
public final class Databases implements AutoCloseable {
  private static PostgresServer server;

  private final List<HikariDataSource> pools = new ArrayList<>();

  private static synchronized PostgresServer server() {
    if (server == null) {
      server =
          PostgresServer.start(
              "wal_level=logical",
              "max_prepared_transactions=50",
              "fsync=off",
              "autovacuum=off",
              "wal_retrieve_retry_interval=100ms",
              "jit=off");
    }
    return server;
  }

  /** Returns a pool for a new, empty database. */
  public HikariDataSource create() {
    return pool(server().createDatabase());
  }

  /** Returns a pool for a new database on a server with PostgreSQL's default settings. */
  public HikariDataSource createWithoutPreparedTransactions() {
    return pool(PostgresServer.shared().createDatabase());
  }

  public HikariDataSource pool(String url) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    pool.setMinimumIdle(0);
    pool.setMaximumPoolSize(12);
    pools.add(pool);
    return pool;
  }

  public List<HikariDataSource> create(int count) {
    return Stream.generate(this::create).limit(count).toList();
  }

  /** Returns a builder with the shards s0, s1 and so on. */
  public static ShardedDataSourceBuilder shards(List<? extends DataSource> pools) {
    ShardedDataSourceBuilder builder = ShardedDataSource.builder().withoutRecovery();
    for (int i = 0; i < pools.size(); i++) {
      builder.shard("s" + i, pools.get(i));
    }
    return builder;
  }

  /** Returns how another server reaches a database. */
  public static String connectionInfo(HikariDataSource pool) {
    return pool.getJdbcUrl().substring("jdbc:".length());
  }

  public static int update(DataSource source, String sql, Object... values) throws SQLException {
    return Jdbc.with(source, connection -> Jdbc.update(connection, sql, values));
  }

  public static String value(DataSource source, String sql, Object... values) throws SQLException {
    return Jdbc.with(source, connection -> Jdbc.string(connection, sql, values));
  }

  /** Returns a line with the names and types of the columns, and then one for each row. */
  public static List<String> table(DataSource source, String sql, Object... values)
      throws SQLException {
    try (Connection connection = source.getConnection();
        PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      if (!statement.execute()) {
        return List.of(statement.getUpdateCount() + " rows changed");
      }
      ResultSet rows = statement.getResultSet();
      ResultSetMetaData columns = rows.getMetaData();
      StringJoiner header = new StringJoiner(" | ");
      for (int i = 1; i <= columns.getColumnCount(); i++) {
        header.add(columns.getColumnLabel(i) + ":" + columns.getColumnTypeName(i));
      }
      List<String> lines = new ArrayList<>(List.of(header.toString()));
      while (rows.next()) {
        StringJoiner line = new StringJoiner(" | ");
        for (int i = 1; i <= columns.getColumnCount(); i++) {
          Object cell = rows.getObject(i);
          line.add(cell instanceof byte[] bytes ? Arrays.toString(bytes) : String.valueOf(cell));
        }
        lines.add(line.toString());
      }
      return lines;
    }
  }

  /** Waits for an assertion about other threads or servers. */
  public static void eventually(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(Long.getLong("eventually.seconds", 120)))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .pollInSameThread()
        .untilAsserted(assertion);
  }

  @Override
  public void close() {
    pools.forEach(HikariDataSource::close);
  }
}
