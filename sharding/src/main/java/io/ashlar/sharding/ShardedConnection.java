package io.ashlar.sharding;

import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.jdbc.Command;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Execution;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.LogicalConnection;
import io.ashlar.sharding.jdbc.Result;
import io.ashlar.sharding.plan.Plan;
import io.ashlar.sharding.plan.Plan.Access;
import io.ashlar.sharding.plan.Plan.Kind;
import io.ashlar.sharding.plan.Planner;
import io.ashlar.sharding.plan.Table;
import io.ashlar.sharding.replica.ReplicatedDataSource;
import io.ashlar.sharding.sql.Lexer;
import io.ashlar.sharding.sql.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Routes statements, and keeps the writes of a transaction on one shard. */
final class ShardedConnection extends LogicalConnection implements ShardSession {
  /** Each attempt uses a newer map, and a move publishes three. */
  private static final int MAX_ATTEMPTS = 20;

  private static final long COPIES_LOCK = Jdbc.INSTALL_LOCK + 4;

  private final Cluster cluster;

  // The state of the current transaction.
  private @Nullable String written;
  private @Nullable ShardMap firstMap;
  private @Nullable SQLException failure;
  private boolean wroteEverywhere;

  /** Sees DDL that this transaction has not committed yet. */
  private @Nullable Planner ownPlanner;

  /** Work that returns null if it must be repeated with a newer map. */
  private interface Attempt {
    @Nullable Result run(ShardMap map) throws SQLException;
  }

