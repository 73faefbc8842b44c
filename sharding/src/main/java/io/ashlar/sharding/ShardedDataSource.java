package io.ashlar.sharding;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.LifeCycle;
import io.ashlar.sharding.jdbc.Parameters;
import io.ashlar.sharding.jdbc.PlainDataSource;
import io.ashlar.sharding.plan.Catalog;
import io.ashlar.sharding.plan.Merge;
import io.ashlar.sharding.plan.Plan;
import io.ashlar.sharding.plan.Scatter;
import io.ashlar.sharding.plan.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.TreeMap;

/**
 * One data source over many PostgreSQL databases. A statement has the result that one unsharded
 * database would give, or it is rejected with an {@link SQLFeatureNotSupportedException} that names
 * the clause and a way out. Thread-safe; its connections are not.
 *
 * <p>A row of a sharded table belongs to one of 1,024 buckets by its key, and each bucket to one
 * shard. Copied tables are on every shard. All other tables are on the first, the home shard.
 *
 * <p>A statement whose sharded tables are all fixed to one shard passes through unchanged. Other
 * queries run on all shards in parallel, and one shard merges the partial rows with SQL, so that
 * collations, numbers and nulls are PostgreSQL's own. Each shard takes its own snapshot: a query
 * across shards can see a later commit on one shard and miss an earlier commit on another.
 *
 * <p>A connection borrows from a shard's pool when it first needs that shard, and returns
 * everything when it is closed. Queries obey the current {@link io.ashlar.resilience.Deadline},
 * rounded up to seconds.
 */
public final class ShardedDataSource implements PlainDataSource, AutoCloseable {
  private final Cluster cluster;
  private final LifeCycle lifeCycle = new LifeCycle();

  ShardedDataSource(Cluster cluster) {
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
    return new ShardedConnection(cluster).as(Connection.class);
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
    ShardedConnection session = new ShardedConnection(cluster);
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
   * Returns the shard that holds a key, for a {@code TwoPhaseCommit} on the pools of the shards.
   *
   * @param table a sharded table
   * @param key a value of its key
   * @return the name of the shard, by a map that is at most a quarter of a second old
   * @throws SQLException if the table is not sharded, or the value does not fit its key
   */
  public String shardOf(String table, Object key) throws SQLException {
    ShardedConnection session = new ShardedConnection(cluster);
    try {
      Table found = session.planner().catalog().table(table);
      int bucket = found != null && found.isSharded() ? found.bucket(key) : -1;
      if (bucket < 0) {
        throw Errors.invalid(key + " is no key of a sharded table " + table, "22023");
      }
      ShardMap map;
      do {
        map = cluster.map();
      } while (!session.isCurrent(map, map.owners().get(bucket)));
      return map.owners().get(bucket);
    } finally {
      session.close();
    }
  }

  Cluster cluster() {
    return cluster;
  }

  /** {@return the name in logs and meters} */
  public String name() {
    return cluster.name;
  }

  /** {@return the counts so far} */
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
   * Runs an action when this data source is closed, or now if it is.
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
