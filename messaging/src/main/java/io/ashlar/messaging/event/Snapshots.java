package io.ashlar.messaging.event;

import io.ashlar.messaging.InvalidMessageException;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.Sql;
import java.sql.Connection;
import java.util.Arrays;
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
        row -> new Versioned<>(read(row.getBytes("state")), row.getLong("version"));
    try {
      return Database.on(
          connection,
          "read the snapshot of " + stream,
          reader -> Sql.first(reader, LOAD, snapshot, store.name(), stream, kind));
    } catch (InvalidMessageException e) {
      LOG.atWarn()
          .addKeyValue("snapshot", kind)
          .addKeyValue("stream", stream)
          .addKeyValue("cause", e.getMessage())
          .log("the snapshot {} of stream {} is ignored: {}", kind, stream, e.getMessage());
      return Optional.empty();
    }
  }

  /** Rejects the snapshot of a class that has changed since, which would get default values. */
  private S read(byte[] bytes) {
    S state = store.serializer().deserialize(bytes, type);
    if (!Arrays.equals(store.serializer().serialize(state), bytes)) {
      throw new InvalidMessageException("it does not have the fields of " + type.getName(), null);
    }
    return state;
  }

  /** Saves a state if its version has passed a multiple of the interval. */
  void saveIfDue(Connection connection, String stream, long versionBefore, Versioned<S> after) {
    if (after.version() / interval == versionBefore / interval) {
      return;
    }
    try {
      S copy = store.serializer().deserialize(store.serializer().serialize(after.state()), type);
      byte[] state =
          store.serializer().serialize(copy); // with sets in the order that read will see
      // A field that the serializer drops would silently corrupt every later decision.
      if (!copy.equals(after.state())) {
        throw new InvalidMessageException(
            type.getName() + " does not equal its deserialized copy", null);
      }
      Database.on(
          connection,
          "save a snapshot of " + stream,
          writer -> Sql.update(writer, SAVE, store.name(), stream, kind, after.version(), state));
    } catch (InvalidMessageException e) {
      LOG.atWarn()
          .addKeyValue("snapshot", kind)
          .addKeyValue("stream", stream)
          .addKeyValue("cause", e.getMessage())
          .log("no snapshot {} of stream {} is saved: {}", kind, stream, e.getMessage());
    }
  }
}
