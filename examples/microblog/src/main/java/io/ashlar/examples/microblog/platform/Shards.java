package io.ashlar.examples.microblog.platform;

import static java.util.Objects.requireNonNull;

import io.ashlar.examples.launcher.Settings;
import io.ashlar.messaging.schema.Schema;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.sharding.ShardedDatabase;
import io.ashlar.sharding.ShardedDatabaseBuilder;
import io.ashlar.sharding.metrics.ShardingMetrics;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;

/**
 * The databases. Queries go through a {@link ShardedDatabase}, and each transaction is bound to its
 * user. Thread-safe.
 */
public final class Shards implements MeterBinder, AutoCloseable {
  /** A transaction that is bound to a user, on the shard that has the rows of that user. */
  public record Transaction(String user, String shard, Sql sql) {}

  /** The statements of a transaction. */
  @FunctionalInterface
  public interface Work<T> {
    /** Runs them. An exception rolls them back. */
    T run(Transaction transaction) throws SQLException;
  }

  private final Map<String, GuardedPool> pools = new LinkedHashMap<>();
  private final ShardedDatabase sharded;

  /** Waits for the databases in {@code DATABASES}, and creates their tables. */
  public Shards(Settings settings) {
    ShardedDatabaseBuilder builder =
        ShardedDatabase.builder()
            .name("microblog")
            .table("users", "name")
            .table("posts", "author")
            .table("comments", "author")
            .table("following", "follower")
            .table("followers", "followee")
            .table("likes", "liker")
            .table("likers", "author");
    for (String url : settings.text("DATABASES").split("\\s+", -1)) {
      if (!url.startsWith("jdbc:postgresql:")) {
        throw new IllegalArgumentException(
            "EXAMPLE_DATABASES must be URLs that begin with jdbc:postgresql:, separated by spaces");
      }
      String name = "db" + (pools.size() + 1);
      GuardedPool pool = new GuardedPool(name, url, new Timeouts(settings.timeout()));
      pools.put(name, pool);
      builder.shard(name, pool);
      Startup.await(name, () -> createTables(pool));
    }
    try {
      sharded = Startup.await("the shards", builder::build);
    } catch (IllegalArgumentException e) {
      pools.values().forEach(GuardedPool::close);
      throw e;
    }
  }

  /** Uses the pool instead of a migration, so that an instance can start while buckets move. */
  private static boolean createTables(DataSource pool) throws SQLException {
    try (Connection connection = pool.getConnection()) {
      connection.setAutoCommit(false);
      Sql sql = new Sql(connection);
      sql.list("SELECT pg_advisory_xact_lock(hashtext('microblog'))", row -> true);
      if (sql.list("SELECT to_regclass('users') IS NULL", row -> row.getBoolean(1)).get(0)) {
        sql.update(Resources.text(Shards.class, "schema.sql"));
      }
      connection.commit();
    }
    Schema.install(pool);
    return true;
  }

  /** Runs a query on the shards that its keys select, or on all of them. */
  public <T> List<T> query(String sql, Sql.Row<T> row, Object... parameters) throws SQLException {
    return sharded.query(sql, row::read, parameters);
  }

  /** Runs a transaction on the rows of one user, which cannot move meanwhile. */
  public <T> T inTransaction(String user, Work<T> work) throws SQLException {
    return sharded.transaction(
        user, connection -> work.run(new Transaction(user, shardOf(user), new Sql(connection))));
  }

  /** {@return the name of the shard with a user's rows} */
  public String shardOf(String user) throws SQLException {
    return sharded.shardOf(user);
  }

  /** {@return the names of the shards} */
  public List<String> names() {
    return List.copyOf(pools.keySet());
  }

  /** {@return the sharded database, for migrations and moves} */
  public ShardedDatabase database() {
    return sharded;
  }

  /**
   * {@return the pool of one shard, for its outbox and its inboxes, whose tables are not sharded}
   */
  public DataSource pool(String shard) {
    return requireNonNull(pools.get(shard));
  }

  /** {@return the breaker of each shard} */
  public List<CircuitBreaker> breakers() {
    return pools.values().stream().map(GuardedPool::breaker).toList();
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    ShardingMetrics.of(sharded).bindTo(registry);
    pools.values().forEach(pool -> pool.setMetricRegistry(registry));
  }

  @Override
  public void close() {
    sharded.close();
    pools.values().forEach(GuardedPool::close);
  }
}
