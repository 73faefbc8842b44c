package io.ashlar.sharding;

import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.cluster.Cluster;
import io.ashlar.sharding.cluster.ClusterLock;
import io.ashlar.sharding.cluster.ShardMap;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.SqlStates;
import io.ashlar.sharding.move.BucketMove;
import io.ashlar.sharding.move.MoveRecovery;
import io.ashlar.sharding.move.MoveSettings;
import io.ashlar.sharding.move.SchemaDigest;
import io.ashlar.sharding.move.TargetShard;
import io.ashlar.sharding.schema.Catalog;
import io.ashlar.sharding.schema.Partitioning;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves buckets between shards while the application reads and writes. Thread-safe. Only one call
 * or migration runs in the whole cluster at a time; another call fails immediately.
 *
 * <p>Buckets move in groups. The rebalancer announces each group in the shard map, copies its rows
 * by logical replication, and compares checksums. It then pauses the group's writes until the
 * target has caught up, and switches the owner with one transaction on the source. If a move is
 * interrupted, the next call of any method cleans up: it undoes the move if the switch had not
 * committed, and completes it otherwise.
 *
 * <p>It needs PostgreSQL 15 or newer, {@code wal_level = logical}, the privileges that {@code
 * docs/operations.md} lists, and four connections from each pool. It refuses to run if a table is
 * not declared, or the schemas of the shards differ. Every instance of the application must know
 * the target shard first.
 */
public final class Rebalancer {
  private static final Logger LOG = LoggerFactory.getLogger(Rebalancer.class);

  private final Cluster cluster;
  private final MoveSettings settings;

  Rebalancer(Cluster cluster, MoveSettings settings) {
    this.cluster = cluster;
    this.settings = settings;
  }

  /**
   * {@return a builder}
   *
   * @param database a sharded database that is configured with all shards, including new ones
   * @param connectionInfo maps a shard's name to the connection string with which the other servers
   *     reach it, such as {@code host=db1 dbname=shop user=postgres}
   */
  public static RebalancerBuilder builder(
      ShardedDatabase database, UnaryOperator<String> connectionInfo) {
    return new RebalancerBuilder(database.cluster(), requireNonNull(connectionInfo));
  }

  /**
   * Distributes the buckets evenly over the configured shards, and moves as few as possible.
   * Buckets to which no key can map are distributed separately. A new shard needs the schema of the
   * others, which {@link ShardedDatabase#migrate} gives it.
   *
   * @return a summary of the moves
   * @throws SQLException if a group fails; that group is undone, and earlier ones stay
   */
  public MoveReport rebalance() throws SQLException {
    return exclusively(job -> distribute(job, List.copyOf(cluster.configured())));
  }

  /**
   * Moves all buckets of a shard to the others, and removes it from the map. Afterwards, drain its
   * outbox and remove it from the builder of each instance.
   *
   * @param shard a shard of the map, but not its only one
   * @return a summary of the moves
   * @throws SQLException if a group fails; that group is undone, and earlier ones stay
   */
  public MoveReport remove(String shard) throws SQLException {
    return exclusively(job -> {
      List<String> remainingShards = new ArrayList<>(cluster.map().shards());
      if (!remainingShards.remove(shard) || remainingShards.isEmpty()) {
        throw Errors.invalid(
            "Cannot remove %s: it must be one of %s, and not the only one."
                .formatted(shard, cluster.map().shards()),
            SqlStates.INVALID_PARAMETER_VALUE);
      }
      MoveReport report =
          cluster.map().bucketsOf(shard).isEmpty()
              ? MoveReport.NONE
              : distribute(job, remainingShards);
      ShardMap next =
          new ShardMap(cluster.map().version() + 1, remainingShards, cluster.map().owners(), null);
      job.recovery().publish(next);
      job.recovery().write(shard, next);
      return report;
    });
  }

  /**
   * Distributes the used and the unused buckets separately. With modulo or range partitioning, many
   * buckets are unused, and must not count toward a shard's share of the used ones.
   */
  private MoveReport distribute(Job job, List<String> shards) throws SQLException {
    int used = cluster.usedBuckets();
    return distribute(job, shards, 0, used)
        .plus(distribute(job, shards, used, Partitioning.BUCKETS));
  }

