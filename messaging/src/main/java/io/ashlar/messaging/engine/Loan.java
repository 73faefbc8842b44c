package io.ashlar.messaging.engine;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lends a transaction to handlers. None of them can end it, keep it beyond the time-out, or pass
 * its settings on to the next one. Confined to one thread.
 *
 * <p>There are three defenses, none of which costs a round trip for each message:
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
public final class Loan {
  private static final String SENTINEL = "a_handler_must_not_end_its_transaction";
  private static final String NO_SUCH_CURSOR = "34000";

  /** The server does not notice an aborted connection during a statement, so it gets a limit. */
  private static final String LEND =
      """
      SELECT current_setting('search_path'), current_setting('role'), current_setting('statement_timeout');
      DECLARE %1$s CURSOR WITH HOLD FOR SELECT ('%1$s' || random())::int;
      SELECT set_config('statement_timeout', ?, true) WHERE current_setting('statement_timeout') = '0'
      """
          .formatted(SENTINEL);

  private static final String RECLAIM =
      """
      CLOSE %s;
      SELECT set_config('search_path', ?, true), set_config('role', ?, true),
             set_config('statement_timeout', ?, true)
      """
          .formatted(SENTINEL);

  /** Yields to the watchdog, because it names the cause. */
  private static final long STATEMENT_GRACE_MILLIS = 1_000;

  private final Connection connection;
  private final Watchdog watchdog;
  private final GuardedConnection guarded;

  /** The settings before the loan; null while nothing is lent. */
  private @Nullable Settings before;

  /** The handlers that were called since the transaction was last known to be intact. */
  private int calls;

  private Supplier<String> lastSubject = () -> "";

  private record Settings(String searchPath, String role, String statementTimeout) {}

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

  public Loan(Connection connection, Watchdog watchdog) {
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
    if (before != null) {
      return;
    }
    long limit = watchdog.timeout().toMillis() + STATEMENT_GRACE_MILLIS;
    try (PreparedStatement statement = connection.prepareStatement(LEND)) {
      statement.setString(1, Long.toString(Math.min(limit, Integer.MAX_VALUE)));
      statement.execute();
      try (ResultSet row = statement.getResultSet()) {
        row.next();
        before = new Settings(row.getString(1), row.getString(2), row.getString(3));
      }
    }
    calls = 0;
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
      try {
        Sql.update(
            connection, RECLAIM, before.searchPath(), before.role(), before.statementTimeout());
      } catch (SQLException e) {
        if (NO_SUCH_CURSOR.equals(e.getSQLState())) {
          throw new TransactionEndedException(
              lastSubject.get() + (calls > 1 ? ", or an earlier one," : ""));
        }
        throw e;
      }
      before = null;
    }
    return connection;
  }
}
