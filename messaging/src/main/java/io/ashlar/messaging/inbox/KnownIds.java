package io.ashlar.messaging.inbox;

import io.ashlar.messaging.engine.Sql;
import io.ashlar.messaging.format.MessageIds;
import io.ashlar.messaging.format.Sequence;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * The ids that a group has received within the retention time. A foreign message needs a row of its
 * own. The ids of numbered messages are rarely read, so each transaction stores them as one array.
 */
final class KnownIds {
  private static final int PURGED_ROWS = 5_000;

  private static final String FOREIGN =
      "SELECT id_hash FROM ashlar_inbox_seen WHERE inbox = ? AND id_hash = ANY (?)";
  private static final String NUMBERED =
      """
      SELECT unnest(?) AS id_hash INTERSECT
      SELECT unnest(ids) FROM ashlar_inbox_history
      WHERE inbox = ? AND newest_id >= ? AND oldest_id <= ? AND buckets & ? <> 0
      UNION ALL SELECT id_hash FROM ashlar_inbox_held WHERE inbox = ? AND id_hash = ANY (?)
      """;
  private static final String PURGE_FOREIGN =
      """
      DELETE FROM ashlar_inbox_seen WHERE ctid = ANY (ARRAY(
        SELECT ctid FROM ashlar_inbox_seen
        WHERE inbox = ? AND received_at < now() - ? * interval '1 millisecond'
        LIMIT ? FOR UPDATE SKIP LOCKED))
      """;
  private static final String PURGE_NUMBERED =
      """
      DELETE FROM ashlar_inbox_history WHERE ctid = ANY (ARRAY(
        SELECT ctid FROM ashlar_inbox_history
        WHERE inbox = ? AND newest_id < ? AND handled_at < now() - ? * interval '1 millisecond'
        LIMIT ? FOR UPDATE SKIP LOCKED))
      """;

  private final Group group;

  KnownIds(Group group) {
    this.group = group;
  }

  /** Returns the known ids among some messages of a batch, in a set that the caller owns. */
  Set<UUID> among(Connection connection, List<Incoming> batch, Predicate<Incoming> isRelevant)
      throws SQLException {
    List<Incoming> relevant = batch.stream().filter(isRelevant).toList();
    Sql.Row<UUID> id = row -> Sql.uuid(row, "id_hash");
    Set<UUID> known = new HashSet<>();
    UUID[] foreign = foreignIds(relevant);
    if (foreign.length > 0) {
      known.addAll(Sql.query(connection, FOREIGN, id, group.id(), foreign));
    }
    UUID[] numbered = numberedIds(relevant);
    if (numbered.length > 0) {
      known.addAll(
          Sql.query(
              connection,
              NUMBERED,
              id,
              numbered,
              group.id(),
              oldest(numbered),
              newest(numbered),
              buckets(relevant),
              group.id(),
              numbered));
    }
    return known;
  }

  /** Records the foreign ones among messages. Fails if another transaction has recorded one. */
  void addForeign(Connection connection, List<Incoming> messages) throws SQLException {
    UUID[] ids = foreignIds(messages);
    if (ids.length > 0) {
      Sql.update(connection, "INSERT INTO ashlar_inbox_seen SELECT ?, unnest(?)", group.id(), ids);
    }
  }

  /** Records the numbered ones among handled messages. */
  void addHandled(Connection connection, List<Incoming> messages) throws SQLException {
    UUID[] ids = numberedIds(messages);
    if (ids.length > 0) {
      String sql =
          "INSERT INTO ashlar_inbox_history (inbox, oldest_id, newest_id, buckets, ids)"
              + " VALUES (?, ?, ?, ?, ?)";
      Sql.update(connection, sql, group.id(), oldest(ids), newest(ids), buckets(messages), ids);
    }
  }

  private static UUID[] foreignIds(List<Incoming> messages) {
    return Sql.array(messages.stream().filter(m -> m.sequence == null).map(m -> m.idHash));
  }

  private static UUID[] numberedIds(List<Incoming> messages) {
    return Sql.array(messages.stream().filter(m -> m.sequence != null).map(m -> m.idHash));
  }

  private static UUID oldest(UUID[] ids) {
    return Collections.min(Arrays.asList(ids), MessageIds.ORDER);
  }

  private static UUID newest(UUID[] ids) {
    return Collections.max(Arrays.asList(ids), MessageIds.ORDER);
  }

  /**
   * Returns a bit for each bucket among messages. In a backlog, the ids of all 64 buckets span the
   * same times, so without this filter a lookup would read the arrays of all of them.
   */
  private static long buckets(List<Incoming> messages) {
    long buckets = 0;
    for (Incoming message : messages) {
      Sequence sequence = message.sequence;
      buckets |= sequence == null ? 0 : 1L << sequence.bucket();
    }
    return buckets;
  }

  /** Deletes some ids that are older than the retention time, and returns whether more remain. */
  boolean purge(Duration retention) {
    long millis = retention.toMillis();
    UUID oldest = MessageIds.lowest(Instant.now().minus(retention));
    return group
        .database()
        .call(
            "delete old ids of " + group,
            connection ->
                Sql.update(connection, PURGE_FOREIGN, group.id(), millis, PURGED_ROWS)
                        + Sql.update(
                            connection, PURGE_NUMBERED, group.id(), oldest, millis, PURGED_ROWS)
                    >= PURGED_ROWS);
  }
}
