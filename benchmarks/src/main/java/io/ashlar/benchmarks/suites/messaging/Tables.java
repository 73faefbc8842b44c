package io.ashlar.benchmarks.suites.messaging;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;

/** The database of a fork: a pool on a schema that begins empty. */
final class Tables {
  private Tables() {}

  static HikariDataSource create(String... statements) throws SQLException {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(Servers.postgres() + "&currentSchema=bench");
    try (Connection connection = pool.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("DROP SCHEMA IF EXISTS bench CASCADE; CREATE SCHEMA bench");
      for (String sql : statements) {
        statement.execute(sql);
      }
    }
    return pool;
  }

  static long count(DataSource pool, String table) throws SQLException {
    try (Connection connection = pool.getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT count(*) FROM " + table)) {
      rows.next();
      return rows.getLong(1);
    }
  }
}
