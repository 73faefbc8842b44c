package io.ashlar.messaging.engine;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lends a transaction to one handler, under a timeout. Confined to one thread.
 *
 * <p>The handler must not end the transaction, so {@code commit}, {@code rollback} and {@code
 * close} throw on its connection. SQL is not inspected, so a {@code COMMIT} statement goes
 * unnoticed.
 */
public final class HandlerTransaction {
  /**
   * Sets PostgreSQL's own timeouts for this transaction, unless they are already configured. The
   * server needs them because it notices neither a connection that is aborted during a statement
   * nor a frozen client.
   */
  private static final String SET_SERVER_TIMEOUTS =
"""
SELECT CASE current_setting('%1$s') WHEN '0' THEN set_config('%1$s', millis, true) END,
       CASE current_setting('%2$s') WHEN '0' THEN set_config('%2$s', millis, true) END
FROM (SELECT ?::text) time_limit (millis)
"""
          .formatted("statement_timeout", "idle_in_transaction_session_timeout");

  /** Makes the server's limits expire after the watchdog's, whose error names the handler. */
  private static final long STATEMENT_GRACE_MILLIS = 1_000;

  private static final Set<String> ENDING_METHODS =
      Set.of("commit", "rollback", "close", "setAutoCommit");

  private final Connection connection;
  private final Watchdog watchdog;

  /** Names the handler's message; null until the handler is called. */
  private @Nullable Supplier<String> subject;

  /** User code. */
  public interface Handler {
    void handle(Connection lent) throws Exception;
  }

  public HandlerTransaction(Connection connection, Watchdog watchdog) {
    this.connection = connection;
    this.watchdog = watchdog;
  }

  /** Returns the connection for the library's own statements, which precede the handler. */
  public Connection connection() {
    return connection;
  }

  /** Prepares the transaction for {@link #call}. */
  public void lend() throws SQLException {
    lendAfter("SELECT ''");
  }

  /** Runs a query and {@link #lend} in one round trip, and returns the query's only value. */
  public String lendAfter(String query, @Nullable Object... parameters) throws SQLException {
    long limit = watchdog.timeout().toMillis() + STATEMENT_GRACE_MILLIS;
    try (PreparedStatement statement =
        connection.prepareStatement(query + ";" + SET_SERVER_TIMEOUTS)) {
      Sql.bind(statement, parameters);
      statement.setString(parameters.length + 1, Long.toString(Math.min(limit, Integer.MAX_VALUE)));
      statement.execute();
      try (ResultSet row = statement.getResultSet()) {
        row.next();
        return row.getString(1);
      }
    }
  }

  /**
   * Calls the handler after {@link #lend}. Whatever this throws is the handler's failure.
   *
   * @param subject completes "the handler of ..."
   */
  public void call(Supplier<String> subject, Handler handler) throws Exception {
    this.subject = subject;
    Object lent =
        Proxy.newProxyInstance(
            HandlerTransaction.class.getClassLoader(),
            new Class<?>[] {Connection.class},
            this::invoke);
    callInTime(subject, handler, (Connection) lent);
  }

  /** Commits a handler's work under its timeout, because JPA and deferred triggers run here. */
  public void commit() throws Exception {
    if (subject == null) {
      connection.commit();
      return;
    }
    Handler commit =
        ownConnection -> {
          // Fails if the handler has swallowed an SQL error. The commit would silently roll back.
          Sql.update(ownConnection, "SELECT 1");
          ownConnection.commit();
        };
    callInTime(subject, commit, connection);
  }

  private void callInTime(Supplier<String> name, Handler handler, Connection argument)
      throws Exception {
    Watchdog.Call call = watchdog.watch(connection, name);
    try {
      handler.handle(argument);
    } catch (Throwable e) {
      finish(call);
      throw e;
    }
    finish(call);
  }

  private static void finish(Watchdog.Call call) throws TimeoutException {
    TimeoutException expiry = call.finish();
    if (expiry != null) {
      throw expiry;
    }
  }

  @SuppressWarnings("ReferenceEquality") // A connection equals only itself.
  private @Nullable Object invoke(Object proxy, Method method, Object[] arguments)
      throws Throwable {
    String name = method.getName();
    if (name.equals("equals")) {
      return proxy == arguments[0];
    }
    if (ENDING_METHODS.contains(name)
        && !Arrays.asList(method.getParameterTypes()).contains(Savepoint.class)) {
      throw new IllegalStateException(
          "a handler must not end its transaction, but has called "
              + name
              + ": return to commit, or throw to roll back");
    }
    try {
      return method.invoke(connection, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
