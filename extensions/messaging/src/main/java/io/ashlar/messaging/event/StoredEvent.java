package io.ashlar.messaging.event;

import io.ashlar.messaging.engine.Sql;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;

/** The row of an event. It is decoded later, so an unreadable event fails only itself. */
final class StoredEvent {
  final String stream;
  final long version;
  final long position;
  final Instant recordedAt;
  final String type;
  final byte[] payload;

  StoredEvent(ResultSet row) throws SQLException {
    stream = row.getString("stream");
    version = row.getLong("version");
    position = row.getLong("position");
    recordedAt = Sql.instant(row, "recorded_at");
    type = row.getString("type");
    payload = row.getBytes("payload");
  }

  @Override
  public String toString() {
    return "version " + version + " of stream " + stream;
  }
}
