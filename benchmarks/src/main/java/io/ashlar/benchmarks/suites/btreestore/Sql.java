package io.ashlar.benchmarks.suites.btreestore;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/** A connection to an embedded database with one open transaction, and unchecked errors. */
final class Sql implements AutoCloseable {
  /** JDBC calls. */
  interface Work<T> {
    T run() throws SQLException;
  }

  /** Sets the parameters for one row. */
  interface Binder {
    void bind(PreparedStatement statement, int row) throws SQLException;
  }

  private final Connection connection;

  private Sql(String url) {
    connection = unchecked(() -> DriverManager.getConnection(url));
  }

  static Sql sqlite(Path folder, boolean sync, long cacheBytes) {
    return new Sql(
        "jdbc:sqlite:%s?journal_mode=WAL&synchronous=%s&cache_size=%s"
            .formatted(folder.resolve("data"), sync ? "FULL" : "OFF", -cacheBytes / 1024));
  }

  static Sql h2(Path folder, long cacheBytes) {
    return new Sql("jdbc:h2:%s;CACHE_SIZE=%s".formatted(folder.resolve("data"), cacheBytes / 1024));
  }

  static <T> T unchecked(Work<T> work) {
    try {
      return work.run();
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Runs a statement for some rows, and commits. */
  void update(String sql, int rows, Binder binder) {
    try (PreparedStatement statement = prepare(sql)) {
      for (int row = 0; row < rows; row++) {
        binder.bind(statement, row);
        statement.executeUpdate();
      }
      connection.commit();
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  void update(String sql) {
    update(sql, 1, (statement, row) -> {});
  }

  PreparedStatement prepare(String sql) {
    return unchecked(() -> {
      connection.setAutoCommit(false);
      return connection.prepareStatement(sql);
    });
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }
}
