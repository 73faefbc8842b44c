package io.ashlar.sharding.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Runs this module's internal statements and transactions. */
public final class Jdbc {
  // The keys of this module's advisory locks. Their first six bytes spell "ashlar".

  /** Held while a shard is set up, and while its tables get their fences. */
  public static final long INSTALL_LOCK = 0x6173686c61720001L;

  /** Held while this module's own tables are created. */
  private static final long CREATE_TABLES_LOCK = 0x6173686c61720002L;

  /** Held during a migration or a rebalancing. */
  public static final long CLUSTER_LOCK = 0x6173686c61720004L;

  /** Makes the current transaction's commit wait for an fsync, whatever the server's default is. */
  public static final String DURABLE =
      "SELECT set_config('synchronous_commit', 'on', true) WHERE current_setting('synchronous_commit') = 'off'";

  private Jdbc() {}

  /** Converts the current row. */
  public interface RowMapper<T extends @Nullable Object> {
    T map(ResultSet row) throws SQLException;
  }

  /** Work on a connection. */
  public interface Work<T extends @Nullable Object, X extends Exception> {
    T run(Connection connection) throws SQLException, X;
  }

  /** Runs SQL that has no parameters, and in which a question mark is an ordinary character. */
  public static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** Runs statements, and returns the update count of the first. */
  public static int update(Connection connection, String sql, @Nullable Object... values)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      bind(statement, values).execute();
      return statement.getUpdateCount();
    }
  }

  /**
   * Returns the converted rows of a query. The SQL may contain further statements after the query.
   */
  public static <T> List<T> list(
      Connection connection, String sql, RowMapper<T> mapper, @Nullable Object... values)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      bind(statement, values).execute();
      return rows(statement, mapper);
    }
  }

  /** Returns the converted rows of a statement that has been executed. */
  public static <T extends @Nullable Object> List<T> rows(Statement executed, RowMapper<T> mapper)
      throws SQLException {
    try (ResultSet rows = executed.getResultSet()) {
      List<T> result = new ArrayList<>();
      while (rows.next()) {
        result.add(mapper.map(rows));
      }
      return result;
    }
  }

  /** Returns the first column of a query. */
  public static List<String> strings(Connection connection, String sql, @Nullable Object... values)
      throws SQLException {
    return list(connection, sql, row -> row.getString(1), values);
  }

  /** Returns the only value of a query. */
  public static String string(Connection connection, String sql, @Nullable Object... values)
      throws SQLException {
    return strings(connection, sql, values).get(0);
  }

  /** Returns whether a query has a row. */
  public static boolean exists(Connection connection, String sql, @Nullable Object... values)
      throws SQLException {
    return !list(connection, sql, row -> true, values).isEmpty();
  }

  /** Returns the elements of a column of type {@code text[]}. */
  public static List<String> array(ResultSet row, int column) throws SQLException {
    return List.of((String[]) row.getArray(column).getArray());
  }

  private static PreparedStatement bind(PreparedStatement statement, @Nullable Object... values)
      throws SQLException {
    for (int i = 0; i < values.length; i++) {
      statement.setObject(
          i + 1, values[i] instanceof List<?> list ? list.toArray(String[]::new) : values[i]);
    }
    return statement;
  }

  /** Borrows a connection in auto-commit mode, whatever the default of its pool. */
  public static Connection open(DataSource source) throws SQLException {
    Connection connection = source.getConnection();
    try {
      connection.setAutoCommit(true);
      return connection;
    } catch (SQLException e) {
      closeQuietly(connection);
      throw e;
    }
  }

  /** Runs work in auto-commit mode on a borrowed connection. */
  public static <T, X extends Exception> T with(DataSource source, Work<T, X> work)
      throws SQLException, X {
    try (Connection connection = open(source)) {
      return work.run(connection);
    }
  }

  /** Runs work in one transaction on a borrowed connection. */
  public static <T, X extends Exception> T transaction(DataSource source, Work<T, X> work)
      throws SQLException, X {
    Connection connection = source.getConnection();
    try {
      connection.setAutoCommit(false);
      T result = work.run(connection);
      connection.commit();
      return result;
    } finally {
      release(connection);
    }
  }

  /** Creates tables unless the last of them exists, so that later starts need no DDL rights. */
  public static void install(DataSource source, String lastTable, String ddl) throws SQLException {
    transaction(
        source,
        connection -> {
          String find =
              "SELECT 1 FROM pg_tables WHERE schemaname = 'ashlar_sharding' AND tablename = ?";
          update(connection, "SET TRANSACTION ISOLATION LEVEL READ COMMITTED");
          if (!exists(connection, find, lastTable)) {
            update(connection, "SELECT pg_advisory_xact_lock(" + CREATE_TABLES_LOCK + ")");
            // Another process may have created them meanwhile. Its tables must get no further
            // index.
            if (!exists(connection, find, lastTable)) {
              execute(connection, "CREATE SCHEMA IF NOT EXISTS ashlar_sharding; " + ddl);
            }
          }
          return true;
        });
  }

  /** Rolls back what is uncommitted, and closes a connection that may be broken. */
  public static void release(Connection connection) {
    try {
      if (!connection.getAutoCommit()) {
        connection.rollback();
      }
    } catch (SQLException broken) {
      // The server rolls back when the connection ends.
    } finally {
      closeQuietly(connection);
    }
  }

  /** Closes something whose failure to close changes nothing for the caller. */
  public static void closeQuietly(@Nullable AutoCloseable resource) {
    try {
      if (resource != null) {
        resource.close();
      }
    } catch (Exception broken) {
      // Its connection is lost, and the server has freed it.
    }
  }

  /** Returns a quoted identifier. */
  public static String identifier(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  /** Returns a string literal that does not depend on {@code standard_conforming_strings}. */
  public static String literal(String value) {
    String quoted = "'" + value.replace("'", "''") + "'";
    return value.contains("\\") ? "E" + quoted.replace("\\", "\\\\") : quoted;
  }
}
