package io.ashlar.examples.microblog.platform;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Prepared statements on one connection. A parameter that is a list becomes a text array. */
public record Sql(Connection connection) {
  /** Converts the current row of a result. */
  @FunctionalInterface
  public interface Row<T> {
    /** Returns the row's value. */
    T read(ResultSet row) throws SQLException;
  }

  /** Runs a query, and returns all its rows. */
  public <T> List<T> list(String sql, Row<T> row, Object... parameters) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql);
        ResultSet rows = bind(statement, parameters).executeQuery()) {
      List<T> values = new ArrayList<>();
      while (rows.next()) {
        values.add(row.read(rows));
      }
      return values;
    }
  }

  /** Runs a statement, and returns whether it has changed a row. */
  public boolean update(String sql, Object... parameters) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      return bind(statement, parameters).executeUpdate() > 0;
    }
  }

  private static PreparedStatement bind(PreparedStatement statement, Object... parameters)
      throws SQLException {
    for (int i = 0; i < parameters.length; i++) {
      Object value = parameters[i];
      statement.setObject(
          i + 1, value instanceof List<?> list ? list.toArray(String[]::new) : value);
    }
    return statement;
  }
}
