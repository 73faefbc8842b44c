package io.ashlar.messaging.inbox;

import io.ashlar.messaging.DeadLetter;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.Failures;
import io.ashlar.messaging.engine.RetryPolicy;
import io.ashlar.messaging.engine.Sql;
import io.ashlar.messaging.format.EnvelopeFormat;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The keys whose first message has failed, and their stored messages.
 *
 * <p>The row of a key is its lock. A group member holds it {@code FOR KEY SHARE} while it appends,
 * and a retry holds it {@code FOR NO KEY UPDATE} while the handler runs. These do not conflict, so
 * a slow retry does not stop the partition. Only unparking needs {@code FOR UPDATE}, so no message
 * is appended to a key that is no longer parked.
 */
final class ParkedKeys {
  /** Joins a key {@code p} with its first message {@code h}. */
  private static final String JOIN_FIRST_MESSAGE =
      """
      ashlar_inbox_parked p, LATERAL (
        SELECT * FROM ashlar_inbox_held WHERE inbox = p.inbox AND key_hash = p.key_hash
        ORDER BY seq LIMIT 1) h
      """;

  /** The index is optional, because creating it at a start would block a large table. */
  private static final String HAS_LETTER_INDEX =
      "SELECT FROM pg_index WHERE indexrelid = to_regclass('ashlar_inbox_held_letter') AND indisvalid";

  /**
   * Dead letters come in bursts that the statistics have not seen yet, so this leaves the planner
   * no choice: the array is computed first, from the index of the ids, and {@code num_nulls} keeps
   * it from reading all dead letters by the index of the due times.
   */
  private static final String DEAD_LETTER_BY_INDEX =
      """
      num_nulls(due_at) = 1 AND key_hash = (
        SELECT p.key_hash FROM %s
        WHERE p.inbox = ? AND num_nulls(p.due_at) = 1 AND letter_id = ?
          AND p.key_hash = ANY (ARRAY(SELECT key_hash FROM ashlar_inbox_held WHERE letter_id = ?))
        ORDER BY p.failed_at LIMIT 1)
      FOR NO KEY UPDATE
      """
          .formatted(JOIN_FIRST_MESSAGE);

  /** Reads the inbox's dead letters, but not the messages that are held behind them. */
  private static final String DEAD_LETTER_BY_SCAN =
      """
      due_at IS NULL AND key_hash = (
        SELECT p.key_hash FROM %s
        WHERE p.inbox = ? AND p.due_at IS NULL AND letter_id = ?
        ORDER BY p.failed_at LIMIT 1)
      FOR NO KEY UPDATE
      """
          .formatted(JOIN_FIRST_MESSAGE);

  /** The SQL for the time of the next retry, which is NULL for a dead letter. */
  private static final String DUE_AT =
      "clock_timestamp() + nullif(?, " + RetryPolicy.NEVER + ") * interval '1 millisecond'";

  private static final String WHERE_KEY = " WHERE inbox = ? AND key_hash = ?";

  private final ConsumerGroup group;
  private final Database database;

  /**
   * The keys that this instance is retrying. A failed attempt loses its row lock before the failure
   * is recorded, and no other worker must repeat it meanwhile.
   */
  private final Set<UUID> reserved = ConcurrentHashMap.newKeySet();

  /** The first message of a parked key, and the time until its retry is due. */
  record First(ReceivedMessage message, long seq, int attempts, long waitMillis) {}

  ParkedKeys(ConsumerGroup group) {
    this.group = group;
    database = group.database();
  }

  /** Parks the key of a message that has failed for the first time. */
  void park(Connection connection, HandlerInvoker.Failure failure) throws SQLException {
    Sql.update(
        connection,
        "INSERT INTO ashlar_inbox_parked VALUES (?, ?, 1, " + DUE_AT + ", ?)",
        group.id(),
        failure.message().keyHash(),
        failure.delayMillis(),
        Failures.describe(failure.cause()));
    hold(connection, failure.message());
  }

