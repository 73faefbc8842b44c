package io.ashlar.messaging.inbox;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.engine.Sql;
import io.ashlar.messaging.format.Sequence;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last accepted number of each epoch in a batch, locked for one transaction. */
final class Positions {
  private static final Logger LOG = LoggerFactory.getLogger(Inbox.class);

  private static final String LOCK =
      """
      SELECT epoch, first_number, number FROM ashlar_inbox_position
      WHERE inbox = ? AND epoch = ANY (?) ORDER BY epoch FOR UPDATE
      """;
  private static final String CREATE =
      "INSERT INTO ashlar_inbox_position SELECT ?, unnest(?) ORDER BY 2 ON CONFLICT DO NOTHING";
  private static final String STORE =
      """
      INSERT INTO ashlar_inbox_position SELECT ?, * FROM unnest(?, ?, ?)
      ON CONFLICT (inbox, epoch)
      DO UPDATE SET first_number = excluded.first_number, number = excluded.number
      """;

  private final Group group;
  private final Map<UUID, Position> locked = new HashMap<>();
  private final Map<UUID, Position> changed = new HashMap<>();

  /** The classification of a message by its number. */
  enum Verdict {
    /** It is new, unless its id is known. */
    NEXT,
    DUPLICATE,
    /** Its predecessor is missing. */
    EARLY
  }

  /** The accepted numbers of an epoch, from first to last. Both are 0 if there is none. */
  private record Position(UUID epoch, long first, long last) {}

  private Positions(Group group) {
    this.group = group;
  }

  static Positions lock(Connection connection, Group group, List<Incoming> batch)
      throws SQLException {
    Set<UUID> epochs = new HashSet<>();
    for (Incoming message : batch) {
      if (message.sequence != null) {
        epochs.add(message.sequence.epoch());
        epochs.add(message.sequence.afterEpoch());
      }
    }
    Positions positions = new Positions(group);
    UUID[] array = Sql.array(epochs.stream());
    if (!epochs.isEmpty() && !positions.lockRows(connection, array)) {
      Sql.update(connection, CREATE, group.id(), array);
      positions.lockRows(connection, array);
    }
    return positions;
  }

  /** Returns whether all epochs have a row. */
  private boolean lockRows(Connection connection, UUID[] epochs) throws SQLException {
    Sql.Row<Position> position =
        row ->
            new Position(
                Sql.uuid(row, "epoch"), row.getLong("first_number"), row.getLong("number"));
    for (Position found : Sql.query(connection, LOCK, position, group.id(), epochs)) {
      locked.put(found.epoch(), found);
    }
    return locked.size() == epochs.length;
  }

  private Position of(UUID epoch) {
    return requireNonNull(locked.get(epoch));
  }

  /** Returns whether only the id shows that a message is a duplicate. */
  boolean needsId(Incoming message) {
    Sequence sequence = message.sequence;
    return sequence == null
        || sequence.isInherited()
        || sequence.number() < of(sequence.epoch()).first();
  }

  /** Judges a message, and moves its position if it is the next one. */
  Verdict advance(Incoming message) {
    Sequence sequence = message.sequence;
    if (sequence == null) {
      return Verdict.NEXT;
    }
    Position own = of(sequence.epoch());
    if (sequence.number() < own.first()) {
      return Verdict.NEXT; // It was overtaken by the message with which a new group began.
    }
    if (sequence.number() <= own.last()) {
      return Verdict.DUPLICATE;
    }
    Position before = of(sequence.afterEpoch());
    boolean beginsHere =
        before.last() == 0 && sequence.afterMillis() < group.joinedAt().toEpochMilli();
    if (before.last() < sequence.afterNumber() && !beginsHere) {
      return Verdict.EARLY;
    }
    if (before.last() > sequence.afterNumber()) {
      LOG.atWarn()
          .addKeyValue("name", group)
          .addKeyValue("bucket", sequence.bucket())
          .log(
              "{}: the producer's database was restored. It has forgotten {} messages of bucket {}"
                  + " that this group has received",
              group,
              before.last() - sequence.afterNumber(),
              sequence.bucket());
    }
    long first = own.first() == 0 ? sequence.number() : own.first();
    Position moved = new Position(own.epoch(), first, sequence.number());
    locked.put(moved.epoch(), moved);
    changed.put(moved.epoch(), moved);
    return Verdict.NEXT;
  }

  void store(Connection connection) throws SQLException {
    if (!changed.isEmpty()) {
      Collection<Position> positions = changed.values();
      Sql.update(
          connection,
          STORE,
          group.id(),
          Sql.array(positions.stream().map(Position::epoch)),
          positions.stream().mapToLong(Position::first).toArray(),
          positions.stream().mapToLong(Position::last).toArray());
    }
  }
}
