package io.ashlar.sharding.replica;

import static java.util.stream.Collectors.joining;

import io.ashlar.resilience.Action;
import io.ashlar.sharding.jdbc.LifeCycle;
import io.ashlar.sharding.jdbc.PlainDataSource;
import io.ashlar.sharding.jdbc.ThreadSessions;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * One data source over a PostgreSQL primary and its streaming replicas. Thread-safe; its
 * connections are not.
 *
 * <p>A {@linkplain Connection#setReadOnly read-only} transaction goes to the least busy healthy
 * replica that has replayed the caller's last commit, and otherwise to the primary. A {@link
 * Session} tracks the commits of one caller. Without a session, reads see every commit that was
 * made through this data source.
 *
 * <p>The data source follows a failover, but it does not promote or fence servers itself. It never
 * writes to a timeline older than one that it has seen, and drops the connections to a former
 * primary. If a failover has lost the caller's last commit, its next transaction fails with
 * SQLSTATE 08007. In a session, every later transaction fails too. Without a session, the thread
 * that made the commit gets the error once.
 *
 * <p>A transaction that may write costs two extra round trips: one checks the borrowed connection,
 * and one reads the position of the commit. A read-only connection usually costs none.
 */
public final class ReplicatedDataSource implements PlainDataSource, AutoCloseable {
  private final String name;
  private final Router router;
  private final LifeCycle lifeCycle = new LifeCycle();

  @SuppressWarnings("ThreadLocalUsage") // Each data source has its own positions.
  private final ThreadLocal<Session> implicit =
      ThreadLocal.withInitial(() -> new Session(WalPosition.NONE, () -> {}));

  ReplicatedDataSource(String name, Router router) {
    this.name = name;
    this.router = router;
  }

  /** {@return a builder without nodes} */
  public static ReplicatedDataSourceBuilder builder() {
    return new ReplicatedDataSourceBuilder();
  }

  /**
   * {@return a connection in auto-commit mode} It chooses its node at its first statement and then
   * stays there, so get a new connection for each transaction.
   *
   * @throws IllegalStateException if this data source is closed
   */
  @Override
  public Connection getConnection() {
    lifeCycle.requireOpen(this);
    Session session = opened();
    return new ReplicatedConnection(
        router, session == null ? implicit.get() : session, session != null);
  }

  /**
   * Begins a session in this thread.
   *
   * @param after the last commit that the session's reads must see: an earlier {@link #position},
   *     or {@link WalPosition#NONE}
   * @return the session, to be closed in this thread
   * @throws IllegalArgumentException if the position belongs to another PostgreSQL cluster
   */
  public Session openSession(WalPosition after) {
    if (!after.equals(WalPosition.NONE) && after.system() != router.topology.system()) {
      throw new IllegalArgumentException(after + " is a position in another cluster than " + this);
    }
    Session outer = opened();
    Session session = new Session(after, () -> ThreadSessions.set(this, outer));
    ThreadSessions.set(this, session);
    return session;
  }

  private @Nullable Session opened() {
    return (Session) ThreadSessions.current().bySource().get(this);
  }

  /** {@return the last commit of this thread's session, or without one, of this data source} */
  public WalPosition position() {
    Session session = opened();
    return session == null ? router.lastCommit() : session.position();
  }

  /**
   * Changes the primary without losing a commit or failing a request. It pauses the writes of this
   * data source, waits until all reachable replicas have replayed them, runs the action, and waits
   * for a primary on a new timeline. Writes of other processes are not paused.
   *
   * @param action promotes a replica, for example through Patroni
   * @param <X> the type of the action's checked exception
   * @throws SQLException if one of the waits exceeds {@code maxWait}; writes then continue
   * @throws X if the action throws it; writes then continue
   */
  public <X extends Exception> void switchover(Action<X> action) throws SQLException, X {
    lifeCycle.requireOpen(this);
    router.switchover(action);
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
   * Runs an action when this data source is closed, or immediately if it is already closed.
   *
   * @param action for example, the removal of meters
   */
  public void onClose(Runnable action) {
    lifeCycle.onClose(action);
  }

  /** Stops the health checks. The pools stay open. */
  @Override
  public void close() {
    if (lifeCycle.close()) {
      router.close();
    }
  }

  @Override
  public String toString() {
    return "ReplicatedDataSource[" + name + "]";
  }
}