  ShardedConnection(Cluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public Connection on(String shard) throws SQLException {
    Connection connection = physical().get(shard);
    if (connection != null) {
      return connection;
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

  Planner planner() throws SQLException {
    if (ownPlanner != null) {
      return ownPlanner;
    }
    return cluster.isSchemaSuspect() ? cluster.refreshPlanner(anyConnection()) : cluster.planner();
  }

  /** Returns the plan of a statement. A new one is checked against the schema if in doubt. */
  Plan plan(String text) throws SQLException {
    Planner planner = planner();
    Plan plan = planner.cached(text);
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
    return untilCurrent(map -> {
      Writes writes = new Writes(execution, map, counts);
      for (Command command : commands) {
        writes.add(command, plan(command.sql()));
      }
      return write(writes, map);
    });
  }

  private Result untilCurrent(Attempt attempt) throws SQLException {
    if (failure != null) {
      throw new SQLException(
          "The transaction is aborted, and needs a rollback: " + failure.getMessage(),
          "25P02",
          failure);
    }
    try {
      for (int i = 0; i < MAX_ATTEMPTS; i++) {
        ShardMap map = cluster.map();
        requireUsableSnapshots(map);
        Result result = attempt.run(map);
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
      failure = isAutoCommit() ? null : e;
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

  private @Nullable Result attempt(Execution execution, Command command, ShardMap map)
      throws SQLException {
    Plan plan = plan(command.sql());
    if (plan.kind() == Kind.SESSION) {
      Result result = null;
      for (String shard : map.homeLast(map.shards())) {
        result = execution.run(on(shard), command);
      }
      return result;
    }
    if (execution.concurrency() != ResultSet.CONCUR_READ_ONLY) {
      throw Errors.rejected("An updatable result set would bypass the routing", "Use UPDATE");
    }
    Route route = Route.of(plan, command.parameters(), map);
    if (route.isScattered()) {
      cluster.scattered.increment();
      return new ScatterGather(cluster, this, map, route.shards(), execution, command.parameters())
          .run(requireNonNull(plan.scatter()));
    }
    cluster.routed.increment();
    if (plan.access() == Access.WRITE && (plan.isEverywhere() || route.shards().size() > 1)) {
      Writes writes = new Writes(execution, map, null);
      writes.add(command, plan);
      return write(writes, map);
    }
    String shard = route.shards().get(0);
    if (plan.access() == Access.WRITE) {
      requireWritable(shard);
    }
    Result result;
    if (plan.kind() == Kind.HOME) {
      result = execution.run(on(shard), command);
    } else if (plan.access() == Access.READ) {
      result = execution.run(on(shard), command);
      return isCurrent(map, shard) ? result : null;
    } else {
      result = writeOne(execution, command, map, shard, route);
    }
    if (result != null && plan.access() == Access.WRITE && !isAutoCommit()) {
      written = shard;
    }
    return result;
  }

  private @Nullable Result writeOne(
      Execution execution, Command command, ShardMap map, String shard, Route route)
      throws SQLException {
    if (!admits(map, shard, route.buckets())) {
      return null;
    }
    try {
      Result result = execution.run(on(shard), command);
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
        "The transaction writes to the shards " + shards + ", and could not commit atomically",
        "Keep it to one value of the shard key, or use a Saga or TwoPhaseCommit");
  }

  /** Runs writes for several shards, or a batch. In auto-commit mode they get a transaction. */
  private @Nullable Result write(Writes writes, ShardMap map) throws SQLException {
    if (!isAutoCommit()) {
      if (writes.owners().size() > 1) {
        throw secondShard(writes.owners());
      }
      for (String shard : writes.owners()) {
        requireWritable(shard);
      }
      if (!admitsAll(writes, map)) {
        return null;
      }
      Result result = apply(writes, map);
      if (result == null) {
        throw Errors.conflict("Buckets have moved during this write. Retry the transaction.");
      }
      writes.owners().forEach(shard -> written = shard);
      return result;
    }
    try {
      for (String shard : writes.shards()) {
        on(shard).setAutoCommit(false);
      }
      Result result = admitsAll(writes, map) ? apply(writes, map) : null;
      if (result != null) {
        commitInOrder(writes.shards());
      }
      return result;
    } catch (SQLException e) {
      if (Fence.hasRejected(e)) {
        return null; // The next attempt asks the shard, whose lease has expired.
      }
      throw e;
    } finally {
      for (String shard : writes.shards()) {
        endOwnTransaction(shard);
      }
      transactionEnded();
    }
  }

  private boolean admitsAll(Writes writes, ShardMap map) throws SQLException {
    for (String shard : writes.shards()) {
      if (!admits(map, shard, writes.buckets())) {
        return false;
      }
    }
    return true;
  }

  private @Nullable Result apply(Writes writes, ShardMap map) throws SQLException {
    Planner before = ownPlanner != null ? ownPlanner : cluster.planner();
    wroteEverywhere |= writes.isEverywhere();
    if (!writes.copiedTables(before.catalog()).isEmpty()) {
      // The home shard commits last, so the next writer finds all copies equal.
      Jdbc.update(anyConnection(), "SELECT pg_advisory_xact_lock(" + COPIES_LOCK + ")");
    }
    Result result = writes.run(this);
    if (writes.changesSchema()) {
      Planner after = cluster.newPlanner(anyConnection());
      ownPlanner = after;
      after.catalog().requireCompatibleWith(before.catalog());
    }
    for (Table table : writes.copiedTables((ownPlanner != null ? ownPlanner : before).catalog())) {
      requireEqualCopies(table, map);
    }
    for (String shard : writes.shards()) {
      boolean current =
          writes.isEverywhere() ? cluster.confirm(map, shard, on(shard)) : isCurrent(map, shard);
      if (!current && writes.isMisroutedIn(cluster.map())) {
        return null;
      }
    }
    return result;
  }

  /** No list of functions is complete: 'now' can be a parameter, and xmin is a column. */
  private void requireEqualCopies(Table table, ShardMap map) throws SQLException {
    Set<String> checksums = new HashSet<>();
    for (String shard : map.shards()) {
      checksums.add(Jdbc.string(on(shard), table.checksumSql("true")));
    }
    if (checksums.size() > 1) {
      throw Errors.rejected(
          "After this statement the copies would differ in " + table.name(),
          "Pass fixed values. If they differed before, repair them through the pools of the shards");
    }
  }

  private void endOwnTransaction(String shard) {
    Connection connection = physical().get(shard);
    try {
      if (connection != null && !connection.getAutoCommit()) {
        connection.rollback();
        connection.setAutoCommit(true);
      }
    } catch (SQLException broken) {
      Jdbc.closeQuietly(physical().remove(shard));
    }
  }

  @Override
  protected void commit() throws SQLException {
    try {
      if (failure != null) {
        throw new SQLException(
            "The transaction was rolled back, because a statement has failed: "
                + failure.getMessage(),
            "25P02",
            failure);
      }
      if (wroteEverywhere) {
        commitInOrder(cluster.map().shards().stream().filter(physical()::containsKey).toList());
        return;
      }
      // The shards that were only read go first: if one fails, nothing has been written.
      for (Map.Entry<String, Connection> shard : physical().entrySet()) {
        if (!shard.getKey().equals(written)) {
          shard.getValue().commit();
        }
      }
      if (written != null) {
        commitInOrder(List.of(written));
      }
    } catch (SQLException e) {
      rollBackAll();
      throw e;
    }
  }

  /** The home shard is last, so that a migration tool's history never runs ahead of a shard. */
  private void commitInOrder(List<String> shards) throws SQLException {
    if (shards.size() > 1) {
      for (String shard : shards) {
        Jdbc.update(on(shard), "SET CONSTRAINTS ALL IMMEDIATE");
      }
    }
    List<String> committed = new ArrayList<>();
    for (String shard : cluster.map().homeLast(shards)) {
      try {
        on(shard).commit();
      } catch (SQLException e) {
        throw committed.isEmpty()
            ? Errors.ofCommit("shard " + shard, e)
            : Errors.uncertain(
                "Of the shards %s, %s have committed, and then %s has failed. Repeat the write on the others."
                    .formatted(shards, committed, shard),
                e);
      }
      committed.add(shard);
    }
  }

  @Override
  protected void recovered() {
    failure = null;
  }

  @Override
  protected void transactionEnded() {
    if (ownPlanner != null) {
      cluster.suspectSchema();
    }
    ownPlanner = null;
    written = null;
    firstMap = null;
    failure = null;
    wroteEverywhere = false;
  }

  @Override
  public String toString() {
    return "ShardedConnection[" + cluster.name + ", " + physical().keySet() + "]";
  }
}