  /** Appends a message to its parked key. */
  void hold(Connection connection, ReceivedMessage message) throws SQLException {
    Sql.update(
        connection,
        "INSERT INTO ashlar_inbox_held VALUES (?, ?, DEFAULT, ?, ?, ?, ?, ?)",
        group.id(),
        message.keyHash(),
        message.id,
        message.idHash,
        message.producedAt,
        EnvelopeFormat.encode(message.envelope),
        message.letterId());
  }

  /** Locks the key whose retry is due next. */
  Optional<UUID> lockNext(Connection connection) throws SQLException {
    String condition =
        """
        due_at IS NOT NULL AND key_hash <> ALL (?::uuid[])
        AND NOT (SELECT is_paused FROM ashlar_inbox WHERE inbox = ?)
        ORDER BY due_at LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED
        """;
    String[] skipped = reserved.stream().map(UUID::toString).toArray(String[]::new);
    return lock(connection, condition, group.id(), skipped, group.id());
  }

  boolean reserve(First first) {
    return reserved.add(first.message().keyHash());
  }

  void release(First first) {
    reserved.remove(first.message().keyHash());
  }

  private Optional<First> lockDeadLetter(Connection connection, String id) throws SQLException {
    Optional<First> letter =
        Sql.first(connection, HAS_LETTER_INDEX, _ -> true).isPresent()
            ? lockFirst(connection, DEAD_LETTER_BY_INDEX, group.id(), group.id(), id, id)
            : lockFirst(connection, DEAD_LETTER_BY_SCAN, group.id(), group.id(), id);
    return letter.filter(first -> first.message().letterId().equals(id));
  }

  /**
   * Locks a key and returns its first message. This takes two statements, because the read must see
   * what the lock's previous holder committed.
   */
  private Optional<First> lockFirst(Connection connection, String condition, Object... parameters)
      throws SQLException {
    Optional<UUID> key = lock(connection, condition, parameters);
    return key.isEmpty() ? Optional.empty() : first(connection, key.get());
  }

  /** Returns the first message of a locked key, or empty if it has none left. */
  Optional<First> first(Connection connection, UUID key) throws SQLException {
    Sql.Row<First> first =
        row ->
            new First(
                new ReceivedMessage(
                    EnvelopeFormat.decode(row.getBytes("envelope")),
                    row.getString("id"),
                    Sql.instant(row, "produced_at")),
                row.getLong("seq"),
                row.getInt("attempts"),
                row.getLong("wait_millis"));
    String sql =
        "SELECT h.*, attempts, greatest(0, ceil(1000 * extract(epoch FROM due_at - now())))::bigint"
            + " AS wait_millis FROM "
            + JOIN_FIRST_MESSAGE
            + " WHERE p.inbox = ? AND p.key_hash = ?";
    return Sql.first(connection, sql, first, group.id(), key);
  }

  /** Removes the first message of a locked key. The key becomes due again. */
  void remove(Connection connection, First first) throws SQLException {
    UUID key = first.message().keyHash();
    String sql = "DELETE FROM ashlar_inbox_held" + WHERE_KEY + " AND seq = ?";
    Sql.update(connection, sql, group.id(), key, first.seq());
    makeNextDue(connection, key);
  }

  /** Unparks a locked key, unless a message has been appended to it meanwhile. */
  void unparkIfEmpty(Connection connection, UUID key) throws SQLException {
    lock(connection, "key_hash = ? FOR UPDATE", group.id(), key);
    if (first(connection, key).isEmpty()) {
      Sql.update(connection, "DELETE FROM ashlar_inbox_parked" + WHERE_KEY, group.id(), key);
    }
  }

  private boolean makeNextDue(Connection connection, UUID key) throws SQLException {
    String sql = "UPDATE ashlar_inbox_parked SET attempts = 0, due_at = now()" + WHERE_KEY;
    return Sql.update(connection, sql, group.id(), key) > 0;
  }

