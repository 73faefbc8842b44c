package io.ashlar.sharding.sql;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Blocking;
import io.ashlar.sharding.cluster.Cluster;
import io.ashlar.sharding.cluster.Fence;
import io.ashlar.sharding.cluster.ShardMap;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.SqlWaits;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Runs the statements of the grammar. Thread-safe.
 *
 * <p>One attempt of a query uses one shard map for all of its shards, and each shard checks in its
 * own snapshot that this map describes it. Every bucket is therefore read exactly once, from a
 * shard that owned it at that moment. If a bucket moves between two snapshots, its source fails the
 * check or has already been read while the target's copy is hidden. After a failed check, the whole
 * query starts again with the newer map.
 */
public final class Statements {
  private final Cluster cluster;
  private final int maxMergeRows;

  /**
   * The shards of a query, the SQL for the first of them, and the merge query or an empty string.
   */
  public record Steps(List<String> shards, String statement, String merge) {}

  public Statements(Cluster cluster, int maxMergeRows) {
    this.cluster = cluster;
    this.maxMergeRows = maxMergeRows;
  }

  public void insert(String sql, List<@Nullable Object> parameters) throws SQLException {
    Command command;
    int bucket;
    try {
      Insert insert = new Parser(sql, parameters).insert();
      Scope scope = Scope.of(insert.table(), insert.columns(), cluster);
      bucket = scope.table().bucketOf(insert.key(scope).content());
      command = insert.toCommand(scope);
    } catch (SQLFeatureNotSupportedException e) {
      cluster.rejected.increment();
      throw e;
    }
    cluster.transaction(
        bucket,
        connection -> {
          try (PreparedStatement statement = connection.prepareStatement(command.toString())) {
            command.bind(statement);
            return statement.executeUpdate();
          }
        });
  }

  public <T extends @Nullable Object> List<T> query(
      String sql, Jdbc.RowMapper<T> mapper, List<@Nullable Object> parameters) throws SQLException {
    try {
      return run(new Parser(sql, parameters).select(), mapper);
    } catch (SQLFeatureNotSupportedException e) {
      cluster.rejected.increment();
      throw e;
    }
  }

  public Steps explain(String sql, List<@Nullable Object> parameters) throws SQLException {
    Select select = new Parser(sql, parameters).select();
    ShardMap map = cluster.map();
    QueryPlan plan = new QueryPlan(select, Scope.of(select, cluster));
    List<String> shards = plan.route(map).shards();
    Cluster.View view = cluster.viewOf(shards.get(0), map);
    return shards.size() == 1
        ? new Steps(shards, plan.whole(view).toString(), "")
        : new Steps(
            shards,
            plan.partial(view, select.tests()).toString(),
            plan.merge(List.of()).toString());
  }

  private <T extends @Nullable Object> List<T> run(Select select, Jdbc.RowMapper<T> mapper)
      throws SQLException {
    Deadline deadline = Deadline.current();
    for (int attempt = 0; attempt < Cluster.MAX_ATTEMPTS; attempt++) {
      ShardMap map = cluster.map(); // Before the catalog, which is then at least as new.
      QueryPlan plan = new QueryPlan(select, Scope.of(select, cluster));
      Routing routing = plan.route(map);
      List<String> shards = routing.shards();
      String first = shards.get(0);
      try {
        Command last =
            shards.size() == 1
                ? plan.whole(cluster.viewOf(first, map))
                : plan.merge(gather(plan, routing, map, deadline));
        List<T> rows = read(first, last, 0, deadline, mapper);
        (shards.size() == 1 ? cluster.routed : cluster.scattered).increment();
        return rows;
      } catch (SQLException e) {
        if (!Fence.hasOtherVersion(e)) {
          throw e;
        }
      }
      for (String shard : shards) {
        try (Connection connection = cluster.borrow(shard)) {
          cluster.reconcile(shard, cluster.map(), connection);
        }
      }
    }
    throw Cluster.keepsChanging();
  }

  /**
   * Returns the partial rows of all shards. Each task borrows its own connection, so a query never
   * waits for one pool while it occupies another.
   */
  private List<List<@Nullable String>> gather(
      QueryPlan plan, Routing routing, ShardMap map, @Nullable Deadline deadline)
      throws SQLException {
    List<Callable<List<List<@Nullable String>>>> tasks = new ArrayList<>();
    for (String shard : routing.shards()) {
      Command partial = plan.partial(cluster.viewOf(shard, map), routing.testsOn(shard));
      tasks.add(() -> read(shard, partial, maxMergeRows + 1, deadline, Statements::texts));
    }
    List<List<@Nullable String>> rows = new ArrayList<>();
    try {
      // This waits for all, so that a failed attempt leaves no statement running.
      List<Future<List<List<@Nullable String>>>> results = new ArrayList<>();
      Blocking.managed(() -> results.addAll(cluster.workers.invokeAll(tasks)));
      for (Future<List<List<@Nullable String>>> result : results) {
        rows.addAll(Blocking.get(result, /* nanos= */ 0));
      }
    } catch (ExecutionException | TimeoutException e) {
      throw e.getCause() instanceof SQLException failure ? failure : new SQLException(e.getCause());
    } catch (InterruptedException e) {
      throw SqlWaits.interrupted(e);
    }
    if (rows.size() > maxMergeRows) {
      throw Errors.rejected(
          "The rows or groups of all shards exceed maxMergeRows=" + maxMergeRows,
          "Add a condition or a LIMIT, page by the last value, or raise the limit");
    }
    return rows;
  }

  /** Runs a query on one shard. A {@code maxRows} of 0 means no limit, as in JDBC. */
  private <T extends @Nullable Object> List<T> read(
      String shard,
      Command command,
      int maxRows,
      @Nullable Deadline deadline,
      Jdbc.RowMapper<T> mapper)
      throws SQLException {
    try (Connection connection = cluster.borrow(shard);
        PreparedStatement statement = connection.prepareStatement(command.toString())) {
      command.bind(statement);
      statement.setMaxRows(maxRows);
      if (deadline != null) {
        statement.setQueryTimeout(SqlWaits.secondsLeft(deadline));
      }
      try {
        statement.execute();
      } catch (SQLException e) {
        throw Errors.onShard(shard, e);
      }
      return Jdbc.rows(statement, mapper);
    }
  }

  private static List<@Nullable String> texts(ResultSet row) throws SQLException {
    List<@Nullable String> values = new ArrayList<>();
    for (int i = 1, count = row.getMetaData().getColumnCount(); i <= count; i++) {
      values.add(row.getString(i));
    }
    return values;
  }
}
