package io.ashlar.sharding.move;

import io.ashlar.resilience.Deadline;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.SqlWaits;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/** The physical replicas of one server, one of which may replace it at any time. */
final class Standbys {
  /**
   * Yields a row for each replica: whether it has replayed a given position. A replica that has a
   * slot counts even while it is disconnected.
   */
  private static final String POSITIONS =
      """
      SELECT coalesce(replay_lsn >= ?::pg_lsn, false) FROM pg_stat_replication JOIN pg_stat_activity a USING (pid)
      WHERE a.datid IS NULL AND a.application_name !~ 'pg_basebackup|pg_receivewal|barman'
      UNION ALL SELECT false FROM pg_replication_slots WHERE slot_type = 'physical' AND NOT active
      """;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

  private Standbys() {}

  static int count(Connection primary) throws SQLException {
    return Jdbc.strings(primary, POSITIONS, "0/0").size();
  }

  /**
   * Waits until there are at least {@code minimum} replicas, and all replicas have replayed every
   * commit so far.
   */
  static boolean awaitReplay(Connection primary, int minimum, Deadline deadline)
      throws SQLException {
    String position = Jdbc.string(primary, "SELECT pg_current_wal_flush_lsn()");
    while (true) {
      List<Boolean> replayed = Jdbc.list(primary, POSITIONS, row -> row.getBoolean(1), position);
      if (replayed.size() >= minimum && !replayed.contains(false)) {
        return true;
      }
      if (deadline.hasPassed()) {
        return false;
      }
      SqlWaits.sleep(POLL_INTERVAL);
    }
  }
}
