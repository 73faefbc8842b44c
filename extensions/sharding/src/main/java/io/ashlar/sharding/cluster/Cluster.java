package io.ashlar.sharding.cluster;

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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state that the connections of one data source share: pools, shard map and plans. Thread-safe.
 *
 * <h2>How an instance learns that its map is old</h2>
 *
 * Nothing notifies it. It asks the shard that it is using, on the connection that it is using, and
 * the response is a <em>lease</em>: for {@link #LEASE} after the question was sent, that shard
 * neither gains nor loses rows, because a rebalancer announces a move and then waits longer. A read
 * is validated <em>after</em> it has run, so a pause of the JVM cannot outlast the check. During a
 * move, its two shards grant no leases. A busy instance therefore pays four round trips a second
 * for each shard, and depends on no shard that it does not use.
 */
public final class Cluster {
  public static final Duration LEASE = Duration.ofMillis(250);

  /** The advisory lock on the home shard that keeps schema changes and moves apart. */
  public static final long MOVE_LOCK = Jdbc.INSTALL_LOCK + 3;

  private static final Logger LOG = LoggerFactory.getLogger(Cluster.class);
  private static final long SCHEMA_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final String VERSION =
      "SELECT version, pg_is_in_recovery(), current_setting('transaction_isolation') = 'read committed' FROM ashlar_sharding.shard";

  public final String name;
  public final long maxMergeBytes;
  public final Duration maxWait;
  public final ExecutorService workers;
  public final LongAdder routed = new LongAdder();
  public final LongAdder scattered = new LongAdder();
  public final LongAdder rejected = new LongAdder();

  private final Map<String, Shard> shards = new LinkedHashMap<>();
  private final List<String> functions;
  private final LongSupplier ticker;
  private final AtomicReference<ShardMap> map;
  private volatile Planner planner;

  /** Counts the hints that the schema has changed, and those that {@link #planner} reflects. */
  private final AtomicLong schemaHints = new AtomicLong();

  private volatile long checkedHints;
  private volatile long plannerCheckedNanos;

  private record Lease(long version, long askedNanos) {}

  private record Observation(long version, boolean replica, boolean fresh) {}

  private static final class Shard {
    final DataSource pool;
    volatile Lease lease = new Lease(-1, 0);
    volatile String fingerprint = "";
    volatile String fencedFingerprint = "never";
    volatile @Nullable Boolean canPrepare;
    volatile long schemaCheckedNanos;

    Shard(DataSource pool, long now) {
      this.pool = pool;
      schemaCheckedNanos = now;
    }
  }

  public Cluster(ClusterSettings settings) throws SQLException {
    name = settings.name();
    maxMergeBytes = settings.maxMergeBytes();
    functions = List.copyOf(settings.functions());
    maxWait = settings.maxWait();
    ticker = settings.ticker();
    plannerCheckedNanos = ticker.getAsLong();
    settings
        .pools()
        .forEach((shard, pool) -> shards.put(shard, new Shard(pool, ticker.getAsLong())));
    ShardMap first = Installation.open(settings);
    map = new AtomicReference<>(first);
    List<String> trusted = functions;
    planner =
        new Planner(
            Jdbc.with(
                requireNonNull(settings.pools().get(first.home())),
                connection -> Catalog.load(connection, trusted)));
    String threadName = "ashlar-sharding-" + name;
    workers = Executors.newCachedThreadPool(Threads.daemonFactory(threadName));
  }

  public ShardMap map() {
    return requireNonNull(map.get());
  }

  /** Adopts a map unless a newer one is known. */
  public void learn(ShardMap next) {
    map.accumulateAndGet(next, (old, given) -> given.version() > old.version() ? given : old);
  }

  /** Returns the configured shards, including those that are not in the map yet. */
  public Set<String> configured() {
    return shards.keySet();
  }

  public DataSource pool(String shard) throws SQLException {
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
  public boolean hasLease(ShardMap used, String shard) throws SQLException {
    Lease lease = shard(shard).lease;
    return lease.version() == used.version()
        && ticker.getAsLong() - lease.askedNanos() < LEASE.toNanos();
  }

  /** Asks a shard whether a map still describes it. If not, the newer map is adopted. */
  public boolean confirm(ShardMap used, String shardName, Connection connection)
      throws SQLException {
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
      shard.schemaCheckedNanos = now - 2 * SCHEMA_CHECK_NANOS; // The rules may have changed.
      LOG.atDebug()
          .addKeyValue("name", name)
          .addKeyValue("version", map().version())
          .log("{} uses version {} of the shard map", name, map().version());
      return false;
    }
    if (seen.version() < used.version()) {
      ShardMap actual = used.readActual(shardName, connection);
      if (actual.version() > used.version()) {
        learn(actual);
        return false;
      }
      if (!used.agreesOn(shardName, actual)) {
        throw Errors.conflict(
            "Shard %s is behind: it has version %s of the shard map, and buckets have moved by version %s."
                    .formatted(shardName, seen.version(), used.version())
                + " Retry if this is a replica or an old snapshot."
                + " After a restore or failover, call Rebalancer.recover().");
      }
    }
    if (seen.fresh() && !seen.replica() && !used.isMoving(shardName)) {
      shard.lease = new Lease(used.version(), now);
    }
    if (now - shard.schemaCheckedNanos > SCHEMA_CHECK_NANOS) {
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
   * Fences each shard and notes its schema, so that only later changes send a statement to the home
   * shard.
   */
  public void noteSchemas() throws SQLException {
    for (String shard : map().shards()) {
      try (Connection connection = Jdbc.open(pool(shard))) {
        Jdbc.update(connection, Fence.INSTALL);
        shard(shard).fingerprint = Catalog.fingerprint(connection);
        shard(shard).fencedFingerprint = shard(shard).fingerprint;
        canPrepare(shard, connection);
      }
    }
  }

  public void suspectSchema() {
    schemaHints.incrementAndGet();
  }

  public boolean isSchemaSuspect() {
    return schemaHints.get() != checkedHints;
  }

  /** Returns whether the planner was last compared with the home shard more than a second ago. */
  public boolean isPlannerOld() {
    return ticker.getAsLong() - plannerCheckedNanos > SCHEMA_CHECK_NANOS;
  }

  public Planner planner() {
    return planner;
  }

  /** Returns the planner for the schema that the home shard has now. */
  public Planner refreshPlanner(Connection home) throws SQLException {
    long hints = schemaHints.get();
    long now = ticker.getAsLong();
    Planner current = planner;
    if (!Catalog.fingerprint(home).equals(current.catalog().fingerprint())) {
      current = newPlanner(home);
      planner = current;
      // A shard that returns to the schema that was noted last must still count as changed.
      shards.values().forEach(shard -> shard.fingerprint = "");
    }
    checkedHints = hints;
    plannerCheckedNanos = now;
    return current;
  }

  public Planner newPlanner(Connection connection) throws SQLException {
    return new Planner(Catalog.load(connection, functions));
  }

  /**
   * Fences the tables that were created on a shard without this data source, if there may be any.
   */
  public void updateFences(String shardName) throws SQLException {
    Shard shard = shard(shardName);
    String fingerprint = shard.fingerprint;
    if (!fingerprint.equals(shard.fencedFingerprint)) {
      Jdbc.with(shard.pool, connection -> Jdbc.update(connection, Fence.INSTALL));
      shard.fencedFingerprint = fingerprint;
    }
  }

  /** Returns whether a shard's server allows two-phase commit. */
  public boolean canPrepare(String shardName, Connection connection) throws SQLException {
    Shard shard = shard(shardName);
    Boolean known = shard.canPrepare;
    if (known == null) {
      known = !Jdbc.string(connection, "SHOW max_prepared_transactions").equals("0");
      shard.canPrepare = known;
    }
    return known;
  }

  /** Returns the bucket of a key in a table, or in all sharded tables if the table is null. */
  public int bucketOf(@Nullable String table, Object key) throws SQLException {
    if (!isSchemaSuspect()) {
      try {
        return planner.catalog().bucketOf(table, key);
      } catch (SQLException e) {
        // Another process may have just created or repaired the table.
      }
    }
    return Jdbc.with(pool(map().home()), this::refreshPlanner).catalog().bucketOf(table, key);
  }

  /**
   * Keeps rebalancers away until the transaction on the home shard ends, and returns the current
   * map.
   */
  public static ShardMap excludeMoves(Connection home) throws SQLException {
    boolean isLocked =
        Jdbc.exists(home, "SELECT WHERE pg_try_advisory_xact_lock_shared(?)", MOVE_LOCK);
    ShardMap current = ShardMap.read(home);
    if (!isLocked || current.move() != null) {
      throw Errors.rejected(
          "DDL, backfills and new table rules are not possible while buckets move",
          "Wait for the rebalancer, or call Rebalancer.recover() if it was interrupted");
    }
    return current;
  }
}
