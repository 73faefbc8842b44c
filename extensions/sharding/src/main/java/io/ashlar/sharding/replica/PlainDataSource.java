package io.ashlar.sharding.replica;

import io.ashlar.sharding.jdbc.Errors;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A routing data source. It stubs out the {@link DataSource} methods for credentials, logging and
 * timeouts, which must be configured on the underlying pools.
 */
interface PlainDataSource extends DataSource {
  @Override
  default Connection getConnection(String user, String password) throws SQLException {
    throw Errors.rejected("Credentials belong to the pools", "Call getConnection()");
  }

  @Override
  default @Nullable PrintWriter getLogWriter() {
    return null;
  }

  @Override
  default void setLogWriter(PrintWriter writer) {}

  @Override
  default int getLoginTimeout() {
    return 0;
  }

  @Override
  default void setLoginTimeout(int seconds) throws SQLException {
    throw Errors.rejected("Timeouts belong to the pools", "Set it there");
  }

  @Override
  default java.util.logging.Logger getParentLogger() throws SQLFeatureNotSupportedException {
    throw new SQLFeatureNotSupportedException("This data source logs through SLF4J");
  }

  @Override
  default <T> T unwrap(Class<T> type) throws SQLException {
    if (!isWrapperFor(type)) {
      throw new SQLException(this + " is no " + type.getName());
    }
    return type.cast(this);
  }

  @Override
  default boolean isWrapperFor(Class<?> type) {
    return type.isInstance(this);
  }
}
