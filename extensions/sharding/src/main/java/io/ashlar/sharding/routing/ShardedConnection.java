package io.ashlar.sharding.routing;

import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.cluster.Cluster;
import io.ashlar.sharding.cluster.Fence;
import io.ashlar.sharding.cluster.ShardMap;
import io.ashlar.sharding.jdbc.Command;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Execution;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.LogicalConnection;
import io.ashlar.sharding.jdbc.Result;
import io.ashlar.sharding.plan.Catalog;
import io.ashlar.sharding.plan.Plan;
import io.ashlar.sharding.plan.Plan.Access;
import io.ashlar.sharding.plan.Plan.Kind;
import io.ashlar.sharding.plan.Planner;
import io.ashlar.sharding.plan.Table;
import io.ashlar.sharding.replica.ReplicatedDataSource;
import io.ashlar.sharding.sql.Lexer;
import io.ashlar.sharding.sql.Sql;
import io.ashlar.sharding.sql.Token;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A connection without a shard key. It routes each statement, and admits a transaction only if its
 * writes and locks stay on one shard, or if it is a {@link GlobalTransaction}.
 */
public final class ShardedConnection extends LogicalConnection implements ShardSession {
  /** Each attempt uses a newer map, and a move publishes three. */
  static final int MAX_ATTEMPTS = 20;

  private static final Pattern SETTING = Pattern.compile("(?i)\\s*set\\s.*", Pattern.DOTALL);

  private final Cluster cluster;
  private final boolean isForMigrations;

  /**
   * Whether SQL has changed the sessions on the shards, which a new connection would not reflect.
   */
  private boolean hasSessionState;

  // The state of the current transaction.
  private @Nullable String written;
  private @Nullable ShardMap firstMap;
  private @Nullable SQLException failure;
  private @Nullable GlobalTransaction global;
  private final Set<String> used = new HashSet<>();

  /** Sees DDL that this transaction has not committed yet. */
  private @Nullable Planner ownPlanner;

  /** Work that returns null if it must be repeated with a newer map. */
  private interface Attempt {
    @Nullable Result run(ShardMap map) throws SQLException;
  }

  public ShardedConnection(Cluster cluster, boolean isForMigrations) {
    this.isForMigrations = isForMigrations;
    this.cluster = cluster;
  }

  @Override
  public Connection on(String shard) throws SQLException {
    Connection connection = physical().get(shard);
    if (connection != null) {
      return connection;
    }
    if (hasSessionState) {
      throw Errors.conflict(
          "Shard "
              + shard
              + " has joined since this connection ran SET. Retry on a new connection.");
    }
    DataSource pool = cluster.pool(shard);
    try {
      return adopt(shard, pool.getConnection());
    } catch (SQLException e) {
      throw Errors.unavailable("Shard " + shard + " is unavailable: " + e.getMessage(), e);
    }
  }

  @Override
  public boolean isCurrent(ShardMap map, String shard) throws SQLException {
    // A lease from the primary says nothing about a replica that lags.
    boolean mayLag = isReadOnly() && cluster.pool(shard).isWrapperFor(ReplicatedDataSource.class);
    return (!mayLag && cluster.hasLease(map, shard)) || cluster.confirm(map, shard, on(shard));
  }

  @Override
  protected Connection anyConnection() throws SQLException {
    return on(cluster.map().home());
  }

  private Planner planner() throws SQLException {
    if (ownPlanner != null) {
      return ownPlanner;
    }
    return cluster.isSchemaSuspect() ? cluster.refreshPlanner(anyConnection()) : cluster.planner();
  }

  /**
   * Statements for the home shard renew no lease, so nothing else would notice that their tables
   * have become sharded. An old snapshot would show an old schema.
   */
  private boolean isSchemaCheckDue() throws SQLException {
    return ownPlanner == null && cluster.isPlannerOld() && (used.isEmpty() || !hasOneSnapshot());
  }

  private boolean hasOneSnapshot() throws SQLException {
    return anyConnection().getTransactionIsolation() > TRANSACTION_READ_COMMITTED;
  }

  /** Returns the plan of a statement. A new one is checked against the schema if in doubt. */
  public Plan plan(String text) throws SQLException {
    // A query for the schema would take the snapshot, after which SET TRANSACTION fails.
    Planner planner = SETTING.matcher(text).matches() ? cluster.planner() : planner();
    Plan plan = planner.cached(text);
    if (plan != null && plan.kind() == Kind.HOME && isSchemaCheckDue()) {
      planner = cluster.refreshPlanner(anyConnection());
      plan = planner.cached(text);
    }
    if (plan != null) {
      return plan;
    }
    Sql sql = Lexer.lex(text);
    SQLException rejection = null;
    try {
      plan = planner.plan(sql);
    } catch (SQLException e) {
      rejection = e;
    }
    if (ownPlanner == null && (plan == null || planner.mayUseNewObjects(sql, plan))) {
      Planner fresh = cluster.refreshPlanner(anyConnection());
      if (!fresh.equals(planner)) {
        return fresh.plan(sql);
      }
    }
    if (plan == null) {
      throw requireNonNull(rejection);
    }
    planner.cache(text, plan);
    return plan;
  }

