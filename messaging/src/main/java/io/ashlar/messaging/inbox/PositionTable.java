package io.ashlar.messaging.inbox;

import io.ashlar.messaging.Position;
import io.ashlar.messaging.engine.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The group's position in each partition, which commits with the handler's writes. Thread-safe. */
final class PositionTable {
  private static final String OF_PARTITION = " WHERE inbox = ? AND partition = ?";
  private static final String IF_UNCHANGED =
      OF_PARTITION
          + " AND (topic_id, leader_epoch, next_offset) = (?, ?, ?) AND stop_reason IS NULL";

  private final Group group;

  PositionTable(Group group) {
    this.group = group;
  }

  /** Returns a partition's position, which is created if necessary, or empty if it is stopped. */
  Optional<Position> load(int partition, Position initial) {
    String insert =
        "INSERT INTO ashlar_inbox_position VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING";
    String select =
        "SELECT * FROM ashlar_inbox_position" + OF_PARTITION + " AND stop_reason IS NULL";
    return group
        .database()
        .call(
            "load a position of " + group,
            connection -> {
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

  /** Returns what {@link #load} would return for each partition that has a row. */
  Map<Integer, Optional<Position>> loadAll() {
    String sql = "SELECT * FROM ashlar_inbox_position WHERE inbox = ?";
    Sql.Row<Map.Entry<Integer, Optional<Position>>> entry =
        row ->
            Map.entry(
                row.getInt("partition"),
                row.getString("stop_reason") == null ? Optional.of(read(row)) : Optional.empty());
    return group
        .database()
        .call(
            "load the positions of " + group,
            connection -> Sql.query(connection, sql, entry, group.id()))
        .stream()
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  private static Position read(ResultSet row) throws SQLException {
    return new Position(
        row.getString("topic_id"),
        row.getInt("leader_epoch"),
        row.getLong("next_offset"),
        row.getLong("scanned_offset"));
  }

  /** Locks a partition until the transaction ends, if it is running and at the given position. */
  boolean lockIfAt(Connection connection, int partition, Position expected) throws SQLException {
    String sql = "SELECT FROM ashlar_inbox_position" + IF_UNCHANGED + " FOR UPDATE";
    return Sql.first(
            connection,
            sql,
            row -> true,
            group.id(),
            partition,
            expected.topicId(),
            expected.epoch(),
            expected.offset())
        .isPresent();
  }

  /** Sets the position of a partition that the transaction has locked. */
  void advance(Connection connection, int partition, Position next) throws SQLException {
    String sql =
        "UPDATE ashlar_inbox_position SET topic_id = ?, leader_epoch = ?, next_offset = ?,"
            + " scanned_offset = ?, advanced_at = clock_timestamp()"
            + OF_PARTITION;
    Sql.update(
        connection,
        sql,
        next.topicId(),
        next.epoch(),
        next.offset(),
        next.scannedOffset(),
        group.id(),
        partition);
  }

  boolean compareAndSet(int partition, Position expected, Position next) {
    return group
        .database()
        .transaction(
            "store a position of " + group,
            connection -> {
              boolean isUnchanged = lockIfAt(connection, partition, expected);
              if (isUnchanged) {
                advance(connection, partition, next);
              }
              return isUnchanged;
            });
  }

  /** Stops a partition durably, because a truncated log can later grow past the position again. */
  boolean stopIfAt(int partition, Position expected, String reason) {
    String sql = "UPDATE ashlar_inbox_position SET stop_reason = ?" + IF_UNCHANGED;
    int rows =
        group
            .database()
            .call(
                "stop a partition of " + group,
                connection ->
                    Sql.update(
                        connection,
                        sql,
                        reason,
                        group.id(),
                        partition,
                        expected.topicId(),
                        expected.epoch(),
                        expected.offset()));
    return rows > 0;
  }

  boolean resume(int partition) {
    String sql =
        "UPDATE ashlar_inbox_position SET topic_id = DEFAULT, leader_epoch = DEFAULT,"
            + " next_offset = DEFAULT, scanned_offset = DEFAULT, stop_reason = NULL"
            + OF_PARTITION
            + " AND stop_reason IS NOT NULL";
    return group
        .database()
        .call(
            "resume a partition of " + group,
            connection -> Sql.update(connection, sql, group.id(), partition) > 0);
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
    return group
        .database()
        .call(
            "list stopped partitions",
            connection -> Sql.query(connection, sql, stopped, group.id()));
  }
}
