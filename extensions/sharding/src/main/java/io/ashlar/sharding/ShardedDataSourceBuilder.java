package io.ashlar.sharding;

import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.cluster.Cluster;
import io.ashlar.sharding.cluster.ClusterSettings;
import io.ashlar.sharding.jdbc.SqlWaits;
import io.ashlar.sharding.plan.Rule;
import io.ashlar.sharding.plan.Rule.Strategy;
import io.ashlar.sharding.sql.Lexer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link ShardedDataSource} from its shards and table rules. Not thread-safe.
 *
 * <p>Names of tables, columns and functions are written as in SQL, without a schema: they are
 * folded to lower case unless they are in double quotes. Tables need not exist yet. Their rules are
 * stored in the shards, so an instance of an older release follows them, too.
 */
public final class ShardedDataSourceBuilder {
  private static final Pattern NAME = Pattern.compile("[\\p{L}_][\\p{L}\\d_$]*|\"[^\"]+\"");

  private final Map<String, DataSource> pools = new LinkedHashMap<>();
  private final Map<String, Rule> rules = new HashMap<>();
  private final List<String> functions = new ArrayList<>();
  private String name = "sharded";
  private long maxMergeBytes = 16 << 20;
  private LongSupplier ticker = System::nanoTime;
  private Duration maxWait = Duration.ofSeconds(30);
  private @Nullable Duration recoveryInterval = Duration.ofSeconds(5);

  ShardedDataSourceBuilder() {}

  /**
   * Sets the name in logs and meters.
   *
   * @param name by default {@code sharded}
   * @return this builder
   */
  public ShardedDataSourceBuilder name(String name) {
    this.name = requireNonNull(name, "name");
    return this;
  }

  /**
   * Adds a shard. The first build distributes the buckets evenly over all shards, and makes the
   * first one the home shard. A shard that is added later stays unused until a {@link Rebalancer}
   * fills it.
   *
   * @param shard a name that never changes
   * @param pool its connection pool, which is never closed by Ashlar
   * @return this builder
   */
  public ShardedDataSourceBuilder shard(String shard, DataSource pool) {
    if (pools.putIfAbsent(requireNonNull(shard, "shard"), requireNonNull(pool, "pool")) != null) {
      throw new IllegalArgumentException("shard " + shard + " is added twice");
    }
    return this;
  }

  /**
   * Shards a table by the hash of a column. Tables with equal keys can be joined.
   *
   * @param table the table
   * @param key a column of an integer type, {@code text}, {@code varchar} or {@code uuid}
   * @return this builder
   */
  public ShardedDataSourceBuilder table(String table, String key) {
    return add(table, new Rule(Strategy.HASH, identifier(key), List.of()));
  }

  /**
   * Shards a table by the remainder of an integer column, which is its bucket. Bucket {@code b}
   * begins on shard {@code b % shards}.
   *
   * @param table the table
   * @param key the column
   * @param modulus 1 to 1,024; a large one leaves more freedom to move buckets later
   * @return this builder
   */
  public ShardedDataSourceBuilder tableByModulo(String table, String key, int modulus) {
    if (modulus < 1 || modulus > Rule.BUCKETS) {
      throw new IllegalArgumentException("modulus=" + modulus + ", must be 1 to " + Rule.BUCKETS);
    }
    return add(table, new Rule(Strategy.MODULO, identifier(key), List.of((long) modulus)));
  }

  /**
   * Shards a table by ranges of an integer column. Keys below the first bound are in bucket 0, keys
   * from there to below the second bound in bucket 1, and so on.
   *
   * @param table the table
   * @param key the column
   * @param bounds 1 to 1,023 ascending values
   * @return this builder
   */
  public ShardedDataSourceBuilder tableByRange(String table, String key, long... bounds) {
    List<Long> given = Arrays.stream(bounds).boxed().toList();
    if (given.isEmpty()
        || given.size() >= Rule.BUCKETS
        || !given.equals(List.copyOf(new TreeSet<>(given)))) {
      throw new IllegalArgumentException(
          "bounds=" + given + ", must be 1 to 1,023 ascending values");
    }
    return add(table, new Rule(Strategy.RANGE, identifier(key), given));
  }

  /**
   * Keeps a copy of a small table on every shard, so that any table can be joined with it.
   *
   * @param table the table
   * @return this builder
   */
  public ShardedDataSourceBuilder referenceTable(String table) {
    return add(table, new Rule(Strategy.REFERENCE, "", List.of()));
  }

  /**
   * Declares that a function of your own uses no rows of another shard and changes no shard key.
   * Statements and triggers with other functions of your own are rejected.
   *
   * @param function the function
   * @return this builder
   */
  public ShardedDataSourceBuilder trustedFunction(String function) {
    functions.add(identifier(function));
    return this;
  }

  /**
   * Limits the total size of the partial results that a query sorts or groups across shards. Each
   * value counts as the length of its text plus 32 bytes. A query above the limit is rejected,
   * after each shard has sent at most this much.
   *
   * @param bytes positive; by default 16 MiB
   * @return this builder
   */
  public ShardedDataSourceBuilder maxMergeBytes(long bytes) {
    if (bytes < 1) {
      throw new IllegalArgumentException("maxMergeBytes=" + bytes + ", must be positive");
    }
    maxMergeBytes = bytes;
    return this;
  }

  /**
   * Sets the time source that determines when the cached shard map and schema are revalidated.
   *
   * @param ticker monotonic nanoseconds; by default {@link System#nanoTime}
   * @return this builder
   */
  public ShardedDataSourceBuilder ticker(LongSupplier ticker) {
    this.ticker = requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Limits how long DDL, a backfill or a write to a reference table keeps trying to get its locks
   * on all shards. It then fails with SQLSTATE 40001.
   *
   * @param time 30 seconds by default; the current deadline can shorten it
   * @return this builder
   */
  public ShardedDataSourceBuilder maxWait(Duration time) {
    maxWait = SqlWaits.positive("maxWait", time);
    return this;
  }

  /**
   * Disables the background thread that calls {@link ShardedDataSource#recover} every five seconds.
   * The application must then call that method itself.
   *
   * @return this builder
   */
  public ShardedDataSourceBuilder withoutRecovery() {
    recoveryInterval = null;
    return this;
  }

  /**
   * Connects to every shard, and creates the schema {@code ashlar_sharding} on new ones.
   *
   * @return the data source
   * @throws SQLException if a shard is unreachable, if names, databases or keys differ from those
   *     of earlier builds, or if a table has a constraint that shards cannot enforce
   * @throws IllegalStateException if no shard was added
   */
  public ShardedDataSource build() throws SQLException {
    if (pools.isEmpty()) {
      throw new IllegalStateException("no shard was added");
    }
    Cluster cluster =
        new Cluster(
            new ClusterSettings(name, pools, rules, functions, maxMergeBytes, maxWait, ticker));
    cluster.planner().catalog().requireNoProblemsExcept(Map.of());
    cluster.noteSchemas();
    return new ShardedDataSource(cluster, recoveryInterval);
  }

  private ShardedDataSourceBuilder add(String table, Rule rule) {
    if (rules.putIfAbsent(identifier(table), rule) != null) {
      throw new IllegalArgumentException("table " + table + " is declared twice");
    }
    return this;
  }

  private static String identifier(String text) {
    if (!NAME.matcher(text).matches()) {
      throw new IllegalArgumentException("'" + text + "' must be one name, without a schema");
    }
    return text.startsWith("\"") ? text.replace("\"", "") : Lexer.fold(text);
  }
}
