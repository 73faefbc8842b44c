package io.ashlar.sharding.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.plan.Catalog;
import io.ashlar.sharding.plan.Rule;
import io.ashlar.sharding.plan.Table;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import javax.sql.DataSource;

/** Writes the map and the rules to new shards, and checks that known ones are what they were. */
public final class Installation {
  private static final int FORMAT = 1;
  private static final String LOCALE =
      """
      SELECT concat_ws(' ', pg_encoding_to_char(encoding), datcollate, datctype, to_jsonb(d) ->> 'datlocale', to_jsonb(d) ->> 'daticulocale')
      FROM pg_database d WHERE datname = current_database()\
      """;

  private static final String USED_SEQUENCES =
      """
      SELECT name FROM pg_sequences, format('%I.%I', schemaname, sequencename) name
      WHERE last_value <> CASE WHEN increment_by > 0 THEN max_value ELSE min_value END
        AND pg_has_role(sequenceowner, 'USAGE') AND NOT starts_with(sequencename, 'ashlar_')
        AND NOT EXISTS (SELECT FROM pg_depend JOIN pg_class c ON c.oid = objid AND c.tableoid = classid
                        WHERE relname = sequencename AND deptype = 'e')
      """;

  private Installation() {}

  /** Returns the newest map of the shards. Concurrent and interrupted calls are harmless. */
  static ShardMap open(ClusterSettings settings) throws SQLException {
    Map<String, DataSource> pools = settings.pools();
    ShardMap map = ShardMap.initial(List.copyOf(pools.keySet()));
    Map<String, String> clusters = new HashMap<>();
    for (Map.Entry<String, DataSource> shard : pools.entrySet()) {
      try (Connection connection = Jdbc.open(shard.getValue())) {
        for (String cluster : identity(shard.getKey(), connection)) {
          clusters.put(shard.getKey(), cluster);
          ShardMap stored = ShardMap.read(connection);
          map = stored.version() > map.version() ? stored : map;
        }
      }
    }
    if (Set.copyOf(clusters.values()).size() > 1) {
      throw mismatch("The databases belong to different sharded clusters: " + clusters);
    }
    if (!pools.keySet().containsAll(map.shards())) {
      throw mismatch(
          "The map has the shards " + map.shards() + ", but the builder " + pools.keySet());
    }
    if (map.version() == 0) {
      for (String shard : map.shards().subList(1, map.shards().size())) {
        requireUnusedSequences(shard, requireNonNull(pools.get(shard)));
      }
      DataSource home = requireNonNull(pools.get(map.home()));
      for (String shard : map.shards()) {
        enroll(shard, requireNonNull(pools.get(shard)), home);
      }
      map = map.with(null);
    }
    for (String shard : map.shards()) {
      DataSource pool = requireNonNull(pools.get(shard));
      if (Jdbc.with(pool, connection -> identity(shard, connection)).isEmpty()) {
        throw mismatch(
            "Shard " + shard + " is in the map, but its database is new or was replaced");
      }
      if (map.version() == 1) {
        Jdbc.transaction(pool, map::write);
      }
    }
    return register(settings, map);
  }

  /** The fence exhausts these sequences, which would break an application that still uses them. */
  private static void requireUnusedSequences(String shard, DataSource pool) throws SQLException {
    List<String> used = Jdbc.with(pool, connection -> Jdbc.strings(connection, USED_SEQUENCES));
    if (!used.isEmpty()) {
      throw Errors.invalid(
          "Shard %s has used the sequences %s, but only the home shard may issue numbers. Advance the home shard's sequences beyond them, and run ALTER SEQUENCE ... RESTART on this shard."
              .formatted(shard, used),
          "F0000");
    }
  }

