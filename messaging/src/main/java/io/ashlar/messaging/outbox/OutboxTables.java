package io.ashlar.messaging.outbox;

import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.Sql;
import io.ashlar.messaging.format.MessageIds;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The statements of the relay. {@code messaging-1.sql} contains the functions that they call. */
final class OutboxTables {
  // A round holds at most 16 batches of 256 KiB and one more message each.
  private static final int MAX_BUCKETS = 16;
  private static final int MAX_BATCH_MESSAGES = 500;
  private static final int MAX_BATCH_BYTES = 256 << 10;

  private static final int PURGED_ROWS = 1_000;

  private static final String BACKLOG =
      """
      SELECT count(*) AS messages, min(id::text) AS oldest FROM (
        SELECT id FROM ashlar_outbox
        UNION ALL
        SELECT unnest(b.ids) FROM ashlar_outbox_bucket k
        JOIN ashlar_outbox_batch b ON b.epoch = k.epoch AND b.last_number = k.numbered
        WHERE k.sent < k.numbered) unsent
      """;
  private static final String PURGE =
      """
      DELETE FROM ashlar_outbox_batch WHERE ctid = ANY (ARRAY(
        SELECT ctid FROM ashlar_outbox_batch
        WHERE numbered_at < now() - ? * interval '1 millisecond'
          AND sent_at < now() - ? * interval '1 millisecond'
        ORDER BY numbered_at LIMIT ? FOR UPDATE SKIP LOCKED))
      """;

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

  /** Leases some buckets and returns a batch of each. The numbers are durable on return. */
  List<Batch> claim(String topic, Duration lease) {
    String sql = "SELECT " + Batch.COLUMNS + " FROM ashlar_outbox_claim(?, ?, ?, ?, ?)";
    return database.call(
        "number the messages of " + topic,
        connection ->
            Sql.query(
                connection,
                sql,
                Batch::read,
                topic,
                MAX_BUCKETS,
                MAX_BATCH_MESSAGES,
                MAX_BATCH_BYTES,
                lease.toMillis()));
  }

  void acknowledge(List<Batch> batches) {
    UUID[] epochs = Sql.array(batches.stream().map(batch -> batch.first().epoch()));
    long[] numbers = batches.stream().mapToLong(Batch::lastNumber).toArray();
    database.call(
        "record sent messages",
        connection ->
            Sql.update(connection, "SELECT ashlar_outbox_acknowledge(?, ?)", epochs, numbers));
  }

  /** Returns the first retained batch that ends at or after a number. */
  Optional<Batch> firstFrom(UUID epoch, long number) {
    String sql =
        "SELECT "
            + Batch.COLUMNS
            + " FROM ashlar_outbox_batch"
            + " WHERE epoch = ? AND last_number >= ? ORDER BY last_number LIMIT 1";
    return database.call(
        "read sent messages", connection -> Sql.first(connection, sql, Batch::read, epoch, number));
  }

  /** Deletes some batches that were sent before the retention time, and returns if more remain. */
  boolean purge(Duration retention) {
    long millis = retention.toMillis();
    return database.call(
        "delete old messages",
        connection -> Sql.update(connection, PURGE, millis, millis, PURGED_ROWS) == PURGED_ROWS);
  }

  OutboxBacklog backlog(Instant now) {
    Sql.Row<OutboxBacklog> backlog =
        row -> {
          String oldest = row.getString("oldest");
          Instant since = oldest == null ? now : MessageIds.time(UUID.fromString(oldest));
          return new OutboxBacklog(
              row.getLong("messages"),
              since.isAfter(now) ? Duration.ZERO : Duration.between(since, now));
        };
    return database.call(
        "count unsent messages", connection -> Sql.query(connection, BACKLOG, backlog).get(0));
  }
}
