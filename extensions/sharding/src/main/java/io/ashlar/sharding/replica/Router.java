package io.ashlar.sharding.replica;

import static java.util.Objects.requireNonNull;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.Lease;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.NoEndpointException;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.resilience.Action;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.concurrent.Waits;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.SqlWaits;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lends connections to the primary or to a replica that is fresh enough. Thread-safe.
 *
 * <p>The monitors only nominate a node. Each borrowed connection is asked itself, because a pool
 * may still hold connections to a server that has died, been demoted, or lost its DNS name.
 */
final class Router {
  static final Duration POLL = Duration.ofMillis(10);
  private static final int ALL_WRITERS = Integer.MAX_VALUE;

  final Topology topology;
  final LongAdder replicaReads = new LongAdder();
  final LongAdder primaryReads = new LongAdder();
  final LongAdder lostCommits = new LongAdder();

  final Duration maxWait;
  private final LoadBalancer balancer;
  private final Map<String, Node> nodes = new HashMap<>();
  private final AtomicReference<WalPosition> lastCommit = new AtomicReference<>(WalPosition.NONE);

  /** A write transaction holds one permit, and a switchover all. */
  private final Semaphore writers = new Semaphore(ALL_WRITERS, true);

  /**
   * A borrowed connection.
   *
   * @param status what its server said last
   * @param lease counts it in the balancer; null for the primary
   */
  record Loan(Node node, Connection connection, Status status, @Nullable Lease lease) {
    void forget() {
      node.lent.remove(connection);
      if (lease != null) {
        lease.close(Outcome.NONE);
      }
    }
  }

  /** When a borrowed connection is asked for its status, which also proves that it is alive. */
  enum Check {
    ALWAYS,
    UNLESS_KNOWN
  }

  Router(ReplicatedDataSourceBuilder options) {
    topology = new Topology(options);
    maxWait = options.maxWait;
    topology.nodes().forEach(node -> nodes.put(node.name, node));
    // The balancer only chooses among names; the pools know the addresses.
    List<Endpoint> endpoints =
        nodes.keySet().stream().map(id -> Endpoint.of(id, "pool", 1)).toList();
    balancer =
        LoadBalancer.builder()
            .name(options.name)
            .source(EndpointSource.fixed(endpoints))
            .policy(Policies.leastConnections())
            .build();
  }

  WalPosition lastCommit() {
    return requireNonNull(lastCommit.get());
  }

  /** Returns the position of a commit that a primary has just made. */
  WalPosition committed(Status status) {
    WalPosition position = new WalPosition(topology.system(), status.timeline(), status.lsn());
    lastCommit.accumulateAndGet(position, WalPosition::orLater);
    return position;
  }

  /** Returns whether the current timeline lacks a position, or is not known to contain it. */
  boolean isLost(WalPosition position) {
    return position.timeline() > 0 && replayNeeded(position) < position.lsn();
  }

  /** Returns the part of a position that has survived. */
  private long replayNeeded(WalPosition position) {
    Topology.Primary primary = topology.newest();
    return primary == null || position.timeline() >= primary.timeline()
        ? position.lsn()
        : Math.min(position.lsn(), primary.forks().getOrDefault(position.timeline(), 0L));
  }

  /** Returns whether a replica with some status has all that survived of a position. */
  boolean hasReplayed(Node node, @Nullable Status status, WalPosition position) {
    return status != null
        && !status.primary()
        && topology.isHealthyReplica(node)
        && (status.timeline() == 0 || status.timeline() == node.timeline)
        && position.timeline() <= node.timeline
        && status.lsn() >= replayNeeded(position);
  }

  /** Returns a connection to a replica that has replayed a position, or null if none has. */
  @Nullable Loan replica(WalPosition position, Check check) {
    Set<String> tried = new HashSet<>();
    while (nodes.values().stream().anyMatch(node -> isCandidate(node.name, tried))) {
      Lease lease;
      try {
        lease = balancer.lease(endpoint -> isCandidate(endpoint.id(), tried));
      } catch (NoEndpointException e) {
        break;
      }
      Node node = requireNonNull(nodes.get(lease.endpoint().id()));
      tried.add(node.name);
      Loan loan = borrow(node, lease, check, status -> hasReplayed(node, status, position));
      if (loan != null) {
        return loan;
      }
    }
    return null;
  }

