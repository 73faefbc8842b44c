package io.ashlar.messaging.inbox;

import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.Sql;
import io.ashlar.messaging.format.MessageIds;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * A consumer group of one topic, with the operations on its database rows.
 *
 * @param id the key of its rows
 */
record ConsumerGroup(Database database, UUID id, String topic, String name) {
  private static final int ROWS_PER_PURGE = 5_000;
  private static final Duration PURGE_INTERVAL = Duration.ofMinutes(1);
  private static final String PURGE =
      """
      DELETE FROM ashlar_inbox_seen WHERE ctid = ANY (ARRAY(
        SELECT ctid FROM ashlar_inbox_seen s
        WHERE inbox = ? AND received_at < now() - ? * interval '1 millisecond'
          AND NOT EXISTS (SELECT FROM ashlar_inbox_held WHERE id_hash = s.id_hash AND inbox = s.inbox)
        LIMIT ? FOR UPDATE SKIP LOCKED))
      """;

  static ConsumerGroup join(Database database, String topic, String name) {
    requireUnicode(database);
    database.requireSchema("messaging");
    ConsumerGroup group =
        new ConsumerGroup(database, MessageIds.hash(name + "/" + topic), topic, name);
    database.call("register the group " + name, group::register);
    return group;
  }

  /**
   * Rejects a database whose encoding cannot store all of Unicode. A message id or a failure
   * description that could not be stored would block its partition indefinitely.
   */
  private static void requireUnicode(Database database) {
    String encoding =
        database.query("read the encoding", "SHOW server_encoding", row -> row.getString(1)).get(0);
    if (!Set.of("UTF8", "SQL_ASCII").contains(encoding)) {
      throw new IllegalStateException(
          "the database has the encoding "
              + encoding
              + ", which cannot store every message id and failure: use a database with the encoding UTF8");
    }
  }

  int register(Connection connection) throws SQLException {
    String sql = "INSERT INTO ashlar_inbox VALUES (?, ?, ?) ON CONFLICT DO NOTHING";
    return Sql.update(connection, sql, id, name, topic);
  }

  void setPaused(boolean isPaused) {
    String sql = "UPDATE ashlar_inbox SET is_paused = ? WHERE inbox = ?";
    database.update("pause or resume " + this, sql, isPaused, id);
  }

  boolean isPaused() {
    String sql = "SELECT is_paused FROM ashlar_inbox WHERE inbox = ?";
    return database.query("read " + this, sql, row -> row.getBoolean(1), id).contains(true);
  }

  /** Restarts the retention time of those ids that the group knows, and returns them. */
  Set<UUID> renewIds(List<UUID> hashes) {
    String sql =
        "UPDATE ashlar_inbox_seen SET received_at = now()"
            + " WHERE inbox = ? AND id_hash = ANY (?::uuid[]) RETURNING id_hash";
    String array = hashes.stream().map(UUID::toString).collect(Collectors.joining(",", "{", "}"));
    return Set.copyOf(
        database.query("renew ids of " + this, sql, row -> Sql.uuid(row, "id_hash"), id, array));
  }

  /** Deletes some expired message ids, and returns the nanoseconds until the next call is due. */
  long purge(Duration retention) {
    int rows =
        database.update(
            "delete old ids of " + this, PURGE, id, retention.toMillis(), ROWS_PER_PURGE);
    return rows == ROWS_PER_PURGE ? 0 : Math.min(PURGE_INTERVAL.toNanos(), retention.toNanos());
  }

  @Override
  public String toString() {
    return name + "/" + topic;
  }
}
