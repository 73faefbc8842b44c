package io.ashlar.sharding.transaction;

import io.ashlar.sharding.jdbc.Jdbc;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;

/** The rows of one kind of saga. Each change is a compare-and-set on the row's version. */
final class SagaLog {
  private static final String TABLE =
      """
      CREATE TABLE IF NOT EXISTS ashlar_sharding.saga (
        name text, id text, payload text NOT NULL, steps text[] NOT NULL,
        run uuid NOT NULL DEFAULT gen_random_uuid(), version bigint NOT NULL DEFAULT 0,
        state text NOT NULL DEFAULT 'RUNNING', step int NOT NULL DEFAULT 0, backward boolean NOT NULL DEFAULT false,
        attempts int NOT NULL DEFAULT 0, failure text NOT NULL DEFAULT '', compensation_failure text NOT NULL DEFAULT '',
        due timestamptz NOT NULL, started timestamptz NOT NULL DEFAULT now(),
        PRIMARY KEY (name, id));
      CREATE INDEX IF NOT EXISTS saga_due ON ashlar_sharding.saga (name, state, due);
      CREATE INDEX IF NOT EXISTS saga_started ON ashlar_sharding.saga (name, started)
        WHERE state IN ('RUNNING', 'COMPENSATING', 'STUCK')\
      """;
  private static final String COLUMNS =
      "id, payload, run, version, state, step, backward, attempts, failure, coalesce(steps[step + 1], ''), compensation_failure";

  /** The time that is a number of milliseconds from now, or in the past for a negative one. */
  private static final String NOW_PLUS_MILLIS = "now() + ? * interval '1 ms'";

  private final DataSource database;
  private final String name;
  private final List<String> steps;

  /**
   * A stored saga.
   *
   * @param run distinguishes it from an earlier saga with the same id
   * @param attempts the failed attempts of its current step
   */
  record Row(
      SagaStatus status, String run, long version, int step, boolean backward, int attempts) {
    Failures failures() {
      return new Failures(status.failure(), status.compensationFailure());
    }

    /** Returns the failures, with the one for the current direction replaced by a new failure. */
    Failures failuresWith(String failure) {
      return backward
          ? new Failures(status.failure(), failure)
          : new Failures(failure, status.compensationFailure());
    }
  }

  /**
   * The next state of a row.
   *
   * @param dueIn the time until the saga is due, during which no recovery claims it
   */
  record Change(
      SagaState state,
      int step,
      boolean backward,
      int attempts,
      Failures failures,
      Duration dueIn) {}

  /** The last failure in each direction, so that a compensation cannot hide why it was needed. */
  record Failures(String forward, String backward) {}

  SagaLog(DataSource database, String name, List<String> steps) throws SQLException {
    this.database = database;
    this.name = name;
    this.steps = steps;
    Jdbc.install(database, "saga", TABLE);
  }

  /** Returns the new row, or nothing if the id exists. */
  Optional<Row> insert(String id, String payload, Duration dueIn) throws SQLException {
    return Jdbc.with(database, connection -> insert(connection, id, payload, dueIn));
  }

  Optional<Row> insert(Connection connection, String id, String payload, Duration dueIn)
      throws SQLException {
    String insert =
        "INSERT INTO ashlar_sharding.saga (name, id, payload, steps, due) VALUES (?, ?, ?, ?, %s) ON CONFLICT DO NOTHING RETURNING %s"
            .formatted(NOW_PLUS_MILLIS, COLUMNS);
    return Jdbc.list(
            connection,
            insert + ";" + Jdbc.DURABLE,
            SagaLog::row,
            name,
            id,
            payload,
            steps,
            dueIn.toMillis())
        .stream()
        .findFirst();
  }

  /** Claims a saga that no instance has changed yet. */
  Optional<Row> claimNew(String id, Duration dueIn) throws SQLException {
    return one(
        "UPDATE ashlar_sharding.saga SET version = 1, due = %s WHERE name = ? AND id = ? AND version = 0 AND steps = ?::text[] RETURNING %s"
            .formatted(NOW_PLUS_MILLIS, COLUMNS),
        dueIn.toMillis(),
        name,
        id,
        steps);
  }

  /** Makes a saga due. The new version keeps a running step from postponing it again. */
  boolean wake(Connection connection, String id) throws SQLException {
    String wake =
        "UPDATE ashlar_sharding.saga SET version = version + 1, due = now() WHERE name = ? AND id = ? AND state = 'RUNNING'";
    return Jdbc.update(connection, wake, name, id) == 1;
  }

