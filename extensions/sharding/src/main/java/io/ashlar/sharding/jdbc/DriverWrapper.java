package io.ashlar.sharding.jdbc;

import java.sql.SQLException;
import java.sql.Wrapper;
import org.jspecify.annotations.Nullable;

/** A JDBC object that may give access to the driver's own. */
public interface DriverWrapper extends Wrapper {
  /** Returns the driver's object, or null if it must not be used directly. */
  default @Nullable Wrapper wrapped() throws SQLException {
    return null;
  }

  @Override
  default boolean isWrapperFor(Class<?> type) throws SQLException {
    if (type.isInstance(this)) {
      return true;
    }
    Wrapper wrapped = wrapped();
    return wrapped != null && wrapped.isWrapperFor(type);
  }

  @Override
  default <T> T unwrap(Class<T> type) throws SQLException {
    if (type.isInstance(this)) {
      return type.cast(this);
    }
    Wrapper wrapped = wrapped();
    if (wrapped == null) {
      throw Errors.needsKey(type.getName() + " would bypass the routing");
    }
    return wrapped.unwrap(type);
  }
}
