package io.ashlar.sharding.routing;

import io.ashlar.sharding.cluster.Cluster;
import io.ashlar.sharding.cluster.ShardMap;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Execution;
import io.ashlar.sharding.jdbc.Facade;
import io.ashlar.sharding.jdbc.Parameters;
import io.ashlar.sharding.jdbc.Result;
import io.ashlar.sharding.plan.Merge;
import io.ashlar.sharding.plan.Scatter;
import io.ashlar.sharding.sql.Sql;
import java.lang.reflect.Method;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Wrapper;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One execution of a query on several shards in parallel. */
final class ScatterGather {
  private static final int DEFAULT_FETCH_SIZE = 1_000;

  private final Cluster cluster;
  private final ShardSession session;
  private final ShardMap map;
  private final List<String> shards;
  private final Execution execution;
  private final Parameters parameters;

  /** The partial rows of one shard, by column. */
  private record Partial(List<List<String>> columns, long bytes) {}

  ScatterGather(
      Cluster cluster,
      ShardSession session,
      ShardMap map,
      List<String> shards,
      Execution execution,
      Parameters parameters) {
    this.cluster = cluster;
    this.session = session;
    this.map = map;
    this.shards = shards;
    this.execution = execution;
    this.parameters = parameters;
  }

  /** Returns the result, or null if the map turned out to be old. */
  @Nullable Result run(Scatter scatter) throws SQLException {
    return scatter.isStreamed() ? stream(scatter) : merge(scatter);
  }

  private @Nullable Result merge(Scatter scatter) throws SQLException {
    Connection first = session.on(shards.get(0));
    Merge merge =
        scatter.merge(parameters, sql -> prepare(first, Merge.Text.of(sql)), cluster.maxMergeBytes);
    List<Partial> partials =
        onEachShard((shard, connection) ->
            read(prepare(connection, ownRows(scatter, merge.partial(), shard)), merge.width()));
    if (!isCurrent()) {
      return null;
    }
    if (partials.stream().mapToLong(Partial::bytes).sum() > cluster.maxMergeBytes) {
      throw Errors.rejected(
          "The rows to be sorted or grouped across shards exceed maxMergeBytes="
              + cluster.maxMergeBytes,
          "Add a LIMIT, page by the last key instead of OFFSET, drop ORDER BY to stream, or raise the limit");
    }
    PreparedStatement last = prepare(first, merge.last());
    int position = merge.last().parameters().indexOf(0) + 1;
    for (int i = 0; i < merge.width(); i++) {
      List<String> values = new ArrayList<>();
      for (Partial partial : partials) {
        values.addAll(partial.columns().get(i));
      }
      last.setObject(position + i, values.toArray(String[]::new));
    }
    last.setMaxRows(execution.settings().maxRows());
    last.execute();
    return new Result(last, withoutLargeObjects(last.getResultSet()), -1);
  }

  /**
   * The driver would look up another shard's large object on the shard that has merged the rows.
   */
  private static ResultSet withoutLargeObjects(ResultSet rows) {
    return new Facade() {
      @Override
      protected @Nullable Object handle(Object proxy, Method method, Object[] arguments)
          throws SQLException {
        Object value = forward(rows, method, arguments);
        if (value instanceof Blob || value instanceof Clob) {
          throw Errors.needsKey("A large object can be read only on its own shard");
        }
        return value;
      }

      @Override
      public Wrapper wrapped() {
        return rows;
      }
    }.as(ResultSet.class);
  }

  private Partial read(PreparedStatement statement, int width) throws SQLException {
    List<List<String>> columns =
        Stream.<List<String>>generate(ArrayList::new).limit(width).toList();
    long bytes = 0;
    try (ResultSet rows = statement.executeQuery()) {
      while (rows.next()) {
        for (int i = 0; i < width; i++) {
          columns.get(i).add(rows.getString(i + 1));
        }
        bytes = rows.getLong(width + 1);
      }
    }
    execution.close(statement);
    return new Partial(columns, bytes);
  }

  private @Nullable Result stream(Scatter scatter) throws SQLException {
    if (execution.resultSetType() != ResultSet.TYPE_FORWARD_ONLY) {
      throw Errors.rejected(
          "A streamed result cannot scroll", "Add ORDER BY, or read forward only");
    }
    int requested = execution.settings().fetchSize();
    int maxRows = execution.settings().maxRows();
    Merge.Text query =
        Merge.Text.of(Sql.of(scatter.streamed(), maxRows > 0 ? "LIMIT " + maxRows : ""));
    StreamedRows rows =
        new StreamedRows(execution, requested > 0 ? requested : DEFAULT_FETCH_SIZE, maxRows);
    boolean complete = false;
    try {
      List<StreamedRows.Cursor> cursors =
          onEachShard((shard, connection) ->
              rows.open(shard, connection, ownRows(scatter, query, shard), parameters));
      complete = isCurrent();
      return complete ? rows.result(cursors) : null;
    } finally {
      if (!complete) {
        rows.close();
      }
    }
  }

  private Merge.Text ownRows(Scatter scatter, Merge.Text query, String shard) {
    ShardMap.Move move = map.move();
    return move != null && move.copy().equals(shard)
        ? Merge.Text.of(scatter.hiding(move.buckets(), query.sql()))
        : query;
  }

  private PreparedStatement prepare(Connection connection, Merge.Text sql) throws SQLException {
    return execution.prepare(connection, sql.text(), sql.parameters(), parameters);
  }

  private boolean isCurrent() throws SQLException {
    for (String shard : shards) {
      if (!session.isCurrent(map, shard)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Runs a task for each shard. The first failure cancels the others; there is no partial result.
   */
  private <T> List<T> onEachShard(ShardSession.Task<T> task) throws SQLException {
    return session.inParallel(cluster.workers, shards, task, execution::cancel);
  }
}
