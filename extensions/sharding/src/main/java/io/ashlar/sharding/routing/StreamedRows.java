package io.ashlar.sharding.routing;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Execution;
import io.ashlar.sharding.jdbc.Facade;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.Parameters;
import io.ashlar.sharding.jdbc.Result;
import io.ashlar.sharding.plan.Merge;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The rows of several shards, one page of each in memory.
 *
 * <p>The driver's own cursors need a transaction, which would swallow the caller's next auto-commit
 * writes. Cursors {@code WITH HOLD} do not; the shard keeps their rows instead.
 */
final class StreamedRows extends Facade {
  private static final AtomicLong NAMES = new AtomicLong();

  private final Execution execution;
  private final int pageSize;
  private final int maxRows;
  private final Collection<Cursor> opened = new ConcurrentLinkedQueue<>();
  private final Deque<Cursor> unread = new ArrayDeque<>();
  private int row;
  private boolean ended;

  /** The cursor of one shard, and its current page. */
  final class Cursor {
    private final String name = "ashlar_" + NAMES.incrementAndGet();
    private final String shard;
    private final Connection connection;
    private PreparedStatement statement;
    private int rowsOfPage;

    Cursor(String shard, Connection connection, Merge.Text query, Parameters parameters)
        throws SQLException {
      this.shard = shard;
      this.connection = connection;
      String declare = "DECLARE " + name + " NO SCROLL CURSOR WITH HOLD FOR " + query.text();
      statement =
          execution.prepare(
              connection, declare + "; " + fetchSql(), query.parameters(), parameters);
      statement.setPoolable(false);
      statement.execute();
      statement.getMoreResults();
    }

    private String fetchSql() {
      return "FETCH " + pageSize + " FROM " + name;
    }

    ResultSet page() throws SQLException {
      return statement.getResultSet();
    }

    boolean next() throws SQLException {
      if (page().next()) {
        rowsOfPage++;
        return true;
      }
      if (rowsOfPage < pageSize) {
        return false;
      }
      execution.close(statement);
      rowsOfPage = 0;
      try {
        statement = execution.prepare(connection, fetchSql(), List.of(), new Parameters());
        statement.setPoolable(false);
        statement.execute();
      } catch (SQLException e) {
        throw Errors.onShard(shard, e);
      }
      return next();
    }

    /**
     * After a rollback the cursor is gone, and a failing CLOSE would abort the next transaction.
     */
    void close() {
      execution.close(statement);
      Jdbc.closeQuietly(() -> {
        if (connection.getAutoCommit()
            || Jdbc.exists(connection, "SELECT FROM pg_cursors WHERE name = ?", name)) {
          try (Statement close = connection.createStatement()) {
            close.execute("CLOSE " + name);
          }
        }
      });
    }
  }

  StreamedRows(Execution execution, int pageSize, int maxRows) {
    this.execution = execution;
    this.pageSize = pageSize;
    this.maxRows = maxRows;
  }

  /** Opens the cursor of a shard. Any thread may call this before {@link #result}. */
  Cursor open(String shard, Connection connection, Merge.Text query, Parameters parameters)
      throws SQLException {
    Cursor cursor = new Cursor(shard, connection, query, parameters);
    opened.add(cursor);
    return cursor;
  }

  Result result(List<Cursor> cursors) {
    unread.addAll(cursors);
    return new Result(cursors.get(0).statement, as(ResultSet.class), -1);
  }

  @Override
  protected @Nullable Object handle(Object proxy, Method method, Object[] arguments)
      throws SQLException {
    String name = method.getName();
    if (name.equals("close")) {
      close();
      return null;
    }
    if (name.equals("isClosed")) {
      return unread.isEmpty();
    }
    if (unread.isEmpty()) {
      throw Errors.invalid("This ResultSet is closed.", "55000");
    }
    return switch (name) {
      case "next" -> next();
      case "getRow" -> ended ? 0 : row;
      case "isFirst" -> row == 1 && !ended;
      case "isAfterLast" -> ended && row > 0;
      case "isLast", "isBeforeFirst" ->
          throw Errors.rejected(name + " is unknown while rows are streamed", "Use next()");
      default -> forward(unread.element().page(), method, arguments);
    };
  }

  private boolean next() throws SQLException {
    while (!ended && (maxRows == 0 || row < maxRows)) {
      if (unread.element().next()) {
        row++;
        return true;
      }
      ended = unread.size() == 1;
      if (!ended) {
        Cursor done = unread.remove();
        opened.remove(done);
        done.close();
      }
    }
    ended = true;
    return false;
  }

  void close() {
    opened.forEach(Cursor::close);
    opened.clear();
    unread.clear();
  }
}
