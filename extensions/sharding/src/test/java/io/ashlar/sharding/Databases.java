package io.ashlar.sharding;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.testkit.postgres.PostgresServer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;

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
  public static ShardedDatabaseBuilder shards(List<? extends DataSource> pools) {
    ShardedDatabaseBuilder builder = ShardedDatabase.builder();
    for (int i = 0; i < pools.size(); i++) {
      builder.shard("s" + i, pools.get(i));
    }
    return builder;
  }

  /** Returns how another server reaches a database. */
  public static String connectionInfo(HikariDataSource pool) {
    return pool.getJdbcUrl().substring("jdbc:".length());
  }

  /** Returns a rebalancer for the shards s0, s1 and so on, which moves all buckets as one group. */
  public static RebalancerBuilder rebalancer(
      ShardedDatabase database, List<HikariDataSource> pools) {
    return Rebalancer.builder(database, shard -> connectionInfo(pools.get(shard.charAt(1) - '0')))
        .bucketsPerGroup(1_024);
  }

  public static int update(DataSource source, String sql, Object... values) throws SQLException {
    return Jdbc.with(source, connection -> Jdbc.update(connection, sql, values));
  }

  public static String value(DataSource source, String sql, Object... values) throws SQLException {
    return Jdbc.with(source, connection -> Jdbc.string(connection, sql, values));
  }

  /**
   * Returns a counter of PostgreSQL's statistics, including all work so far. The pool must have
   * only one connection, because each session publishes its own counts.
   */
  public static long statistic(HikariDataSource pool, String query) throws SQLException {
    value(pool, "SELECT pg_stat_force_next_flush()");
    return Long.parseLong(value(pool, query));
  }

  /** Returns the first value of a query of the grammar. */
  public static String value(ShardedDatabase database, String sql, Object... values)
      throws SQLException {
    return database.query(sql, row -> row.getString(1), values).get(0);
  }

  @Override
  public void close() {
    pools.forEach(HikariDataSource::close);
  }
}
