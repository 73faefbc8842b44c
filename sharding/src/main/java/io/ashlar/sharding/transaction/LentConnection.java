package io.ashlar.sharding.transaction;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Facade;
import io.ashlar.sharding.jdbc.Jdbc;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Wrapper;
import org.jspecify.annotations.Nullable;

/** A connection for the user's code, which cannot end the transaction. */
final class LentConnection extends Facade {
  private final Connection connection;

  private LentConnection(Connection connection) {
    this.connection = connection;
  }

  static Connection of(Connection connection) {
    return new LentConnection(connection).as(Connection.class);
  }

  /** Throws if the user's code has swallowed an error: PostgreSQL would silently roll back. */
  static void requireIntact(Connection connection) throws SQLException {
    Jdbc.update(connection, "SELECT 1");
  }

  @Override
  protected @Nullable Object handle(Object proxy, Method method, Object[] arguments)
      throws SQLException {
    String name = method.getName();
    if (name.equals("commit")
        || (name.equals("rollback") && arguments.length == 0)
        || (name.equals("setAutoCommit") && (Boolean) arguments[0])) {
      throw Errors.invalid(
          name + " belongs to the coordinator. Return, or throw to roll back.", "2D000");
    }
    return name.equals("close") ? null : forward(connection, method, arguments);
  }

  @Override
  protected Wrapper wrapped() {
    return connection;
  }
}
