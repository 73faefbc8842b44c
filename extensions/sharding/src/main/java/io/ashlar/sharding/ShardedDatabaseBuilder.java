package io.ashlar.sharding;

import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.cluster.Cluster;
import io.ashlar.sharding.jdbc.SqlWaits;
import io.ashlar.sharding.schema.Catalog;
import io.ashlar.sharding.schema.Partitioning;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import javax.sql.DataSource;

/**
 * Builds a {@link ShardedDatabase} from its shards and tables. Not thread-safe.
 *
 * <p>Tables and columns are named as PostgreSQL stores them, which is usually in lower case, and
 * without quotes or a schema. Tables are found on the pools' {@code search_path}, and need not
 * exist yet. All sharded tables share one strategy, which is hashing by default, so rows with equal
 * keys are always on the same shard.
 */
public final class ShardedDatabaseBuilder {
  private final Map<String, DataSource> pools = new LinkedHashMap<>();
  private final Map<String, String> keys = new HashMap<>();
  private final Set<String> localTables = new HashSet<>();
  private Partitioning partitioning = new Partitioning.Hash();
  private String name = "sharded";
  private int maxMergeRows = 100_000;
  private Duration maxWait = Duration.ofSeconds(30);

  ShardedDatabaseBuilder() {}

  /**
   * Sets the name in logs and meters.
   *
   * @param name by default {@code sharded}
   * @return this builder
   */
  public ShardedDatabaseBuilder name(String name) {
    this.name = requireNonNull(name, "name");
    return this;
  }

  /**
   * Adds a shard. The first build assigns the buckets to the shards round-robin, in the order in
   * which they were added, so instances that start together must agree on that order. A shard that
   * is added later stays unused until a {@link Rebalancer} fills it.
   *
   * @param shard a name that never changes
   * @param pool connects to the shard's primary, and is never closed by Ashlar
   * @return this builder
   */
  public ShardedDatabaseBuilder shard(String shard, DataSource pool) {
    if (pools.putIfAbsent(requireNonNull(shard, "shard"), requireNonNull(pool, "pool")) != null) {
      throw new IllegalArgumentException("shard " + shard + " is added twice");
    }
    return this;
  }

  /**
   * Declares a sharded table, whose rows move with their bucket.
   *
   * @param table the table
   * @param key its shard key: a column of an integer type, or for hashing also of type {@code
   *     text}, {@code varchar} or {@code uuid}
   * @return this builder
   */
  public ShardedDatabaseBuilder table(String table, String key) {
    keys.put(requireNew(table), requireNonNull(key, "key"));
    return this;
  }

  /**
   * Declares a table in which each shard has rows of its own that never move, such as an outbox.
   * Tables whose names begin with {@code ashlar_}, and the history tables of Flyway and Liquibase,
   * are local without a declaration.
   *
   * @param table the table
   * @return this builder
   */
  public ShardedDatabaseBuilder localTable(String table) {
    localTables.add(requireNew(table));
    return this;
  }

  private String requireNew(String table) {
    if (keys.containsKey(requireNonNull(table, "table")) || localTables.contains(table)) {
      throw new IllegalArgumentException("table " + table + " is declared twice");
    }
    return table;
  }

  /**
   * Partitions by modulo: the bucket of an integer key is the key modulo the given number. Bucket
   * {@code b} begins on shard {@code b % shards}.
   *
   * @param modulus 1 to 1,024; a large one leaves more freedom to move buckets later
   * @return this builder
   */
  public ShardedDatabaseBuilder byModulo(int modulus) {
    if (modulus < 1 || modulus > Partitioning.BUCKETS) {
      throw new IllegalArgumentException("modulus=" + modulus + ", must be 1 to 1,024");
    }
    partitioning = new Partitioning.Modulo(modulus);
    return this;
  }

  /**
   * Partitions by range: each range of integer keys is one bucket. Keys below the first bound are
   * in bucket 0, keys from there to below the second bound in bucket 1, and so on.
   *
   * @param bounds 1 to 1,023 ascending values
   * @return this builder
   */
  public ShardedDatabaseBuilder byRange(long... bounds) {
    List<Long> given = Arrays.stream(bounds).boxed().toList();
    if (given.isEmpty()
        || given.size() >= Partitioning.BUCKETS
        || !given.equals(List.copyOf(new TreeSet<>(given)))) {
      throw new IllegalArgumentException(
          "bounds=" + given + ", must be 1 to 1,023 ascending values");
    }
    partitioning = new Partitioning.Range(given);
    return this;
  }

  /**
   * Limits the rows that a query across shards collects in memory. Each shard sends one row for
   * each of its groups, or without groups at most {@code LIMIT} rows. A query whose shards send
   * more in total is rejected.
   *
   * @param rows 1 to 100 million; by default 100,000
   * @return this builder
   */
  public ShardedDatabaseBuilder maxMergeRows(int rows) {
    if (rows < 1 || rows > 100_000_000) {
      throw new IllegalArgumentException("maxMergeRows=" + rows + ", must be 1 to 100 million");
    }
    maxMergeRows = rows;
    return this;
  }

  /**
   * Limits how long {@link ShardedDatabase#migrate} waits for a rebalancer or another migration.
   *
   * @param maxWait 30 seconds by default; the current deadline can shorten it
   * @return this builder
   */
  public ShardedDatabaseBuilder maxWait(Duration maxWait) {
    this.maxWait = SqlWaits.positive("maxWait", maxWait);
    return this;
  }

  /**
   * Connects to every shard, creates the schema {@code ashlar_sharding} on new ones, and adds a
   * trigger to each sharded table that lacks it.
   *
   * @return the sharded database
   * @throws SQLException if a shard is unreachable; if names, databases, keys or the strategy
   *     differ from those of earlier builds; or if a sharded table has a sequence, a unique or
   *     foreign key without the shard key, an inheritance relation, or rows of another shard
   * @throws IllegalStateException if no shard was added
   */
  public ShardedDatabase build() throws SQLException {
    if (pools.isEmpty()) {
      throw new IllegalStateException("no shard was added");
    }
    var declarations =
        new Catalog.Declarations(partitioning, Map.copyOf(keys), Set.copyOf(localTables));
    return new ShardedDatabase(Cluster.open(name, pools, declarations), maxMergeRows, maxWait);
  }
}
