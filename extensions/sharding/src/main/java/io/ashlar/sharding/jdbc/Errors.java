package io.ashlar.sharding.jdbc;

import io.ashlar.resilience.FailureKind;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.ResilienceException;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLNonTransientException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransactionRollbackException;
import java.sql.SQLTransientConnectionException;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The exceptions of this module. They are the JDK's types with PostgreSQL's SQLSTATEs, so that
 * frameworks translate them. Their cause is a {@link ResilienceException} that classifies them for
 * retries and circuit breakers.
 */
public final class Errors {
  private Errors() {}

  /** Returns the rejection of a statement, schema or move that is outside the contract. */
  public static SQLException rejected(String reason, String remedy) {
    String message = reason + ". " + remedy + ".";
    return new SQLFeatureNotSupportedException(
        message,
        SqlStates.FEATURE_NOT_SUPPORTED,
        new Classified(message, FailureKind.REJECTED, null));
  }

  /** Returns whether a connection was lost. */
  private static boolean isConnectionLost(SQLException failure) {
    String state = state(failure);
    // Class 08 is a connection exception, and 57P is a shutdown of the server.
    return (state.startsWith("08") || state.startsWith("57P"))
        && !state.equals(SqlStates.TRANSACTION_RESOLUTION_UNKNOWN);
  }

  /** Returns whether a statement gave up waiting for a lock, or was chosen to end a deadlock. */
  public static boolean isLockFailure(SQLException failure) {
    return Set.of(SqlStates.LOCK_NOT_AVAILABLE, SqlStates.DEADLOCK_DETECTED)
        .contains(state(failure));
  }

  /** Returns an error that is not retryable. */
  public static SQLException invalid(String message, String state) {
    return new SQLNonTransientException(
        message, state, new Classified(message, FailureKind.REJECTED, null));
  }

  /** Returns the failure of an operation that had no effect and may be retried. */
  public static SQLException unavailable(String message, @Nullable Throwable cause) {
    return new SQLTransientConnectionException(
        message,
        SqlStates.UNABLE_TO_CONNECT,
        new Classified(message, FailureKind.UNAVAILABLE, cause));
  }

  /** Returns the failure of a transaction that must be rolled back and may be retried. */
  public static SQLException conflict(String message) {
    return new SQLTransactionRollbackException(
        message,
        SqlStates.SERIALIZATION_FAILURE,
        new Classified(message, FailureKind.UNAVAILABLE, null));
  }

  /** Returns the failure of a write that may have committed, and must not be retried blindly. */
  public static SQLException uncertain(String message, @Nullable Throwable cause) {
    return new SQLNonTransientException(
        message,
        SqlStates.TRANSACTION_RESOLUTION_UNKNOWN,
        new Classified(message, FailureKind.UNCERTAIN, cause));
  }

  /** Returns a failure of a commit, marked as uncertain if the connection was lost. */
  public static SQLException ofCommit(String database, SQLException failure) {
    return isConnectionLost(failure)
        ? uncertain(
            "The connection to "
                + database
                + " was lost during a commit, so its outcome is unknown. Look for the rows before"
                + " you retry.",
            failure)
        : failure;
  }

  /** Returns the same failure with the name of its shard. */
  public static SQLException onShard(String shard, SQLException failure) {
    String message = "Shard " + shard + ": " + failure.getMessage();
    return state(failure).equals(SqlStates.QUERY_CANCELED)
        ? new SQLTimeoutException(message, SqlStates.QUERY_CANCELED, failure)
        : new SQLException(message, failure.getSQLState(), failure);
  }

  /** Returns the SQLSTATE, or an empty string. */
  public static String state(SQLException failure) {
    return Objects.requireNonNullElse(failure.getSQLState(), "");
  }

  private static final class Classified extends ResilienceException {
    private static final long serialVersionUID = 1L;

    private final Outcome outcome;
    private final boolean retryable;
    private final boolean maybeExecuted;

    Classified(String message, FailureKind kind, @Nullable Throwable cause) {
      super(message, cause, false);
      outcome = kind.outcome();
      retryable = kind.retryable();
      maybeExecuted = kind.maybeExecuted();
    }

    @Override
    public Outcome outcome() {
      return outcome;
    }

    @Override
    public boolean isRetryable() {
      return retryable;
    }

    @Override
    public boolean maybeExecuted() {
      return maybeExecuted;
    }
  }
}