  @Override
  protected Result run(Execution execution, Command command) throws SQLException {
    return untilCurrent(map -> attempt(execution, command, map));
  }

  @Override
  protected Result runBatch(Execution execution, List<Command> commands, long[] counts)
      throws SQLException {
    return untilCurrent(map -> attemptBatch(execution, commands, counts, map));
  }

  private Result untilCurrent(Attempt attempt) throws SQLException {
    if (failure != null) {
      throw new SQLException(
          "The transaction is aborted, and needs a rollback: " + failure.getMessage(),
          "25P02",
          failure);
    }
    boolean wasAutoCommit = isAutoCommit();
    try {
      for (int i = 0; i < MAX_ATTEMPTS; i++) {
        ShardMap map = cluster.map();
        requireUsableSnapshots(map);
        Result result = wasAutoCommit ? autoCommitting(attempt, map) : attempt.run(map);
        if (result != null) {
          return result;
        }
      }
      throw Errors.conflict("The shard map keeps changing. Retry.");
    } catch (SQLException e) {
      if (Errors.state(e).equals("0A000")) {
        cluster.rejected.increment();
      }
      // As in PostgreSQL, a caller that swallows the error cannot commit the other half.
      failure = wasAutoCommit ? null : e;
      throw e;
    }
  }

  /** A snapshot from before a move lacks the rows that have arrived since. */
  private void requireUsableSnapshots(ShardMap map) throws SQLException {
    if (isAutoCommit()) {
      return;
    }
    if (firstMap != null
        && firstMap.version() != map.version()
        && !firstMap.owners().equals(map.owners())) {
      for (Connection connection : physical().values()) {
        if (connection.getTransactionIsolation() > Connection.TRANSACTION_READ_COMMITTED) {
          throw Errors.conflict(
              "Buckets have moved since the snapshot of this transaction. Retry.");
        }
      }
    }
    firstMap = map;
  }

  /**
   * Ends the transaction that a batch, a lock, a global write or a write of several keys begins in
   * auto-commit mode.
   */
  private @Nullable Result autoCommitting(Attempt attempt, ShardMap map) throws SQLException {
    try {
      Result result = attempt.run(map);
      if (result != null && !isAutoCommit()) {
        commit();
      }
      return result;
    } finally {
      if (!isAutoCommit()) {
        Jdbc.closeQuietly(() -> {
          rollback();
          setAutoCommit(true);
        });
      }
    }
  }

  private @Nullable Result attempt(Execution execution, Command command, ShardMap map)
      throws SQLException {
    Plan plan = plan(command.sql());
    if (execution.concurrency() != ResultSet.CONCUR_READ_ONLY) {
      throw Errors.needsKey("An updatable result set would bypass the routing");
    }
    if (plan.access() == Access.TABLE_LOCK && hasOneSnapshot()) {
      // Routing runs queries of its own, which take the snapshot.
      throw Errors.rejected(
          "The transaction's snapshot could be older than this lock",
          "Use READ COMMITTED, or a connection that is bound to a shard key");
    }
    if (plan.kind() == Kind.SESSION) {
      for (String shard : map.shards()) {
        on(shard);
      }
      hasSessionState = true;
    }
    if (isGlobal(plan)) {
      return runGlobally(execution, command, plan);
    }
    if (plan.kind() == Kind.SESSION) {
      Result result = null;
      for (String shard : map.homeLast(map.shards())) {
        result = execution.run(on(shard), command);
      }
      return result;
    }
    if (global != null) {
      global.rowsWereRead();
    }
    Route route = Route.of(plan, command.parameters(), map);
    String shard = route.shards().get(0);
    if (plan.access() != Access.READ) {
      requireWritable(shard);
    }
    use(route.shards());
    if (route.isScattered()) {
      cluster.scattered.increment();
      return new ScatterGather(cluster, this, map, route.shards(), execution, command.parameters())
          .run(requireNonNull(plan.scatter()));
    }
    cluster.routed.increment();
    if (plan.access() == Access.READ) {
      Result result = execution.run(on(shard), command);
      return plan.kind() == Kind.HOME || isCurrent(map, shard) ? result : null;
    }
    Result result =
        plan.kind() == Kind.HOME
            ? execution.run(on(shard), command)
            : writeOne(execution, command, plan, map, route);
    if (result != null && !isAutoCommit()) {
      written = shard;
    }
    return result;
  }

