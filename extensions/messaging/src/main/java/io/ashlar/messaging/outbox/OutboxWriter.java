package io.ashlar.messaging.outbox;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.Sql;
import io.ashlar.messaging.engine.TableIdentity;
import io.ashlar.messaging.format.EnvelopeFormat;
import io.ashlar.messaging.format.MessageIds;
import java.sql.Connection;
import java.time.Instant;
import java.util.UUID;

/**
 * Inserts a message in the caller's transaction. It fails if the caller's connection leads to a
 * table that the relay does not read. Thread-safe.
 */
final class OutboxWriter {
  private final TableIdentity identity;
  private final String insert;

  OutboxWriter(Database database) {
    identity = new TableIdentity(database, "messaging", "ashlar_outbox");
    insert =
        "INSERT INTO ashlar_outbox (id, key_hash, written_at, topic, envelope)"
            + " SELECT ?, ?, ?, ?, ? WHERE ? = "
            + identity.query();
  }

  void insert(Connection connection, UUID id, Instant now, String topic, Envelope envelope) {
    UUID key = MessageIds.hash(requireNonNull(envelope.key()));
    byte[] bytes = EnvelopeFormat.encode(envelope);
    Database.on(
        connection,
        "write to the outbox",
        transaction -> {
          if (transaction.getAutoCommit()) {
            throw new IllegalStateException(
                "the connection is in auto-commit mode, so the message would not commit together"
                    + " with your data: call setAutoCommit(false), or send inside a transaction");
          }
          identity.execute(
              table -> Sql.update(transaction, insert, id, key, now, topic, bytes, table) > 0);
          return id;
        });
  }
}
