package io.ashlar.sharding.transaction;

import java.sql.Connection;
import java.sql.SQLException;

/** The parts of one {@link TwoPhaseCommit}. Confined to the thread that runs the transaction. */
public interface Branches {
  /**
   * {@return the connection to a participant, and begins its transaction at the first call} Closing
   * it has no effect, and it cannot commit.
   *
   * @param participant a name given to the builder
   * @throws SQLException if the participant is unknown or unreachable
   */
  Connection connection(String participant) throws SQLException;
}
