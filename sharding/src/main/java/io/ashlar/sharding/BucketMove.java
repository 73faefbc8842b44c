package io.ashlar.sharding;

import static java.util.stream.Collectors.joining;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.SqlWaits;
import io.ashlar.sharding.plan.Catalog;
import io.ashlar.sharding.plan.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * The move of one group of buckets.
 *
 * <p>The map has all its state. While the copy is {@code incoming}, the source owns the buckets.
 * The switch makes the source's rows the copy. Either way the move ends by deleting the copy, so
 * undoing and completing are the same code: {@link #settle}.
 *
 * <p>Writes pause twice, and neither pause depends on the size of the tables. The first only takes
 * a snapshot on both sides, whose checksums are compared while writes continue. The second catches
 * up and switches.
 */
final class BucketMove {
  private static final Duration POLL = Duration.ofMillis(2);
  private static final Duration SLOW_POLL = Duration.ofMillis(20);

  private final Cluster cluster;
  private final List<Table> tables;
  private final Duration maxPause;
  private final Deadline deadline;
  private Duration longestPause = Duration.ZERO;

  private interface Step {
    /** Returns whether the step has succeeded. */
    boolean run(Connection source, Deadline endOfPause) throws SQLException;
  }

  BucketMove(Cluster cluster, Catalog catalog, Duration maxPause, Duration maxWait) {
    this.cluster = cluster;
    this.tables = catalog.tables().values().stream().filter(Table::isSharded).toList();
    this.maxPause = maxPause;
    this.deadline = Waits.within(maxWait);
  }

  /** Writes a map to every shard that has an older one. */
  static void publish(Cluster cluster, ShardMap map) throws SQLException {
    for (String shard : map.shards()) {
      Jdbc.transaction(cluster.pool(shard), map::write);
    }
    cluster.learn(map);
  }

  MoveReport run(BitSet buckets, String source, String target, String connectionInfo)
      throws SQLException {
    long rows;
    try {
      for (Table table : tables) {
        blocking(source, (connection, end) -> fence(connection, source, table));
        blocking(target, (connection, end) -> fence(connection, target, table));
      }
      ShardMap copying = cluster.map().with(new ShardMap.Move(buckets, target, true));
      publish(cluster, copying);
      SqlWaits.sleep(
          Cluster.LEASE.plus(Cluster.LEASE.dividedBy(5))); // Clocks differ in their rates.
      replicate(buckets, source, target, connectionInfo);
      rows = compare(buckets, source, target);
      paused(
          source,
          target,
          (connection, end) -> {
            if (!copying.switched().write(connection)) {
              throw Errors.conflict("Another rebalancer has undone this move.");
            }
            return true;
          });
    } catch (SQLException | RuntimeException e) {
      boolean interrupted = Thread.interrupted();
      try {
        settle();
      } catch (SQLException also) {
        e.addSuppressed(new SQLException("Call recover() once all shards are reachable", also));
      } finally {
        if (interrupted) {
          Thread.currentThread().interrupt();
        }
      }
      throw e;
    }
    settle();
    return new MoveReport(buckets.cardinality(), rows, longestPause);
  }

  private static boolean fence(Connection connection, String shard, Table table)
      throws SQLException {
    Fence.install(connection, shard, table);
    return true;
  }

  /** Slots are named for the whole server, which may hold several shards. */
  private String slot(String shard) throws SQLException {
    String find =
        "SELECT 'ashlar_move_' || oid FROM pg_database WHERE datname = current_database()";
    return Jdbc.with(cluster.pool(shard), connection -> Jdbc.string(connection, find));
  }

  private void replicate(BitSet buckets, String source, String target, String connectionInfo)
      throws SQLException {
    String slot = slot(source);
    try (Connection from = Jdbc.open(cluster.pool(source));
        Statement createSlot = from.createStatement()) {
      Jdbc.update(
          from,
          "CREATE PUBLICATION ashlar_move FOR TABLE ashlar_sharding.marker"
              + tables.stream()
                  .map(table ->
                      ", %s WHERE (%s)"
                          .formatted(table.qualifiedName(), table.inBuckets("", buckets)))
                  .collect(joining()));
      // This waits for all transactions that wrote before the fence knew of the move.
      createSlot.setQueryTimeout(
          (int)
              Math.min(
                  86_400, Math.max(0, TimeUnit.NANOSECONDS.toSeconds(deadline.leftNanos())) + 1));
      createSlot.execute("SELECT pg_create_logical_replication_slot('" + slot + "', 'pgoutput')");
    }
    try (Connection to = Jdbc.open(cluster.pool(target))) {
      Jdbc.update(
          to,
          "CREATE SUBSCRIPTION ashlar_move CONNECTION %s PUBLICATION ashlar_move WITH (create_slot = false, slot_name = %s, synchronous_commit = on, disable_on_error = true)"
              .formatted(Jdbc.literal(connectionInfo), slot));
      String own =
          "SELECT FROM pg_subscription s JOIN pg_database d ON d.oid = subdbid AND datname = current_database() WHERE subname = 'ashlar_move' AND ";
      while (Jdbc.exists(
          to, own + "s.oid IN (SELECT srsubid FROM pg_subscription_rel WHERE srsubstate <> 'r')")) {
        if (Jdbc.exists(to, own + "NOT subenabled")) {
          throw Errors.invalid(
              "Shard " + target + " cannot apply the rows. Its log has the reason.", "55000");
        }
        requireTime("copying to " + target + "; check its log and max_logical_replication_workers");
        SqlWaits.sleep(SLOW_POLL);
        // A table is ready only when the stream has passed the end of its copy.
        mark(source);
      }
    }
  }

  private long compare(BitSet buckets, String source, String target) throws SQLException {
    Connection from = cluster.pool(source).getConnection();
    try {
      Connection to = cluster.pool(target).getConnection();
      try {
        paused(source, target, (connection, end) -> snapshot(from) && snapshot(to));
        long rows = 0;
        for (Table table : tables) {
          String query = table.checksumSql(table.inBuckets("", buckets));
          String expected = Jdbc.string(from, query);
          String actual = Jdbc.string(to, query);
          if (!actual.equals(expected)) {
            throw Errors.invalid(
                "The count and checksum of %s are %s on %s, but %s on %s. The move is undone."
                    .formatted(table.name(), expected, source, actual, target),
                "XX001");
          }
          rows += Long.parseLong(expected.substring(0, expected.indexOf(' ')));
        }
        return rows;
      } finally {
        Jdbc.release(to);
      }
    } finally {
      Jdbc.release(from);
    }
  }

  private static boolean snapshot(Connection connection) throws SQLException {
    connection.setAutoCommit(false);
    Jdbc.update(connection, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT 1");
    return true;
  }

  /** Runs a step while the moving buckets are not written, and are equal on both shards. */
  private void paused(String source, String target, Step step) throws SQLException {
    // Both are borrowed before the pause, in which blocked writers may exhaust the pools.
    try (Connection marker = Jdbc.open(cluster.pool(source));
        Connection to = Jdbc.open(cluster.pool(target))) {
      while (!hasCaughtUp(marker, to, Deadline.after(Duration.ofSeconds(1)))) {
        requireTime("waiting for " + target + " to catch up; check its log");
      }
      blocking(
          source,
          (connection, end) -> {
            Fence.pause(connection);
            return hasCaughtUp(marker, to, end) && step.run(connection, end);
          });
    }
  }

  /** Repeats a transaction that blocks writers until it fits into one pause. */
  private void blocking(String shard, Step step) throws SQLException {
    while (true) {
      Connection connection = cluster.pool(shard).getConnection();
      Deadline end = Deadline.after(maxPause);
      try {
        connection.setAutoCommit(false);
        // The second limit frees the writers if this process freezes.
        Jdbc.update(
            connection,
            "SET LOCAL lock_timeout = %1$s; SET LOCAL idle_in_transaction_session_timeout = %2$s; SET LOCAL synchronous_commit = on"
                .formatted(maxPause.toMillis(), maxPause.toMillis() + 10_000));
        if (step.run(connection, end)) {
          connection.commit();
          return;
        }
      } catch (SQLException e) {
        if (!Set.of("55P03", "40P01").contains(Errors.state(e))) { // lock time-out, deadlock
          throw e;
        }
      } finally {
        Jdbc.release(connection);
        longestPause = Collections.max(List.of(longestPause, maxPause.minusNanos(end.leftNanos())));
      }
      requireTime("waiting for long transactions on " + shard + " to end; raise maxPause");
      SqlWaits.sleep(maxPause);
    }
  }

  /**
   * Transactions are applied in commit order, so a new row proves that all earlier ones arrived.
   */
  private static boolean hasCaughtUp(Connection from, Connection to, Deadline end)
      throws SQLException {
    UUID id = mark(from);
    while (!Jdbc.exists(to, "SELECT FROM ashlar_sharding.marker WHERE id = ?", id)) {
      if (end.hasPassed()) {
        return false;
      }
      SqlWaits.sleep(POLL);
    }
    return true;
  }

  private void mark(String shard) throws SQLException {
    Jdbc.with(cluster.pool(shard), BucketMove::mark);
  }

  private static UUID mark(Connection connection) throws SQLException {
    UUID id = UUID.randomUUID();
    Jdbc.update(connection, "INSERT INTO ashlar_sharding.marker VALUES (?)", id);
    return id;
  }

  private void requireTime(String activity) throws SQLTimeoutException {
    if (deadline.hasPassed()) {
      throw new SQLTimeoutException(
          "The move is undone. It exceeded maxWait while " + activity, "57014");
    }
  }

  /** Brings all shards to the newest map, and deletes the copy of an unfinished move. */
  void settle() throws SQLException {
    learnNewest();
    ShardMap map = cluster.map();
    ShardMap.Move move = map.move();
    if (move != null && move.incoming()) {
      // The switch competes for the same version on the same shard, so only one of them happens.
      ShardMap undone = map.with(new ShardMap.Move(move.buckets(), move.copy(), false));
      Jdbc.transaction(cluster.pool(map.mover()), undone::write);
      learnNewest();
      map = cluster.map();
      move = map.move();
    }
    publish(cluster, map);
    if (move == null) {
      return;
    }
    List<String> both = List.of(map.mover(), move.copy());
    // First the subscription, or the deletion on the source would be replicated.
    for (String shard : both) {
      Jdbc.with(cluster.pool(shard), BucketMove::unsubscribe);
    }
    for (String shard : both) {
      String slot = slot(shard);
      try (Connection connection = Jdbc.open(cluster.pool(shard))) {
        Jdbc.update(
            connection,
            "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = ?",
            slot);
        Jdbc.update(
            connection,
            "DROP PUBLICATION IF EXISTS ashlar_move; DELETE FROM ashlar_sharding.marker");
      }
    }
    deleteCopy(map, move);
    publish(cluster, map.with(null));
  }

  private void learnNewest() throws SQLException {
    for (int i = 0; i < cluster.map().shards().size(); i++) {
      cluster.learn(Jdbc.with(cluster.pool(cluster.map().shards().get(i)), ShardMap::read));
    }
  }

  private static int unsubscribe(Connection connection) throws SQLException {
    try {
      return Jdbc.update(connection, "DROP SUBSCRIPTION IF EXISTS ashlar_move");
    } catch (SQLException slotUnreachable) {
      Jdbc.update(connection, "ALTER SUBSCRIPTION ashlar_move DISABLE");
      Jdbc.update(connection, "ALTER SUBSCRIPTION ashlar_move SET (slot_name = NONE)");
      return Jdbc.update(connection, "DROP SUBSCRIPTION ashlar_move");
    }
  }

  private void deleteCopy(ShardMap map, ShardMap.Move move) throws SQLException {
    Jdbc.transaction(
        cluster.pool(move.copy()),
        connection -> {
          // A rebalancer that wakes up late must not delete buckets that have come back.
          String current = "SELECT FROM ashlar_sharding.shard WHERE version = ? FOR SHARE";
          if (Jdbc.exists(connection, current, map.version())) {
            Jdbc.update(connection, "SET LOCAL session_replication_role = replica"); // No triggers.
            for (Table table : tables) {
              Jdbc.update(
                  connection,
                  "DELETE FROM "
                      + table.qualifiedName()
                      + " WHERE "
                      + table.inBuckets("", move.buckets()));
            }
          }
          return true;
        });
  }
}
