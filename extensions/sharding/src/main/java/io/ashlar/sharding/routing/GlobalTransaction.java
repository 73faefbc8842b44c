package io.ashlar.sharding.routing;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import io.ashlar.sharding.cluster.ChangeRecovery;
import io.ashlar.sharding.cluster.Cluster;
import io.ashlar.sharding.cluster.Fence;
import io.ashlar.sharding.cluster.ShardMap;
import io.ashlar.sharding.jdbc.Command;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Execution;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.Result;
import io.ashlar.sharding.jdbc.SqlWaits;
import io.ashlar.sharding.plan.Plan;
import io.ashlar.sharding.sql.Lexer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A transaction that writes on all shards: DDL, a change of a reference table, or a backfill.
 *
 * <ol>
 *   <li>Lock the row in {@code ashlar_sharding.change} on the home shard. These transactions
 *       therefore run one at a time, in the same order everywhere.
 *   <li>Run each statement with a short lock timeout. No server can see a deadlock that spans
 *       shards, so after a timeout we release the locks on all shards, wait, and repeat the
 *       statements so far.
 *   <li>Check that each shard has changed the same reference rows, and prepare the transaction
 *       where the server allows it. Elsewhere, a second connection marks the change as pending,
 *       which keeps writers out until the shard has it.
 *   <li>Commit on the home shard. This is the decision, and it records the statements if a shard
 *       could not prepare.
 *   <li>Commit on the other shards. After a crash, {@link ChangeRecovery} does that.
 * </ol>
 */
final class GlobalTransaction {
  private static final Logger LOG = LoggerFactory.getLogger(GlobalTransaction.class);
  private static final String SAVEPOINT = "SAVEPOINT ashlar_change";
  private static final String PREVIOUS_UNFINISHED = "AS002";
  private static final String ROWS_DIFFER = "AS003";
  private static final int SHORT_TIMEOUT_MILLIS = 50;

  /** Outlasts slow queries, and the second after which PostgreSQL cancels an autovacuum. */
  private static final int LONG_TIMEOUT_MILLIS = 1_200;

  private static final int ATTEMPTS_PER_LONG_TIMEOUT = 20;

  /**
   * Whether a write to a reference table can reach other tables through a foreign key or a trigger.
   */
  private static final String CASCADES =
      """
      EXISTS (SELECT FROM ashlar_sharding.rule JOIN pg_class c ON relname = rule.name::name JOIN pg_trigger ON tgrelid = c.oid
        WHERE strategy = 'REFERENCE' AND tgname !~ '^ashlar_fence' AND tgfoid::regproc::text !~ 'RI_FKey_(check|noaction|restrict)')::text
      """;

  /** Prepares a shard without two-phase commit for the decision, and returns its digest. */
  private static final String FINISH =
      "SET CONSTRAINTS ALL IMMEDIATE;" + Fence.DELAY_WRITERS + "; SELECT ashlar_sharding.digest()";

  private final Cluster cluster;
  private final ShardSession session;
  private final String id = UUID.randomUUID().toString();
  private final ShardMap map;
  private final List<String> others;
  private final long number;

  /** The shards besides the home shard on which this transaction has begun. */
  private final Set<String> joined = new HashSet<>();

  private final Set<String> withoutPrepare = new HashSet<>();

  /** The second connections that mark this change as pending, by shard. */
  private final Map<String, Connection> markers = new HashMap<>();

  /** The digests that shards have returned along with the only statement, by shard. */
  private final Map<String, String> finalDigests = new HashMap<>();

  private final boolean isSingleStatement;
  private final boolean cascades;
  private final List<Entry> executed = new ArrayList<>();

  // What the recovery needs for the shards that cannot prepare.
  private final List<String> statements = new ArrayList<>();
  private final List<String> targets = new ArrayList<>();

  private boolean isRepeatable = true;
  private boolean excludesMoves;
  private int lockTimeoutMillis = SHORT_TIMEOUT_MILLIS;

  /** A statement for one shard, or for all if the target is empty. */
  private record Write(Execution execution, Command command, Plan.Kind kind, String target) {}

  private record Entry(Write write, long count) {}

  GlobalTransaction(Cluster cluster, ShardSession session, boolean isSingleStatement)
      throws SQLException {
    this.isSingleStatement = isSingleStatement;
    this.cluster = cluster;
    this.session = session;
    Connection home = session.on(cluster.map().home());
    String begin =
        "SET LOCAL lock_timeout = %s; SELECT FROM ashlar_sharding.change FOR UPDATE; %s;"
                .formatted(SqlWaits.millisLeft(Waits.within(cluster.maxWait)), enter())
            + " SELECT number + 1, version, ("
            + ChangeRecovery.SESSION_SETTINGS
            + "), "
            + CASCADES
            + " FROM ashlar_sharding.change, ashlar_sharding.shard";
    List<String> state = Jdbc.lastRow(home, begin);
    number = Long.parseLong(state.get(0));
    if (Long.parseLong(state.get(1)) > cluster.map().version()) {
      cluster.learn(ShardMap.read(home));
    }
    map = cluster.map();
    others = map.shards().subList(1, map.shards().size());
    for (String shard : others) {
      if (!cluster.canPrepare(shard, session.on(shard))) {
        withoutPrepare.add(shard);
      }
    }
    cascades = Boolean.parseBoolean(state.get(3));
    record(state.get(2), "");
  }

