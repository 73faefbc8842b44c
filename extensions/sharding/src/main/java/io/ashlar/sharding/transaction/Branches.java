package io.ashlar.sharding.transaction;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Provides a connection for each participant of one {@link TwoPhaseCommit} transaction. Confined to
 * the thread that runs the transaction.
 */
public interface Branches {
  /**
   * {@return the connection to a participant} The first call begins the participant's transaction.
   * Closing the connection has no effect, and it cannot commit.
   *
   * @param participant a name given to the builder
   * @throws SQLException if the participant is unknown or unreachable
   */
  Connection connection(String participant) throws SQLException;

  /**
   * {@return the connection to the shard of a key, which cannot move until the transaction ends}
   * Keys on one shard share a connection.
   *
   * @param table a table of the coordinator's {@linkplain TwoPhaseCommitBuilder#shards shards}, as
   *     PostgreSQL spells it
   * @param key a value of its shard key
   * @throws SQLException if the key does not fit the table, or its shard is unreachable
   */
  Connection forKey(String table, Object key) throws SQLException;
}
