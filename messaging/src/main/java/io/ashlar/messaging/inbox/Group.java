package io.ashlar.messaging.inbox;

import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.Sql;
import io.ashlar.messaging.format.MessageIds;
import java.time.Instant;
import java.util.UUID;

/**
 * A consumer group of one topic, as the database knows it.
 *
 * @param id the key of its rows
 * @param joinedAt when its first instance started. Earlier messages may have expired before, so
 *     their absence is no loss
 */
record Group(Database database, UUID id, String topic, String name, Instant joinedAt) {
  static Group join(Database database, String topic, String name) {
    database.requireSchema("messaging");
    UUID id = MessageIds.hash(name + "/" + topic);
    Instant joinedAt =
        database.call(
            "register the group " + name,
            connection -> {
              Sql.update(
                  connection,
                  "INSERT INTO ashlar_inbox VALUES (?, ?, ?) ON CONFLICT DO NOTHING",
                  id,
                  name,
                  topic);
              String sql = "SELECT joined_at FROM ashlar_inbox WHERE inbox = ?";
              return Sql.query(connection, sql, row -> Sql.instant(row, "joined_at"), id).get(0);
            });
    return new Group(database, id, topic, name, joinedAt);
  }

  @Override
  public String toString() {
    return name + "/" + topic;
  }
}
