package io.ashlar.messaging.engine;

import io.ashlar.messaging.MessageTrace;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** Looks up a message in the tables of the outbox and the inbox. */
public final class Traces {
  private static final String SENT =
      """
      SELECT written_at, NULL AS sent_at FROM ashlar_outbox WHERE id = ?
      UNION ALL SELECT written_at[array_position(ids, ?)], sent_at FROM ashlar_outbox_batch
      WHERE ? = ANY (ids) LIMIT 1
      """;
  private static final String HANDLED =
      """
      SELECT consumer_group, handled_at FROM ashlar_inbox_seen JOIN ashlar_inbox USING (inbox)
      WHERE id = ? AND handled_at IS NOT NULL
      """;
  private static final String PARKED =
      """
      SELECT consumer_group, failure FROM ashlar_inbox_held
      JOIN ashlar_inbox_parked USING (inbox, key_hash) JOIN ashlar_inbox USING (inbox)
      WHERE id = ?
      """;

  private Traces() {}

  public static MessageTrace find(Database database, UUID id) {

    return database.call(
        "trace " + id,
        connection -> {
          Map<String, Instant> handledAt =
              byGroup(connection, HANDLED, row -> Sql.instant(row, "handled_at"), id.toString());
          Map<String, String> parkedBy =
              byGroup(connection, PARKED, row -> row.getString("failure"), id.toString());
          Sql.Row<MessageTrace> written =
              row -> {
                Instant sentAt = Sql.instantOrNull(row, "sent_at");
                return new MessageTrace(
                    id,
                    Sql.instant(row, "written_at"),
                    sentAt == null,
                    sentAt,
                    handledAt,
                    parkedBy);
              };
          return Sql.first(connection, SENT, written, id, id, id)
              .orElseGet(() -> new MessageTrace(id, null, false, null, handledAt, parkedBy));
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
