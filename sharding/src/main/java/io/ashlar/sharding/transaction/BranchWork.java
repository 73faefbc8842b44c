package io.ashlar.sharding.transaction;

import java.sql.SQLException;

/**
 * The statements of a {@link TwoPhaseCommit}.
 *
 * @param <X> a further exception that it throws
 */
@FunctionalInterface
public interface BranchWork<X extends Exception> {
  /**
   * Runs the statements. Any exception rolls back everywhere.
   *
   * @param branches the connections
   * @throws SQLException if a statement fails
   * @throws X if the work fails otherwise
   */
  void run(Branches branches) throws SQLException, X;
}
