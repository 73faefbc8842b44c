package io.ashlar.examples.microblog.platform;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitOpenException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;

/**
 * The connection pool of one database. While the database is down, a circuit breaker makes callers
 * fail fast instead of waiting for the timeout.
 */
final class GuardedPool extends HikariDataSource {
  private final CircuitBreaker breaker;

  GuardedPool(String name, String url, Timeouts timeouts) {
    setPoolName(name);
    setJdbcUrl(url);
    setMinimumIdle(2);
    setMaximumPoolSize(24);
    // Start the pool even if the database is down.
    setInitializationFailTimeout(-1);
    setConnectionTimeout(timeouts.step().toMillis());
    setValidationTimeout(timeouts.step().toMillis());
    addDataSourceProperty("socketTimeout", Long.toString(timeouts.total().toSeconds() * 3));
    breaker = Breakers.named(name);
  }

  CircuitBreaker breaker() {
    return breaker;
  }

  @Override
  public Connection getConnection() throws SQLException {
    try {
      return breaker.call(super::getConnection);
    } catch (CircuitOpenException e) {
      // SQLSTATE 08001 means that the client cannot establish a connection.
      throw new SQLTransientConnectionException(e.getMessage(), "08001", e);
    }
  }
}
