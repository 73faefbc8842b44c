package io.ashlar.sharding;

import io.ashlar.resilience.Deadline;
import io.ashlar.sharding.cluster.Cluster;
import io.ashlar.sharding.cluster.ClusterLock;
import io.ashlar.sharding.cluster.Fence;
import io.ashlar.sharding.cluster.ShardMap;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.LifeCycle;
import io.ashlar.sharding.sql.Statements;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Tables whose rows are spread over several PostgreSQL databases, the <em>shards</em>. Thread-safe.
 *
 * <p>Each row has a shard key. A key belongs to one of 1,024 buckets by its hash, remainder or
 * range, and a bucket belongs to one shard until a {@link Rebalancer} moves it. There are four
 * operations: {@link #transaction} runs any SQL on the rows of one key, {@link #query} and {@link
 * #insert} route the statements of a small grammar, and {@link #migrate} changes all shards.
 * Frameworks that manage their own transactions use {@link #poolOf} and {@link #hold}.
 *
 * <h2>The grammar</h2>
 *
 * <pre>{@code
 * SELECT item, ... FROM table [WHERE test AND ...] [GROUP BY column, ...]
 *     [ORDER BY column [ASC | DESC], ...] [LIMIT value]
 * INSERT INTO table (column, ...) VALUES (value, ...)
 *
 * item:  column | count(*) | count, sum, min, max or avg of a column
 * test:  column (= | <> | < | <= | > | >= | @>) value | column = ANY(?)
 *        | column [NOT] LIKE value | column IS [NOT] NULL | [NOT] column
 * value: ? | integer | 'text'
 * }</pre>
 *
 * <p>The table must be declared as sharded. Each column must have one of the types {@code boolean},
 * {@code smallint}, {@code integer}, {@code bigint}, {@code numeric}, {@code text}, {@code
 * varchar}, {@code uuid}, {@code date}, {@code timestamp}, {@code timestamptz}, {@code bytea},
 * {@code jsonb} or {@code text[]}. With aggregates or {@code GROUP BY}, every other selected or
 * sorted column must be in {@code GROUP BY}. Parameters are passed to {@link
 * PreparedStatement#setObject(int, Object)}, except that a {@link Collection} becomes an array.
 *
 * <p>Any other statement is rejected with an {@link SQLFeatureNotSupportedException} that gives the
 * position of the problem, and is never sent to a database.
 *
 * <h2>Keys</h2>
 *
 * <p>The shard keys of all tables have the same type. Pass a {@code Long}, {@code Integer} or
 * {@code Short} for an integer column, a {@code String} for text, and a {@code UUID} for a UUID. A
 * value that is not a key of that type is rejected with SQLSTATE 22023.
 */
public final class ShardedDatabase implements AutoCloseable {
  private final Cluster cluster;
  private final Statements statements;
  private final Duration maxWait;
  private final LifeCycle lifeCycle = new LifeCycle();

  ShardedDatabase(Cluster cluster, int maxMergeRows, Duration maxWait) {
    this.cluster = cluster;
    this.maxWait = maxWait;
    statements = new Statements(cluster, maxMergeRows);
  }

  /** {@return a builder without shards and tables} */
  public static ShardedDatabaseBuilder builder() {
    return new ShardedDatabaseBuilder();
  }

  /**
   * Runs work in a transaction on the shard of a key. The key's bucket cannot move until the
   * transaction ends. The work runs at most once, at the isolation level of the shard's pool.
   *
   * <p>Ashlar does not read the work's SQL, and <b>promises results only for the rows of this
   * key</b>. A statement without a condition on the key also sees the other rows of the shard, and
   * during a move even their outdated copies. A trigger rejects writes to buckets that the shard
   * does not own, with SQLSTATE AS001.
   *
   * @param key a value of the shard key
   * @param work the statements
   * @param <T> the type of the result
   * @param <X> the type of the work's own checked exception
   * @return the work's result, after the commit
   * @throws SQLException if the transaction fails, which includes work that has caught the error of
   *     a statement without returning to a savepoint. With SQLSTATE 08007, the connection was lost
   *     during the commit, and the outcome is unknown
   * @throws X if the work throws it; the transaction is rolled back
   */
  public <T extends @Nullable Object, X extends Exception> T transaction(
      Object key, TransactionWork<T, X> work) throws SQLException, X {
    lifeCycle.requireOpen(this);
    return cluster.<T, X>transaction(cluster.bucketOf(key), work::run);
  }

  /**
   * Runs a {@code SELECT} of the grammar, and returns what one database with all rows would return.
   *
   * <p>A test {@code key = value} or {@code key = ANY(?)} limits the query to the shards of these
   * keys. Other queries run on all shards in parallel. <b>Each shard takes its own snapshot</b>, so
   * a query sees all commits that were complete when it began, but of two concurrent commits it can
   * see the later one and miss the earlier. A move neither hides nor repeats a row. The query obeys
   * the current {@link Deadline}, rounded up to seconds for each statement that it sends. The wait
   * for a connection is limited by the pool's own timeout.
   *
   * @param sql the query
   * @param mapper converts each row, in the calling thread
   * @param parameters the values of the placeholders
   * @param <T> the type of the converted rows
   * @return a new list with all rows
   * @throws SQLException if the query is rejected, or any of its shards fails; there is no partial
   *     result
   */
  public <T extends @Nullable Object> List<T> query(
      String sql, RowMapper<T> mapper, @Nullable Object... parameters) throws SQLException {
    lifeCycle.requireOpen(this);
    return statements.<T>query(sql, mapper::map, Arrays.asList(parameters));
  }

  /**
   * Runs an {@code INSERT} of the grammar in its own {@link #transaction} on the row's key.
   *
   * @param sql the statement, whose columns must include the shard key
   * @param parameters the values of the placeholders
   * @throws SQLException if the statement is rejected or fails
   */
  public void insert(String sql, @Nullable Object... parameters) throws SQLException {
    lifeCycle.requireOpen(this);
    statements.insert(sql, Arrays.asList(parameters));
  }

  /**
   * Runs a migration on one shard after another, while no bucket moves and no other migration runs.
   * This includes the shards that have no buckets yet.
   *
   * <p><b>A migration is not atomic.</b> A failure leaves the earlier shards migrated, so the work
   * must be repeatable, and compatible with the code that is running. After the work on each shard,
   * its tables are checked as in {@link ShardedDatabaseBuilder#build}. The call occupies one
   * connection of each pool, in addition to those that the work borrows. If the work widens the
   * type of the shard key, writes to that shard can fail until the work has returned.
   *
   * @param work for example, {@code shard -> Flyway.configure().dataSource(shard).load().migrate()}
   * @param <X> the type of the work's own checked exception
   * @throws SQLException if a shard fails or its new schema is rejected, if a rebalancer or another
   *     migration is still running after {@code maxWait}, or if an interrupted move has not been
   *     {@linkplain Rebalancer#recover recovered}
   * @throws X if the work throws it
   */
  @SuppressWarnings("try") // The resources are only closed.
  public <X extends Exception> void migrate(Migration<X> work) throws SQLException, X {
    lifeCycle.requireOpen(this);
    try (ClusterLock lock = ClusterLock.acquire(cluster, maxWait)) {
      cluster.requireSettled();
      for (String shard : cluster.configured()) {
        // Work that fails may still have committed a change of the key's type.
        try (Cleanup fences = () -> Jdbc.transaction(cluster.pool(shard), Fence::recompile)) {
          work.run(cluster.pool(shard));
        }
        cluster.checkAndFence(shard);
      }
      cluster.announceSchema();
    }
  }

  private interface Cleanup extends AutoCloseable {
    @Override
    void close() throws SQLException;
  }

  /**
   * Returns the pool of the shard that has a key, for a framework that manages its own
   * transactions. Each transaction must call {@link #hold}, because the key may have moved.
   *
   * @param key a value of the shard key
   * @return the pool that was passed to the builder
   * @throws SQLException if the value is not a key
   */
  public DataSource poolOf(Object key) throws SQLException {
    return cluster.pool(shardOf(key));
  }

  /**
   * Keeps a key on the connection's shard until the current transaction ends, with the guarantees
   * of {@link #transaction}. Call it before the transaction's first statement or savepoint.
   *
   * @param connection a connection from {@link #poolOf}, with auto-commit off
   * @param key a value of the shard key
   * @throws SQLException with SQLSTATE 40001 if the key is not on that shard. Roll back, and retry
   *     with {@link #poolOf}, which now knows where the key has moved
   */
  public void hold(Connection connection, Object key) throws SQLException {
    lifeCycle.requireOpen(this);
    cluster.hold(connection, cluster.bucketOf(key));
  }

  /**
   * Returns the name of the shard that has a key. The result is exact inside a transaction on that
   * key, for example to choose the shard's outbox. Elsewhere, it can be outdated.
   *
   * @param key a value of the shard key
   * @return the name that was passed to the builder
   * @throws SQLException if the value is not a key
   */
  public String shardOf(Object key) throws SQLException {
    int bucket = cluster.bucketOf(key);
    return cluster.map().owners().get(bucket);
  }

  /**
   * Returns the bucket of a key, for example to {@linkplain Rebalancer#move move} a busy tenant.
   *
   * @param key a value of the shard key
   * @return 0 to 1,023
   * @throws SQLException if the value is not a key
   */
  public int bucketOf(Object key) throws SQLException {
    return cluster.bucketOf(key);
  }

  /**
   * Returns how a query would run, without running it.
   *
   * @param sql a {@code SELECT} of the grammar
   * @param parameters the values of the placeholders
   * @return the shards and their statements
   * @throws SQLException if the query is rejected
   */
  public Explanation explain(String sql, @Nullable Object... parameters) throws SQLException {
    Statements.Steps steps = statements.explain(sql, Arrays.asList(parameters));
    return new Explanation(steps.shards(), steps.statement(), steps.merge());
  }

  Cluster cluster() {
    return cluster;
  }

  /** {@return the name in logs and meters} */
  public String name() {
    return cluster.name;
  }

  /** {@return a snapshot of the counters and the version of the shard map} */
  public ShardingStats stats() {
    return new ShardingStats(
        cluster.routed.sum(),
        cluster.scattered.sum(),
        cluster.rejected.sum(),
        cluster.map().version());
  }

  /**
   * {@return the shards with their numbers of buckets, and any move, as this instance knows them}
   */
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
    return text.toString();
  }

  /**
   * Runs an action when this is closed, or immediately if it is already closed.
   *
   * @param action for example, the removal of meters
   */
  public void onClose(Runnable action) {
    lifeCycle.onClose(action);
  }

  /**
   * Stops the idle threads. Later operations throw {@link IllegalStateException}. The pools stay
   * open.
   */
  @Override
  public void close() {
    lifeCycle.close();
    cluster.workers.shutdown();
  }

  @Override
  public String toString() {
    return "ShardedDatabase[" + cluster.name + "]";
  }
}
