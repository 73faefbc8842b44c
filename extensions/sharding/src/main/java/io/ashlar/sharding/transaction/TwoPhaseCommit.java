package io.ashlar.sharding.transaction;

import static java.util.Objects.requireNonNull;

import io.ashlar.resilience.concurrent.Waits;
import io.ashlar.sharding.cluster.Cluster;
import io.ashlar.sharding.cluster.Fence;
import io.ashlar.sharding.cluster.Installation;
import io.ashlar.sharding.cluster.ShardMap;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.RecoveryLoop;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An atomic transaction over several PostgreSQL databases, by {@code PREPARE TRANSACTION} (Gray,
 * 1978). Thread-safe.
 *
 * <p>The decision is one row in a log database. It is inserted before the work begins, and marked
 * as committed once every participant has prepared. Recovery, in any instance, commits the branches
 * of marked rows. It deletes rows that stay unmarked beyond the timeout, and rolls back branches
 * without a row (presumed abort). Marking and deleting compete for the same row, so a coordinator
 * that was only slow cannot contradict a recovery.
 *
 * <p>A prepared branch keeps its locks, so a dead coordinator blocks those rows until the recovery.
 * The commits are not simultaneous: a reader can see one branch before the other.
 */
public final class TwoPhaseCommit implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TwoPhaseCommit.class);
  private static final String TABLES =
      """
      CREATE TABLE IF NOT EXISTS ashlar_sharding.decision_log AS SELECT left(gen_random_uuid()::text, 8) AS id;
      CREATE TABLE IF NOT EXISTS ashlar_sharding.decision (
        id text PRIMARY KEY, expires timestamptz NOT NULL, committed text[])\
      """;

  private final String name;
  private final DataSource log;
  private final Map<String, DataSource> participants;
  private final @Nullable Cluster cluster;
  private final Set<String> unsharded;
  private final Duration timeout;
  private final RecoveryLoop recovery = new RecoveryLoop();

  /** Begins the id of each branch, so that recovery leaves those of other logs alone. */
  private final String prefix;

  TwoPhaseCommit(TwoPhaseCommitBuilder options) throws SQLException {
    name = options.name;
    log = options.log;
    participants = new TreeMap<>(options.participants);
    timeout = options.timeout;
    unsharded = Set.copyOf(participants.keySet());
    for (DataSource pool : participants.values()) {
      Installation.requireUnsharded(pool, "Call shards(dataSource), and use Branches.forKey");
    }
    cluster = options.shards == null ? null : options.shards.unwrap(Cluster.class);
    if (cluster != null) {
      for (String shard : cluster.configured()) {
        if (participants.put(shard, cluster.pool(shard)) != null) {
          throw new IllegalArgumentException("participant " + shard + " has the name of a shard");
        }
      }
    }
    for (Map.Entry<String, DataSource> participant : participants.entrySet()) {
      String setting = "SHOW max_prepared_transactions";
      if (Jdbc.with(participant.getValue(), c -> Jdbc.string(c, setting)).equals("0")) {
        throw Errors.rejected(
            participant.getKey() + " cannot prepare transactions",
            "Restart it with max_prepared_transactions as high as max_connections");
      }
    }
    Jdbc.install(log, "decision", TABLES);
    String find = "SELECT id FROM ashlar_sharding.decision_log";
    prefix = "ashlar:" + Jdbc.with(log, connection -> Jdbc.string(connection, find)) + ":";
  }

  /**
   * {@return a builder}
   *
   * @param log the database for the decisions, the same in all instances; may be a participant
   */
  public static TwoPhaseCommitBuilder builder(DataSource log) {
    return new TwoPhaseCommitBuilder(requireNonNull(log, "log"));
  }

  void start(@Nullable Duration recoveryInterval) {
    recovery.start(name, recoveryInterval, this::recover);
  }

  /**
   * Runs a transaction. If this returns, it is committed, although a participant that has become
   * unreachable gets its commit only from the recovery.
   *
   * @param work the statements
   * @param <X> the type of the work's checked exception
   * @throws SQLException with SQLSTATE 08007 if the outcome is unknown, in which case the recovery
   *     commits all branches or none; with any other state, nothing is committed
   * @throws X if the work throws it; nothing is committed
   */
  public <X extends Exception> void run(BranchWork<X> work) throws SQLException, X {
    recovery.lifeCycle.requireOpen(this);
    String id = prefix + UUID.randomUUID();
    onLog(
        "INSERT INTO ashlar_sharding.decision VALUES (?, now() + ? * interval '1 ms')",
        id,
        timeout.toMillis());
    Map<String, LentConnection> branches = new LinkedHashMap<>();
    boolean prepared = false;
    try {
      work.run(new OpenBranches(branches));
      for (Map.Entry<String, LentConnection> branch : branches.entrySet()) {
        Jdbc.update(
            branch.getValue().reclaim(),
            "PREPARE TRANSACTION " + Jdbc.literal(id + ":" + branch.getKey()));
      }
      prepared = true;
    } finally {
      branches.values().forEach(LentConnection::release);
      if (!prepared) {
        finishQuietly(id, branches.keySet(), "ROLLBACK");
      }
    }
    if (!decide(id, List.copyOf(branches.keySet()))) {
      finishQuietly(id, branches.keySet(), "ROLLBACK");
      throw Errors.conflict(
          "The transaction has exceeded its timeout=" + timeout + ", and is rolled back.");
    }
    finishQuietly(id, branches.keySet(), "COMMIT");
  }

  /** Begins each branch when the work first asks for it. */
  private final class OpenBranches implements Branches {
    private final Map<String, LentConnection> branches;

    OpenBranches(Map<String, LentConnection> branches) {
      this.branches = branches;
    }

    @Override
    public Connection connection(String participant) throws SQLException {
      if (!unsharded.contains(participant)) {
        throw Errors.invalid(
            participant
                + " is not among the participants "
                + unsharded
                + "; for a shard, use forKey",
            "22023");
      }
      return branch(participant);
    }

    @Override
    public Connection forKey(String table, Object key) throws SQLException {
      if (cluster == null) {
        throw Errors.invalid("The coordinator has no shards. Add them to its builder.", "22023");
      }
      int bucket = cluster.bucketOf(table, key);
      while (true) {
        ShardMap map = cluster.map();
        String shard = map.owners().get(bucket);
        Connection connection = branch(shard);
        boolean isHeld = Fence.hold(connection, bucket, map) == Fence.Hold.HELD;
        if ((isHeld && cluster.hasLease(map, shard)) || cluster.confirm(map, shard, connection)) {
          if (!isHeld) {
            throw Errors.conflict("Shard " + shard + " cannot write bucket " + bucket + ". Retry.");
          }
          return connection;
        }
      }
    }

    private Connection branch(String participant) throws SQLException {
      LentConnection branch = branches.get(participant);
      if (branch == null) {
        Connection connection = pool(participant).getConnection();
        try {
          connection.setAutoCommit(false);
          // No database sees a deadlock that spans two of them.
          branch =
              LentConnection.lend(
                  connection,
                  cluster,
                  unsharded.contains(participant) ? null : participant,
                  Waits.after(timeout));
        } catch (SQLException e) {
          Jdbc.release(connection);
          throw e;
        }
        branches.put(participant, branch);
      }
      return branch;
    }
  }

  private DataSource pool(String participant) throws SQLException {
    DataSource pool = participants.get(participant);
    if (pool == null) {
      throw Errors.invalid(
          participant + " is not among the participants " + participants.keySet(), "22023");
    }
    return pool;
  }

  private boolean decide(String id, List<String> branches) throws SQLException {
    try {
      return onLog("UPDATE ashlar_sharding.decision SET committed = ? WHERE id = ?", branches, id)
          == 1;
    } catch (SQLException e) {
      throw Errors.uncertain(
          "The decision on "
              + id
              + " may or may not be stored. Recovery commits all branches or none.",
          e);
    }
  }

  /** A change of the log must be durable before any instance acts on it. */
  private int onLog(String sql, Object... values) throws SQLException {
    return Jdbc.with(log, connection -> Jdbc.update(connection, sql + ";" + Jdbc.DURABLE, values));
  }

  private boolean finishQuietly(String id, Collection<String> branches, String verb) {
    boolean finished = true;
    for (String participant : branches) {
      try {
        finish(pool(participant), id + ":" + participant, verb);
      } catch (SQLException e) {
        LOG.atWarn()
            .addKeyValue("transaction_id", id)
            .addKeyValue("participant", participant)
            .addKeyValue("cause", e.toString())
            .log("{} of {} on {} is left to the recovery: {}", verb, id, participant, e.toString());
        finished = false;
      }
    }
    if (finished) {
      Jdbc.closeQuietly(() -> onLog("DELETE FROM ashlar_sharding.decision WHERE id = ?", id));
    }
    return finished;
  }

  private static void finish(DataSource pool, String branch, String verb) throws SQLException {
    try (Connection connection = Jdbc.open(pool)) {
      Jdbc.finishPrepared(connection, verb, branch);
    }
  }

  /**
   * Finishes the transactions of dead coordinators. A background thread calls this by default.
   *
   * @return how many transactions were committed and branches rolled back
   * @throws SQLException if a database fails; the other participants are still recovered
   */
  public int recover() throws SQLException {
    onLog("DELETE FROM ashlar_sharding.decision WHERE committed IS NULL AND expires < now()");
    String decided =
        "SELECT id, committed FROM ashlar_sharding.decision WHERE committed IS NOT NULL";
    int count = 0;
    for (Map.Entry<String, List<String>> row :
        Jdbc.with(
            log, c -> Jdbc.list(c, decided, r -> Map.entry(r.getString(1), Jdbc.array(r, 2))))) {
      count += finishQuietly(row.getKey(), row.getValue(), "COMMIT") ? 1 : 0;
    }
    SQLException failure = null;
    for (DataSource pool : participants.values()) {
      try {
        count += rollBackOrphans(pool);
      } catch (SQLException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
    return count;
  }

  /** The log is read after the branches, because a row is older than its branches. */
  private int rollBackOrphans(DataSource pool) throws SQLException {
    String prepared =
        "SELECT gid FROM pg_prepared_xacts WHERE database = current_database() AND starts_with(gid, ?)";
    String known = "SELECT FROM ashlar_sharding.decision WHERE starts_with(?, id)";
    int count = 0;
    for (String branch :
        Jdbc.with(pool, connection -> Jdbc.strings(connection, prepared, prefix))) {
      if (!Jdbc.with(log, connection -> Jdbc.exists(connection, known, branch))) {
        finish(pool, branch, "ROLLBACK");
        count++;
      }
    }
    return count;
  }

  /** Stops the recovery. The pools stay open. */
  @Override
  public void close() {
    recovery.lifeCycle.close();
  }

  @Override
  public String toString() {
    return "TwoPhaseCommit[" + name + ", " + participants.keySet() + "]";
  }
}
