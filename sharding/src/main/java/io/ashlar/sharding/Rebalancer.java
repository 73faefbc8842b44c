package io.ashlar.sharding;

import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.plan.Catalog;
import io.ashlar.sharding.plan.Rule;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves buckets between shards while the application reads and writes. Thread-safe; an advisory
 * lock on the home shard admits one call in the whole cluster at a time.
 *
 * <p>A group of buckets is announced in the map, copied and followed by logical replication with a
 * row filter, and compared by checksums. Then its writes pause until the target has caught up, and
 * one transaction on the source switches the owner. A move that is interrupted before this commit
 * is undone, and after it is completed, by the next call of any method.
 *
 * <p>It needs PostgreSQL 15 or newer, {@code wal_level = logical}, a superuser, and three
 * connections from each pool. Every instance of the application must know the target shard first.
 */
public final class Rebalancer {
  private static final Logger LOG = LoggerFactory.getLogger(Rebalancer.class);
  private static final long LOCK = Jdbc.INSTALL_LOCK + 3;

  private final Cluster cluster;
  private final UnaryOperator<String> connectionInfo;
  private final int bucketsPerGroup;
  private final Duration maxPause;
  private final Duration maxWait;

  Rebalancer(RebalancerBuilder options) {
    cluster = options.cluster;
    connectionInfo = options.connectionInfo;
    bucketsPerGroup = options.bucketsPerGroup;
    maxPause = options.maxPause;
    maxWait = options.maxWait;
  }

  /**
   * {@return a builder}
   *
   * @param dataSource knows all shards, including new ones
   * @param connectionInfo returns for the name of a shard how the other servers reach it, such as
   *     {@code host=db1 dbname=shop user=postgres}
   */
  public static RebalancerBuilder builder(
      ShardedDataSource dataSource, UnaryOperator<String> connectionInfo) {
    return new RebalancerBuilder(dataSource.cluster(), requireNonNull(connectionInfo));
  }

  /**
   * Gives each shard of the data source the same number of buckets, and moves as few as possible. A
   * new shard needs the schema of the others, and gets the rows of the copied tables.
   *
   * @return what has moved
   * @throws SQLException if a group fails; that group is undone, and earlier ones stay
   */
  public MoveReport rebalance() throws SQLException {
    return exclusively(catalog -> {
      List<String> shards = List.copyOf(cluster.configured());
      Map<String, Integer> quotas = new HashMap<>();
      List<String> fullestFirst = new ArrayList<>(shards);
      fullestFirst.sort(
          Comparator.comparingInt(shard -> -cluster.map().bucketsOf(shard).cardinality()));
      for (int i = 0; i < shards.size(); i++) {
        quotas.put(fullestFirst.get(i), (Rule.BUCKETS + shards.size() - 1 - i) / shards.size());
      }
      Deque<Integer> surplus = new ArrayDeque<>();
      for (String shard : shards) {
        cluster.map().bucketsOf(shard).stream()
            .skip(requireNonNull(quotas.get(shard)))
            .forEach(surplus::add);
      }
      MoveReport report = MoveReport.NONE;
      for (String shard : shards) {
        BitSet wanted = cluster.map().bucketsOf(shard);
        while (wanted.cardinality() < requireNonNull(quotas.get(shard))) {
          wanted.set(surplus.remove());
        }
        report = report.plus(move(catalog, wanted, shard));
      }
      return report;
    });
  }

  /**
   * Moves some buckets, for example a hot one, or all buckets of a shard.
   *
   * @param buckets numbers from 0 to 1,023
   * @param target the shard that gets them
   * @return what has moved
   * @throws SQLException if a group fails; that group is undone, and earlier ones stay
   */
  public MoveReport move(Set<Integer> buckets, String target) throws SQLException {
    BitSet wanted = new BitSet();
    for (int bucket : buckets) {
      wanted.set(Objects.checkIndex(bucket, Rule.BUCKETS));
    }
    return exclusively(catalog -> move(catalog, wanted, target));
  }

  /**
   * Completes or undoes an interrupted move. Until then, its replication slot retains WAL.
   *
   * @throws SQLException if a shard is unreachable, or another rebalancer is at work
   */
  public void recover() throws SQLException {
    exclusively(catalog -> MoveReport.NONE);
  }

  private interface Job {
    MoveReport run(Catalog catalog) throws SQLException;
  }

  private MoveReport exclusively(Job job) throws SQLException {
    try (Connection home = Jdbc.open(cluster.pool(cluster.map().home()))) {
      if (!Jdbc.exists(home, "SELECT WHERE pg_try_advisory_lock(" + LOCK + ")")) {
        throw Errors.unavailable("Another rebalancer is at work. Wait until it ends.", null);
      }
      try {
        Catalog catalog = cluster.refreshPlanner(home).catalog();
        bucketMove(catalog).settle();
        return job.run(catalog);
      } finally {
        Jdbc.closeQuietly(() -> Jdbc.update(home, "SELECT pg_advisory_unlock(" + LOCK + ")"));
      }
    }
  }

  private BucketMove bucketMove(Catalog catalog) {
    return new BucketMove(cluster, catalog, maxPause, maxWait);
  }

  private MoveReport move(Catalog catalog, BitSet wanted, String target) throws SQLException {
    wanted.andNot(cluster.map().bucketsOf(target));
    if (wanted.isEmpty()) {
      return MoveReport.NONE;
    }
    List<String> sources = cluster.map().ownersOf(wanted);
    NewOwner owner = new NewOwner(cluster, catalog, target);
    owner.check(sources);
    owner.join();
    MoveReport report = MoveReport.NONE;
    for (String source : sources) {
      BitSet left = cluster.map().bucketsOf(source);
      left.and(wanted);
      while (!left.isEmpty()) {
        BitSet group = new BitSet();
        left.stream().limit(bucketsPerGroup).forEach(group::set);
        left.andNot(group);
        String info = requireNonNull(connectionInfo.apply(source), "connectionInfo of " + source);
        MoveReport moved = bucketMove(catalog).run(group, source, target, info);
        LOG.atInfo()
            .addKeyValue("source", source)
            .addKeyValue("target", target)
            .log("Moved from {} to {}: {}", source, target, moved);
        report = report.plus(moved);
      }
    }
    return report;
  }
}
