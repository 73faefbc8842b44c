package io.ashlar.sharding.move;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Blocking;
import io.ashlar.resilience.concurrent.Waits;
import io.ashlar.sharding.cluster.Cluster;
import io.ashlar.sharding.cluster.Fence;
import io.ashlar.sharding.cluster.ShardMap;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.SqlStates;
import io.ashlar.sharding.jdbc.SqlWaits;
import io.ashlar.sharding.schema.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;

/**
 * The move of one group of buckets from a source to a target.
 *
 * <ol>
 *   <li>Announce the move in the map, so that queries ignore the copies on the target.
 *   <li>Copy the rows, and follow their changes by logical replication.
 *   <li>Pause the buckets just long enough for a snapshot on both sides, and compare the checksums
 *       afterwards.
 *   <li>Pause again. Run the application's hook, compare the schemas, and wait until the target and
 *       its replicas have all rows.
 *   <li>Commit the new map on the source. This is the switch.
 *   <li>Let {@link MoveRecovery} tell the other shards and delete the old rows.
 * </ol>
 *
 * <p>Neither pause depends on the size of the tables. A pause that takes too long ends, and is
 * tried again later.
 */
public final class BucketMove {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(2);
  private static final Duration COPY_POLL_INTERVAL = Duration.ofMillis(20);

  /** A pause begins only if the target catches up within this time, so that the pause is short. */
  private static final Duration MAX_CATCH_UP = Duration.ofSeconds(1);

  /** How long after the end of a pause the server frees the writers if this process has frozen. */
  private static final Duration FREEZE_GRACE = Duration.ofSeconds(10);

  private final Cluster cluster;
  private final MoveRecovery recovery;
  private final SchemaDigest schema;
  private final MoveSettings settings;
  private final BitSet buckets;
  private final String source;
  private final String target;
  private final List<Table> tables;
  private final Duration maxPause;
  private final Deadline deadline;
  private Duration longestPause = Duration.ZERO;

  /** What the move is waiting for, to explain a timeout. */
  private String activity = "";

  /** Work that runs during a pause, on connections to the source and the target. */
  private interface Step {
    /** Returns whether the step has succeeded. */
    boolean run(Connection from, Connection to, Deadline endOfPause) throws SQLException;
  }

  public BucketMove(
      Cluster cluster,
      MoveRecovery recovery,
      SchemaDigest schema,
      MoveSettings settings,
      BitSet buckets,
      String target) {
    this.cluster = cluster;
    this.recovery = recovery;
    this.schema = schema;
    this.settings = settings;
    this.buckets = buckets;
    this.target = target;
    source = cluster.map().ownersOf(buckets).get(0);
    tables = recovery.tables;
    maxPause = settings.maxPause();
    deadline = Waits.within(settings.maxWait());
  }

  public Duration longestPause() {
    return longestPause;
  }

  /** Moves the buckets, and returns the number of their rows. */
  public long run() throws SQLException {
    int replicas = requiredReplicas();
    long rows;
    try {
      ShardMap copying = cluster.map().with(new ShardMap.Move(buckets, target, true));
      recovery.publish(copying);
      replicate(
          requireNonNull(settings.connectionInfo().apply(source), "connectionInfo of " + source));
      rows = compare(replicas);
      runPaused(replicas, (from, to, end) -> switchTo(copying.switched(), from, to, replicas, end));
    } catch (SQLException | RuntimeException e) {
      boolean interrupted = Thread.interrupted();
      try {
        recovery.settle();
      } catch (SQLException recoveryFailure) {
        e.addSuppressed(
            new SQLException("Call recover() once all shards are reachable", recoveryFailure));
      } finally {
        if (interrupted) {
          Thread.currentThread().interrupt();
        }
      }
      throw e;
    }
    recovery.settle();
    return rows;
  }

  private int requiredReplicas() throws SQLException {
    Integer chosen = settings.minReplicas();
    int required = chosen != null ? chosen : Jdbc.with(cluster.pool(source), Standbys::count);
    int present = Jdbc.with(cluster.pool(target), Standbys::count);
    if (present < required) {
      throw Errors.rejected(
          "Shard %s has %s replicas, but the rows of %s need %s"
              .formatted(target, present, source, required),
          "Add replicas, or accept the lower durability with minReplicas");
    }
    return present;
  }

