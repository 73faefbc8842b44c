package io.ashlar.messaging.event;

import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.HandlerTransaction;
import io.ashlar.messaging.engine.Loop;
import io.ashlar.messaging.engine.Sql;
import io.ashlar.messaging.engine.Watchdog;
import io.ashlar.messaging.event.ProjectionStatus.State;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the transactions of a {@link Projection}. */
final class Projector<E> implements Loop.Step {
  private static final Logger LOG = LoggerFactory.getLogger(Projector.class);
  private static final int BATCH = 500;
  private static final Duration MAX_TRANSACTION = Duration.ofSeconds(1);

  private static final String OF_NAME = " WHERE store = ? AND name = ?";
  private static final String OF_VERSION = OF_NAME + " AND version = ?";
  private static final String STATUS =
      """
      SELECT state, p.position, coalesce(h.position, 0) - p.position + unnumbered.events AS lag,
             coalesce((SELECT recorded_at FROM ashlar_event WHERE store = p.store AND position = p.position + 1),
                      unnumbered.since) AS since
      FROM ashlar_projection p LEFT JOIN ashlar_event_head h USING (store),
      LATERAL (SELECT count(*) AS events, min(recorded_at) AS since FROM ashlar_event
               WHERE store = p.store AND position IS NULL) unnumbered
      WHERE p.store = ? AND name = ? AND version = ?
      """;

  private final EventStore<E> store;
  private final Database database;
  private final String name;
  private final int version;
  private final ProjectionSettings settings;
  private final EventHandler<E> handler;
  private final Watchdog watchdog;

  // Confined to the loop.
  private boolean isSuperseded;
  private int nextLimit = BATCH;

  /** The events that the current transaction has applied. */
  private int applied;

  /** Whether the event after these has failed. */
  private boolean hasFailedEvent;

  /** Whether a handler has changed a setting that the next event must not see. */
  private boolean mustCommit;

  /** Set if the handler has ended a transaction. A retry could apply its writes again. */
  private @Nullable MessagingException fatal;

  private record Row(int version, long position, State state) {
    static Row read(ResultSet row) throws SQLException {
      return new Row(
          row.getInt("version"), row.getLong("position"), State.valueOf(row.getString("state")));
    }
  }

  Projector(EventStore<E> store, ProjectionSettings settings, EventHandler<E> handler) {
    this.handler = handler;
    this.store = store;
    database = store.database();
    name = settings.name();
    version = settings.version();
    this.settings = settings;
    watchdog = new Watchdog("projection " + this, settings.timeout());
  }

  Watchdog watchdog() {
    return watchdog;
  }

  void register() {
    database.transaction("create the projection " + this, this::register);
  }

  private boolean register(Connection connection) throws SQLException {
    String sql =
        "INSERT INTO ashlar_projection SELECT ?, ?, ?"
            + " WHERE NOT EXISTS (SELECT FROM ashlar_projection"
            + OF_VERSION
            + ") ON CONFLICT DO NOTHING";
    boolean isNew =
        Sql.update(connection, sql, store.name(), name, version, store.name(), name, version) > 0;
    if (isNew) {
      runAll(connection, settings.onCreate());
    }
    return isNew;
  }

