package io.ashlar.sharding.replica;

import static java.util.Objects.requireNonNull;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.SqlStates;
import io.ashlar.sharding.jdbc.SqlWaits;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lends connections to the primary, or to a replica that is fresh enough. Thread-safe.
 *
 * <p>The monitors only suggest a node. The role and position of its server are checked again on
 * each borrowed connection, because a pool may still hold connections to a server that has died,
 * been demoted, or lost its DNS name.
 */
final class Router {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  final Topology topology;
  final LongAdder replicaReads = new LongAdder();
  final LongAdder primaryReads = new LongAdder();
  final LongAdder lostCommits = new LongAdder();

  private final Duration maxWait;
  private final AtomicInteger roundRobinCursor = new AtomicInteger();

  Router(ReplicatedDatabaseBuilder options) {
    topology = new Topology(options);
    maxWait = options.maxWait;
  }

  /**
   * Returns a connection to the primary on the given timeline or a later one, waiting up to {@code
   * maxWait} for such a primary.
   */
  Connection primary(int minTimeline) throws SQLException {
    Deadline deadline = Waits.within(maxWait);
    while (true) {
      for (Node node : topology.nodes()) {
        if (topology.timeline() >= minTimeline && topology.isPrimary(node, node.status)) {
          Connection connection = borrow(node, status -> topology.isPrimary(node, status));
          if (connection != null) {
            return connection;
          }
        }
      }
      if (deadline.hasPassed()) {
        Topology.Primary known = topology.newest();
        throw Errors.unavailable(
            "No node is the only primary on timeline %s or later: %s"
                .formatted(Math.max(topology.timeline(), minTimeline), topology.nodes()),
            known == null ? null : known.node().lastFailure);
      }
      SqlWaits.sleep(POLL_INTERVAL);
    }
  }

  /** Returns a connection to a replica that has replayed a position, or else to the primary. */
  Connection reader(WalPosition position) throws SQLException {
    Connection replica = replica(position);
    Connection connection = replica != null ? replica : primary(position.timeline());
    if (isLost(position)) { // Checked last, because borrowing may wait for a failover.
      Jdbc.closeQuietly(connection);
      lostCommits.increment();
      throw Errors.invalid(
          "The commit at %s may have been lost in a failover: timeline %s is not known to contain it. Check that write on the primary."
              .formatted(position, topology.timeline()),
          SqlStates.TRANSACTION_RESOLUTION_UNKNOWN);
    }
    (replica != null ? replicaReads : primaryReads).increment();
    return connection;
  }

  /** Tries the healthy replicas in round-robin order, and returns null if none is suitable. */
  private @Nullable Connection replica(WalPosition position) {
    List<Node> healthy = topology.nodes().stream().filter(topology::isHealthyReplica).toList();
    long first = roundRobinCursor.getAndIncrement();
    for (int i = 0; i < healthy.size(); i++) {
      Node node = healthy.get(Math.floorMod(first + i, healthy.size()));
      Connection connection = borrow(node, status -> hasReplayed(node, status, position));
      if (connection != null) {
        return connection;
      }
    }
    return null;
  }

  private boolean hasReplayed(Node node, Status status, WalPosition position) {
    return !status.primary()
        && topology.isHealthyReplica(node)
        && (status.timeline() == 0 || status.timeline() == node.timeline)
        && position.timeline() <= node.timeline
        && status.lsn() >= position.lsn();
  }

  /** Returns whether the current timeline lacks a position, or is not known to contain it. */
  private boolean isLost(WalPosition position) {
    Topology.Primary primary = requireNonNull(topology.newest());
    return position.timeline() < primary.timeline()
        && position.lsn() > primary.forks().getOrDefault(position.timeline(), 0L);
  }

  /** Returns a connection as its pool has configured it, or null unless its server is suitable. */
  private @Nullable Connection borrow(Node node, Predicate<Status> isSuitable) {
    Connection connection = null;
    try {
      connection = node.pool.getConnection();
      boolean autoCommit = connection.getAutoCommit();
      connection.setAutoCommit(true);
      Status status = Status.of(connection);
      connection.setAutoCommit(autoCommit);
      if (isSuitable.test(status)) {
        return connection;
      }
      Status monitored = node.status;
      if (monitored != null && !monitored.server().equals(status.server())) {
        connection.abort(Runnable::run); // It leads elsewhere, so the pool must not offer it again.
      }
    } catch (SQLException | RuntimeException e) {
      node.lastFailure = e;
    }
    Jdbc.closeQuietly(connection);
    return null;
  }
}
