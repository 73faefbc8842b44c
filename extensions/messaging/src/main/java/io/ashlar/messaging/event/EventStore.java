package io.ashlar.messaging.event;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.InvalidMessageException;
import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.Serializer;
import io.ashlar.messaging.engine.Checks;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.Sql;
import io.ashlar.messaging.engine.TableIdentity;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * Streams of events in PostgreSQL. The events are the truth, and all state is derived from them.
 *
 * <p>A writer appends at the version that it has read. Of two writers at one version, one succeeds
 * and the other gets a {@link VersionConflictException}. This is optimistic concurrency control,
 * enforced by the primary key.
 *
 * <p>All events also have one global order, which {@link Projection projections} follow. A serial
 * column cannot provide it: a transaction with a lower number can commit after a reader has passed
 * that number, and the reader would miss the event. So positions are assigned after the commit. The
 * first reader that finds events without a position assigns them, and writers never wait for each
 * other.
 *
 * <p>Thread-safe. It has no threads, and need not be closed.
 *
 * @param <E> the type of the events, usually a sealed interface
 */
public final class EventStore<E> {
  private static final int MAX_READ = 10_000;
  private static final int MAX_READ_BYTES = 4 << 20;
  private static final int MAX_EVENT_BYTES = 1_000_000;
  private static final int PAGE = 500;

  /** The first event claims the version. The others are inserted only if it has succeeded. */
  private static final String APPEND =
      """
      WITH target AS (SELECT ?::text AS store, ?::text AS stream, ?::bigint AS expected, ?::timestamptz AS at),
      event AS (SELECT * FROM unnest(?::text[], ?::bytea[]) WITH ORDINALITY AS e (type, payload, n)),
      first AS (
        INSERT INTO ashlar_event (store, stream, version, recorded_at, type, payload)
        SELECT store, stream, expected + 1, at, type, payload FROM target t, event
        WHERE n = 1 AND (expected = 0 OR EXISTS (
          SELECT FROM ashlar_event WHERE store = t.store AND stream = t.stream AND version = t.expected))
        ON CONFLICT DO NOTHING RETURNING 1),
      rest AS (
        INSERT INTO ashlar_event (store, stream, version, recorded_at, type, payload)
        SELECT store, stream, expected + n, at, type, payload FROM target, event, first
        WHERE n > 1 ORDER BY n)
      SELECT FROM first
      """;

  private static final String READ_STREAM =
      "SELECT * FROM ashlar_event WHERE store = ? AND stream = ? AND version > ? ORDER BY version LIMIT ?";
  private static final String READ_ALL =
      """
      SELECT * FROM (
        SELECT *, sum(octet_length(payload)) OVER (ORDER BY position) - octet_length(payload) AS before
        FROM ashlar_event WHERE store = ? AND position > ? ORDER BY position LIMIT ?) next
      WHERE before < ? ORDER BY position
      """;

  private final Database database;
  private final TableIdentity identity;
  private final String name;
  private final EventTypes<E> types;
  private final InstantSource clock;

  EventStore(Database database, String name, EventTypes<E> types, InstantSource clock) {
    this.database = database;
    this.identity = new TableIdentity(database, "events", "ashlar_event");
    this.name = name;
    this.types = types;
    this.clock = clock;
  }

  /**
   * Returns a builder for a store.
   *
   * @param <E> the type of the events
   * @param dataSource the database; should be a pool
   * @param name up to 249 letters, digits, dots, underscores and hyphens. Stores with different
   *     names have separate streams and positions
   * @param type the common type of the events
   * @return a builder
   */
  public static <E> EventStoreBuilder<E> builder(
      DataSource dataSource, String name, Class<E> type) {
    return new EventStoreBuilder<>(dataSource, name, type);
  }

  /**
   * Appends events to a stream, all or none. If another open transaction has appended at the same
   * version, this call waits for its outcome.
   *
   * @param connection the caller's transaction, which may also write to an outbox
   * @param stream from 1 to 500 characters
   * @param expectedVersion the number of events that the caller has seen; 0 for a new stream
   * @param events each at most 1,000,000 bytes when serialized. If there are none, nothing is
   *     checked
   * @return the new version of the stream
   * @throws VersionConflictException if the stream has another version; at the isolation level read
   *     committed, the transaction stays usable
   * @throws InvalidMessageException if an event is not registered, too large or cannot be
   *     serialized
   * @throws MessagingException if the database fails; its cause is the {@link SQLException}
   */
  public long append(
      Connection connection, String stream, long expectedVersion, List<? extends E> events) {
    requireOwnTable(connection);
    Checks.id("stream", stream);
    Checks.range("expectedVersion", expectedVersion, 0, Long.MAX_VALUE);
    if (events.isEmpty()) {
      return expectedVersion;
    }
    String[] names = events.stream().map(types::nameOf).toArray(String[]::new);
    byte[][] payloads = events.stream().map(types::write).toArray(byte[][]::new);
    Stream.of(payloads).forEach(payload -> Checks.size(stream, payload.length, MAX_EVENT_BYTES));
    Instant now = clock.instant().truncatedTo(ChronoUnit.MICROS);
    boolean isAppended =
        Database.on(
            connection,
            "append to " + stream,
            transaction ->
                Sql.first(
                        transaction,
                        APPEND,
                        row -> true,
                        name,
                        stream,
                        expectedVersion,
                        now,
                        names,
                        transaction.createArrayOf("bytea", payloads))
                    .isPresent());
    if (!isAppended) {
      throw new VersionConflictException(stream, expectedVersion);
    }
    return expectedVersion + events.size();
  }

