package io.ashlar.messaging.inbox;

import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.Sql;
import io.ashlar.messaging.format.MessageIds;
import java.util.UUID;

/**
 * A consumer group of one topic, as the database knows it.
 *
 * @param id the key of its rows
 */
record Group(Database database, UUID id, String topic, String name) {
  static Group join(Database database, String topic, String name) {
    database.requireSchema("messaging");
    UUID id = MessageIds.hash(name + "/" + topic);
    String sql = "INSERT INTO ashlar_inbox VALUES (?, ?, ?) ON CONFLICT DO NOTHING";
    database.call(
        "register the group " + name, connection -> Sql.update(connection, sql, id, name, topic));
    return new Group(database, id, topic, name);
  }

  @Override
  public String toString() {
    return name + "/" + topic;
  }
}
