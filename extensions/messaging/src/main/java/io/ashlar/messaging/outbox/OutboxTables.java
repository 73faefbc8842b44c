package io.ashlar.messaging.outbox;

import io.ashlar.messaging.DeadLetter;
import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.Sql;
import io.ashlar.messaging.format.EnvelopeFormat;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The statements of the relay. {@code messaging-1.sql} contains the functions that they call. */
final class OutboxTables {
  /** A round can exceed this size by one message. */
  private static final int MAX_ROUND_BYTES = 4 << 20;

  private static final int ROWS_PER_PURGE = 5_000;
  private static final String BACKLOG =
      """
      SELECT count(*) AS messages, min(written_at) AS oldest, count(failure) AS dead FROM (
        SELECT written_at, NULL AS failure FROM ashlar_outbox
        UNION ALL SELECT written_at, failure FROM ashlar_outbox_held) unsent
      """;
  private static final String PURGE =
      """
      DELETE FROM ashlar_outbox_sent WHERE ctid = ANY (ARRAY(
        SELECT ctid FROM ashlar_outbox_sent
        WHERE sent_at < now() - ? * interval '1 millisecond'
        ORDER BY sent_at LIMIT ? FOR UPDATE SKIP LOCKED))
      """;

  /**
   * Returns the rows of a table to the outbox. They keep their {@code seq}, and thus their order.
   */
  private static final String REQUEUE =
      """
      WITH moved AS (DELETE FROM %s RETURNING *)
      INSERT INTO ashlar_outbox SELECT seq, id, key_hash, written_at, topic, envelope FROM moved
      """;

  private static final String CLAIM =
      """
      WITH lease AS (
        UPDATE ashlar_outbox_lease SET token = ? WHERE topic = ? AND token = ? RETURNING topic, token)
      SELECT seq, envelope FROM lease, ashlar_outbox_claim(lease.topic, lease.token, ?, ?, ?)
      """;
  private static final String REJECT =
      """
      WITH rejected AS (
        DELETE FROM ashlar_outbox WHERE seq = ?
          AND topic = (SELECT topic FROM ashlar_outbox_lease WHERE token = ? FOR UPDATE)
        RETURNING *)
      INSERT INTO ashlar_outbox_held SELECT *, ?, clock_timestamp() FROM rejected
      """;
  private static final String DEAD_LETTERS =
      """
      SELECT *, 1 AS attempts, (SELECT count(*) FROM ashlar_outbox_held
        WHERE topic = h.topic AND key_hash = h.key_hash AND seq > h.seq) AS waiting
      FROM ashlar_outbox_held h WHERE failure IS NOT NULL ORDER BY failed_at LIMIT ?
      """;
  private static final String HOLD_LEASE =
      "UPDATE ashlar_outbox_lease SET token = ?,"
          + " leased_until = clock_timestamp() + ? * interval '1 millisecond' WHERE topic = ?";
  private static final String END_LEASE =
      "UPDATE ashlar_outbox_lease SET token = NULL, leased_until = '-infinity' WHERE topic = ?";

  /**
   * The right to send a topic. It remains valid after its duration until another relay takes it.
   */
  record Lease(String topic, UUID writerId, UUID token, Duration duration) {
    Lease withNewToken() {
      return new Lease(topic, writerId, UUID.randomUUID(), duration);
    }
  }

  /** A claimed message. It has no envelope if it was set aside behind a dead letter. */
  record Claimed(long seq, @Nullable Envelope envelope) {}

  private final Database database;

  OutboxTables(Database database) {
    this.database = database;
  }

  /** Records the name of the first outbox that uses these tables, and rejects any other. */
  void requireOwner(String name) {
    // Reads before inserting, so that only the very first start has to write.
    if (owner().isEmpty()) {
      String sql = "INSERT INTO ashlar_outbox_owner (name) VALUES (?) ON CONFLICT DO NOTHING";
      database.update("register the outbox " + name, sql, name);
    }
    String owner = owner().get(0);
    if (!owner.equals(name)) {
      throw new IllegalStateException(
          ("name=%s, but this database schema belongs to the outbox %s, and each would send the"
                  + " other's messages to its own bus: give %s a schema of its own, or use the same"
                  + " name if it is the same outbox. To rename one, update ashlar_outbox_owner")
              .formatted(name, owner, name));
    }
  }

  private List<String> owner() {
    String sql = "SELECT name FROM ashlar_outbox_owner";
    return database.query("read the name of the outbox", sql, row -> row.getString(1));
  }

  List<String> topicsWithWork() {
    return database.query(
        "poll the outbox", "SELECT ashlar_outbox_topics()", row -> row.getString(1));
  }

  /** Acquires a topic's lease, or returns empty if another relay holds it. */
  Optional<Lease> acquire(String topic, Duration duration) {
    UUID token = UUID.randomUUID();
    String create = "INSERT INTO ashlar_outbox_lease VALUES (?) ON CONFLICT DO NOTHING";
    String take = HOLD_LEASE + " AND leased_until <= clock_timestamp() RETURNING writer_id";
    Sql.Row<Lease> lease = row -> new Lease(topic, Sql.uuid(row, "writer_id"), token, duration);
    return database.call(
        "lease the topic " + topic,
        connection -> {
          Sql.update(connection, create, topic);
          return Sql.first(connection, take, lease, token, duration.toMillis(), topic);
        });
  }