  /**
   * Returns all events of a stream.
   *
   * @param connection the caller's connection
   * @param stream the stream
   * @return its events in order; empty if it does not exist
   * @throws InvalidMessageException if an event has an unknown type or cannot be deserialized
   */
  public List<RecordedEvent<E>> read(Connection connection, String stream) {
    List<RecordedEvent<E>> events = new ArrayList<>();
    scan(connection, stream, 0, events::add);
    return events;
  }

  /** Passes the events after a version to a visitor, a page at a time, until it returns false. */
  void scan(
      Connection connection,
      String stream,
      long afterVersion,
      Predicate<RecordedEvent<E>> visitor) {
    Checks.id("stream", stream);
    for (long after = afterVersion; ; after += PAGE) {
      long from = after;
      List<StoredEvent> page =
          Database.on(
              connection,
              "read " + stream,
              reader -> Sql.query(reader, READ_STREAM, StoredEvent::new, name, stream, from, PAGE));
      if (!page.stream().map(this::decode).allMatch(visitor) || page.size() < PAGE) {
        return;
      }
    }
  }

  /**
   * Returns the next events of all streams in the global order. It uses a connection of its own.
   *
   * @param afterPosition the position of the last event that the caller has seen, or 0
   * @param limit the maximum number of events, from 1 to 10,000. Fewer are returned if they exceed
   *     4 MiB, or if one of them cannot be read
   * @return events with consecutive positions; empty if there are no more
   * @throws InvalidMessageException if the first event has an unknown type or cannot be
   *     deserialized
   */
  public List<RecordedEvent<E>> readAll(long afterPosition, int limit) {
    Checks.range("afterPosition", afterPosition, 0, Long.MAX_VALUE);
    number(Checks.range("limit", limit, 1, MAX_READ));
    List<RecordedEvent<E>> events = new ArrayList<>();
    for (StoredEvent stored :
        database.call("read " + this, connection -> readAll(connection, afterPosition, limit))) {
      try {
        events.add(decode(stored));
      } catch (InvalidMessageException e) {
        if (events.isEmpty()) {
          throw e;
        }
        break;
      }
    }
    return events;
  }

  List<StoredEvent> readAll(Connection connection, long afterPosition, int limit)
      throws SQLException {
    return Sql.query(
        connection, READ_ALL, StoredEvent::new, name, afterPosition, limit, MAX_READ_BYTES);
  }

  /** Returns whether a read may have stopped after these events because of their size. */
  static boolean mayHaveReachedByteLimit(List<StoredEvent> events) {
    long bytes = events.stream().mapToLong(event -> event.payload.length).sum();
    return bytes + MAX_EVENT_BYTES >= MAX_READ_BYTES;
  }

  /** Assigns positions to committed events, and returns to how many. */
  long number(int limit) {
    return database.call(
        "number the events of " + this,
        connection ->
            Sql.query(
                    connection,
                    "SELECT ashlar_event_number(?, ?)",
                    row -> row.getLong(1),
                    name,
                    limit)
                .get(0));
  }

  RecordedEvent<E> decode(StoredEvent stored) {
    try {
      E event = types.read(stored.type, stored.payload);
      return new RecordedEvent<>(
          stored.stream, stored.version, stored.position, stored.recordedAt, event);
    } catch (RuntimeException e) {
      throw new InvalidMessageException("cannot read " + stored + ": " + e.getMessage(), e);
    }
  }

  /**
   * Returns an aggregate, which rebuilds the state of a stream and runs commands on it.
   *
   * @param <S> the type of the state, which must be immutable
   * @param initial the state of a stream without events
   * @param evolve returns the state after an event; has no side effects
   * @return an aggregate without snapshots
   */
  public <S> Aggregate<S, E> aggregate(S initial, BiFunction<S, ? super E, S> evolve) {
    return new Aggregate<>(
        this, requireNonNull(initial, "initial"), requireNonNull(evolve, "evolve"), null, 1);
  }

  /**
   * Returns a builder for a read model.
   *
   * @param name equal for all versions of the read model
   * @param version from 1. Raise it when the code changes, and the model is rebuilt from all events
   * @return a builder
   */
  public ProjectionBuilder<E> projection(String name, int version) {
    return new ProjectionBuilder<>(this, name, version);
  }

  /** {@return the name of the store} */
  public String name() {
    return name;
  }

  Database database() {
    return database;
  }

  Serializer serializer() {
    return types.serializer();
  }

  Instant now() {
    return clock.instant();
  }

  @Override
  public String toString() {
    return "EventStore[" + name + "]";
  }

  private void requireOwnTable(Connection connection) {
    Database.on(
        connection,
        "identify the event table",
        caller ->
            identity.require(
                id -> Sql.query(caller, identity.query(), row -> row.getString(1)).contains(id)));
  }
}
