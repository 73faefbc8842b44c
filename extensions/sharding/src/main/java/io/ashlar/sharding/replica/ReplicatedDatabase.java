package io.ashlar.sharding.replica;

import static java.util.stream.Collectors.joining;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.LifeCycle;
import io.ashlar.sharding.jdbc.SqlStates;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/**
 * A PostgreSQL primary and its streaming replicas, as two data sources. Thread-safe.
 *
 * <p>{@link #primary} is for writes, and {@link #replica} for reads. Both return the pools' own
 * connections, after one round trip that asks the server for its role and position. A connection
 * stays on its server, so borrow a new one for each transaction. To read your own writes, pass the
 * {@linkplain #positionOf position} of your last commit to {@link #replica}.
 *
 * <p>This class follows a failover, but it neither promotes nor fences servers. A connection that
 * was borrowed before a promotion can commit on the former primary for as long as that one runs.
 */
public final class ReplicatedDatabase implements AutoCloseable {
  private final String name;
  private final Router router;
  private final LifeCycle lifeCycle = new LifeCycle();
  private final PlainDataSource primary;

  ReplicatedDatabase(String name, Router router) {
    this.name = name;
    this.router = router;
    primary =
        () -> {
          lifeCycle.requireOpen(this);
          return router.primary(0);
        };
  }

  /** {@return a builder without nodes} */
  public static ReplicatedDatabaseBuilder builder() {
    return new ReplicatedDatabaseBuilder();
  }

  /**
   * Returns the data source of the current primary, which can also serve as the pool of a shard. It
   * never connects to a timeline older than one that it has seen, or to either of two primaries on
   * the same timeline. During a failover, {@code getConnection} waits for up to {@code maxWait},
   * and then fails with SQLSTATE 08001.
   *
   * @return the same data source for each call
   */
  public DataSource primary() {
    return primary;
  }

  /**
   * Returns a data source for reads that must see a commit. Each connection goes to one of the
   * healthy replicas that have replayed the position, or to the primary if there is none. If a
   * failover may have lost that commit, {@code getConnection} fails with SQLSTATE 08007.
   *
   * <p>If the position is on a timeline that has not been seen yet, {@code getConnection} waits for
   * up to {@code maxWait}. A forged position could cause that wait, so sign positions that you put
   * in cookies.
   *
   * @param position a result of {@link #positionOf} in any process, or {@link WalPosition#NONE} to
   *     accept data that is up to {@code maxLag} old
   * @return a lightweight view
   * @throws IllegalArgumentException if the position belongs to another PostgreSQL cluster
   */
  public DataSource replica(WalPosition position) {
    if (!position.equals(WalPosition.NONE) && position.system() != router.topology.system()) {
      throw new IllegalArgumentException(
          position + " is a position in another cluster than " + this);
    }
    return (PlainDataSource)
        () -> {
          lifeCycle.requireOpen(this);
          return router.reader(position);
        };
  }

  /**
   * Returns a position that includes everything that a connection has committed, even with {@code
   * synchronous_commit = off}, although a crash of the primary can then still lose the commit. Call
   * it <em>after</em> the commit. It runs one query, which begins the next transaction if
   * auto-commit is off.
   *
   * @param connection the connection to the primary that has committed
   * @return the token for {@link #replica}
   * @throws SQLException if the connection fails, or leads to a replica
   */
  public WalPosition positionOf(Connection connection) throws SQLException {
    Status status = Status.of(connection);
    if (!status.primary()) {
      throw Errors.invalid(
          "A replica has no commits. Pass a connection from primary().",
          SqlStates.INVALID_PARAMETER_VALUE);
    }
    return new WalPosition(router.topology.system(), status.timeline(), status.lsn());
  }

  /** {@return the name in logs and meters} */
  public String name() {
    return name;
  }

  /** {@return a snapshot of the read and failover statistics} */
  public ReplicationStats stats() {
    Topology topology = router.topology;
    return new ReplicationStats(
        router.replicaReads.sum(),
        router.primaryReads.sum(),
        topology.failovers.sum(),
        router.lostCommits.sum(),
        (int) topology.nodes().stream().filter(topology::isHealthyReplica).count());
  }

  /** {@return one line for each node: its role, timeline and position, or why it is not used} */
  public String describe() {
    Topology topology = router.topology;
    return topology.nodes().stream()
        .map(node ->
            topology.isHealthyReplica(node) || topology.isPrimary(node, node.status)
                ? node.toString()
                : node + " (not used)")
        .collect(joining("\n  ", this + "\n  ", ""));
  }

  /**
   * Runs an action when this is closed, or immediately if it is already closed.
   *
   * @param action for example, the removal of meters
   */
  public void onClose(Runnable action) {
    lifeCycle.onClose(action);
  }

  /** Stops the health checks. The pools and their borrowed connections stay open. */
  @Override
  public void close() {
    if (lifeCycle.close()) {
      router.topology.close();
    }
  }

  @Override
  public String toString() {
    return "ReplicatedDatabase[" + name + "]";
  }
}
