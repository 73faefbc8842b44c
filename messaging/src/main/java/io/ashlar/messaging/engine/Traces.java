package io.ashlar.messaging.engine;

import io.ashlar.messaging.MessageTrace;
import io.ashlar.messaging.format.MessageIds;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/** Looks up a message in the tables of the outbox and the inbox. */
public final class Traces {
  /** The producer's clock may be ahead of the database's. */
  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(10);

  private static final String SENT =
      """
      SELECT NULL AS sent_at FROM ashlar_outbox WHERE id = ?
      UNION ALL (SELECT sent_at FROM ashlar_outbox_batch WHERE numbered_at >= ? AND ? = ANY (ids)
                 ORDER BY numbered_at LIMIT 1)
      """;
  private static final String HANDLED =
      """
      SELECT i.consumer_group, h.handled_at FROM ashlar_inbox i, LATERAL (
        SELECT handled_at FROM ashlar_inbox_history
        WHERE inbox = i.inbox AND newest_id >= ? AND oldest_id <= ? AND ? = ANY (ids)
        ORDER BY newest_id LIMIT 1) h
      """;
  private static final String PARKED =
      """
      SELECT consumer_group, failure FROM ashlar_inbox_held
      JOIN ashlar_inbox_parked USING (inbox, key_hash) JOIN ashlar_inbox USING (inbox)
      WHERE id_hash = ?
      """;

  private Traces() {}

  public static MessageTrace find(Database database, UUID id) {
    Instant writtenAt = MessageIds.time(id);
    return database.call(
        "trace " + id,
        connection -> {
          Optional<Optional<Instant>> sent =
              Sql.first(
                  connection,
                  SENT,
                  row -> Optional.ofNullable(Sql.instantOrNull(row, "sent_at")),
                  id,
                  writtenAt.minus(MAX_CLOCK_SKEW),
                  id);
          return new MessageTrace(
              id,
              writtenAt,
              sent.map(Optional::isEmpty).orElse(false),
              sent.flatMap(time -> time).orElse(null),
              byGroup(connection, HANDLED, row -> Sql.instant(row, "handled_at"), id, id, id),
              byGroup(connection, PARKED, row -> row.getString("failure"), id));
        });
  }

  private static <T> Map<String, T> byGroup(
      Connection connection, String sql, Sql.Row<T> value, Object... parameters)
      throws SQLException {
    Map<String, T> values = new TreeMap<>();
    Sql.query(connection, sql, row -> Map.entry(row.getString(1), value.read(row)), parameters)
        .forEach(entry -> values.put(entry.getKey(), entry.getValue()));
    return Collections.unmodifiableMap(values);
  }
}