  private boolean switchTo(
      ShardMap next, Connection from, Connection to, int replicas, Deadline end)
      throws SQLException {
    if (!runHook(end)) {
      return false;
    }
    schema.requireOn(source, from);
    schema.requireOn(target, to);
    Jdbc.update(
        to,
        "UPDATE ashlar_sharding.shard SET ready = ?; SELECT set_config('synchronous_commit', 'on', true)",
        next.version());
    if (!awaitReplicas(to, replicas, end)) {
      return false;
    }
    if (!next.write(from)) {
      throw Errors.conflict("Another rebalancer has undone this move.");
    }
    return true;
  }

  /**
   * Runs the {@code beforeSwitch} hook. It uses another thread, so that even a hook that ignores
   * interrupts cannot prolong the pause.
   */
  private boolean runHook(Deadline end) throws SQLException {
    activity = "waiting for beforeSwitch to return true within maxPause";
    Future<Boolean> hook =
        cluster.workers.submit(() -> end.call(() -> settings.beforeSwitch().test(source)));
    try {
      return Blocking.get(hook, end.leftNanos());
    } catch (ExecutionException e) {
      activity += ", which threw " + e.getCause();
      return false;
    } catch (TimeoutException e) {
      return false;
    } catch (InterruptedException e) {
      throw SqlWaits.interrupted(e);
    } finally {
      hook.cancel(true);
    }
  }

  private boolean awaitReplicas(Connection to, int replicas, Deadline end) throws SQLException {
    activity = "waiting for the replicas of " + target + ", whose positions need pg_read_all_stats";
    return Standbys.awaitReplay(to, replicas, end);
  }

  private void replicate(String connectionInfo) throws SQLException {
    String slot =
        Jdbc.with(cluster.pool(source), connection -> Jdbc.string(connection, MoveRecovery.SLOT));
    try (Connection from = Jdbc.open(cluster.pool(source));
        Statement createSlot = from.createStatement()) {
      Jdbc.update(
          from,
          "CREATE PUBLICATION ashlar_move FOR TABLE ashlar_sharding.marker"
              + tables.stream()
                  .map(table ->
                      ", %s WHERE (%s)".formatted(table.qualifiedName(), table.inBuckets(buckets)))
                  .collect(joining())
              + " WITH (publish = 'insert, update, delete', publish_via_partition_root = true)");
      // This waits for all transactions that wrote before the fence knew of the move.
      createSlot.setQueryTimeout(SqlWaits.secondsLeft(deadline));
      createSlot.execute("SELECT pg_create_logical_replication_slot('" + slot + "', 'pgoutput')");
    }
    try (Connection to = Jdbc.open(cluster.pool(target))) {
      Jdbc.update(
          to,
          "CREATE SUBSCRIPTION ashlar_move CONNECTION %s PUBLICATION ashlar_move WITH (create_slot = false, slot_name = %s, synchronous_commit = on, disable_on_error = true)"
              .formatted(Jdbc.literal(connectionInfo), slot));
      String ownSubscription = MoveRecovery.SUBSCRIPTION + " AND ";
      // State 'r' means that a table's initial copy is complete.
      while (Jdbc.exists(
          to,
          ownSubscription
              + "s.oid IN (SELECT srsubid FROM pg_subscription_rel WHERE srsubstate <> 'r')")) {
        requireReplication(to);
        activity = "copying to " + target + "; check its log and max_logical_replication_workers";
        requireTime();
        SqlWaits.sleep(COPY_POLL_INTERVAL);
        // A table is ready only when the stream has passed the end of its copy.
        Jdbc.with(cluster.pool(source), BucketMove::writeMarker);
      }
    }
  }

  /**
   * Throws if the subscription is disabled, which an error or a lost connection does permanently.
   */
  private void requireReplication(Connection to) throws SQLException {
    if (Jdbc.exists(to, MoveRecovery.SUBSCRIPTION + " AND NOT subenabled")) {
      throw Errors.invalid(
          "Shard " + target + " cannot apply the rows. Its log has the reason.",
          SqlStates.OBJECT_NOT_IN_PREREQUISITE_STATE);
    }
  }