  private boolean isCandidate(String name, Set<String> tried) {
    return !tried.contains(name) && topology.isHealthyReplica(requireNonNull(nodes.get(name)));
  }

  /** Returns a connection to the primary, and waits for one during a failover. */
  Loan primary(WalPosition position) throws SQLException {
    return primary(position, Check.ALWAYS);
  }

  Loan primary(WalPosition position, Check check) throws SQLException {
    Deadline deadline = Waits.within(maxWait);
    while (true) {
      Topology.Primary known = topology.newest();
      for (Node node : topology.nodes()) {
        if (topology.timeline() >= position.timeline() && topology.isPrimary(node, node.status)) {
          Loan loan = borrow(node, null, check, status -> topology.isPrimary(node, status));
          if (loan != null) {
            return loan;
          }
        }
      }
      if (deadline.hasPassed()) {
        throw Errors.unavailable(
            "No node is the only primary on timeline %s or later: %s"
                .formatted(Math.max(topology.timeline(), position.timeline()), topology.nodes()),
            known == null ? null : known.node().lastFailure);
      }
      SqlWaits.sleep(POLL);
    }
  }

  private @Nullable Loan borrow(
      Node node, @Nullable Lease lease, Check check, Predicate<Status> suitable) {
    Connection connection = null;
    try {
      connection = Jdbc.open(node.pool);
      node.lent.add(connection);
      Connection identity = connection.unwrap(Connection.class);
      Status status = node.verified.get(identity);
      if (check == Check.ALWAYS || status == null || !suitable.test(status)) {
        status = Status.of(connection);
        node.verified.put(identity, status);
      }
      if (suitable.test(status)) {
        return new Loan(node, connection, status, lease);
      }
      if (lease == null && (!status.primary() || status.timeline() < topology.timeline())) {
        connection.abort(Runnable::run); // The pool must not offer it again.
      }
    } catch (SQLException | RuntimeException e) {
      node.lastFailure = e;
    }
    if (connection != null) {
      node.lent.remove(connection);
      Jdbc.closeQuietly(connection);
    }
    if (lease != null) {
      lease.close(Outcome.NONE);
    }
    return null;
  }

  /** Waits for the end of a switchover, and holds off the next until {@link #endWrite}. */
  void beginWrite() throws SQLException {
    acquire(1, "Writes are paused by a switchover for longer than maxWait");
  }

  void endWrite() {
    writers.release();
  }

  private void acquire(int permits, String problem) throws SQLException {
    boolean wasInterrupted = Thread.interrupted(); // The driver ignores an earlier interrupt, too.
    try {
      if (!writers.tryAcquire(permits, Waits.within(maxWait).leftNanos(), TimeUnit.NANOSECONDS)) {
        throw Errors.unavailable(problem + "=" + maxWait, null);
      }
    } catch (InterruptedException e) {
      throw SqlWaits.interrupted(e);
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  <X extends Exception> void switchover(Action<X> action) throws SQLException, X {
    acquire(ALL_WRITERS, "No switchover: a write transaction is open for longer than maxWait");
    try {
      Loan old = primary(WalPosition.NONE);
      try {
        Jdbc.update(old.connection(), "SELECT txid_current()"); // Its commit flushes the WAL.
      } finally {
        giveBack(old);
      }
      awaitReplay(new WalPosition(topology.system(), old.status().timeline(), old.status().lsn()));
      action.run();
      giveBack(primary(new WalPosition(topology.system(), old.status().timeline() + 1, 0)));
    } catch (InterruptedException e) {
      throw SqlWaits.interrupted(e);
    } finally {
      writers.release(ALL_WRITERS);
    }
  }

  private void awaitReplay(WalPosition position) throws SQLException {
    Deadline deadline = Waits.within(maxWait);
    while (true) {
      List<Node> replicas =
          topology.nodes().stream()
              .filter(node ->
                  Optional.ofNullable(node.status).filter(seen -> !seen.primary()).isPresent())
              .toList();
      if (!replicas.isEmpty()
          && replicas.stream().allMatch(node -> hasReplayed(node, node.status, position))) {
        return;
      }
      if (deadline.hasPassed()) {
        throw Errors.unavailable(
            "No switchover: not all replicas have caught up: " + topology.nodes(), null);
      }
      SqlWaits.sleep(POLL);
    }
  }

  static void giveBack(Loan loan) {
    loan.forget();
    Jdbc.release(loan.connection());
  }

  void close() {
    topology.close();
    balancer.close();
  }
}
