package io.ashlar.messaging.engine;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.MessagingException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Runs work on connections of a data source, whether or not these auto-commit. */
public record Database(DataSource source) {
  /** The version of the schema that this code reads and writes. */
  private static final int VERSION = 1;

  /** Work on a connection. */
  public interface Work<T> {
    T run(Connection connection) throws Exception;
  }

  public Database {
    requireNonNull(source, "dataSource");
  }

  /**
   * Runs statements that need not be in the same transaction.
   *
   * @param action completes the sentence "cannot ..."
   */
  public <T> T call(String action, Work<T> work) {
    try (Connection connection = source.getConnection()) {
      return connection.getAutoCommit() ? work.run(connection) : commit(connection, work);
    } catch (Exception e) {
      throw unchecked(action, e);
    }
  }

  /** Runs statements in one transaction. */
  public <T> T transaction(String action, Work<T> work) {
    try {
      return transaction(work);
    } catch (Exception e) {
      throw unchecked(action, e);
    }
  }

  /** Runs statements in one transaction, and does not wrap what they throw. */
  public <T> T transaction(Work<T> work) throws Exception {
    try (Connection connection = source.getConnection()) {
      if (!connection.getAutoCommit()) {
        return commit(connection, work);
      }
      connection.setAutoCommit(false);
      try {
        return commit(connection, work);
      } finally {
        try {
          connection.setAutoCommit(true);
        } catch (SQLException broken) {
          // The pool discards the connection.
        }
      }
    }
  }

  /** Runs one statement, and returns the number of rows that it changed. */
  public int update(String action, String sql, @Nullable Object... parameters) {
    return call(action, connection -> Sql.update(connection, sql, parameters));
  }

  public <T> List<T> query(
      String action, String sql, Sql.Row<T> row, @Nullable Object... parameters) {
    return call(action, connection -> Sql.query(connection, sql, row, parameters));
  }

  private static <T> T commit(Connection connection, Work<T> work) throws Exception {
    try {
      T result = work.run(connection);
      connection.commit();
      return result;
    } catch (Throwable e) {
      try {
        connection.rollback();
      } catch (SQLException | RuntimeException broken) {
        abort(connection); // Restoring auto-commit must not commit half of the work.
      }
      throw e;
    }
  }

  private static void abort(Connection connection) {
    try {
      connection.abort(Runnable::run);
    } catch (SQLException | RuntimeException closed) {
      // The failure of the work is the one to report.
    }
  }

  /** Runs statements on a connection of the caller. */
  public static <T> T on(Connection connection, String action, Work<T> work) {
    try {
      return work.run(requireNonNull(connection, "connection"));
    } catch (Exception e) {
      throw unchecked(action, e);
    }
  }

  private static RuntimeException unchecked(String action, Exception e) {
    return e instanceof RuntimeException unchecked
        ? unchecked
        : new MessagingException("cannot " + action + ": " + e, e);
  }

  /** Checks that a part of the schema is installed in a version that this code knows. */
  public void requireSchema(String part) {
    int version = call("read the version of the schema", connection -> version(connection, part));
    if (version == 0) {
      throw new IllegalStateException(
          "the database lacks the tables of Ashlar: call Schema.install(dataSource), or add"
              + " io/ashlar/messaging/schema/"
              + part
              + "-1.sql from the jar to your migrations");
    }
    if (version > VERSION) {
      throw new IllegalStateException(
          "the schema \""
              + part
              + "\" has version "
              + version
              + ", but this release of Ashlar"
              + " knows only version "
              + VERSION
              + ": upgrade the application");
    }
  }

  /** Returns the installed version of a part, or 0. */
  public static int version(Connection connection, String part) throws SQLException {
    // Not to_regclass: it reads a cache, which can miss a table created during this transaction.
    String exists =
        "SELECT 1 FROM pg_class WHERE relname = 'ashlar_schema' AND pg_table_is_visible(oid)";
    if (Sql.first(connection, exists, row -> 1).isEmpty()) {
      return 0;
    }
    String sql = "SELECT version FROM ashlar_schema WHERE part = ?";
    return Sql.first(connection, sql, row -> row.getInt(1), part).orElse(0);
  }
}
