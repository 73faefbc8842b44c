package io.ashlar.messaging.inbox;

import io.ashlar.messaging.engine.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * The messages that a group has received within the retention time. The position cannot replace
 * them, because a producer that sends a message again gives it a new offset.
 */
final class KnownIds {
  private static final int PURGED_ROWS = 5_000;
  private static final Duration PURGE_INTERVAL = Duration.ofMinutes(1);

  private static final String KNOWN =
      """
      SELECT id_hash FROM ashlar_inbox_seen WHERE inbox = ? AND id_hash = ANY (?)
      UNION ALL SELECT id_hash FROM ashlar_inbox_held WHERE inbox = ? AND id_hash = ANY (?)
      """;
  private static final String ADD_HELD =
      "INSERT INTO ashlar_inbox_seen SELECT ?, unnest(?), unnest(?)";
  private static final String ADD_HANDLED = ADD_HELD + ", clock_timestamp()";
  private static final String MARK_HANDLED =
      ADD_HANDLED
          + " ON CONFLICT (inbox, id_hash) DO UPDATE"
          + " SET handled_at = excluded.handled_at, received_at = excluded.received_at";
  private static final String PURGE =
      """
      DELETE FROM ashlar_inbox_seen WHERE ctid = ANY (ARRAY(
        SELECT ctid FROM ashlar_inbox_seen
        WHERE inbox = ? AND received_at < now() - ? * interval '1 millisecond'
        LIMIT ? FOR UPDATE SKIP LOCKED))
      """;

  private final Group group;

  KnownIds(Group group) {
    this.group = group;
  }

  /** Returns the id hashes of the known messages in a batch, in a set that the caller owns. */
  Set<UUID> among(Connection connection, List<Incoming> batch) throws SQLException {
    UUID[] hashes = hashes(batch);
    Sql.Row<UUID> hash = row -> Sql.uuid(row, "id_hash");
    return new HashSet<>(
        Sql.query(connection, KNOWN, hash, group.id(), hashes, group.id(), hashes));
  }

  /** Records new messages of parked keys. Fails if another transaction has recorded one. */
  void addHeld(Connection connection, List<Incoming> messages) throws SQLException {
    write(connection, ADD_HELD, messages);
  }

  /** Records new messages that were handled. Fails if another transaction has recorded one. */
  void addHandled(Connection connection, List<Incoming> messages) throws SQLException {
    write(connection, ADD_HANDLED, messages);
  }

  /** Records that held messages were handled, which restarts their retention time. */
  void markHandled(Connection connection, List<Incoming> messages) throws SQLException {
    write(connection, MARK_HANDLED, messages);
  }

  private void write(Connection connection, String sql, List<Incoming> messages)
      throws SQLException {
    if (!messages.isEmpty()) {
      String[] ids = messages.stream().map(message -> message.id).toArray(String[]::new);
      Sql.update(connection, sql, group.id(), hashes(messages), ids);
    }
  }

  private static UUID[] hashes(List<Incoming> messages) {
    return Sql.array(messages.stream().map(message -> message.idHash));
  }

  /** Deletes some expired ids, and returns the nanoseconds until the next call is due. */
  long purge(Duration retention) {
    int rows =
        group
            .database()
            .call(
                "delete old ids of " + group,
                connection ->
                    Sql.update(connection, PURGE, group.id(), retention.toMillis(), PURGED_ROWS));
    return rows == PURGED_ROWS ? 0 : Math.min(PURGE_INTERVAL.toNanos(), retention.toNanos());
  }
}
