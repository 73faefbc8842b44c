package io.ashlar.sharding.cluster;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.BitSet;

/**
 * The checks with which a shard protects itself, whatever map its client has. {@code shard-1.sql}
 * contains them.
 *
 * <p>A bound transaction holds a shared lock on its bucket, and checks the ownership under that
 * lock. For all other writers, a trigger does the same for each row. A switch takes these locks
 * exclusively, so no transaction sees the owner change.
 */
public final class Fence {
  /** Fences the tables that are new. */
  public static final String INSTALL = "SELECT ashlar_sharding.install_fences()";

  /** Admits the current transaction to reference tables, and to a shard with a pending change. */
  public static final String MAINTENANCE = "SET LOCAL ashlar.maintenance = on";

  /** Makes writers wait for a pending change, instead of failing, until this transaction ends. */
  public static final String DELAY_WRITERS =
      "SET LOCAL lock_timeout = '10s'; SELECT pg_advisory_xact_lock(1634953324, -2)";

  /** The outcomes of {@link #hold}. */
  public enum Hold {
    HELD,
    /** The rows are here now, but no lock keeps a replica from replaying their deletion. */
    ON_REPLICA,
    MOVED
  }

  private Fence() {}

  /** Binds the connection's transaction to a bucket that a map assigns to this shard. */
  public static Hold hold(Connection connection, int bucket, ShardMap map) throws SQLException {
    return Hold.valueOf(
        Jdbc.string(connection, "SELECT ashlar_sharding.hold(?, ?)", bucket, map.version()));
  }

  /** Waits for the end of a pause, and prevents the next until the transaction ends. */
  public static void enter(Connection connection) throws SQLException {
    Jdbc.update(connection, "SELECT ashlar_sharding.share(-1)");
  }

  /**
   * Waits for the transactions on some buckets, and blocks new ones until this transaction ends.
   */
  public static void pause(Connection connection, BitSet buckets) throws SQLException {
    Jdbc.update(connection, "SELECT ashlar_sharding.pause(?::text::int[])", buckets.toString());
  }

  /** Durably closes a shard to writers until it has a change, or the recovery has abandoned it. */
  public static void markPending(Connection autoCommitting, long change) throws SQLException {
    Jdbc.update(
        autoCommitting,
        "UPDATE ashlar_sharding.pending SET number = greatest(number, ?);" + Jdbc.DURABLE,
        change);
  }

  public static boolean hasRejected(SQLException failure) {
    return Errors.state(failure).equals("AS001");
  }
}
