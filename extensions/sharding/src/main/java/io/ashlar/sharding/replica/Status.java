package io.ashlar.sharding.replica;

import io.ashlar.sharding.jdbc.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * The role and position that a server reports.
 *
 * @param timeline 0 for a replica that is not streaming
 * @param lsn the insert position of a primary, or the replay position of a replica
 * @param server the start time, which identifies a server whatever name leads to it
 */
record Status(boolean primary, int timeline, long lsn, String server) {
  /**
   * Reads a primary's insert position rather than its write position, which can lag behind a commit
   * that has already returned if commits are asynchronous.
   */
  private static final String QUERY =
      """
      SELECT NOT r, CASE WHEN r THEN (SELECT received_tli FROM pg_stat_wal_receiver WHERE status = 'streaming')
                    ELSE ('x' || left(pg_walfile_name(pg_current_wal_insert_lsn()), 8))::bit(32)::int END,
        (CASE WHEN r THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_insert_lsn() END - '0/0')::bigint,
        extract(epoch FROM pg_postmaster_start_time())
      FROM pg_is_in_recovery() r\
      """;

  private static final int PAGE_BYTES = 8_192;
  private static final int PAGE_HEADER_BYTES = 24;
  private static final int SEGMENT_HEADER_BYTES = 40;

  /** Asks a server, on a connection in auto-commit mode. */
  static Status of(Connection connection) throws SQLException {
    return Jdbc.list(
            connection,
            QUERY,
            row -> {
              long lsn = row.getLong(3);
              return row.getBoolean(1)
                  ? new Status(true, row.getInt(2), withoutHeader(lsn), row.getString(4))
                  : new Status(false, row.getInt(2), lsn, row.getString(4));
            })
        .get(0);
  }

  /**
   * Moves a position that is just after a WAL page header back to the start of the page. The
   * primary reports the position after the header, but a replica that has replayed everything
   * reports the start of the page.
   */
  static long withoutHeader(long lsn) {
    long offset = lsn % PAGE_BYTES;
    return offset == PAGE_HEADER_BYTES || offset == SEGMENT_HEADER_BYTES ? lsn - offset : lsn;
  }
}
