package io.ashlar.sharding.cluster;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.SqlWaits;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ensures that only one migration or rebalancer runs at a time, across all processes. It is an
 * advisory lock on every shard, so no shard is special, and it is released when its process dies.
 * Not thread-safe.
 */
public final class ClusterLock implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterLock.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final int SESSION_PROBES = 10;

  private final Map<String, Connection> connectionsByShard = new LinkedHashMap<>();

  private ClusterLock() {}

  /** Acquires the lock, and brings the cluster's map and catalog up to date. */
  public static ClusterLock acquire(Cluster cluster, Duration maxWait) throws SQLException {
    Deadline deadline = Waits.within(maxWait);
    ClusterLock lock = new ClusterLock();
    try {
      for (String shard : new TreeSet<>(cluster.configured())) { // One order, so no deadlock.
        requireSessions(cluster, shard);
        lock.take(shard, cluster.borrow(shard), deadline);
      }
      // Fails if the map has a shard that is not configured here. So every holder has locked all
      // current shards, and two holders cannot overlook each other.
      cluster.refresh();
      return lock;
    } catch (SQLException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /**
   * Rejects a pooler in transaction mode, behind which the lock would stay with a session that
   * other clients use. Such a pooler lends the session of an idle connection to the next
   * transaction, or gives each transaction another one. This is a best effort, since a busy pooler
   * can return the same session by chance.
   */
  private static void requireSessions(Cluster cluster, String shard) throws SQLException {
    Connection other = null;
    try (Connection idle = cluster.borrow(shard)) {
      String session = sessionOf(idle);
      other = cluster.borrow(shard);
      other.setAutoCommit(false);
      for (int probe = 0; probe < SESSION_PROBES; probe++) {
        // The rollback returns the other session last, which upsets a pooler that takes turns.
        if (sessionOf(other).equals(session) || !sessionOf(idle).equals(session)) {
          throw Errors.rejected(
              "The connections to shard "
                  + shard
                  + " do not keep their sessions, as behind PgBouncer in transaction mode",
              "Migrate and rebalance through direct connections, or in session mode");
        }
        other.rollback();
      }
    } finally {
      if (other != null) {
        Jdbc.release(other);
      }
    }
  }

  private static String sessionOf(Connection connection) throws SQLException {
    return Jdbc.string(connection, "SELECT pg_backend_pid()");
  }

  /**
   * Takes the lock on one shard. It polls, because a waiting statement would block the holder's
   * CREATE INDEX CONCURRENTLY.
   */
  private void take(String shard, Connection connection, Deadline deadline) throws SQLException {
    connectionsByShard.put(shard, connection);
    while (!Jdbc.exists(connection, "SELECT WHERE pg_try_advisory_lock(?)", Jdbc.CLUSTER_LOCK)) {
      if (deadline.hasPassed()) {
        connectionsByShard.remove(shard);
        connection.close();
        throw Errors.unavailable(
            "Another rebalancer or migration is running. Retry when it has ended.", null);
      }
      SqlWaits.sleep(POLL_INTERVAL);
    }
  }

  @Override
  public void close() {
    connectionsByShard.forEach((shard, connection) -> {
      Jdbc.closeQuietly(() -> unlock(shard, connection));
      Jdbc.closeQuietly(connection);
    });
  }

  private static void unlock(String shard, Connection connection) throws SQLException {
    if (!Jdbc.exists(connection, "SELECT WHERE pg_advisory_unlock(?)", Jdbc.CLUSTER_LOCK)) {
      LOG.warn(
          "The cluster's lock on shard {} could not be released, because its connection no longer"
              + " holds it, as behind PgBouncer in transaction mode. If later migrations are"
              + " rejected, end the session that pg_locks shows with an advisory lock. Migrate and"
              + " rebalance through direct connections, or in session mode",
          shard);
    }
  }
}