  /** Extends a lease, or returns false if it is lost. */
  boolean renew(Lease lease) {
    String sql = HOLD_LEASE + " AND token = ?";
    long millis = lease.duration().toMillis();
    return database.update(
            "renew the lease of " + lease.topic(),
            sql,
            lease.token(),
            millis,
            lease.topic(),
            lease.token())
        > 0;
  }

  void release(Lease lease) {
    database.update(
        "release the lease of " + lease.topic(),
        END_LEASE + " AND token = ?",
        lease.topic(),
        lease.token());
  }

  /**
   * Replaces a lease with its successor, which has a new token, and returns the oldest unsent
   * messages. Returns none if the lease is lost.
   */
  List<Claimed> claim(Lease lease, Lease successor, int limit) {
    Sql.Row<Claimed> message =
        row -> {
          byte[] bytes = row.getBytes("envelope");
          return new Claimed(
              row.getLong("seq"), bytes == null ? null : EnvelopeFormat.decode(bytes));
        };
    long millis = lease.duration().toMillis();
    return database.query(
        "claim messages",
        CLAIM,
        message,
        successor.token(),
        lease.topic(),
        lease.token(),
        millis,
        limit,
        MAX_ROUND_BYTES);
  }

  void acknowledge(Lease lease, List<Claimed> messages) {
    String sql = "SELECT ashlar_outbox_acknowledge(?, ?, ?)";
    long[] sent = messages.stream().mapToLong(Claimed::seq).toArray();
    database.update("record sent messages", sql, lease.topic(), lease.token(), sent);
  }

  /**
   * Marks sent messages as unsent, and returns their number. It also ends the lease, so that a
   * batch in flight is not marked as sent. That batch is then sent again after the older messages,
   * and each key still ends with its newest message.
   */
  long replay(String topic, Instant since) {
    return database.transaction(
        "replay " + topic,
        connection -> {
          Sql.update(connection, END_LEASE, topic);
          String sql = REQUEUE.formatted("ashlar_outbox_sent WHERE topic = ? AND sent_at >= ?");
          return Sql.update(connection, sql, topic, since);
        });
  }

  /** Deletes some sent messages that are older than the retention; true if more may remain. */
  boolean purge(Duration retention) {
    long millis = retention.toMillis();
    return database.update("delete old messages", PURGE, millis, ROWS_PER_PURGE) == ROWS_PER_PURGE;
  }

  OutboxBacklog backlog(Instant now) {
    Sql.Row<OutboxBacklog> backlog =
        row -> {
          Instant since = Objects.requireNonNullElse(Sql.instantOrNull(row, "oldest"), now);
          return new OutboxBacklog(
              row.getLong("messages"),
              since.isAfter(now) ? Duration.ZERO : Duration.between(since, now),
              row.getLong("dead"));
        };
    return database.query("count unsent messages", BACKLOG, backlog).get(0);
  }

  /** Makes a message a dead letter, or returns false if the lease is lost. */
  boolean reject(Lease lease, Claimed message, String failure) {
    return database.update("store a dead letter", REJECT, message.seq(), lease.token(), failure)
        > 0;
  }

  List<DeadLetter> listDeadLetters(int limit) {
    return database.query("list dead letters", DEAD_LETTERS, Sql::deadLetter, limit);
  }

  /** Requeues one dead letter, or all of them for null, and returns their number. */
  int retry(@Nullable String id) {
    return unblockKeys(id, null);
  }

  boolean discard(String id) {
    return unblockKeys(id, id) > 0;
  }

  private int unblockKeys(@Nullable String id, @Nullable String discardedId) {
    String dead =
        " FROM ashlar_outbox_held WHERE failure IS NOT NULL AND id::text = coalesce(?, id::text)";
    // Locks all leases. Otherwise a concurrent claim could set a message aside behind a key that is
    // now free.
    String lock = "UPDATE ashlar_outbox_lease SET token = token";
    // A waiting message can have the id of the discarded one, through its idempotency key.
    String requeue =
        REQUEUE.formatted(
                "ashlar_outbox_held WHERE (topic, key_hash) IN (SELECT topic, key_hash"
                    + dead
                    + ")")
            + " WHERE failure IS NULL OR id::text IS DISTINCT FROM ?";
    return database.transaction(
        "release dead letters",
        connection -> {
          Sql.update(connection, lock);
          int letters =
              Sql.query(connection, "SELECT count(*)" + dead, row -> row.getInt(1), id).get(0);
          Sql.update(connection, requeue, id, discardedId);
          return letters;
        });
  }

  /** Returns the highest {@code seq} of an unsent message up to a bound, or 0 if there is none. */
  long lastUnsent(long bound) {
    String sql =
        "SELECT max(seq) FROM (SELECT seq FROM ashlar_outbox"
            + " UNION ALL SELECT seq FROM ashlar_outbox_held) unsent WHERE seq <= ?";
    return database.query("find unsent messages", sql, row -> row.getLong(1), bound).get(0);
  }
}