  private String enter() {
    return SAVEPOINT + ";" + Fence.MAINTENANCE + "; SET LOCAL lock_timeout = " + lockTimeoutMillis;
  }

  private String join() {
    return enter() + "; SELECT ashlar_sharding.join_change(" + number + ")";
  }

  /** Returns whether writes survive a crash unrecorded, on one shard or, if it is empty, on all. */
  boolean isAtomicOn(String shard) {
    return shard.isEmpty() ? withoutPrepare.isEmpty() : !withoutPrepare.contains(shard);
  }

  /** Notes that the caller has seen rows, which a repetition of the statements could contradict. */
  void rowsWereRead() {
    isRepeatable = false;
  }

  /** Keeps all buckets in place until the end. Only reference tables can change during a move. */
  void excludeMoves() throws SQLException {
    if (!excludesMoves) {
      cluster.learn(Cluster.excludeMoves(session.on(map.home())));
      for (String shard : map.shards()) {
        session.isCurrent(cluster.map(), shard); // Throws if the shard is behind.
      }
      excludesMoves = true;
    }
  }

  /** Runs a statement on one shard, or on all if the target is empty. */
  Result run(Execution execution, Command command, Plan.Kind kind, String target)
      throws SQLException {
    Write write =
        new Write(execution, new Command(command.sql(), command.parameters().copy()), kind, target);
    if (kind == Plan.Kind.SCHEMA || kind == Plan.Kind.SHARDED || cascades) {
      borrowMarkers();
    }
    Result result = applyWithRetries(write);
    executed.add(new Entry(write, result.count()));
    isRepeatable &= kind == Plan.Kind.SESSION || isOnlyACount(result);
    if (!withoutPrepare.isEmpty() && !target.equals(map.home())) {
      record(execution.isPrepared() ? withLiterals(result.statement()) : command.sql(), target);
      if (kind == Plan.Kind.SCHEMA) {
        record(Fence.INSTALL, "");
      }
    }
    return result;
  }

  /** Borrows them early, because writers that wait for our locks may exhaust the pools. */
  private void borrowMarkers() throws SQLException {
    for (String shard : withoutPrepare) {
      if (!markers.containsKey(shard)) {
        markers.put(shard, Jdbc.open(cluster.pool(shard)));
      }
    }
  }

  void close() {
    markers.values().forEach(Jdbc::release);
  }

  static boolean isOnlyACount(Result result) throws SQLException {
    return result.rows() == null
        && result.statement().getGeneratedKeys().getMetaData().getColumnCount() == 0;
  }

  private Result applyWithRetries(Write write) throws SQLException {
    Deadline deadline = Waits.within(cluster.maxWait);
    for (int attempt = 1; ; attempt++) {
      try {
        if (attempt > 1) {
          repeatEarlierStatements();
        }
        return apply(write);
      } catch (SQLException e) {
        boolean isUnfinished = Errors.state(e).equals(PREVIOUS_UNFINISHED);
        if (!isUnfinished && !Errors.isLockFailure(e)) {
          throw e;
        }
        lockTimeoutMillis =
            attempt % ATTEMPTS_PER_LONG_TIMEOUT == 0 ? LONG_TIMEOUT_MILLIS : SHORT_TIMEOUT_MILLIS;
        releaseLocks();
        if (!isRepeatable) {
          throw Errors.conflict(
              "Could not lock all shards, and cannot repeat a transaction that has returned rows or keys. Retry it. "
                  + e.getMessage());
        }
        if (deadline.hasPassed()) {
          throw Errors.conflict(
              "Could not lock all shards in %s attempts. End long transactions or raise maxWait, and retry. %s"
                  .formatted(attempt, e.getMessage()));
        }
        for (String shard : isUnfinished ? others : List.<String>of()) {
          ChangeRecovery.complete(cluster, session.on(map.home()), shard);
        }
        SqlWaits.sleep(
            Duration.ofMillis(ThreadLocalRandom.current().nextInt(SHORT_TIMEOUT_MILLIS)));
      }
    }
  }

  private void releaseLocks() throws SQLException {
    String undo = "ROLLBACK TO " + SAVEPOINT + "; RELEASE " + SAVEPOINT;
    for (String shard : joined) {
      Jdbc.execute(session.on(shard), undo);
    }
    joined.clear();
    Jdbc.execute(session.on(map.home()), undo + ";" + enter());
  }

  private void repeatEarlierStatements() throws SQLException {
    if (excludesMoves) { // The rollback has released that lock, too.
      cluster.learn(Cluster.excludeMoves(session.on(map.home())));
    }
    for (Entry entry : executed) {
      Write write = entry.write();
      Result result = apply(write);
      write.execution().close(result.statement());
      if (!write.target().isEmpty() && result.count() != entry.count()) {
        throw Errors.conflict("Rows have changed while this transaction waited for a lock. Retry.");
      }
    }
  }

