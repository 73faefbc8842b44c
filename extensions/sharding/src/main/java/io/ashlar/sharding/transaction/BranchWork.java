package io.ashlar.sharding.transaction;

import java.sql.SQLException;

/**
 * The statements of a {@link TwoPhaseCommit}.
 *
 * @param <X> the type of an additional checked exception that the work may throw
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
