package io.ashlar.messaging.engine;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Lends a transaction to user code, which cannot end it. Confined to one thread.
 *
 * <p>The lent connection rejects {@code commit} and {@code rollback}, but SQL and the driver's own
 * objects get past it. So the transaction also contains a trap: a cursor {@code WITH HOLD} whose
 * query fails. PostgreSQL evaluates such a cursor at the commit, which therefore fails. A rollback
 * destroys the cursor, so closing it fails. Either way, no write commits without its record of
 * progress. Only a rollback that is followed by a commit in the same batch escapes; catching that
 * would cost a round trip for each message.
 */
public final class Loan {
  private static final String TRAP = "a_handler_must_not_end_its_transaction";
  private static final String LEND =
      "SELECT current_setting('search_path'); DECLARE "
          + TRAP
          + " CURSOR WITH HOLD FOR SELECT ('"
          + TRAP
          + "' || random())::int";
  private static final String RECLAIM =
      "CLOSE " + TRAP + "; SELECT set_config('search_path', ?, true)";

  private final Connection connection;
  private final Connection guarded;

  /** The search path before the loan; null while nothing is lent. */
  private @Nullable String searchPath;

  public Loan(Connection connection) {
    this.connection = connection;
    this.guarded =
        (Connection)
            Proxy.newProxyInstance(
                Loan.class.getClassLoader(), new Class<?>[] {Connection.class}, this::guard);
  }

  /** Returns the connection for user code. Consecutive calls share one round trip. */
  public Connection lend() throws SQLException {
    if (searchPath == null) {
      try (PreparedStatement statement = connection.prepareStatement(LEND)) {
        statement.execute();
        try (ResultSet row = statement.getResultSet()) {
          row.next();
          searchPath = row.getString(1);
        }
      }
    }
    return guarded;
  }

  /**
   * Returns the connection for the library's own statements, if the transaction is still intact.
   */
  public Connection reclaim() throws SQLException {
    if (searchPath != null) {
      Sql.update(connection, RECLAIM, searchPath);
      searchPath = null;
    }
    return connection;
  }

  @SuppressWarnings("ReferenceEquality") // A connection equals only itself.
  private @Nullable Object guard(Object proxy, Method method, Object @Nullable [] arguments)
      throws Throwable {
    String name = method.getName();
    if (name.equals("close")) {
      return null;
    }
    if (arguments != null && name.equals("equals")) {
      return proxy == arguments[0];
    }
    boolean endsTransaction =
        arguments == null
            ? name.equals("commit") || name.equals("rollback")
            : name.equals("setAutoCommit") && (Boolean) arguments[0];
    if (endsTransaction) {
      throw new IllegalStateException(
          "a handler must not call " + name + ": return to commit, or throw to roll back");
    }
    try {
      return method.invoke(connection, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