  private Result apply(Write write) throws SQLException {
    Execution execution = write.execution();
    if (write.kind() == Plan.Kind.REFERENCE) {
      Result result = execution.run(session.on(map.home()), write.command());
      for (String shard : others) {
        // In auto-commit mode, no statement follows, so the final check can share this round trip.
        boolean finishes = isSingleStatement && withoutPrepare.contains(shard);
        List<String> lastRow =
            execution.runBetween(
                joined.add(shard) ? join() : "",
                write.command(),
                finishes ? FINISH : "",
                session.on(shard));
        if (finishes) {
          finalDigests.put(shard, lastRow.get(0));
        }
      }
      return result;
    }
    for (String shard : others) {
      if (joined.add(shard)) {
        Jdbc.execute(session.on(shard), join());
      }
    }
    // All at once, so that few readers can slip in between two shards.
    ShardSession.Task<Result> task =
        (shard, connection) -> {
          Result result = execution.run(connection, write.command());
          if (write.kind() == Plan.Kind.SCHEMA) {
            Jdbc.update(connection, Fence.INSTALL);
          }
          return result;
        };
    List<Result> results =
        session.inParallel(
            cluster.workers,
            write.target().isEmpty() ? map.shards() : List.of(write.target()),
            task,
            () -> {});
    Result first = results.get(0);
    return first.rows() != null
        ? first
        : new Result(first.statement(), null, results.stream().mapToLong(Result::count).sum());
  }

  private static String withLiterals(Statement statement) throws SQLException {
    String sql = Jdbc.render(statement);
    if (!Lexer.lex(sql).parameters().isEmpty() || sql.contains("'?'::")) {
      throw Errors.rejected(
          "A parameter of this write to all shards cannot be recorded for the recovery",
          "Pass it as a string, or set max_prepared_transactions on all shards");
    }
    return sql;
  }

  private void record(String sql, String target) {
    if (!withoutPrepare.isEmpty()) {
      statements.add(sql);
      targets.add(target);
    }
  }

  void commit() throws SQLException {
    Connection home = session.on(map.home());
    String decide =
        """
        SET CONSTRAINTS ALL IMMEDIATE;
        SELECT set_config('synchronous_commit', 'on', true) WHERE current_setting('synchronous_commit') = 'off';
        UPDATE ashlar_sharding.change
        SET number = ?, id = ?, statements = ?, targets = ?, digest = ashlar_sharding.digest() RETURNING digest
        """;
    prepareOthers(Jdbc.lastRow(home, decide, number, id, statements, targets).get(0));
    try {
      home.commit();
    } catch (SQLException e) {
      if (!Errors.isConnectionLost(e)) {
        rollBackPrepared();
      }
      throw Errors.ofCommit("shard " + map.home(), e);
    }
    SQLException failure = null;
    for (String shard : others) {
      try {
        if (withoutPrepare.contains(shard)) {
          session.on(shard).commit();
        } else {
          finishPrepared(shard, "COMMIT");
        }
      } catch (SQLException e) {
        failure = Errors.onShard(shard, e);
      }
    }
    if (failure != null) {
      throw Errors.uncertain(
          "Change %s is committed, but not yet on every shard. Do not repeat it: the recovery completes it. %s"
              .formatted(number, failure.getMessage()),
          failure);
    }
  }

  private void prepareOthers(String digest) throws SQLException {
    String check = "SELECT ashlar_sharding.require_digest(" + Jdbc.literal(digest) + ")";
    try {
      for (String shard : others) {
        if (digest.equals(finalDigests.get(shard))) {
          continue;
        }
        String prepare = "PREPARE TRANSACTION " + Jdbc.literal(ChangeRecovery.branch(id, shard));
        Jdbc.execute(
            session.on(shard),
            check + ";" + (withoutPrepare.contains(shard) ? Fence.DELAY_WRITERS : prepare));
      }
      for (Connection marker : markers.values()) {
        Fence.markPending(marker, number);
      }
    } catch (SQLException e) {
      rollBackPrepared();
      throw Errors.state(e).equals(ROWS_DIFFER) ? copiesWouldDiffer() : e;
    }
  }

  static SQLException copiesWouldDiffer() {
    return Errors.rejected(
        "After this change of a reference table, its copies would differ",
        "Pass fixed values. If they differed before, repair them through the pools of the shards");
  }

  private void rollBackPrepared() {
    for (String shard : others) {
      try {
        finishPrepared(shard, "ROLLBACK");
      } catch (SQLException e) {
        LOG.debug("The rollback of change {} on {} is left to the recovery", number, shard, e);
      }
    }
  }

  private void finishPrepared(String shard, String verb) throws SQLException {
    Connection connection = session.on(shard);
    connection.rollback(); // Free of charge, unless the transaction was not prepared.
    connection.setAutoCommit(true);
    try {
      ChangeRecovery.finish(connection, verb, ChangeRecovery.branch(id, shard));
    } finally {
      connection.setAutoCommit(false);
    }
  }
}
