package io.ashlar.sharding;

import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.cluster.ChangeRecovery;
import io.ashlar.sharding.cluster.Cluster;
import io.ashlar.sharding.cluster.ShardMap;
import io.ashlar.sharding.jdbc.LifeCycle;
import io.ashlar.sharding.jdbc.Parameters;
import io.ashlar.sharding.jdbc.PlainDataSource;
import io.ashlar.sharding.jdbc.RecoveryLoop;
import io.ashlar.sharding.plan.Catalog;
import io.ashlar.sharding.plan.Merge;
import io.ashlar.sharding.plan.Plan;
import io.ashlar.sharding.plan.Scatter;
import io.ashlar.sharding.routing.BoundConnection;
import io.ashlar.sharding.routing.GuardedConnection;
import io.ashlar.sharding.routing.KeyedConnectionBuilder;
import io.ashlar.sharding.routing.Route;
import io.ashlar.sharding.routing.ShardedConnection;
import java.sql.Connection;
import java.sql.ConnectionBuilder;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.ShardingKeyBuilder;
import java.time.Duration;
import java.util.TreeMap;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * One data source over many PostgreSQL databases. Thread-safe; its connections are not.
 *
 * <p>Run transactions on a connection that is {@linkplain #forKey(Object) bound to a shard key}. It
 * is one real connection, so nearly all of PostgreSQL works on it, but <b>its results are promised
 * only for the rows of that key</b>.
 *
 * <p>A connection without a key offers reads across shards, and statements that provably stay on
 * one shard. A statement has the result that one unsharded database would give, or it is rejected
 * with an {@link SQLFeatureNotSupportedException} that suggests an alternative.
 *
 * <p>A row of a sharded table belongs to one of 1,024 buckets by its key, and each bucket to one
 * shard. Reference tables are on every shard. All other tables are on the first shard, which is
 * called the home shard.
 *
 * <p>A statement whose sharded tables are all fixed to one shard passes through unchanged. Other
 * queries run on all shards in parallel, and one shard merges the partial rows with SQL, so that
 * collations, numbers and nulls behave exactly as in PostgreSQL. Each shard takes its own snapshot:
 * a query across shards can see a later commit on one shard and miss an earlier commit on another.
 *
 * <p>An unbound connection borrows from a shard's pool when it first needs that shard, and returns
 * everything when it is closed. Queries obey the current {@link io.ashlar.resilience.Deadline},
 * rounded up to seconds.
 */
public final class ShardedDataSource implements PlainDataSource, AutoCloseable {
  private final Cluster cluster;
  private final LifeCycle lifeCycle;

  ShardedDataSource(Cluster cluster, @Nullable Duration recoveryInterval) {
    RecoveryLoop recovery = new RecoveryLoop();
    lifeCycle = recovery.lifeCycle;
    recovery.start(cluster.name, recoveryInterval, () -> ChangeRecovery.run(cluster));
    this.cluster = cluster;
  }

  /** {@return a builder without shards and tables} */
  public static ShardedDataSourceBuilder builder() {
    return new ShardedDataSourceBuilder();
  }

  /**
   * {@return a connection in auto-commit mode, without borrowing a physical one}
   *
   * @throws IllegalStateException if this data source is closed
   */
  @Override
  public Connection getConnection() {
    lifeCycle.requireOpen(this);
    return new ShardedConnection(cluster, false);
  }

  /**
   * Returns a view whose connections are bound to a key. Each of them is one real connection to the
   * key's shard, in auto-commit mode.
   *
   * <p><b>Results are promised only for the rows of this key</b> and for reference tables. A
   * statement without a condition on the key sees whichever other rows share the shard. The
   * database rejects rows of other shards, writes to reference tables, and unsharded tables away
   * from the home shard.
   *
   * <p>The key cannot move during a transaction. If it has moved since the connection was opened,
   * the next transaction fails with SQLSTATE 40001; retry it on a new connection.
   *
   * @param key an integer, a string or a UUID. {@code getConnection} rejects it unless all sharded
   *     tables have the same strategy and key type
   * @return a lightweight view, which looks up the shard for each connection
   */
  public DataSource forKey(Object key) {
    return bound(null, key);
  }

  /**
   * Returns a view whose connections are bound to a key of one table; see {@link #forKey(Object)}.
   *
   * @param table a sharded table, as PostgreSQL spells it, without quotes
   * @param key a value of its shard key
   * @return a lightweight view
   */
  public DataSource forKey(String table, Object key) {
    return bound(table, key);
  }

  private PlainDataSource bound(@Nullable String table, Object key) {
    requireNonNull(key, "key");
    return () -> {
      lifeCycle.requireOpen(this);
      return BoundConnection.open(cluster, cluster.bucketOf(table, key));
    };
  }

  /**
   * Returns a view for Flyway, Liquibase and backfills. On its connections, an {@code UPDATE} or
   * {@code DELETE} without a shard key runs on all shards, and a transaction may insert rows on
   * several. Such transactions run one at a time in the whole cluster.
   *
   * @return a lightweight view
   */
  public DataSource forMigrations() {
    return (PlainDataSource)
        () -> {
          lifeCycle.requireOpen(this);
          return new ShardedConnection(cluster, true);
        };
  }

  /**
   * {@return a builder that takes one subkey with the value, or a table name and then the value}
   */
  @Override
  public ShardingKeyBuilder createShardingKeyBuilder() {
    return new KeyedConnectionBuilder.KeyBuilder();
  }

  /**
   * {@return JDBC's equivalent of {@link #forKey(Object)}; a null key gives an unbound connection}
   */
  @Override
  public ConnectionBuilder createConnectionBuilder() {
    return new KeyedConnectionBuilder(subkeys ->
        switch (subkeys.size()) {
          case 0 -> this;
          case 1 -> forKey(subkeys.get(0));
          default -> forKey((String) subkeys.get(0), subkeys.get(1));
        });
  }

  /**
   * Completes or rolls back a write to all shards whose process has died. By default, a background
   * thread calls this and logs its failures.
   *
   * @return the number of shards that were repaired
   * @throws SQLException if a shard is unreachable or cannot apply the write
   */
  public int recover() throws SQLException {
    return ChangeRecovery.run(cluster);
  }

  /**
   * Returns where a statement would run, without running it.
   *
   * @param sql the statement
   * @param parameters the values of its placeholders
   * @return the shards and their statements
   * @throws SQLException if the statement is rejected, or a shard cannot describe it
   */
  public Explanation explain(String sql, Object... parameters) throws SQLException {
    Parameters values = Parameters.of(parameters);
    ShardedConnection session = new ShardedConnection(cluster, false);
    try {
      Plan plan = session.plan(sql);
      Route route = Route.of(plan, values, cluster.map());
      Scatter scatter = plan.scatter();
      if (scatter == null || !route.isScattered()) {
        return new Explanation(route.shards(), sql, "");
      }
      if (scatter.isStreamed()) {
        return new Explanation(route.shards(), scatter.streamed().toString(), "");
      }
      Connection first = session.on(route.shards().get(0));
      Merge merge =
          scatter.merge(
              values,
              query -> values.bind(query.parameters(), first.prepareStatement(query.toString())),
              cluster.maxMergeBytes);
      return new Explanation(route.shards(), merge.partial().text(), merge.last().text());
    } finally {
      session.close();
    }
  }

  /**
   * Returns the shard that holds a key at this moment, for diagnosis.
   *
   * @param table a sharded table
   * @param key a value of its key
   * @return the name of the shard, by a map that is at most a quarter of a second old
   * @throws SQLException if the table is not sharded, or the value does not fit its key
   */
  public String shardOf(String table, Object key) throws SQLException {
    int bucket = cluster.bucketOf(table, key);
    try (ShardedConnection session = new ShardedConnection(cluster, false)) {
      ShardMap map;
      do {
        map = cluster.map();
      } while (!session.isCurrent(map, map.owners().get(bucket)));
      return map.owners().get(bucket);
    }
  }

  /**
   * {@return the shard of a bound connection, for example to choose that shard's outbox}
   *
   * @param connection a bound connection, or a framework's wrapper around it
   * @throws SQLException if the connection is not bound
   */
  public String shardOf(Connection connection) throws SQLException {
    return connection.unwrap(GuardedConnection.class).shard();
  }

  @Override
  public <T> T unwrap(Class<T> type) throws SQLException {
    // The class is not exported, so only this module's other packages can ask for it.
    return type == Cluster.class ? type.cast(cluster) : PlainDataSource.super.unwrap(type);
  }

  Cluster cluster() {
    return cluster;
  }

  /** {@return the name in logs and meters} */
  public String name() {
    return cluster.name;
  }

  /** {@return a snapshot of the statement counters and the shard map version} */
  public ShardingStats stats() {
    return new ShardingStats(
        cluster.routed.sum(),
        cluster.scattered.sum(),
        cluster.rejected.sum(),
        cluster.map().version());
  }

  /** {@return the shards with their numbers of buckets, a move in progress, and the tables} */
  public String describe() {
    ShardMap map = cluster.map();
    StringBuilder text = new StringBuilder(this + ", map version " + map.version());
    for (String shard : map.shards()) {
      text.append("\n  shard %s: %s buckets".formatted(shard, map.bucketsOf(shard).cardinality()));
    }
    ShardMap.Move move = map.move();
    if (move != null) {
      String what = move.incoming() ? "being copied to" : "being deleted from";
      text.append("\n  buckets %s are %s %s".formatted(move.buckets(), what, move.copy()));
    }
    Catalog catalog = cluster.planner().catalog();
    new TreeMap<>(catalog.rules())
        .forEach((table, rule) -> {
          String absent = catalog.tables().containsKey(table) ? "" : " (does not exist)";
          text.append("\n  table %s: %s%s".formatted(table, rule, absent));
        });
    return text.toString();
  }

  /**
   * Runs an action when this data source is closed, or immediately if it is already closed.
   *
   * @param action for example, the removal of meters
   */
  public void onClose(Runnable action) {
    lifeCycle.onClose(action);
  }

  /** Stops the idle threads. Open connections keep working, and the pools stay open. */
  @Override
  public void close() {
    lifeCycle.close();
    cluster.workers.shutdown();
  }

  @Override
  public String toString() {
    return "ShardedDataSource[" + cluster.name + "]";
  }
}
