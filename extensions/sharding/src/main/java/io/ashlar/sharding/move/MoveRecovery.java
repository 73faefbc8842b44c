package io.ashlar.sharding.move;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import io.ashlar.sharding.cluster.Cluster;
import io.ashlar.sharding.cluster.ShardMap;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.SqlStates;
import io.ashlar.sharding.jdbc.SqlWaits;
import io.ashlar.sharding.schema.Catalog;
import io.ashlar.sharding.schema.KeyType;
import io.ashlar.sharding.schema.Partitioning;
import io.ashlar.sharding.schema.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Brings all shards to the newest map, and ends a move by deleting its copy. Before the switch the
 * copy is on the target, and afterwards on the source, so undoing a move and completing it are the
 * same steps.
 */
public final class MoveRecovery {
  private static final Table BARRIER =
      new Table(
          "barrier",
          "ashlar_sharding.barrier",
          Map.of(
              "branch", new Table.Column("branch", "text", null),
              "state", new Table.Column("state", "text", null),
              "bucket", new Table.Column("bucket", "int4", null)),
          new Partitioning.Modulo(Partitioning.BUCKETS),
          "bucket",
          KeyType.INTEGER,
          null);

  /**
   * Queries the name of the replication slot. The name includes the database, because several
   * shards may share one server.
   */
  static final String SLOT =
      "SELECT 'ashlar_move_' || oid FROM pg_database WHERE datname = current_database()";

  static final String SUBSCRIPTION =
      "SELECT FROM pg_subscription s JOIN pg_database d ON d.oid = subdbid"
          + " WHERE datname = current_database() AND subname = 'ashlar_move'";

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final Cluster cluster;
  private final Duration maxWait;

  /** The tables whose rows move with their bucket. */
  final List<Table> tables;

  public MoveRecovery(Cluster cluster, Catalog catalog, Duration maxWait) {
    this.cluster = cluster;
    this.maxWait = maxWait;
    tables = Stream.concat(catalog.tables().stream(), Stream.of(BARRIER)).toList();
  }

  /** Undoes a move that has not switched yet, or completes one that has. Can be repeated. */
  public void settle() throws SQLException {
    ShardMap map = learnNewest();
    ShardMap.Move move = map.move();
    if (move != null && move.incoming()) {
      // A concurrent switch would write the same version to the same shard, so either the switch or
      // this undo succeeds, but never both.
      write(map.moveSource(), map.with(new ShardMap.Move(move.buckets(), move.copy(), false)));
      map = learnNewest();
      move = map.move();
    }
    // Nothing is deleted anywhere unless each owner still has its rows.
    for (String shard : map.shards()) {
      try (Connection connection = Jdbc.open(cluster.pool(shard))) {
        requireOwnBuckets(shard, map, map.readActual(shard, connection));
      }
    }
    // The subscription ends first, or a deletion on the source would be replicated.
    for (String shard : map.shards()) {
      Jdbc.with(cluster.pool(shard), MoveRecovery::unsubscribe);
    }
    publish(map);
    for (String shard : map.shards()) {
      Jdbc.with(cluster.pool(shard), this::dropPublication);
    }
    if (move != null) {
      write(move.copy(), map.with(null));
      publish(map.with(null));
    }
  }

  private ShardMap learnNewest() throws SQLException {
    for (int i = 0; i < cluster.map().shards().size(); i++) {
      cluster.learn(Jdbc.with(cluster.pool(cluster.map().shards().get(i)), ShardMap::read));
    }
    return cluster.map();
  }

  /** Writes a map to every shard that has an older one. */
  public void publish(ShardMap map) throws SQLException {
    for (String shard : map.shards()) {
      write(shard, map);
    }
    cluster.learn(map);
  }

  /** Writes a newer map to a shard, and deletes the rows that this map does not expect there. */
  public void write(String shard, ShardMap map) throws SQLException {
    Jdbc.transaction(
        cluster.pool(shard),
        connection -> {
          Jdbc.update(
              connection, "SET LOCAL lock_timeout = " + SqlWaits.millisLeft(Waits.after(maxWait)));
          // Skip an outdated map. A rebalancer that resumes after a long pause must not delete
          // buckets that have since moved back to this shard.
          if (!Jdbc.exists(
              connection,
              "SELECT FROM ashlar_sharding.shard WHERE version < ? FOR UPDATE",
              map.version())) {
            return false;
          }
          ShardMap actual = map.readActual(shard, connection);
          requireOwnBuckets(shard, map, actual);
          BitSet stray = actual.bucketsOf(shard);
          stray.or(actual.copiesOn(shard));
          stray.andNot(map.bucketsOf(shard));
          stray.andNot(map.copiesOn(shard));
          if (!stray.isEmpty()) {
            Jdbc.update(connection, "SET LOCAL session_replication_role = replica"); // No triggers.
            for (Table table : tables) {
              Jdbc.update(
                  connection,
                  "DELETE FROM " + table.qualifiedName() + " WHERE " + table.inBuckets(stray));
            }
          }
          return map.write(connection);
        });
  }

  private static void requireOwnBuckets(String shard, ShardMap map, ShardMap actual)
      throws SQLException {
    BitSet missing = map.bucketsOf(shard);
    missing.andNot(actual.bucketsOf(shard));
    if (!missing.isEmpty()) {
      throw Errors.invalid(
          "Shard %s is behind: it lacks %s buckets that moved to it after version %s of the shard map."
                  .formatted(shard, missing.cardinality(), actual.version())
              + " Restore it to a time after that move, or restore all shards to one time.",
          SqlStates.OBJECT_NOT_IN_PREREQUISITE_STATE);
    }
  }

  /**
   * Drops the subscription. It detaches the slot first, so that the source need not be reachable at
   * its old address.
   */
  private static boolean unsubscribe(Connection connection) throws SQLException {
    if (!Jdbc.exists(connection, SUBSCRIPTION)) {
      return false;
    }
    Jdbc.update(connection, "ALTER SUBSCRIPTION ashlar_move DISABLE");
    Jdbc.update(connection, "ALTER SUBSCRIPTION ashlar_move SET (slot_name = NONE)");
    Jdbc.update(connection, "DROP SUBSCRIPTION ashlar_move");
    return true;
  }

  private boolean dropPublication(Connection connection) throws SQLException {
    String slot = " FROM pg_replication_slots WHERE slot_name = (" + SLOT + ")";
    Deadline deadline = Waits.after(maxWait.plusSeconds(5));
    while (Jdbc.exists(connection, "SELECT" + slot + " AND active") && !deadline.hasPassed()) {
      SqlWaits.sleep(POLL_INTERVAL);
    }
    Jdbc.update(connection, "SELECT pg_drop_replication_slot(slot_name)" + slot);
    Jdbc.update(
        connection, "DROP PUBLICATION IF EXISTS ashlar_move; DELETE FROM ashlar_sharding.marker");
    return true;
  }
}