  /** Returns the cluster of a database, or nothing if it is no shard yet. */
  private static List<String> identity(String shard, Connection connection) throws SQLException {
    if (!Jdbc.exists(connection, "SELECT WHERE to_regclass('ashlar_sharding.shard') IS NOT NULL")) {
      return List.of();
    }
    return Jdbc.list(
        connection,
        "SELECT name, cluster, format FROM ashlar_sharding.shard",
        row -> {
          if (row.getInt(3) > FORMAT) {
            throw Errors.invalid(
                "Shard " + shard + " has the format " + row.getInt(3) + ". Upgrade Ashlar.",
                "F0000");
          }
          if (!row.getString(1).equals(shard)) {
            throw mismatch("The database given as " + shard + " is the shard " + row.getString(1));
          }
          return row.getString(2);
        });
  }

  /** Makes a database a shard of the home shard's cluster, without buckets. */
  public static void enroll(String shard, DataSource pool, DataSource home) throws SQLException {
    String expected = Jdbc.with(home, connection -> Jdbc.string(connection, LOCALE));
    String actual = Jdbc.with(pool, connection -> Jdbc.string(connection, LOCALE));
    if (!actual.equals(expected) || !actual.startsWith("UTF8")) {
      throw Errors.invalid(
          "Shard %s has the encoding and locale %s. All shards need UTF8 and the same locale; the first has %s."
              .formatted(shard, actual, expected),
          "F0000");
    }
    installBarrier(pool);
    Jdbc.install(pool, "rule", readScript());
    String find = "SELECT cluster FROM ashlar_sharding.shard";
    List<String> known = Jdbc.with(home, connection -> Jdbc.strings(connection, find));
    String cluster = known.isEmpty() ? UUID.randomUUID().toString() : known.get(0);
    Jdbc.transaction(
        pool,
        connection -> {
          Jdbc.update(connection, "SELECT pg_advisory_xact_lock(" + Jdbc.INSTALL_LOCK + ")");
          List<String> own = identity(shard, connection);
          if (own.isEmpty()) {
            String insert = "INSERT INTO ashlar_sharding.shard VALUES (?, ?::uuid, ?, 0, '{}')";
            Jdbc.update(connection, insert, shard, cluster, FORMAT);
            Jdbc.update(connection, "INSERT INTO ashlar_sharding.change DEFAULT VALUES");
            Jdbc.update(connection, "INSERT INTO ashlar_sharding.pending DEFAULT VALUES");
          } else if (!known.isEmpty() && !own.equals(known)) {
            throw mismatch("The database given as " + shard + " belongs to another cluster");
          }
          return true;
        });
  }

  /**
   * Stores new rules, after checking that existing rows are where they would be put. They get a new
   * version of the map, which is returned.
   */
  private static ShardMap register(ClusterSettings settings, ShardMap known) throws SQLException {
    ShardMap map = known;
    List<Connection> connections = new ArrayList<>();
    try {
      Map<String, Set<String>> checksums = new HashMap<>();
      List<Catalog> catalogs = new ArrayList<>();
      for (String shard : map.shards()) {
        Connection connection = requireNonNull(settings.pools().get(shard)).getConnection();
        connections.add(connection);
        connection.setAutoCommit(false);
        List<String> added = store(connection, settings.rules());
        if (added.isEmpty()) {
          continue;
        }
        if (shard.equals(map.home())) {
          ShardMap current = Cluster.excludeMoves(connection);
          map = (current.version() > map.version() ? current : map).with(null);
        }
        // A shard that is behind must keep its old version, by which it is recognized.
        if (map.agreesOn(shard, ShardMap.read(connection))) {
          map.write(connection);
        }
        // The fence waits for open writers, whose rows the check below could not see.
        Jdbc.update(connection, Fence.INSTALL);
        Catalog catalog = Catalog.load(connection, settings.functions());
        for (String name : added) {
          Table table = catalog.tables().get(name);
          if (table != null && !isPlaced(connection, table, map.bucketsOf(shard), checksums)) {
            throw Errors.invalid(
                "Table %s already has rows on shard %s that do not fit the rule %s. Create a new table, and copy the rows through the sharded data source."
                    .formatted(name, shard, table.rule()),
                "F0000");
          }
        }
        catalogs.add(catalog);
      }
      // A stored rule applies to every instance, so it must not outlive a build that fails.
      for (Catalog catalog : catalogs) {
        catalog.requireNoProblemsExcept(Map.of());
      }
      for (Connection connection : connections) {
        connection.commit();
      }
      return map;
    } finally {
      connections.forEach(Jdbc::release);
    }
  }