  private static void runAll(Connection connection, List<String> statements) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      for (String sql : statements) {
        statement.execute(sql);
      }
    }
  }

  @Override
  public long run() {
    if (isSuperseded) {
      return Long.MAX_VALUE;
    }
    if (fatal != null) {
      throw fatal;
    }
    store.number(BATCH);
    int limit = nextLimit;
    nextLimit = BATCH;
    applied = 0;
    hasFailedEvent = false;
    mustCommit = false;
    try {
      String action = "advance the projection " + this;
      return database.transaction(action, connection -> advance(connection, limit))
          ? 0
          : settings.pollInterval().toNanos();
    } catch (RuntimeException e) {
      if (HandlerTransaction.wasEnded(e)) {
        fatal = new MessagingException("stopped until it is started again: " + e.getMessage(), e);
        throw fatal;
      }
      // Commits the events before the culprit. An unknown one, as at the commit, is bisected.
      int good = Math.min(hasFailedEvent ? applied : applied / 2, limit - 1);
      if (good == 0) {
        throw e;
      }
      nextLimit = good;
      return 0;
    }
  }

  /** Applies the next events, and returns whether more may be waiting. */
  private boolean advance(Connection connection, int limit) throws SQLException {
    String lock = "SELECT * FROM ashlar_projection" + OF_VERSION + " FOR UPDATE SKIP LOCKED";
    Row own = Sql.first(connection, lock, Row::read, store.name(), name, version).orElse(null);
    if (own == null) {
      // Another instance is at work, or a restored backup is older than this version.
      return register(connection);
    }
    if (own.state() == State.SUPERSEDED) {
      isSuperseded = true;
      LOG.atWarn()
          .addKeyValue("name", this)
          .log(
              "the projection {} stops, because a higher version has taken over. To go back, run its"
                  + " code under a still higher version",
              this);
      return false;
    }
    List<StoredEvent> events = store.readAll(connection, own.position(), limit);
    long position = apply(connection, own.position(), events);
    boolean isShort = events.isEmpty() || (limit == BATCH && events.size() < BATCH);
    boolean isNearTheEnd = isShort && applied == events.size();
    if (own.state() == State.BUILDING && isNearTheEnd && status(connection).lag() < BATCH) {
      takeOver(connection, position);
    }
    // A projection that has caught up waits, so that steady traffic reaches it in batches.
    return !isNearTheEnd || EventStore.mayHaveReachedByteLimit(events);
  }

  /** Applies events for at most a second, and returns the new position. */
  private long apply(Connection connection, long from, List<StoredEvent> events)
      throws SQLException {
    HandlerTransaction transaction = new HandlerTransaction(connection, watchdog);
    Deadline end = Waits.after(MAX_TRANSACTION);
    long position = from;
    for (StoredEvent event : events) {
      transaction.lend();
      try {
        transaction.call(event::toString, lent -> handler.handle(lent, store.decode(event)));
      } catch (Throwable e) {
        hasFailedEvent = true;
        throw new MessagingException(
            "cannot apply position " + event.position + ", " + event + ": " + e, e);
      }
      applied++;
      position = event.position;
      if (transaction.mustCommit()) {
        mustCommit = true;
        nextLimit = 1; // The next call probably does the same, so a whole batch would be wasted.
        break;
      }
      if (end.hasPassed()) {
        break;
      }
    }
    if (position > from) {
      Sql.update(
          transaction.reclaim(),
          "UPDATE ashlar_projection SET position = ?" + OF_VERSION,
          position,
          store.name(),
          name,
          version);
    }
    return position;
  }

  /** Stops the lower versions, applies what they have shown beyond this one, and switches. */
  private void takeOver(Connection connection, long from) throws SQLException {
    // Each version locks only lower ones, so two that take over at the same time cannot deadlock.
    String lower = OF_NAME + " AND version < ? AND state <> 'SUPERSEDED'";
    String lock = "SELECT * FROM ashlar_projection" + lower + " FOR UPDATE";
    long shown =
        Sql.query(connection, lock, Row::read, store.name(), name, version).stream()
            .mapToLong(Row::position)
            .max()
            .orElse(0);
    // A higher version may have taken over before this one was registered.
    boolean isOutdated = live(connection).isPresent();
    long position = from;
    while (!isOutdated && position < shown) {
      if (mustCommit) {
        return; // The next transaction tries again.
      }
      position = apply(connection, position, store.readAll(connection, position, BATCH));
    }
    Sql.update(
        connection,
        "UPDATE ashlar_projection SET state = 'SUPERSEDED'" + lower,
        store.name(),
        name,
        version);
    if (!isOutdated) {
      // While DDL waits for its lock, all later readers queue behind it, so give up and retry
      // later.
      Sql.update(connection, "SET LOCAL lock_timeout = '200ms'");
      runAll(connection, settings.onTakeOver());
    }
    State state = isOutdated ? State.SUPERSEDED : State.LIVE;
    Sql.update(
        connection,
        "UPDATE ashlar_projection SET state = ?" + OF_VERSION,
        state.name(),
        store.name(),
        name,
        version);
  }

  private Optional<Row> live(Connection connection) throws SQLException {
    String sql =
        "SELECT * FROM ashlar_projection" + OF_NAME + " AND state = 'LIVE' AND version >= ?";
    return Sql.first(connection, sql, Row::read, store.name(), name, version);
  }

  /** Returns whether this version, or a higher one, is live and has reached a position. */
  boolean isLiveAt(long position) {
    return database
        .call("read the position of " + this, this::live)
        .filter(row -> row.position() >= position)
        .isPresent();
  }

  /** Assigns a position to every committed event, and returns the last. */
  long numberAll() {
    long numbered;
    do {
      numbered = store.number(BATCH);
    } while (numbered == BATCH);
    String sql = "SELECT position FROM ashlar_event_head WHERE store = ?";
    return database.call(
        "read the head of " + store,
        connection -> Sql.first(connection, sql, row -> row.getLong(1), store.name()).orElse(0L));
  }

  ProjectionStatus status() {
    return database.call("read the status of " + this, this::status);
  }

  private ProjectionStatus status(Connection connection) throws SQLException {
    Sql.Row<ProjectionStatus> status =
        row -> {
          Instant now = store.now();
          Instant since = Objects.requireNonNullElse(Sql.instantOrNull(row, "since"), now);
          return new ProjectionStatus(
              State.valueOf(row.getString("state")),
              row.getLong("position"),
              row.getLong("lag"),
              since.isAfter(now) ? Duration.ZERO : Duration.between(since, now));
        };
    return Sql.first(connection, STATUS, status, store.name(), name, version)
        .orElseThrow(() -> new MessagingException(this + " is not registered again yet", null));
  }

  @Override
  public String toString() {
    return store.name() + "/" + name + "/" + version;
  }
}
