package io.ashlar.messaging.outbox;

import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.Sql;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/** The statements of the relay. {@code messaging-1.sql} contains the functions that they call. */
final class OutboxTables {
  // A round can exceed its size limit by one batch, and a batch by one message.
  private static final int MAX_ROUND_BYTES = 4 << 20;
  private static final int MAX_BATCH_MESSAGES = 500;
  private static final int MAX_BATCH_BYTES = 256 << 10;

  private static final int PURGED_ROWS = 1_000;

  private static final String BACKLOG =
      """
      SELECT count(*) AS messages, min(written_at) AS oldest FROM (
        SELECT written_at FROM ashlar_outbox
        UNION ALL SELECT unnest(written_at) FROM ashlar_outbox_batch WHERE sent_at IS NULL) unsent
      """;
  private static final String PURGE =
      """
      DELETE FROM ashlar_outbox_batch WHERE ctid = ANY (ARRAY(
        SELECT ctid FROM ashlar_outbox_batch
        WHERE sent_at < now() - ? * interval '1 millisecond'
        ORDER BY sent_at LIMIT ? FOR UPDATE SKIP LOCKED))
      """;

  private static final String REPLAY =
      """
      WITH replayed AS (
        UPDATE ashlar_outbox_batch SET sent_at = NULL WHERE topic = ? AND sent_at >= ?
        RETURNING cardinality(ids) AS messages)
      SELECT coalesce(sum(messages), 0) FROM replayed
      """;
  private static final String HOLD_LEASE =
      "UPDATE ashlar_outbox_lease SET token = ?,"
          + " leased_until = clock_timestamp() + ? * interval '1 millisecond' WHERE topic = ?";
  private static final String END_LEASE =
      "UPDATE ashlar_outbox_lease SET token = NULL, leased_until = '-infinity' WHERE topic = ?";

  /**
   * The right to send a topic. It remains valid after its duration until another relay takes it.
   */
  record Lease(String topic, UUID writerId, UUID token, Duration duration) {}

  private final Database database;

  OutboxTables(Database database) {
    this.database = database;
  }

  List<String> topicsWithWork() {
    return database.call(
        "poll the outbox",
        connection ->
            Sql.query(connection, "SELECT ashlar_outbox_topics()", row -> row.getString(1)));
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
    return database.call(
        "renew the lease of " + lease.topic(),
        connection ->
            Sql.update(connection, sql, lease.token(), millis, lease.topic(), lease.token()) > 0);
  }

  void release(Lease lease) {
    database.call(
        "release the lease of " + lease.topic(),
        connection ->
            Sql.update(connection, END_LEASE + " AND token = ?", lease.topic(), lease.token()));
  }

  /**
   * Returns the next batch of each bucket until the round is full, or none if the lease is lost.
   */
  List<Batch> claim(Lease lease, int[] buckets) {
    String sql = "SELECT seq, bucket, envelopes FROM ashlar_outbox_claim(?, ?, ?, ?, ?, ?, ?)";
    return database.call(
        "claim the messages of " + lease.topic(),
        connection ->
            Sql.query(
                connection,
                sql,
                Batch::read,
                lease.topic(),
                lease.token(),
                lease.duration().toMillis(),
                buckets,
                MAX_BATCH_MESSAGES,
                MAX_BATCH_BYTES,
                MAX_ROUND_BYTES));
  }

  void acknowledge(Lease lease, List<Batch> batches) {
    String sql = "SELECT ashlar_outbox_acknowledge(?, ?, ?)";
    long[] sent = batches.stream().mapToLong(Batch::seq).toArray();
    database.call(
        "record sent messages",
        connection -> Sql.update(connection, sql, lease.topic(), lease.token(), sent));
  }

  /**
   * Marks sent batches as unsent, and returns their number of messages. Ending the lease keeps an
   * in-flight batch unsent, too, so that it follows the older ones again and remains the last.
   */
  long replay(String topic, Instant since) {
    return database.transaction(
        "replay " + topic,
        connection -> {
          Sql.update(connection, END_LEASE, topic);
          return Sql.query(connection, REPLAY, row -> row.getLong(1), topic, since).get(0);
        });
  }

  /** Deletes some batches that were sent before the retention time, and returns if more remain. */
  boolean purge(Duration retention) {
    long millis = retention.toMillis();
    return database.call(
        "delete old messages",
        connection -> Sql.update(connection, PURGE, millis, PURGED_ROWS) == PURGED_ROWS);
  }

  OutboxBacklog backlog(Instant now) {
    Sql.Row<OutboxBacklog> backlog =
        row -> {
          Instant since = Objects.requireNonNullElse(Sql.instantOrNull(row, "oldest"), now);
          return new OutboxBacklog(
              row.getLong("messages"),
              since.isAfter(now) ? Duration.ZERO : Duration.between(since, now));
        };
    return database.call(
        "count unsent messages", connection -> Sql.query(connection, BACKLOG, backlog).get(0));
  }
}