  /** Stores rules in a shard, and returns the tables whose rule is new. */
  public static List<String> store(Connection connection, Map<String, Rule> rules)
      throws SQLException {
    List<String> added = new ArrayList<>();
    Map<String, Rule> stored = Catalog.rules(connection);
    for (Map.Entry<String, Rule> entry : new TreeMap<>(rules).entrySet()) {
      Rule rule = entry.getValue();
      Rule old = stored.get(entry.getKey());
      if (old == null) {
        Jdbc.update(
            connection,
            "INSERT INTO ashlar_sharding.rule VALUES (?, ?, ?, ?::text[]::bigint[]) ON CONFLICT DO NOTHING",
            entry.getKey(),
            rule.strategy().name(),
            rule.key(),
            rule.arguments().stream().map(String::valueOf).toList());
        added.add(entry.getKey());
      } else if (!old.equals(rule)) {
        throw Errors.invalid(
            "Table %s is distributed by %s, not %s. Declare a new table; or, if it is empty, delete its row in ashlar_sharding.rule on each shard."
                .formatted(entry.getKey(), old, rule),
            "F0000");
      }
    }
    return added;
  }

  private static boolean isPlaced(
      Connection connection, Table table, BitSet owned, Map<String, Set<String>> checksums)
      throws SQLException {
    // A query fails rather than overlook the rows that a policy hides. An empty table has none.
    Jdbc.update(
        connection,
        "SELECT set_config('row_security', (sum(pg_relation_size(oid)) = 0)::text, true) FROM ashlar_sharding.relation WHERE relname = ? AND relkind = 'r'",
        table.name());
    if (table.isReference()) {
      Set<String> seen = checksums.computeIfAbsent(table.name(), name -> new HashSet<>());
      seen.add(Jdbc.string(connection, table.checksumSql("true")));
      return seen.size() == 1;
    }
    return table.keyType() == null
        || !Jdbc.exists(
            connection,
            "SELECT FROM %s WHERE (%s) IS NOT TRUE LIMIT 1"
                .formatted(table.qualifiedName(), table.inBuckets("", owned)));
  }

  private static SQLException mismatch(String problem) {
    return Errors.invalid(problem + ". Check the names and URLs of the shards.", "F0000");
  }

  /**
   * Creates the table of the saga barrier. A row that a bound connection writes moves with its
   * bucket.
   */
  public static void installBarrier(DataSource database) throws SQLException {
    Jdbc.install(
        database,
        "barrier",
        """
        CREATE TABLE IF NOT EXISTS ashlar_sharding.barrier (
          branch text PRIMARY KEY, state text NOT NULL, created timestamptz NOT NULL DEFAULT now(),
          bucket int DEFAULT nullif(current_setting('ashlar.bucket', true), '')::int);
        ALTER TABLE ashlar_sharding.barrier REPLICA IDENTITY FULL
        """);
  }

  /** Rejects the pool of a shard for durable work, whose rows could move away. */
  public static void requireUnsharded(DataSource database, String wayOut) throws SQLException {
    String find = "SELECT WHERE to_regclass('ashlar_sharding.shard') IS NOT NULL";
    if (Jdbc.with(database, connection -> Jdbc.exists(connection, find))) {
      throw Errors.rejected(
          database + " is sharded, so its rows can move to another database", wayOut);
    }
  }

  private static String readScript() {
    try (InputStream script = Installation.class.getResourceAsStream("shard-" + FORMAT + ".sql")) {
      return new String(requireNonNull(script).readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
