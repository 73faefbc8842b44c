package io.ashlar.messaging.engine;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lends a transaction to handlers. None of them can end it, keep it beyond the timeout, or pass its
 * settings on to the next one. Confined to one thread.
 *
 * <p>There are three defenses:
 *
 * <ol>
 *   <li>The handler gets a {@link GuardedConnection}, which rejects a commit or a rollback. If it
 *       changes a setting or unwraps the connection, it is the last handler of the transaction.
 *   <li>The transaction contains a sentinel: a cursor {@code WITH HOLD} whose query fails.
 *       PostgreSQL evaluates such a cursor at the commit, so a commit through the driver's own
 *       objects fails, too.
 *   <li>A rollback through these objects destroys the cursor, so closing it fails. The handler may
 *       have committed writes since, and a retry would apply them again. That failure is therefore
 *       {@linkplain #wasEnded final}.
 * </ol>
 */
public final class HandlerTransaction {
  private static final String SENTINEL = "a_handler_must_not_end_its_transaction";
  private static final String NO_SUCH_CURSOR = "34000";

  /**
   * The server notices neither an aborted connection during a statement nor a frozen client, so it
   * gets time limits of its own.
   */
  private static final String LEND =
      """
      SELECT current_setting('search_path'), current_setting('role'),
             CASE current_setting('%2$s') WHEN '0' THEN set_config('%2$s', millis, true) END,
             CASE current_setting('%3$s') WHEN '0' THEN set_config('%3$s', millis, true) END
      FROM (SELECT ?::text) time_limit (millis);
      DECLARE %1$s CURSOR WITH HOLD FOR SELECT ('%1$s' || random())::int
      """
          .formatted(SENTINEL, "statement_timeout", "idle_in_transaction_session_timeout");

  private static final String CLOSE = "CLOSE " + SENTINEL;
  private static final String RESTORE =
      CLOSE + "; SELECT set_config('search_path', ?, true), set_config('role', ?, true)";

  /** Yields to the watchdog, because it names the cause. */
  private static final long STATEMENT_GRACE_MILLIS = 1_000;

  private final Connection connection;
  private final Watchdog watchdog;
  private final GuardedConnection guarded;

  /** The settings before the handler; null while nothing is lent. */
  private @Nullable Settings before;

  /** The handlers that were called since the transaction was last known to be intact. */
  private int calls;

  private Supplier<String> lastSubject = () -> "";

  private record Settings(String searchPath, String role) {}

  /** User code. */
  public interface Handler {
    void handle(Connection lent) throws Exception;
  }

  private static final class TransactionEndedException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    TransactionEndedException(String subject) {
      super(
          "the handler of "
              + subject
              + " has ended its transaction, so its later writes may have committed: check them"
              + " before you retry, and remove the commit or rollback from the handler");
    }
  }

  public HandlerTransaction(Connection connection, Watchdog watchdog) {
    this.connection = connection;
    this.watchdog = watchdog;
    guarded = new GuardedConnection(connection);
  }

  /** Returns whether a handler has ended its transaction, which forbids an automatic retry. */
  public static boolean wasEnded(Throwable failure) {
    return Failures.causes(failure).anyMatch(TransactionEndedException.class::isInstance);
  }

  /** Prepares the transaction for {@link #call}. Consecutive handlers share one round trip. */
  public void lend() throws SQLException {
    if (before == null) {
      lendAfter("SELECT ''");
    }
  }

  /** Runs a query and {@link #lend} in one round trip, and returns the query's only value. */
  public String lendAfter(String query, @Nullable Object... parameters) throws SQLException {
    long limit = watchdog.timeout().toMillis() + STATEMENT_GRACE_MILLIS;
    try (PreparedStatement statement = reclaim().prepareStatement(query + ";" + LEND)) {
      Sql.bind(statement, parameters);
      statement.setString(parameters.length + 1, Long.toString(Math.min(limit, Integer.MAX_VALUE)));
      statement.execute();
      String result = onlyRow(statement).getString(1);
      statement.getMoreResults();
      ResultSet settings = onlyRow(statement);
      before = new Settings(settings.getString(1), settings.getString(2));
      calls = 0;
      return result;
    }
  }

  private static ResultSet onlyRow(PreparedStatement statement) throws SQLException {
    ResultSet row = statement.getResultSet();
    row.next();
    return row;
  }

  /** Commits under the handler's timeout, because JPA and deferred triggers do their work here. */
  public void commit() throws Exception {
    if (before != null) {
      closeSentinel(CLOSE);
    }
    callInTime(lastSubject, lent -> connection.commit());
  }

  /**
   * Calls a handler after {@link #lend}. Whatever this throws is that handler's failure.
   *
   * @param subject completes "the handler of ..."
   */
  public void call(Supplier<String> subject, Handler handler) throws Exception {
    calls++;
    lastSubject = subject;
    try {
      callInTime(subject, handler);
    } catch (Throwable e) {
      if (calls == 1 || mustCommit()) {
        requireIntact(e);
      }
      throw e;
    }
    if (mustCommit()) {
      reclaim();
    }
  }

  private void callInTime(Supplier<String> subject, Handler handler) throws Exception {
    Watchdog.Call call = watchdog.watch(connection, subject);
    try {
      handler.handle(guarded.view());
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

  private void requireIntact(Throwable handlerFailure) {
    try {
      reclaim();
    } catch (TransactionEndedException ended) {
      ended.addSuppressed(handlerFailure);
      throw ended;
    } catch (SQLException aborted) {
      // The handler's failure has aborted the transaction or broken the connection.
    }
  }

  /** Returns whether a connection is the lent one, possibly inside a pool's wrapper. */
  boolean isSameTransaction(Connection other) throws SQLException {
    Connection unwrapped = other.unwrap(Connection.class);
    return guarded.view().equals(unwrapped)
        || connection.unwrap(Connection.class).equals(unwrapped);
  }

  /** Returns whether the last handler has left state that the next one must not see. */
  public boolean mustCommit() {
    return guarded.isTainted();
  }

  /**
   * Returns the connection for the library's own statements, if the transaction is still intact.
   */
  public Connection reclaim() throws SQLException {
    if (before != null) {
      closeSentinel(RESTORE, before.searchPath(), before.role());
    }
    return connection;
  }

  private void closeSentinel(String sql, Object... parameters) throws SQLException {
    try {
      Sql.update(connection, sql, parameters);
    } catch (SQLException e) {
      if (NO_SUCH_CURSOR.equals(e.getSQLState())) {
        throw new TransactionEndedException(
            lastSubject.get() + (calls > 1 ? ", or an earlier one," : ""));
      }
      throw e;
    }
    before = null;
  }
}