  private @Nullable Result attemptBatch(
      Execution execution, List<Command> commands, long[] counts, ShardMap map)
      throws SQLException {
    setAutoCommit(false);
    Set<String> shards = new TreeSet<>();
    BitSet buckets = new BitSet();
    for (Command command : commands) {
      Plan plan = plan(command.sql());
      if (plan.access() != Access.WRITE || plan.kind() == Kind.SESSION) {
        throw Errors.rejected(
            "A batch takes only writes and DDL", "Execute this alone: " + command.sql());
      }
      if (isGlobal(plan)) {
        return runBatchGlobally(execution, commands, counts);
      }
      Route route = Route.of(plan, command.parameters(), map);
      shards.addAll(route.shards());
      buckets.or(route.buckets());
    }
    if (shards.size() > 1) {
      throw secondShard(shards);
    }
    String shard = shards.iterator().next();
    requireWritable(shard);
    use(List.of(shard));
    if (!admits(map, shard, buckets)) {
      return null;
    }
    written = shard;
    Result result = execution.runBatch(on(shard), commands, counts);
    requireUnmoved(map, shard, buckets);
    return result;
  }

  /** The fence checks only the rows that it sees, so it misses a key whose rows have left. */
  private void requireUnmoved(ShardMap map, String shard, BitSet buckets) throws SQLException {
    if (!isCurrent(map, shard)
        && !buckets.isEmpty()
        && !cluster.map().ownersOf(buckets).equals(List.of(shard))) {
      throw Errors.conflict("Buckets have moved during this write. Retry the transaction.");
    }
  }

  /** Gives an auto-commit statement a transaction, which {@link #autoCommitting} ends. */
  private void beginImplicitly(Execution execution) throws SQLException {
    if (isAutoCommit()) {
      execution.fetchAllRows();
      setAutoCommit(false);
    }
  }

  private Result runBatchGlobally(Execution execution, List<Command> commands, long[] counts)
      throws SQLException {
    Statement last = null;
    for (int i = 0; i < counts.length; i++) {
      execution.close();
      Result result = runGlobally(execution, commands.get(i), plan(commands.get(i).sql()));
      if (counts.length > 1 && !GlobalTransaction.isOnlyACount(result)) {
        throw Errors.rejected(
            "A batch in a transaction on all shards cannot return generated keys",
            "Execute its statements one by one");
      }
      counts[i] = result.count();
      last = result.statement();
    }
    return new Result(requireNonNull(last), null, -1);
  }

  private boolean isGlobal(Plan plan) {
    if (global != null) {
      return plan.access() != Access.READ || plan.kind() == Kind.SESSION;
    }
    return plan.isEverywhere()
        || (isForMigrations && plan.kind() == Kind.SHARDED && plan.access() == Access.WRITE);
  }

  private Result runGlobally(Execution execution, Command command, Plan plan) throws SQLException {
    cluster.routed.increment();
    boolean isSingleStatement = isAutoCommit();
    beginImplicitly(execution);
    GlobalTransaction transaction =
        global != null ? global : new GlobalTransaction(cluster, this, isSingleStatement);
    global = transaction;
    if (written != null && !transaction.isAtomicOn(written)) {
      throw secondShard(cluster.map().shards());
    }
    if (plan.kind() == Kind.SCHEMA || plan.kind() == Kind.SHARDED) {
      transaction.excludeMoves();
    }
    Catalog before = planner().catalog();
    String target = targetOf(plan, command);
    Result result = transaction.run(execution, command, plan.kind(), target);
    if (plan.kind() == Kind.SHARDED
        && target.isEmpty()
        && !GlobalTransaction.isOnlyACount(result)) {
      throw Errors.rejected(
          "A backfill would return the generated keys of only one shard", "Do not request them");
    }
    if (plan.kind() == Kind.SCHEMA) {
      checkSchema(before, command);
    }
    return result;
  }

  /** Returns the only shard of a statement in a global transaction, or an empty string for all. */
  private String targetOf(Plan plan, Command command) throws SQLException {
    boolean isMigration = isForMigrations || ownPlanner != null;
    if (plan.isEverywhere() || plan.kind() == Kind.SESSION || (plan.isBackfill() && isMigration)) {
      return "";
    }
    String shard = Route.of(plan, command.parameters(), cluster.map()).shards().get(0);
    // A recorded statement is repeated later, which suits seed data but not live rows.
    if (!isMigration && !requireNonNull(global).isAtomicOn(shard)) {
      throw secondShard(cluster.map().shards());
    }
    use(List.of(shard));
    return shard;
  }

