package io.ashlar.sharding.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of an execution.
 *
 * @param statement the physical statement that has generated keys, warnings and further results
 * @param rows the rows, or null for an update
 * @param count the update count, or -1 for rows
 */
public record Result(Statement statement, @Nullable ResultSet rows, long count) {
  /** Returns the current result of a physical statement. */
  public static Result of(Statement statement) throws SQLException {
    ResultSet rows = statement.getResultSet();
    return new Result(statement, rows, rows == null ? statement.getLargeUpdateCount() : -1);
  }

  /** Returns whether no row was changed or returned. */
  public boolean isEmpty() throws SQLException {
    return rows == null ? count == 0 : !rows.isBeforeFirst();
  }
}
