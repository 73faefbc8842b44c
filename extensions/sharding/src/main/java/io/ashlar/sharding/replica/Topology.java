package io.ashlar.sharding.replica;

import io.ashlar.resilience.concurrent.Threads;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.SqlStates;
import io.ashlar.sharding.jdbc.SqlWaits;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the primary by asking all nodes, each from a thread of its own. Thread-safe.
 *
 * <p>A promotion begins a new timeline, so if two nodes claim to be the primary, the one on the
 * higher timeline wins. The highest timeline seen never decreases. Two primaries on the same
 * timeline cannot be told apart, and get no writes.
 */
final class Topology {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicatedDatabase.class);
  private static final int CHECK_TIMEOUT_MILLIS = 3_000;

  /**
   * The newest primary.
   *
   * @param forks for each older timeline, the position at which this one branched off from it
   */
  record Primary(Node node, String server, int timeline, Map<Integer, Long> forks) {}

  /** A position of the primary, and the time at which it was read. */
  private record Sample(int timeline, long lsn, long nanos) {}

  private final String name;
  private final List<Node> nodes;
  private final Duration checkInterval;
  private final Duration maxLag;
  private final LongSupplier ticker;
  private final List<Thread> monitors = new ArrayList<>();

  /** PostgreSQL's system identifier, which all nodes must share; 0 until it is known. */
  private final AtomicLong system = new AtomicLong();

  private final AtomicReference<@Nullable Primary> primary = new AtomicReference<>();
  private final CountDownLatch firstChecks;
  private volatile @Nullable Sample latest;
  private volatile boolean closed;

  final LongAdder failovers = new LongAdder();

  Topology(ReplicatedDatabaseBuilder options) {
    name = options.name;
    nodes = options.pools.entrySet().stream().map(e -> new Node(e.getKey(), e.getValue())).toList();
    checkInterval = options.checkInterval;
    maxLag = options.maxLag;
    ticker = options.ticker;
    firstChecks = new CountDownLatch(nodes.size());
  }

  /** Waits until each node has responded or failed once, so that an old primary is not chosen. */
  void start(Duration maxWait) throws SQLException {
    for (Node node : nodes) {
      monitors.add(
          Threads.daemon("ashlar-replicas-" + name + "-" + node.name, () -> monitor(node)));
    }
    monitors.forEach(Thread::start);
    try {
      if (!firstChecks.await(maxWait.toNanos(), TimeUnit.NANOSECONDS)) {
        LOG.warn("{} starts without knowing all nodes: {}", name, nodes);
      }
    } catch (InterruptedException e) {
      throw SqlWaits.interrupted(e);
    }
  }

  private void monitor(Node node) {
    Connection connection = null;
    Sample goal = null;
    for (boolean first = true; !closed; first = false) {
      try {
        if (connection == null) {
          connection = Jdbc.open(node.pool);
          connection.setNetworkTimeout(Runnable::run, CHECK_TIMEOUT_MILLIS);
          requireSameCluster(connection);
        }
        goal = check(node, connection, goal);
        Status seen = node.status;
        if (seen != null && seen.primary() && seen.timeline() < timeline()) {
          connection.abort(Runnable::run); // The node's name may lead to the new primary by now.
          Jdbc.closeQuietly(connection);
          connection = null;
        }
      } catch (SQLException | RuntimeException e) {
        if ((first || node.status != null) && !closed) {
          LOG.warn("{} cannot use {}: {}", name, node.name, e.toString());
        }
        node.lastFailure = e;
        node.status = null;
        Jdbc.closeQuietly(connection);
        connection = null;
      }
      if (first) {
        firstChecks.countDown();
      }
      LockSupport.parkNanos(checkInterval.toNanos());
    }
    Jdbc.closeQuietly(connection);
  }

  private void requireSameCluster(Connection connection) throws SQLException {
    long id =
        Long.parseLong(
            Jdbc.string(connection, "SELECT system_identifier FROM pg_control_system()"));
    if (!system.compareAndSet(0, id) && system.get() != id) {
      throw Errors.invalid(
          "The nodes belong to different PostgreSQL clusters.", SqlStates.CONFIG_FILE_ERROR);
    }
  }

  /**
   * Updates the state of a node, and returns its next goal: a position of the primary that proves
   * the replica fresh once it has replayed it. A goal stays fixed until it is reached, because a
   * replica under constant load may never reach the newest position.
   */
  private @Nullable Sample check(Node node, Connection connection, @Nullable Sample goal)
      throws SQLException {
    long now = ticker.getAsLong();
    Status status = Status.of(connection);
    if (status.primary() && status.timeline() > timeline()) {
      promote(
          new Primary(
              node, status.server(), status.timeline(), forks(connection, status.timeline())));
    }
    node.timeline = status.timeline() == 0 ? node.timeline : status.timeline();
    node.status = status;
    if (status.primary()) {
      node.hasCaughtUp = false;
      if (isPrimary(node, status)) {
        latest = new Sample(status.timeline(), status.lsn(), now);
        primary.updateAndGet(known ->
            known == null || known.timeline() != status.timeline()
                ? known
                : new Primary(node, status.server(), known.timeline(), known.forks()));
      }
      return null;
    }
    Sample newest = latest;
    for (Sample sample : Arrays.asList(newest, goal)) {
      if (sample != null && sample.timeline() == node.timeline && status.lsn() >= sample.lsn()) {
        node.freshAsOfNanos = sample.nanos();
        node.hasCaughtUp = true;
        return newest;
      }
    }
    return goal != null && goal.timeline() == timeline() ? goal : newest;
  }

  /**
   * Reads from the timeline's history file where it forked from each older timeline. Returns an
   * empty map if the file cannot be read; older positions then count as lost.
   */
  private Map<Integer, Long> forks(Connection connection, int timeline) {
    Map<Integer, Long> forks = new HashMap<>();
    try {
      String file = "pg_wal/%08X.history".formatted(timeline);
      String history = timeline == 1 ? "" : Jdbc.string(connection, "SELECT pg_read_file(?)", file);
      Matcher line =
          Pattern.compile("(?m)^(\\d+)\\s+(\\p{XDigit}+)/(\\p{XDigit}+)").matcher(history);
      while (line.find()) {
        forks.put(
            Integer.valueOf(line.group(1)),
            Long.parseLong(line.group(2), 16) << 32 | Long.parseLong(line.group(3), 16));
      }
    } catch (SQLException e) {
      LOG.warn(
          "{} cannot tell which commits survived the failover; GRANT EXECUTE ON FUNCTION pg_read_file(text): {}",
          name,
          e.toString());
    }
    return forks;
  }

  private void promote(Primary next) {
    Primary old =
        primary.getAndUpdate(
            known -> known == null || known.timeline() < next.timeline() ? next : known);
    if (old != null && old.timeline() < next.timeline()) {
      failovers.increment();
      LOG.warn("{} now writes to {} on timeline {}", name, next.node().name, next.timeline());
    }
  }

  List<Node> nodes() {
    return nodes;
  }

  long system() {
    return system.get();
  }

  @Nullable Primary newest() {
    return primary.get();
  }

  /** Returns the highest timeline on which a primary was seen. */
  int timeline() {
    Primary known = primary.get();
    return known == null ? 0 : known.timeline();
  }

  /** Returns whether a node with the given status is the only primary of the highest timeline. */
  boolean isPrimary(Node node, @Nullable Status status) {
    Primary known = primary.get();
    if (status == null || known == null || !isSameServer(known, node, status)) {
      return false;
    }
    for (Node other : nodes) {
      Status claim = other.status;
      boolean rival =
          claim != null
              && claim.primary()
              && other.timeline == known.timeline()
              && !claim.server().equals(status.server());
      if (other.timeline > known.timeline() || (rival && !other.equals(node))) {
        return false;
      }
    }
    return status.primary() && status.timeline() == known.timeline();
  }

  /**
   * Returns whether a node is the known primary. A restart keeps the node's name but changes the
   * server's identity, and a cloud's failover can give the same server another name, so one match
   * is enough. If both have changed, it is enough that the former node is now a replica.
   */
  private static boolean isSameServer(Primary known, Node node, Status status) {
    Status former = known.node().status;
    return known.node().equals(node)
        || known.server().equals(status.server())
        || (former != null && !former.primary() && former.timeline() == known.timeline());
  }

  /** Returns whether a node is a replica of the current primary, and keeps up with it. */
  boolean isHealthyReplica(Node node) {
    Status status = node.status;
    return status != null
        && !status.primary()
        && node.hasCaughtUp
        && node.timeline == timeline()
        && ticker.getAsLong() - node.freshAsOfNanos <= maxLag.toNanos();
  }

  void close() {
    closed = true;
    monitors.forEach(Thread::interrupt);
    monitors.forEach(SqlWaits::join);
  }
}