  private long compare(int replicas) throws SQLException {
    Connection from = cluster.pool(source).getConnection();
    try {
      Connection to = cluster.pool(target).getConnection();
      try {
        runPaused(replicas, (pausing, other, end) -> snapshot(from) && snapshot(to));
        long rows = 0;
        for (Table table : tables) {
          String query = table.checksumSql(buckets);
          String expected = Jdbc.string(from, query);
          String actual = Jdbc.string(to, query);
          if (!actual.equals(expected)) {
            throw Errors.invalid(
                "The count and checksum of %s are %s on %s, but %s on %s. The move is undone."
                    .formatted(table.name(), expected, source, actual, target),
                SqlStates.DATA_CORRUPTED);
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
  private void runPaused(int replicas, Step step) throws SQLException {
    // Both are borrowed before the pause, in which blocked writers may exhaust the pools.
    try (Connection marker = Jdbc.open(cluster.pool(source));
        Connection to = Jdbc.open(cluster.pool(target))) {
      while (true) {
        Deadline catchUpDeadline = Deadline.after(MAX_CATCH_UP);
        if (awaitCatchUp(marker, to, catchUpDeadline)
            && awaitReplicas(to, replicas, catchUpDeadline)
            && tryPause(marker, to, step)) {
          return;
        }
        requireTime();
        schema.requireOn(source, marker); // A difference would stop the replication for good.
        requireReplication(to);
        SqlWaits.sleep(maxPause);
      }
    }
  }

  /** Returns whether the step has succeeded within one pause. */
  private boolean tryPause(Connection marker, Connection to, Step step) throws SQLException {
    Connection from = cluster.pool(source).getConnection();
    Deadline end = Deadline.after(maxPause);
    try {
      from.setAutoCommit(false);
      Jdbc.update(
          from,
          "SET LOCAL statement_timeout = %s; SET LOCAL idle_in_transaction_session_timeout = %s; SET LOCAL synchronous_commit = on"
              .formatted(maxPause.toMillis(), maxPause.plus(FREEZE_GRACE).toMillis()));
      activity = "waiting for long transactions on " + source + " to end; raise maxPause";
      Fence.pause(from, buckets);
      if (!awaitCatchUp(marker, to, end) || !step.run(from, to, end)) {
        return false;
      }
      from.commit();
      return true;
    } catch (SQLException e) {
      boolean isTimeout =
          Errors.state(e).equals(SqlStates.QUERY_CANCELED)
              && !Thread.currentThread().isInterrupted();
      if (isTimeout || Errors.isLockFailure(e)) {
        return false;
      }
      throw e;
    } finally {
      Jdbc.release(from);
      longestPause = Collections.max(List.of(longestPause, maxPause.minusNanos(end.leftNanos())));
    }
  }

  /**
   * Writes a marker row on the source, and returns whether it reaches the target by the deadline.
   * Transactions are applied in commit order, so the marker proves that all earlier ones arrived.
   */
  private boolean awaitCatchUp(Connection from, Connection to, Deadline end) throws SQLException {
    activity = "waiting for " + target + " to catch up; check its log";
    UUID id = writeMarker(from);
    while (!Jdbc.exists(to, "SELECT FROM ashlar_sharding.marker WHERE id = ?", id)) {
      if (end.hasPassed()) {
        return false;
      }
      SqlWaits.sleep(POLL_INTERVAL);
    }
    return true;
  }

  private static UUID writeMarker(Connection connection) throws SQLException {
    UUID id = UUID.randomUUID();
    Jdbc.update(connection, "INSERT INTO ashlar_sharding.marker VALUES (?)", id);
    return id;
  }

  private void requireTime() throws SQLTimeoutException {
    if (deadline.hasPassed()) {
      throw new SQLTimeoutException(
          "The move is undone. It exceeded maxWait while " + activity, SqlStates.QUERY_CANCELED);
    }
  }
}
