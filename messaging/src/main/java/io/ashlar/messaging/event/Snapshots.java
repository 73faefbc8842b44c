package io.ashlar.messaging.event;

import io.ashlar.messaging.InvalidMessageException;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.Sql;
import java.sql.Connection;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The stored states of one kind. A snapshot is a cache: without it, more events are replayed. */
record Snapshots<S>(EventStore<?> store, String kind, Class<S> type, int interval) {
  private static final Logger LOG = LoggerFactory.getLogger(EventStore.class);

  private static final String LOAD =
      "SELECT version, state FROM ashlar_event_snapshot WHERE store = ? AND stream = ? AND kind = ?";
  private static final String SAVE =
      """
      INSERT INTO ashlar_event_snapshot VALUES (?, ?, ?, ?, ?)
      ON CONFLICT (store, stream, kind) DO UPDATE SET version = excluded.version, state = excluded.state
      """;

  Optional<Versioned<S>> load(Connection connection, String stream) {
    Sql.Row<Versioned<S>> snapshot =
        row ->
            new Versioned<>(
                store.serializer().deserialize(row.getBytes("state"), type),
                row.getLong("version"));
    try {
      return Database.on(
          connection,
          "read the snapshot of " + stream,
          reader -> Sql.first(reader, LOAD, snapshot, store.name(), stream, kind));
    } catch (InvalidMessageException e) {
      LOG.warn("the snapshot {} of stream {} is ignored: {}", kind, stream, e.getMessage());
      return Optional.empty();
    }
  }

  /** Saves a state if its version has passed a multiple of the interval. */
  void saveIfDue(Connection connection, String stream, long versionBefore, Versioned<S> after) {
    if (after.version() / interval == versionBefore / interval) {
      return;
    }
    try {
      byte[] state = store.serializer().serialize(after.state());
      // A field that the serializer drops would silently corrupt every later decision.
      if (!store.serializer().deserialize(state, type).equals(after.state())) {
        throw new InvalidMessageException(
            type.getName() + " does not equal its deserialized copy", null);
      }
      Database.on(
          connection,
          "save a snapshot of " + stream,
          writer -> Sql.update(writer, SAVE, store.name(), stream, kind, after.version(), state));
    } catch (InvalidMessageException e) {
      LOG.warn("no snapshot {} of stream {} is saved: {}", kind, stream, e.getMessage());
    }
  }
}
