package io.ashlar.sharding.routing;

import io.ashlar.sharding.cluster.Cluster;
import io.ashlar.sharding.cluster.Fence;
import io.ashlar.sharding.cluster.ShardMap;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.sql.Wrapper;
import java.util.Set;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * One real connection to the shard of a key. Each transaction first {@linkplain Fence#hold holds}
 * the key's bucket. An auto-commit statement gets a transaction for that purpose. Belongs to one
 * thread at a time.
 */
public final class BoundConnection extends GuardedConnection {
  private final Cluster cluster;
  private final ShardMap map;
  private final int bucket;
  private boolean autoCommit = true;

  /** Null until the current transaction holds the bucket. */
  private Fence.@Nullable Hold hold;

  /** Whether the hold was taken in advance, so that the caller's transaction has not begun yet. */
  private boolean isReserved;

  private BoundConnection(Cluster cluster, ShardMap map, int bucket, Connection physical) {
    super(physical, cluster);
    this.cluster = cluster;
    this.map = map;
    this.bucket = bucket;
  }

  /** Borrows a connection from the bucket's current owner. */
  public static Connection open(Cluster cluster, int bucket) throws SQLException {
    for (int i = 0; i < ShardedConnection.MAX_ATTEMPTS; i++) {
      ShardMap map = cluster.map();
      String shard = map.owners().get(bucket);
      DataSource pool = cluster.pool(shard);
      // Not on the caller's connection, which may still become read-only and choose a replica.
      if (!cluster.hasLease(map, shard)
          && !Jdbc.with(pool, probe -> cluster.confirm(map, shard, probe))) {
        continue;
      }
      cluster.updateFences(shard);
      var connection = new BoundConnection(cluster, map, bucket, Jdbc.open(pool));
      boolean isUsable = false;
      try {
        // Once the caller has this connection, a switch could only fail its transaction.
        connection.isReserved = map.isAboutToMove(bucket);
        isUsable = !connection.isReserved || connection.tryHold();
        if (isUsable) {
          return connection;
        }
      } finally {
        if (!isUsable) {
          connection.close();
        }
      }
    }
    throw Errors.conflict("The shard map keeps changing. Retry.");
  }

  @Override
  public String shard() {
    return map.owners().get(bucket);
  }

  private boolean tryHold() throws SQLException {
    physical.setAutoCommit(false);
    hold = Fence.hold(physical, bucket, map);
    if (hold == Fence.Hold.MOVED) {
      cluster.learn(ShardMap.read(physical));
    }
    return hold != Fence.Hold.MOVED;
  }

  private void requireHold() throws SQLException {
    isReserved = false;
    if (hold == Fence.Hold.MOVED || (hold == null && !tryHold())) {
      throw moved();
    }
  }

  private SQLException moved() {
    return Errors.conflict(
        "Shard %s does not have bucket %s, which has moved. Retry on a new connection."
            .formatted(shard(), bucket));
  }

  /** Some settings are possible only before the first query of a transaction. */
  private void cancelReservation() throws SQLException {
    if (isReserved) {
      end(Connection::rollback);
    }
  }

  private void end(Jdbc.Setter<Connection> commitOrRollback) throws SQLException {
    hold = null;
    isReserved = false;
    commitOrRollback.applyTo(physical);
    physical.setAutoCommit(autoCommit);
  }

  @Override
  protected @Nullable Object execute(Statement statement, Set<Verb> verbs, DriverCall call)
      throws SQLException {
    cluster.routed.increment();
    boolean isSetting = !verbs.contains(Verb.OTHER);
    if (isSetting) {
      cancelReservation();
    }
    if (verbs.contains(Verb.LOCK)
        && (hold != null || !isSetting)
        && physical.getTransactionIsolation() > TRANSACTION_READ_COMMITTED) {
      throw Errors.rejected(
          "The transaction's snapshot would be older than this lock",
          "Execute LOCK alone, before the first query or savepoint");
    }
    if (isSetting) {
      return call.run();
    }
    if (!autoCommit) {
      return executeHeld(call);
    }
    if (statement.getResultSetConcurrency() != ResultSet.CONCUR_READ_ONLY) {
      throw needsTransaction("An updatable result set");
    }
    int fetchSize = statement.getFetchSize();
    try {
      statement.setFetchSize(0); // As in auto-commit mode, because the commit would close a cursor.
      Object result = executeHeld(call);
      commitPhysical();
      return result;
    } catch (Throwable e) {
      Jdbc.closeQuietly(() -> end(Connection::rollback));
      throw e;
    } finally {
      Jdbc.closeQuietly(() -> statement.setFetchSize(fetchSize));
    }
  }

  private @Nullable Object executeHeld(DriverCall call) throws SQLException {
    requireHold();
    Object result = call.run();
    // Rows are deleted after the switch, so they were still there if the switch is not replayed
    // yet.
    if (hold == Fence.Hold.ON_REPLICA && !tryHold()) {
      throw moved();
    }
    return result;
  }

  private void commitPhysical() throws SQLException {
    try {
      end(Connection::commit);
    } catch (SQLException e) {
      throw Errors.ofCommit("shard " + shard(), e);
    }
  }

  @Override
  protected void configure(String name, Jdbc.Setter<Connection> setter) throws SQLException {
    cancelReservation();
    super.configure(name, setter);
  }

  @Override
  public boolean getAutoCommit() {
    return autoCommit;
  }

  @Override
  public void setAutoCommit(boolean next) throws SQLException {
    if (next && !autoCommit) {
      commit();
    }
    autoCommit = next;
    physical.setAutoCommit(next && !isReserved);
  }

  @Override
  public void commit() throws SQLException {
    requireTransaction("commit");
    commitPhysical();
  }

  @Override
  public void rollback() throws SQLException {
    requireTransaction("rollback");
    end(Connection::rollback);
  }

  @Override
  public Savepoint setSavepoint() throws SQLException {
    holdBeforeSavepoint();
    return super.setSavepoint();
  }

  @Override
  public Savepoint setSavepoint(String name) throws SQLException {
    holdBeforeSavepoint();
    return super.setSavepoint(name);
  }

  /** A rollback to the savepoint would release a hold that was taken after it. */
  private void holdBeforeSavepoint() throws SQLException {
    requireTransaction("set a savepoint");
    requireHold();
  }

  /**
   * Work on the driver's own objects, such as {@code COPY}, is covered only inside a transaction.
   */
  @Override
  public Wrapper wrapped() throws SQLException {
    if (autoCommit) {
      throw needsTransaction("The driver's connection");
    }
    requireHold();
    return physical;
  }

  private static SQLException needsTransaction(String subject) {
    return Errors.rejected(
        subject + " would bypass the fence in auto-commit mode", "Use it inside a transaction");
  }

  @Override
  public boolean isWrapperFor(Class<?> type) throws SQLException {
    return type.isInstance(this) || physical.isWrapperFor(type);
  }

  @Override
  public void close() {
    Jdbc.release(physical);
  }

  @Override
  public String toString() {
    return "BoundConnection[" + cluster.name + ", bucket " + bucket + " on " + shard() + "]";
  }
}
