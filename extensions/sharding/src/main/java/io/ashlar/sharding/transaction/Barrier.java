package io.ashlar.sharding.transaction;

import io.ashlar.sharding.cluster.Installation;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.SqlStates;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;

/**
 * Makes the calls of try-confirm-cancel (TCC) harmless when they are repeated, lost or reordered.
 * Thread-safe.
 *
 * <p>A participant first calls the matching method of this class, and does its work in the same
 * transaction only if that method returns true. One row for each branch records the branch's state,
 * so the row and the work commit together. Concurrent calls for a branch wait for each other on
 * that row. For the step of a saga, the action is the try and the compensation is the cancel.
 *
 * <p>A {@link Saga} does this for its local steps. A remote service calls these methods itself. If
 * its database is sharded, it must use a transaction on the key, so that the row moves with the
 * key.
 */
public final class Barrier {
  private static final String INSERT =
      "INSERT INTO ashlar_sharding.barrier (branch, state) VALUES (?, ?) ON CONFLICT DO NOTHING";

  private Barrier() {}

  /**
   * Creates the table {@code ashlar_sharding.barrier} unless it exists.
   *
   * @param database the participant's database
   * @throws SQLException if the database fails
   */
  public static void install(DataSource database) throws SQLException {
    Installation.installBarrier(database);
  }

  /**
   * Begins a try.
   *
   * @param connection the connection on which the work runs, with auto-commit off
   * @param branch identifies the participant's part in one global transaction
   * @return whether to reserve; false if the try is repeated
   * @throws SQLException with SQLSTATE 55000 if the branch was cancelled
   */
  public static boolean beginTry(Connection connection, String branch) throws SQLException {
    requireTransaction(connection);
    if (Jdbc.update(connection, INSERT, branch, "tried") == 1) {
      return true;
    }
    if (state(connection, branch).equals("cancelled")) {
      throw conflict(branch, "tried", "cancelled");
    }
    return false;
  }

  /**
   * Begins a confirm.
   *
   * @param connection the connection on which the work runs, with auto-commit off
   * @param branch the branch id that was passed to {@link #beginTry}
   * @return whether to use the reservation; false if the confirm is repeated
   * @throws SQLException with SQLSTATE 55000 if the branch was never tried, or cancelled
   */
  public static boolean beginConfirm(Connection connection, String branch) throws SQLException {
    requireTransaction(connection);
    return end(connection, branch, "confirmed");
  }

  /**
   * Begins a cancel. If the try has not arrived yet, this call ensures that it is rejected when it
   * does.
   *
   * @param connection the connection on which the work runs, with auto-commit off
   * @param branch the branch id that was passed to {@link #beginTry}
   * @return whether to release the reservation; false if there is none
   * @throws SQLException with SQLSTATE 55000 if the branch was confirmed
   */
  public static boolean beginCancel(Connection connection, String branch) throws SQLException {
    requireTransaction(connection);
    return Jdbc.update(connection, INSERT, branch, "cancelled") == 0
        && end(connection, branch, "cancelled");
  }

  /**
   * Deletes old rows. A {@link Saga} deletes those of its local steps itself.
   *
   * @param connection to the participant's database
   * @param age the minimum age of the deleted rows, which must be longer than any transaction stays
   *     unfinished, including one that is stuck
   * @return the number of rows
   * @throws SQLException if the database fails
   */
  public static int purge(Connection connection, Duration age) throws SQLException {
    return Jdbc.update(
        connection,
        "DELETE FROM ashlar_sharding.barrier WHERE created < now() - ? * interval '1 ms'",
        age.toMillis());
  }

  private static boolean end(Connection connection, String branch, String next)
      throws SQLException {
    String state = state(connection, branch);
    if (state.equals(next)) {
      return false;
    }
    if (!state.equals("tried")) {
      throw conflict(branch, next, state);
    }
    Jdbc.update(
        connection, "UPDATE ashlar_sharding.barrier SET state = ? WHERE branch = ?", next, branch);
    return true;
  }

  private static String state(Connection connection, String branch) throws SQLException {
    String find = "SELECT state FROM ashlar_sharding.barrier WHERE branch = ? FOR UPDATE";
    return Jdbc.strings(connection, find, branch).stream().findFirst().orElse("never tried");
  }

  private static void requireTransaction(Connection connection) throws SQLException {
    if (connection.getAutoCommit()) {
      throw Errors.invalid(
          "A barrier must commit with the work. Turn autoCommit off.",
          SqlStates.NO_ACTIVE_SQL_TRANSACTION);
    }
  }

  private static SQLException conflict(String branch, String wanted, String state) {
    return Errors.invalid(
        "Branch " + branch + " cannot be " + wanted + ": it was " + state,
        SqlStates.OBJECT_NOT_IN_PREREQUISITE_STATE);
  }
}