  /** Returns the changed row, or nothing if another instance has changed it first. */
  Optional<Row> update(Row row, Change next) throws SQLException {
    return one(
        """
        UPDATE ashlar_sharding.saga SET version = version + 1, state = ?, step = ?, backward = ?, attempts = ?, failure = ?,
          compensation_failure = ?, due = %s
        WHERE name = ? AND id = ? AND run = ?::uuid AND version = ? AND steps = ?::text[] RETURNING %s\
        """
            .formatted(NOW_PLUS_MILLIS, COLUMNS),
        next.state().name(),
        next.step(),
        next.backward(),
        next.attempts(),
        next.failures().forward(),
        next.failures().backward(),
        next.dueIn().toMillis(),
        name,
        row.status().id(),
        row.run(),
        row.version(),
        steps);
  }

  /**
   * Claims a saga that is due. It skips sagas with a different list of steps, which belong to
   * another release of the application. The index is ordered by time only within one state, so each
   * state gets a search of its own. One search for both would have to sort all sagas that are due.
   */
  Optional<Row> claim(Duration dueIn, List<String> skippedIds) throws SQLException {
    return one(
        """
        UPDATE ashlar_sharding.saga SET version = version + 1, due = %s WHERE (name, id) = (
          SELECT name, id FROM (VALUES ('RUNNING'), ('COMPENSATING')) active (wanted), LATERAL (
            SELECT name, id, due FROM ashlar_sharding.saga
            WHERE name = ? AND state = wanted AND due <= now() AND steps = ?::text[] AND id <> ALL(?)
            ORDER BY due LIMIT 1 FOR UPDATE SKIP LOCKED) oldest
          ORDER BY due LIMIT 1) RETURNING %s\
        """
            .formatted(NOW_PLUS_MILLIS, COLUMNS),
        dueIn.toMillis(),
        name,
        steps,
        skippedIds);
  }

  Optional<Row> find(String id) throws SQLException {
    return where("id = ?", id).stream().findFirst();
  }

  List<Row> unfinished(int limit) throws SQLException {
    return where(
        "state IN ('RUNNING', 'COMPENSATING', 'STUCK') ORDER BY state DESC, due LIMIT ?", limit);
  }

  /**
   * Counts the unfinished sagas that are older than an age, or that another release has left due
   * for longer than a lease. Each half of the union has its own index, so waiting sagas are not
   * read. The second half hides its states from the planner, which without statistics would use the
   * partial index for it too.
   */
  long countOverdue(Duration age, Duration lease) throws SQLException {
    String count =
        """
        SELECT count(*) FROM (
          SELECT id FROM ashlar_sharding.saga
          WHERE name = ? AND state IN ('RUNNING', 'COMPENSATING', 'STUCK') AND started < %1$s
          UNION SELECT id FROM ashlar_sharding.saga
          WHERE name = ? AND state = ANY(ARRAY(VALUES ('RUNNING'), ('COMPENSATING'), ('STUCK')))
            AND due < %1$s AND steps <> ?::text[]) overdue
        """
            .formatted(NOW_PLUS_MILLIS);
    return Long.parseLong(
        Jdbc.with(
            database,
            c -> Jdbc.string(c, count, name, -age.toMillis(), name, -lease.toMillis(), steps)));
  }

  List<Row> endedBefore(Duration age) throws SQLException {
    return where(
        "state IN ('COMPLETED', 'COMPENSATED') AND due < " + NOW_PLUS_MILLIS + " LIMIT 1000",
        -age.toMillis());
  }

  void delete(List<Row> rows) throws SQLException {
    List<String> ids = rows.stream().map(row -> row.status().id()).toList();
    List<String> runs = rows.stream().map(Row::run).toList();
    String delete =
        "DELETE FROM ashlar_sharding.saga WHERE name = ? AND id = ANY(?) AND run::text = ANY(?)";
    Jdbc.with(database, connection -> Jdbc.update(connection, delete, name, ids, runs));
  }

  private List<Row> where(String condition, Object value) throws SQLException {
    return list(
        "SELECT " + COLUMNS + " FROM ashlar_sharding.saga WHERE name = ? AND " + condition,
        name,
        value);
  }

  private Optional<Row> one(String sql, Object... values) throws SQLException {
    return list(sql + ";" + Jdbc.DURABLE, values).stream().findFirst();
  }

  private List<Row> list(String sql, Object... values) throws SQLException {
    return Jdbc.with(database, connection -> Jdbc.list(connection, sql, SagaLog::row, values));
  }

  private static Row row(ResultSet row) throws SQLException {
    SagaStatus status =
        new SagaStatus(
            row.getString(1),
            row.getString(2),
            SagaState.valueOf(row.getString(5)),
            row.getString(10),
            row.getString(9),
            row.getString(11));
    return new Row(
        status, row.getString(3), row.getLong(4), row.getInt(6), row.getBoolean(7), row.getInt(8));
  }
}