  /** Judges DDL by its result. It fires no row triggers, so reference tables are compared whole. */
  private void checkSchema(Catalog before, Command ddl) throws SQLException {
    Planner after = cluster.newPlanner(anyConnection());
    ownPlanner = after;
    after.catalog().requireCompatibleWith(before);
    List<Token> tokens = Lexer.lex(ddl.sql()).tokens();
    for (Table table : after.catalog().tables().values()) {
      if (table.isReference() && tokens.stream().anyMatch(token -> token.names(table.name()))) {
        Set<String> checksums = new HashSet<>();
        for (String shard : cluster.map().shards()) {
          checksums.add(Jdbc.string(on(shard), table.checksumSql("true")));
        }
        if (checksums.size() > 1) {
          throw GlobalTransaction.copiesWouldDiffer();
        }
      }
    }
  }

  /**
   * Rejects a second shard above READ COMMITTED, because each shard has its own snapshot and sees
   * only half of a conflict.
   */
  private void use(List<String> shards) throws SQLException {
    if (isAutoCommit() || used.size() > 1) {
      return;
    }
    Set<String> all = new TreeSet<>(used);
    all.addAll(shards);
    if (all.size() > 1
        && on(shards.get(0)).getTransactionIsolation() > TRANSACTION_READ_COMMITTED) {
      throw Errors.needsKey(
          "An isolation level above READ COMMITTED cannot span the shards " + all);
    }
    used.addAll(shards);
  }

  private @Nullable Result writeOne(
      Execution execution, Command command, Plan plan, ShardMap map, Route route)
      throws SQLException {
    String shard = route.shards().get(0);
    // The fence sees only changed rows, so it covers neither a lock nor a key without such rows.
    boolean mayBypassFence =
        plan.access() == Access.LOCK
            || (!plan.pins().isEmpty() && route.buckets().cardinality() > 1);
    if (mayBypassFence) {
      beginImplicitly(execution);
    }
    if (!admits(map, shard, route.buckets())) {
      return null;
    }
    try {
      Result result = execution.run(on(shard), command);
      if (mayBypassFence && !result.isEmpty()) {
        requireUnmoved(map, shard, route.buckets());
      }
      // Changed rows have passed the fence. No rows can mean that they are on another shard now.
      return !result.isEmpty() || isCurrent(map, shard) || cluster.map().version() == map.version()
          ? result
          : null;
    } catch (SQLException e) {
      if (!isAutoCommit()) {
        throw e;
      }
      if (Fence.hasRejected(e) && !cluster.confirm(map, shard, on(shard))) {
        return null;
      }
      throw Errors.ofCommit("shard " + shard, e);
    }
  }

  /** Waits out a pause before the write, because the fence's error would abort the transaction. */
  private boolean admits(ShardMap map, String shard, BitSet buckets) throws SQLException {
    ShardMap.Move move = map.move();
    if (move != null
        && move.incoming()
        && shard.equals(map.mover())
        && move.buckets().intersects(buckets)) {
      Fence.enter(on(shard));
    }
    return isCurrent(map, shard);
  }

  private void requireWritable(String shard) throws SQLException {
    if (written != null && !written.equals(shard)) {
      throw secondShard(List.of(written, shard));
    }
  }

  private static SQLException secondShard(Collection<String> shards) {
    return Errors.rejected(
        "The transaction writes or locks on the shards "
            + shards
            + ", and could not commit atomically",
        Errors.BIND + ", or use a Saga or TwoPhaseCommit");
  }

  @Override
  protected void commitTransaction() throws SQLException {
    try {
      if (failure != null) {
        throw new SQLException(
            "The transaction was rolled back, because a statement has failed: "
                + failure.getMessage(),
            "25P02",
            failure);
      }
      if (global != null) {
        global.commit();
        return;
      }
      // The shards that were only read go first: if one fails, nothing has been written.
      for (Map.Entry<String, Connection> shard : physical().entrySet()) {
        if (!shard.getKey().equals(written)) {
          shard.getValue().commit();
        }
      }
      if (written != null) {
        try {
          on(written).commit();
        } catch (SQLException e) {
          throw Errors.ofCommit("shard " + written, e);
        }
      }
    } catch (SQLException e) {
      rollBackAll();
      throw e;
    }
  }

  @Override
  public void rollback(Savepoint savepoint) throws SQLException {
    if (global != null) {
      failure =
          Errors.rejected(
              "A transaction that writes on all shards cannot return to a savepoint",
              "Roll it back completely");
      throw failure;
    }
    super.rollback(savepoint);
    failure = null;
  }

  @Override
  protected void transactionEnded() {
    if (ownPlanner != null) {
      cluster.suspectSchema();
    }
    if (global != null) {
      global.close();
    }
    ownPlanner = null;
    written = null;
    firstMap = null;
    failure = null;
    global = null;
    used.clear();
  }

  @Override
  public String toString() {
    return "ShardedConnection[" + cluster.name + ", " + physical().keySet() + "]";
  }
}