  private static Optional<UUID> lock(Connection connection, String condition, Object... parameters)
      throws SQLException {
    String sql = "SELECT key_hash FROM ashlar_inbox_parked WHERE inbox = ? AND " + condition;
    return Sql.first(connection, sql, row -> Sql.uuid(row, "key_hash"), parameters);
  }

  /**
   * Records a failed retry, unless another instance has retried or removed the message meanwhile.
   */
  boolean recordFailure(First first, HandlerInvoker.Failure failure) {
    String sql =
        "UPDATE ashlar_inbox_parked SET attempts = attempts + 1, due_at = "
            + DUE_AT
            + ", failure = ?, failed_at = clock_timestamp()"
            + WHERE_KEY;
    UUID key = first.message().keyHash();
    return database.transaction(
        "record a failure of " + group,
        connection ->
            lockFirst(connection, "key_hash = ? FOR NO KEY UPDATE", group.id(), key)
                    .filter(
                        head -> head.seq() == first.seq() && head.attempts() == first.attempts())
                    .isPresent()
                && Sql.update(
                        connection,
                        sql,
                        failure.delayMillis(),
                        Failures.describe(failure.cause()),
                        group.id(),
                        key)
                    > 0);
  }

  boolean retry(String id) {
    return database.transaction(
        "retry " + id,
        connection -> {
          Optional<First> letter = lockDeadLetter(connection, id);
          return letter.isPresent() && makeNextDue(connection, letter.get().message().keyHash());
        });
  }

  int retryAll() {
    String sql =
        "UPDATE ashlar_inbox_parked SET attempts = 0, due_at = now() WHERE inbox = ? AND due_at IS NULL";
    return database.update("retry dead letters", sql, group.id());
  }

  boolean discard(String id) {
    return database.transaction(
        "discard " + id,
        connection -> {
          Optional<First> letter = lockDeadLetter(connection, id);
          if (letter.isPresent()) {
            remove(connection, letter.get());
          }
          return letter.isPresent();
        });
  }

  List<DeadLetter> listDeadLetters(int limit) {
    String sql =
        "SELECT letter_id AS id, envelope, attempts, failure, failed_at, (SELECT count(*) - 1 FROM"
            + " ashlar_inbox_held WHERE inbox = p.inbox AND key_hash = p.key_hash) AS waiting FROM "
            + JOIN_FIRST_MESSAGE
            + " WHERE p.inbox = ? AND due_at IS NULL ORDER BY failed_at LIMIT ?";
    return database.query("list dead letters", sql, Sql::deadLetter, group.id(), limit);
  }

  /** Returns a line for each of the keys that failed last. */
  List<String> latestFailures(int limit) {
    String sql =
        "SELECT format('message %s has failed %s times and %s: %s', id, attempts,"
            + " coalesce('is retried at ' || due_at, 'is a dead letter'), failure) FROM "
            + JOIN_FIRST_MESSAGE
            + " WHERE p.inbox = ? AND attempts > 0 ORDER BY failed_at DESC LIMIT ?";
    return database.query("list failures", sql, row -> row.getString(1), group.id(), limit);
  }

  InboxBacklog backlog() {
    String sql =
        """
        SELECT count(due_at), count(*) - count(due_at),
               (SELECT count(*) FROM ashlar_inbox_held WHERE inbox = ?),
               (SELECT count(stop_reason) FROM ashlar_inbox_position WHERE inbox = ?)
        FROM ashlar_inbox_parked WHERE inbox = ?
        """;
    Sql.Row<InboxBacklog> backlog =
        row -> new InboxBacklog(row.getLong(1), row.getLong(2), row.getLong(3), row.getLong(4));
    return database
        .query("count stored messages", sql, backlog, group.id(), group.id(), group.id())
        .get(0);
  }
}
