package io.ashlar.sharding.transaction;

import io.ashlar.resilience.Deadline;
import io.ashlar.sharding.cluster.Cluster;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.SqlWaits;
import io.ashlar.sharding.routing.GuardedConnection;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A connection for the user's code, which cannot end the transaction. */
final class LentConnection extends GuardedConnection {
  /**
   * PostgreSQL evaluates this cursor at a commit, which therefore fails. A rollback destroys it.
   * That covers the driver's own objects, which no wrapper sees.
   */
  private static final String SENTINEL = "a_step_must_not_end_its_transaction";

  /** Set if the connection comes straight from a shard's pool. */
  private final @Nullable String shard;

  private LentConnection(Connection physical, @Nullable Cluster cluster, @Nullable String shard) {
    super(physical, shard == null ? null : cluster);
    this.shard = shard;
  }

  /** Lends a transaction, and sets the server's timeouts to the time until a deadline. */
  static LentConnection lend(
      Connection connection, @Nullable Cluster cluster, @Nullable String shard, Deadline deadline)
      throws SQLException {
    String sql =
        """
        SELECT set_config(s, ?, true) FROM unnest(?::text[]) s;
        DECLARE %1$s CURSOR WITH HOLD FOR SELECT ('%1$s' || random())::int
        """
            .formatted(SENTINEL);
    Jdbc.update(
        connection,
        sql,
        Long.toString(SqlWaits.millisLeft(deadline)),
        List.of("statement_timeout", "idle_in_transaction_session_timeout"));
    return new LentConnection(connection, cluster, shard);
  }

  /**
   * Takes the transaction back. Throws if the user's code has ended it or has swallowed an error.
   */
  Connection reclaim() throws SQLException {
    Jdbc.update(physical, "CLOSE " + SENTINEL);
    return physical;
  }

  @Override
  public String shard() throws SQLException {
    return shard != null ? shard : physical.unwrap(GuardedConnection.class).shard();
  }

  void release() {
    Jdbc.release(physical);
  }

  private static SQLException notAllowed(String call) {
    return Errors.invalid(
        call + " belongs to the coordinator. Return, or throw to roll back.", "2D000");
  }

  @Override
  public boolean getAutoCommit() {
    return false;
  }

  @Override
  public void setAutoCommit(boolean autoCommit) throws SQLException {
    if (autoCommit) {
      throw notAllowed("setAutoCommit");
    }
  }

  @Override
  public void commit() throws SQLException {
    throw notAllowed("commit");
  }

  @Override
  public void rollback() throws SQLException {
    throw notAllowed("rollback");
  }

  @Override
  public void close() {}
}
