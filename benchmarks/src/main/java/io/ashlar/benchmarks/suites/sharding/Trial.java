package io.ashlar.benchmarks.suites.sharding;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.benchmarks.harness.fork.Adapters;
import io.ashlar.benchmarks.harness.fork.Conformance;
import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.servers.SharedServers;
import java.io.IOException;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;

/** One measurement in a fork, which checks each result that it gets. */
public interface Trial {
  /** Returns the metrics. */
  Map<String, Double> run() throws Exception;

  /** One operation. */
  interface Request {
    void send() throws SQLException;
  }

  /**
   * Sends requests until the JIT compiler has been 95 % idle for two seconds, or for 30 seconds.
   * The subjects need very different times for that.
   */
  static void warmUp(Request request) throws SQLException {
    CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
    int idleSeconds = 0;
    for (int second = 0; second < 30 && idleSeconds < 2; second++) {
      long before = compiler.getTotalCompilationTime();
      rate(1_000, request);
      idleSeconds = compiler.getTotalCompilationTime() - before < 50 ? idleSeconds + 1 : 0;
    }
  }

  /** Returns the requests a second of one thread. */
  static double rate(long millis, Request request) throws SQLException {
    long start = System.nanoTime();
    long count = 0;
    long elapsed;
    do {
      request.send();
      count++;
      elapsed = System.nanoTime() - start;
    } while (elapsed < TimeUnit.MILLISECONDS.toNanos(millis));
    return count * 1e9 / (double) elapsed;
  }

  /** Returns a pool for a database of the shared server. */
  static HikariDataSource pool(String database) {
    return pool(SharedServers.address(0), database);
  }

  /** Returns a pool for a database of the server with some URL. */
  static HikariDataSource pool(String url, String database) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url.replace("/postgres?", "/" + database + "?"));
    // ShardingSphere reads the credentials from the pool instead of the URL.
    pool.setUsername("postgres");
    pool.setPassword(url.replaceAll(".*&password=", ""));
    pool.setMinimumIdle(1);
    return pool;
  }

  /** Returns the first value of a query, or the update count. */
  static long send(DataSource source, String sql, long... parameters) throws SQLException {
    try (Connection connection = source.getConnection();
        PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setLong(i + 1, parameters[i]);
      }
      if (!statement.execute()) {
        return statement.getUpdateCount();
      }
      try (ResultSet rows = statement.getResultSet()) {
        return rows.next() ? rows.getLong(1) : -1;
      }
    }
  }

  /** Fails the measurement unless a result is the expected one. */
  static void expect(long expected, long actual) throws SQLException {
    if (actual != expected) {
      throw new SQLException("expected " + expected + ", but got " + actual);
    }
  }

  /** Runs a trial for the harness. */
  final class Runner implements Counting, Conformance {
    @Override
    public Map<String, Double> count(String adapter) throws IOException {
      try {
        return Adapters.create(adapter, Trial.class).run();
      } catch (Exception e) {
        throw new IOException(adapter + " has failed", e);
      }
    }

    @Override
    public void check(String adapter) {}
  }
}