  private MoveReport distribute(Job job, List<String> shards, int from, int to)
      throws SQLException {
    Map<String, Integer> quotas = new HashMap<>();
    List<String> fullestFirst = new ArrayList<>(shards);
    fullestFirst.sort(Comparator.comparingInt(shard -> -bucketsOf(shard, from, to).cardinality()));
    for (int i = 0; i < shards.size(); i++) {
      // An even share. If it does not divide evenly, the fullest shards keep the extra buckets.
      quotas.put(fullestFirst.get(i), (to - from + shards.size() - 1 - i) / shards.size());
    }
    Deque<Integer> surplus = new ArrayDeque<>();
    for (String shard : cluster.map().shards()) {
      bucketsOf(shard, from, to).stream().skip(quotas.getOrDefault(shard, 0)).forEach(surplus::add);
    }
    Map<String, BitSet> gains = new LinkedHashMap<>();
    for (String shard : shards) {
      int missing = requireNonNull(quotas.get(shard)) - bucketsOf(shard, from, to).cardinality();
      for (int i = 0; i < missing; i++) {
        gains.computeIfAbsent(shard, _ -> new BitSet()).set(surplus.remove());
      }
    }
    return moveAll(job, gains);
  }

  /** Moves buckets to several targets, but none if any of these moves would be rejected. */
  private MoveReport moveAll(Job job, Map<String, BitSet> gains) throws SQLException {
    // Each move begins with its own check, which is early enough only for the first one.
    for (Map.Entry<String, BitSet> gain : gains.entrySet().stream().skip(1).toList()) {
      new TargetShard(cluster, job.catalog(), gain.getKey())
          .check(cluster.map().ownersOf(gain.getValue()), job.schema());
    }
    MoveReport report = MoveReport.NONE;
    for (Map.Entry<String, BitSet> gain : gains.entrySet()) {
      report = report.plus(move(job, gain.getValue(), gain.getKey()));
    }
    return report;
  }

  /**
   * Moves some buckets, for example a hot one, or all buckets of a shard.
   *
   * @param buckets numbers from 0 to 1,023
   * @param target the shard that gets them
   * @return a summary of the moves
   * @throws SQLException if a group fails; that group is undone, and earlier ones stay
   */
  public MoveReport move(Set<Integer> buckets, String target) throws SQLException {
    BitSet wanted = new BitSet();
    for (int bucket : buckets) {
      wanted.set(Objects.checkIndex(bucket, Partitioning.BUCKETS));
    }
    return exclusively(job -> move(job, wanted, target));
  }

  /**
   * Completes or undoes an interrupted move. Until then, its replication slot retains WAL. Also
   * returns a restored shard to service, if it still has all buckets that it now owns.
   *
   * @throws SQLException if a shard is unreachable, or another rebalancer is at work
   */
  public void recover() throws SQLException {
    exclusively(job -> MoveReport.NONE);
  }

  /**
   * The state of one call, including the schema at its start, which must not change until its end.
   */
  private record Job(Catalog catalog, SchemaDigest schema, MoveRecovery recovery) {}

  private interface Operation {
    MoveReport run(Job job) throws SQLException;
  }

  @SuppressWarnings("try") // The lock is only closed.
  private MoveReport exclusively(Operation operation) throws SQLException {
    try (ClusterLock lock = ClusterLock.acquire(cluster, Duration.ZERO)) {
      for (String shard : cluster.map().shards()) {
        cluster.requireAllDeclared(shard);
        cluster.checkAndFence(shard);
      }
      String first = cluster.map().shards().get(0);
      SchemaDigest schema = Jdbc.with(cluster.pool(first), c -> SchemaDigest.read(first, c));
      Catalog catalog = cluster.catalogOf(first);
      MoveRecovery recovery = new MoveRecovery(cluster, catalog, settings.maxWait());
      recovery.settle();
      return operation.run(new Job(catalog, schema, recovery));
    }
  }

  private BitSet bucketsOf(String shard, int from, int to) {
    BitSet buckets = cluster.map().bucketsOf(shard);
    buckets.clear(0, from);
    buckets.clear(to, Partitioning.BUCKETS);
    return buckets;
  }

  private MoveReport move(Job job, BitSet wanted, String target) throws SQLException {
    wanted.andNot(cluster.map().bucketsOf(target));
    if (wanted.isEmpty()) {
      return MoveReport.NONE;
    }
    List<String> sources = cluster.map().ownersOf(wanted);
    TargetShard targetShard = new TargetShard(cluster, job.catalog(), target);
    targetShard.check(sources, job.schema());
    targetShard.join(job.recovery());
    MoveReport report = MoveReport.NONE;
    for (String source : sources) {
      BitSet remaining = cluster.map().bucketsOf(source);
      remaining.and(wanted);
      while (!remaining.isEmpty()) {
        BitSet group = new BitSet();
        remaining.stream().limit(settings.bucketsPerGroup()).forEach(group::set);
        remaining.andNot(group);
        BucketMove move =
            new BucketMove(cluster, job.recovery(), job.schema(), settings, group, target);
        MoveReport moved = new MoveReport(group.cardinality(), move.run(), move.longestPause());
        LOG.info("Moved from {} to {}: {}", source, target, moved);

        report = report.plus(moved);
      }
    }
    return report;
  }
}
