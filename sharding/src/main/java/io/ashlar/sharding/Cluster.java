package io.ashlar.sharding;

import static java.util.Objects.requireNonNull;

import io.ashlar.resilience.concurrent.Threads;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.plan.Catalog;
import io.ashlar.sharding.plan.Planner;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state that the connections of one data source share: pools, shard map and plans. Thread-safe.
 *
 * <h2>How an instance learns that its map is old</h2>
 *
 * Nothing notifies it. It asks the shard that it is using, on the connection that it is using, and
 * the response is a <em>lease</em>: for {@link #LEASE} after the question was sent, that shard
 * neither gains nor loses rows, because a {@link Rebalancer} announces a move and then waits
 * longer. A read is validated <em>after</em> it has run, so a pause of the JVM cannot outlast the
 * check. During a move, its two shards grant no leases. A busy instance therefore pays four round
 * trips a second for each shard, and depends on no shard that it does not use.
 */
final class Cluster {
  static final Duration LEASE = Duration.ofMillis(250);

  private static final Logger LOG = LoggerFactory.getLogger(ShardedDataSource.class);
  private static final String VERSION =
      "SELECT version, pg_is_in_recovery(), current_setting('transaction_isolation') = 'read committed' FROM ashlar_sharding.shard";

  final String name;
  final long maxMergeBytes;
  final ExecutorService workers;
  final LongAdder routed = new LongAdder();
  final LongAdder scattered = new LongAdder();
  final LongAdder rejected = new LongAdder();

  private final Map<String, Shard> shards = new LinkedHashMap<>();
  private final List<String> functions;
  private final LongSupplier ticker;
  private final AtomicReference<ShardMap> map;
  private volatile Planner planner;

  /** Counts the hints that the schema has changed, and those that {@link #planner} reflects. */
  private final AtomicLong schemaHints = new AtomicLong();

  private volatile long checkedHints;

  private record Lease(long version, long askedNanos) {}

  private record Observation(long version, boolean replica, boolean fresh) {}

  private static final class Shard {
    final DataSource pool;
    volatile Lease lease = new Lease(-1, 0);
    volatile String fingerprint = "";
    volatile long schemaCheckedNanos;

    Shard(DataSource pool, long now) {
      this.pool = pool;
      schemaCheckedNanos = now;
    }
  }

  Cluster(ShardedDataSourceBuilder options) throws SQLException {
    name = options.name;
    maxMergeBytes = options.maxMergeBytes;
    functions = List.copyOf(options.functions);
    ticker = options.ticker;
    options.pools.forEach((shard, pool) -> shards.put(shard, new Shard(pool, ticker.getAsLong())));
    ShardMap first = Installation.open(options.pools, options.rules);
    map = new AtomicReference<>(first);
    List<String> trusted = functions;
    planner =
        new Planner(
            Jdbc.with(
                requireNonNull(options.pools.get(first.home())),
                connection -> Catalog.load(connection, trusted)));
    String threadName = "ashlar-sharding-" + name;
    workers = Executors.newCachedThreadPool(Threads.daemonFactory(threadName));
  }

  ShardMap map() {
    return requireNonNull(map.get());
  }

  /** Adopts a map unless a newer one is known. */
  void learn(ShardMap next) {
    map.accumulateAndGet(next, (old, given) -> given.version() > old.version() ? given : old);
  }

  /** Returns the configured shards, including those that are not in the map yet. */
  Set<String> configured() {
    return shards.keySet();
  }

  DataSource pool(String shard) throws SQLException {
    return shard(shard).pool;
  }

  private Shard shard(String shardName) throws SQLException {
    Shard shard = shards.get(shardName);
    if (shard == null) {
      throw Errors.invalid(
          "Shard %s is not among those of %s: %s. Add it to the builder of every instance."
              .formatted(shardName, name, shards.keySet()),
          "F0000");
    }
    return shard;
  }

  /** Returns whether a lease proves that a map describes a shard now. */
  boolean hasLease(ShardMap used, String shard) throws SQLException {
    Lease lease = shard(shard).lease;
    return lease.version() == used.version()
        && ticker.getAsLong() - lease.askedNanos() < LEASE.toNanos();
  }

  /** Asks a shard whether a map still describes it. If not, the newer map is adopted. */
  boolean confirm(ShardMap used, String shardName, Connection connection) throws SQLException {
    Shard shard = shard(shardName);
    long now = ticker.getAsLong();
    Observation seen =
        Jdbc.list(
                connection,
                VERSION,
                row -> new Observation(row.getLong(1), row.getBoolean(2), row.getBoolean(3)))
            .get(0);
    if (seen.version() > used.version()) {
      learn(ShardMap.read(connection));
      LOG.atDebug()
          .addKeyValue("name", name)
          .addKeyValue("version", map().version())
          .log("{} uses version {} of the shard map", name, map().version());
      return false;
    }
    if (seen.version() < used.version()
        && (seen.replica() || (!seen.fresh() && used.move() == null))) {
      throw Errors.conflict(
          "This snapshot of shard " + shardName + " is older than a move of buckets. Retry.");
    }
    if (seen.fresh() && !seen.replica() && !used.isMoving(shardName)) {
      shard.lease = new Lease(used.version(), now);
    }
    if (now - shard.schemaCheckedNanos > TimeUnit.SECONDS.toNanos(1)) {
      shard.schemaCheckedNanos = now;
      String fingerprint = Catalog.fingerprint(connection);
      if (!fingerprint.equals(shard.fingerprint)) {
        shard.fingerprint = fingerprint;
        suspectSchema();
        return false;
      }
    }
    return true;
  }

  /**
   * Notes the schema of each shard, so that only later changes send a statement to the home shard.
   */
  void noteSchemas() throws SQLException {
    for (String shard : map().shards()) {
      shard(shard).fingerprint = Jdbc.with(pool(shard), Catalog::fingerprint);
    }
  }

  void suspectSchema() {
    schemaHints.incrementAndGet();
  }

  boolean isSchemaSuspect() {
    return schemaHints.get() != checkedHints;
  }

  Planner planner() {
    return planner;
  }

  /** Returns the planner for the schema that the home shard has now. */
  Planner refreshPlanner(Connection home) throws SQLException {
    long hints = schemaHints.get();
    Planner current = planner;
    if (!Catalog.fingerprint(home).equals(current.catalog().fingerprint())) {
      current = newPlanner(home);
      planner = current;
      // A shard that returns to the schema that was noted last must still count as changed.
      shards.values().forEach(shard -> shard.fingerprint = "");
    }
    checkedHints = hints;
    return current;
  }

  Planner newPlanner(Connection connection) throws SQLException {
    return new Planner(Catalog.load(connection, functions));
  }
}
