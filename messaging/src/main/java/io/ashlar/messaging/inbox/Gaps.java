package io.ashlar.messaging.inbox;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.Gap;
import io.ashlar.messaging.engine.Sql;
import io.ashlar.messaging.format.EnvelopeFormat;
import io.ashlar.messaging.format.Sequence;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The messages that arrived before their predecessors: a reorder buffer in the database.
 *
 * <p>Most gaps close by themselves, for example after a send that failed in part, or after
 * partitions were added. A gap that stays proves a loss.
 */
final class Gaps {
  private static final int MAX_LOADED_BYTES = 4 << 20;

  /** The first stored message of each epoch, with the position of its predecessor's epoch. */
  private static final String HEADS =
      """
      SELECT e.epoch, e.bucket, e.after_epoch, e.after_number, before.number AS accepted
      FROM ashlar_inbox_position own,
      LATERAL (SELECT * FROM ashlar_inbox_early WHERE inbox = own.inbox AND epoch = own.epoch
               ORDER BY number LIMIT 1) e
      JOIN ashlar_inbox_position before ON before.inbox = e.inbox AND before.epoch = e.after_epoch
      WHERE own.inbox = ? AND EXISTS (SELECT FROM ashlar_inbox_early WHERE inbox = ?)
      ORDER BY e.bucket
      """;

  private static final String LOAD =
      """
      SELECT envelope FROM (
        SELECT number, envelope,
               sum(octet_length(envelope)) OVER (ORDER BY number) - octet_length(envelope) AS before
        FROM ashlar_inbox_early WHERE inbox = ? AND epoch = ? ORDER BY number LIMIT 500) oldest
      WHERE before < ? ORDER BY number
      """;
  private static final String FORGET =
      """
      DELETE FROM ashlar_inbox_early WHERE inbox = ? AND epoch = ?
      AND number <= (SELECT number FROM ashlar_inbox_position WHERE inbox = ? AND epoch = ?)
      """;
  private static final String SKIP =
      """
      UPDATE ashlar_inbox_position SET first_number = greatest(first_number, 1), number = ?
      WHERE inbox = ? AND epoch = ? AND number = ?
      """;

  private final Group group;

  /** The first stored message of an epoch, and the numbers that it waits for, if any. */
  record Head(UUID epoch, Gap gap) {
    boolean isReady() {
      return gap.first() > gap.last();
    }
  }

  Gaps(Group group) {
    this.group = group;
  }

  void store(Connection connection, Incoming message) throws SQLException {
    Sequence sequence = requireNonNull(message.sequence);
    Sql.update(
        connection,
        "INSERT INTO ashlar_inbox_early VALUES (?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
        group.id(),
        sequence.epoch(),
        sequence.number(),
        sequence.bucket(),
        sequence.afterEpoch(),
        sequence.afterNumber(),
        EnvelopeFormat.encode(message.envelope));
  }

  List<Head> heads() {
    Sql.Row<Head> head =
        row ->
            new Head(
                Sql.uuid(row, "epoch"),
                new Gap(
                    group.topic(),
                    row.getInt("bucket"),
                    Sql.uuid(row, "after_epoch"),
                    row.getLong("accepted") + 1,
                    row.getLong("after_number")));
    return group
        .database()
        .call(
            "find the gaps of " + group,
            connection -> Sql.query(connection, HEADS, head, group.id(), group.id()));
  }

  List<Gap> list() {
    return among(heads());
  }

  /** Returns the gaps, without those of epochs that only wait for an earlier stopped epoch. */
  static List<Gap> among(List<Head> heads) {
    Set<UUID> stopped = heads.stream().map(Head::epoch).collect(Collectors.toSet());
    return heads.stream()
        .filter(head -> !head.isReady())
        .filter(head ->
            head.gap().epoch().equals(head.epoch()) || !stopped.contains(head.gap().epoch()))
        .map(Head::gap)
        .toList();
  }

  /** Returns the oldest stored messages of an epoch. */
  List<Incoming> load(UUID epoch) {
    Sql.Row<Incoming> message =
        row ->
            Incoming.of(EnvelopeFormat.decode(row.getBytes(1)), group.topic(), "", Instant.EPOCH);
    return group
        .database()
        .call(
            "read stored messages of " + group,
            connection ->
                Sql.query(connection, LOAD, message, group.id(), epoch, MAX_LOADED_BYTES));
  }

  /** Deletes the stored messages of an epoch that have been accepted since. */
  void forgetAccepted(UUID epoch) {
    group
        .database()
        .call(
            "delete stored messages of " + group,
            connection -> Sql.update(connection, FORGET, group.id(), epoch, group.id(), epoch));
  }

  boolean skip(Gap gap) {
    return list().contains(gap)
        && group
            .database()
            .call(
                "skip " + gap,
                connection ->
                    Sql.update(
                            connection, SKIP, gap.last(), group.id(), gap.epoch(), gap.first() - 1)
                        > 0);
  }

  static String describe(Gap gap) {
    return "bucket "
        + gap.bucket()
        + " is stopped, because the numbers "
        + gap.first()
        + " to "
        + gap.last()
        + " of epoch "
        + gap.epoch()
        + " are missing. If they do not arrive, call"
        + " Outbox.resend or Inbox.skip";
  }
}
