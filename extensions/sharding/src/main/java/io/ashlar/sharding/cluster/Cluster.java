package io.ashlar.sharding.cluster;

import static java.util.Objects.requireNonNull;

import io.ashlar.resilience.concurrent.Threads;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.SqlStates;
import io.ashlar.sharding.schema.Catalog;
import io.ashlar.sharding.schema.SchemaCheck;
import io.ashlar.sharding.schema.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The view that one process has of the shards: their pools, the shard map and the tables.
 * Thread-safe.
 *
 * <h2>How a process learns that its map is outdated</h2>
 *
 * Nothing notifies it, and nothing depends on time. Every transaction and query compares the
 * version that it expects with the one that its shard stores, as part of the work (see {@link
 * Fence}). If they differ, {@link #reconcile} reads the shard's map. A newer map is adopted,
 * together with the shard's tables, because a migration also raises the version. An older map is
 * normal while a new version is being published, or after the publication was interrupted. The
 * shard then stays in use if both maps give it the same buckets.
 */
public final class Cluster {
  /** Limits the attempts of one operation. An operation is retried only if the map has changed. */
  public static final int MAX_ATTEMPTS = 20;

  public final String name;
  public final ExecutorService workers;
  public final LongAdder routed = new LongAdder();
  public final LongAdder scattered = new LongAdder();
  public final LongAdder rejected = new LongAdder();

  private final Map<String, DataSource> pools;
  private final Catalog.Declarations declarations;
  private final AtomicReference<ShardMap> map;
  private final AtomicReference<@Nullable Schema> schema = new AtomicReference<>();
  private final Map<String, Lag> lags = new ConcurrentHashMap<>();

  /**
   * How to read a shard, so that it returns exactly the buckets that a map gives it.
   *
   * @param version the version that the shard must store
   * @param copies the buckets whose rows it may have without owning them
   */
  public record View(long version, BitSet copies) {}

  /** The view to use for a shard that has not yet received the given version of the map. */
  private record Lag(long missingVersion, View view) {}

  /** A catalog, and a version that the map had already reached when the catalog was read. */
  private record Schema(long version, Catalog catalog) {}

  private Cluster(
      String name, Map<String, DataSource> pools, Catalog.Declarations declarations, ShardMap map) {
    this.name = name;
    this.pools = new LinkedHashMap<>(pools);
    this.declarations = declarations;
    this.map = new AtomicReference<>(map);
    workers = Executors.newCachedThreadPool(Threads.daemonFactory("ashlar-sharding-" + name));
  }

  /** Sets up new shards, and checks the known ones and their tables. */
  public static Cluster open(
      String name, Map<String, DataSource> pools, Catalog.Declarations declarations)
      throws SQLException {
    Cluster cluster = new Cluster(name, pools, declarations, Installation.open(pools));
    for (String shard : cluster.map().shards()) {
      cluster.checkAndFence(shard);
    }
    cluster.reloadCatalog();
    return cluster;
  }

  /** Returns the configured shards, including those that are not in the map. */
  public Set<String> configured() {
    return pools.keySet();
  }

  public DataSource pool(String shard) throws SQLException {
    DataSource pool = pools.get(shard);
    if (pool == null) {
      throw Errors.invalid(
          "Shard %s is not among those of %s: %s. Add it to the builder of every instance."
              .formatted(shard, name, pools.keySet()),
          SqlStates.CONFIG_FILE_ERROR);
    }
    return pool;
  }

  /** Borrows a connection in auto-commit mode. */
  public Connection borrow(String shard) throws SQLException {
    DataSource pool = pool(shard);
    try {
      return Jdbc.open(pool);
    } catch (SQLException e) {
      throw Errors.unavailable("Shard " + shard + ": " + e.getMessage(), e);
    }
  }

  /** Runs work in a transaction that holds a bucket on its owner. */
  public <T extends @Nullable Object, X extends Exception> T transaction(
      int bucket, Jdbc.Work<T, X> work) throws SQLException, X {
    routed.increment();
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      ShardMap usedMap = map();
      String shard = usedMap.owners().get(bucket);
      Connection connection = borrow(shard);
      try {
        connection.setAutoCommit(false);
        if (tryHold(connection, bucket, usedMap)) {
          T result = work.run(connection);
          Fence.commit(connection, shard);
          return result;
        }
      } finally {
        Jdbc.release(connection);
      }
    }
    throw keepsChanging();
  }

  /** Holds a bucket in a transaction that the caller controls. */
  public void hold(Connection connection, int bucket) throws SQLException {
    if (connection.getAutoCommit()) {
      throw Errors.invalid(
          "A key is held only in a transaction. Turn autoCommit off.",
          SqlStates.NO_ACTIVE_SQL_TRANSACTION);
    }
    routed.increment();
    if (!tryHold(connection, bucket, map())) {
      throw Errors.conflict(
          "The key is not on this connection's shard. Roll back, and retry with poolOf(key).");
    }
  }

  private boolean tryHold(Connection connection, int bucket, ShardMap usedMap) throws SQLException {
    Fence.Hold hold;
    try {
      hold = Fence.hold(connection, bucket, usedMap);
    } catch (SQLException e) {
      if (!Errors.state(e).equals(SqlStates.SERIALIZATION_FAILURE)) {
        throw e;
      }
      // The bucket has changed since this transaction's snapshot, which is an error above READ
      // COMMITTED. Only a new transaction can read the new map.
      connection.rollback();
      adopt(ShardMap.read(connection), connection);
      return false;
    }
    if (hold.version() != viewOf(hold.shard(), usedMap).version()) {
      reconcile(hold.shard(), usedMap, connection);
    }
    return hold.isHeld();
  }

  /** Returns the failure of an operation that has used up its {@link #MAX_ATTEMPTS}. */
  public static SQLException keepsChanging() {
    return Errors.conflict("The shard map keeps changing. Retry.");
  }

  public ShardMap map() {
    return requireNonNull(map.get());
  }

  /**
   * Adopts a map unless a newer one is known. The caller must ensure that the catalog is current.
   */
  public void learn(ShardMap next) {
    map.accumulateAndGet(next, (old, given) -> given.version() > old.version() ? given : old);
  }

  public View viewOf(String shard, ShardMap usedMap) {
    Lag lag = lags.get(shard);
    return lag != null && lag.missingVersion() == usedMap.version()
        ? lag.view()
        : new View(usedMap.version(), usedMap.copiesOn(shard));
  }

  /**
   * Handles a shard whose stored map version is not the expected one. A newer map is adopted. An
   * older one is tolerated if it gives the shard the same buckets; otherwise this method throws.
   */
  public void reconcile(String shard, ShardMap usedMap, Connection connection) throws SQLException {
    ShardMap stored = ShardMap.read(connection);
    if (stored.version() >= usedMap.version()) {
      lags.remove(shard);
      adopt(stored, connection);
      return;
    }
    ShardMap actual = usedMap.actual(shard, stored, connection);
    if (!usedMap.agreesOn(shard, actual)) {
      throw Errors.conflict(
          "Shard %s is behind: it has version %s of the shard map, and buckets have moved by version %s."
                  .formatted(shard, stored.version(), usedMap.version())
              + " After a restore or failover, call Rebalancer.recover().");
    }
    lags.put(shard, new Lag(usedMap.version(), new View(stored.version(), actual.copiesOn(shard))));
  }

  /** Adopts the newest map of all shards, including shards that only a newer map lists. */
  void refresh() throws SQLException {
    ShardMap known;
    do {
      known = map();
      for (String shard : known.shards()) {
        try (Connection connection = borrow(shard)) {
          adopt(ShardMap.read(connection), connection);
        }
      }
    } while (map().version() > known.version());
  }

  /**
   * Adopts a shard's map if it is newer. The catalog is loaded first, so that a thread that sees
   * the new map also sees the new tables.
   */
  private void adopt(ShardMap stored, Connection connection) throws SQLException {
    if (stored.version() > map().version()) {
      loadCatalog(stored.version(), connection);
      learn(stored);
    }
  }

  public Catalog catalog() {
    return requireNonNull(schema.get()).catalog();
  }

  /** Reads the tables again, from the first shard that responds. */
  public Catalog reloadCatalog() throws SQLException {
    SQLException failure = null;
    for (String shard : map().shards()) {
      try {
        return catalogOf(shard);
      } catch (SQLException e) {
        failure = e;
      }
    }
    throw requireNonNull(failure);
  }

  /** Reads the tables again, from one shard. */
  public Catalog catalogOf(String shard) throws SQLException {
    long version = map().version();
    try (Connection connection = borrow(shard)) {
      return loadCatalog(version, connection);
    }
  }

  private Catalog loadCatalog(long version, Connection connection) throws SQLException {
    Schema loaded = new Schema(version, Catalog.load(connection, declarations));
    schema.updateAndGet(old -> old == null || old.version() <= version ? loaded : old);
    return loaded.catalog();
  }

  public int bucketOf(Object key) throws SQLException {
    requireNonNull(key, "key");
    Table table = catalog().anyFenced();
    if (table == null) {
      table = reloadCatalog().anyFenced(); // Another process may have created the tables.
    }
    if (table == null) {
      throw Errors.invalid(
          "None of the sharded tables %s exists with the declared key. Create them with migrate(...)."
              .formatted(declarations.keys().keySet()),
          SqlStates.UNDEFINED_TABLE);
    }
    int bucket = table.bucketOf(key);
    if (bucket < 0) {
      throw Errors.invalid(
          "The %s %s is not a shard key of type %s."
              .formatted(key.getClass().getSimpleName(), key, table.keyType()),
          SqlStates.INVALID_PARAMETER_VALUE);
    }
    return bucket;
  }

  /** Returns the number of buckets to which keys can map. */
  public int usedBuckets() {
    return declarations.partitioning().usedBuckets();
  }

  /**
   * Checks the declared tables of a shard, and installs the {@link Fence} trigger on new tables if
   * the shard is in the map.
   */
  public void checkAndFence(String shard) throws SQLException {
    Jdbc.transaction(
        pool(shard),
        connection -> {
          Jdbc.update(
              connection,
              "SET TRANSACTION ISOLATION LEVEL READ COMMITTED; SELECT pg_advisory_xact_lock(?); SET LOCAL lock_timeout = '5s'",
              Jdbc.INSTALL_LOCK);
          for (Table table : new SchemaCheck(shard, connection, declarations).checkedTables()) {
            if (!table.isFenced() && map().shards().contains(shard)) {
              Fence.install(table, shard, connection);
            }
          }
          return true;
        });
  }

  /** Rejects a shard with a table whose rows a move would leave behind. */
  public void requireAllDeclared(String shard) throws SQLException {
    try (Connection connection = borrow(shard)) {
      new SchemaCheck(shard, connection, declarations).requireAllDeclared();
    }
  }

  /**
   * Rejects a migration unless each row is on its owner and nowhere else. The caller must hold the
   * {@link ClusterLock}.
   */
  public void requireSettled() throws SQLException {
    ShardMap current = map();
    if (current.move() != null) {
      throw Errors.rejected(
          "A migration is not possible, because a move was interrupted",
          "Call Rebalancer.recover()");
    }
    for (String shard : current.shards()) {
      try (Connection connection = borrow(shard)) {
        reconcile(shard, current, connection);
      }
    }
  }

  /**
   * Raises the map's version, so that every process reads the tables again. The caller must hold
   * the {@link ClusterLock}.
   */
  public void announceSchema() throws SQLException {
    ShardMap next = map().with(null);
    for (String shard : next.shards()) {
      Jdbc.transaction(pool(shard), next::write);
    }
    refresh();
  }
}
