package io.ashlar.messaging.inbox;

import io.ashlar.messaging.Position;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.HandlerTransaction;
import io.ashlar.messaging.engine.Sql;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The group's position in each partition, which commits with the handler's writes. Thread-safe. */
final class PositionTable {
  private static final String WHERE_PARTITION = " WHERE inbox = ? AND partition = ?";
  private static final String ADVANCE =
      "SELECT ashlar_inbox_advance(?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)";
  private static final String READABLE =
      "SELECT * FROM ashlar_inbox_position JOIN ashlar_inbox USING (inbox)"
          + " WHERE inbox = ? AND stop_reason IS NULL AND NOT is_paused";

  /** The stored state of a received message. */
  enum Admission {
    /** The partition is stopped, paused or at another position, so nothing was recorded. */
    STALE,
    DUPLICATE,
    /**
     * An earlier message of the key has failed. The key stays parked until the transaction ends.
     */
    PARKED,
    NEW
  }

  private final ConsumerGroup group;
  private final Database database;

  PositionTable(ConsumerGroup group) {
    this.group = group;
    database = group.database();
  }

  /**
   * Returns a partition's position, which is created if necessary, or empty if it is stopped or
   * paused.
   */
  Optional<Position> load(int partition, Position initial) {
    String insert =
        "INSERT INTO ashlar_inbox_position VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING";
    String select = READABLE + " AND partition = ?";
    return database.call(
        "load a position of " + group,
        connection -> {
          // Reads before inserting, because even a skipped insert would wait for the previous
          // owner's handler.
          Optional<Position> stored =
              Sql.first(connection, select, PositionTable::read, group.id(), partition);
          if (stored.isPresent()) {
            return stored;
          }
          group.register(connection); // A restored backup can be older than the group.
          Sql.update(
              connection,
              insert,
              group.id(),
              partition,
              initial.topicId(),
              initial.epoch(),
              initial.offset(),
              initial.scannedOffset());
          return Sql.first(connection, select, PositionTable::read, group.id(), partition);
        });
  }

  /** Returns the positions of the partitions that are neither stopped nor paused. */
  Map<Integer, Position> loadAll() {
    Sql.Row<Map.Entry<Integer, Position>> entry =
        row -> Map.entry(row.getInt("partition"), read(row));
    return database.query("load the positions of " + group, READABLE, entry, group.id()).stream()
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  private static Position read(ResultSet row) throws SQLException {
    return new Position(
        row.getString("topic_id"),
        row.getInt("leader_epoch"),
        row.getLong("next_offset"),
        row.getLong("scanned_offset"));
  }

  /** Advances past a message, records its id, and prepares the transaction for its handler. */
  Admission admit(
      HandlerTransaction transaction,
      int partition,
      Position expected,
      Position next,
      ReceivedMessage message)
      throws SQLException {
    return Admission.valueOf(
        transaction.lendAfter(ADVANCE, arguments(partition, expected, next, message)));
  }

  boolean compareAndSet(int partition, Position expected, Position next) {
    Sql.Row<Admission> result = row -> Admission.valueOf(row.getString(1));
    return database
        .query("advance " + group, ADVANCE, result, arguments(partition, expected, next, null))
        .contains(Admission.NEW);
  }

  private @Nullable Object[] arguments(
      int partition, Position expected, Position next, @Nullable ReceivedMessage message) {
    return new @Nullable Object[] {
      group.id(),
      partition,
      expected.topicId(),
      expected.epoch(),
      expected.offset(),
      next.topicId(),
      next.epoch(),
      next.offset(),
      next.scannedOffset(),
      message == null ? null : message.idHash,
      message == null ? null : message.keyHash()
    };
  }

  /** Stops a partition durably, because a truncated log can later grow past the position again. */
  boolean stopIfAt(int partition, Position at, String reason) {
    String sql =
        "UPDATE ashlar_inbox_position SET stop_reason = ?"
            + WHERE_PARTITION
            + " AND (topic_id, leader_epoch, next_offset) = (?, ?, ?) AND stop_reason IS NULL";
    Object[] arguments = {reason, group.id(), partition, at.topicId(), at.epoch(), at.offset()};
    return database.update("stop a partition of " + group, sql, arguments) > 0;
  }

  boolean resume(int partition) {
    String sql =
        "UPDATE ashlar_inbox_position SET topic_id = DEFAULT, leader_epoch = DEFAULT,"
            + " next_offset = DEFAULT, scanned_offset = DEFAULT, stop_reason = NULL"
            + WHERE_PARTITION
            + " AND stop_reason IS NOT NULL";
    return database.update("resume a partition of " + group, sql, group.id(), partition) > 0;
  }

  List<StoppedPartition> listStopped() {
    String sql =
        "SELECT * FROM ashlar_inbox_position WHERE inbox = ? AND stop_reason IS NOT NULL"
            + " ORDER BY partition";
    Sql.Row<StoppedPartition> stopped =
        row ->
            new StoppedPartition(
                row.getInt("partition"),
                row.getString("stop_reason"),
                Sql.instant(row, "advanced_at"));
    return database.query("list stopped partitions", sql, stopped, group.id());
  }
}
