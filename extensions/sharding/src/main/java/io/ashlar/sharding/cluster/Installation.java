package io.ashlar.sharding.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.SqlStates;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import javax.sql.DataSource;

/** Writes the map to new shards, and verifies the name and the cluster id of existing ones. */
public final class Installation {
  private static final int FORMAT = 1;
  private static final String LOCALE =
      """
      SELECT concat_ws(' ', pg_encoding_to_char(encoding), datcollate, datctype, to_jsonb(d) ->> 'datlocale', to_jsonb(d) ->> 'daticulocale')
      FROM pg_database d WHERE datname = current_database()\
      """;

  private Installation() {}

  /** Returns the newest map of the shards. Concurrent and interrupted calls are harmless. */
  static ShardMap open(Map<String, DataSource> pools) throws SQLException {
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
      DataSource first = requireNonNull(pools.get(map.shards().get(0)));
      for (String shard : map.shards()) {
        enroll(shard, requireNonNull(pools.get(shard)), first);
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
    return map;
  }

  /**
   * Returns the cluster id of a database as a one-element list, or an empty list if the database is
   * not a shard yet.
   */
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
                SqlStates.CONFIG_FILE_ERROR);
          }
          if (!row.getString(1).equals(shard)) {
            throw mismatch("The database given as " + shard + " is the shard " + row.getString(1));
          }
          return row.getString(2);
        });
  }

  /** Makes a database a shard without buckets, in the cluster to which {@code member} belongs. */
  public static void enroll(String shard, DataSource pool, DataSource member) throws SQLException {
    String expected = Jdbc.with(member, connection -> Jdbc.string(connection, LOCALE));
    String actual = Jdbc.with(pool, connection -> Jdbc.string(connection, LOCALE));
    if (!actual.equals(expected) || !actual.startsWith("UTF8")) {
      throw Errors.invalid(
          "Shard %s has the encoding and locale %s. All shards need UTF8 and the same locale; the first has %s."
              .formatted(shard, actual, expected),
          SqlStates.CONFIG_FILE_ERROR);
    }
    installBarrier(pool);
    Jdbc.install(pool, "marker", readScript());
    String find = "SELECT cluster FROM ashlar_sharding.shard";
    List<String> known = Jdbc.with(member, connection -> Jdbc.strings(connection, find));
    String cluster = known.isEmpty() ? UUID.randomUUID().toString() : known.get(0);
    Jdbc.transaction(
        pool,
        connection -> {
          Jdbc.update(connection, "SELECT pg_advisory_xact_lock(" + Jdbc.INSTALL_LOCK + ")");
          List<String> storedCluster = identity(shard, connection);
          if (storedCluster.isEmpty()) {
            String insert = "INSERT INTO ashlar_sharding.shard VALUES (?, ?::uuid, ?, 0, '{}')";
            Jdbc.update(connection, insert, shard, cluster, FORMAT);
          } else if (!known.isEmpty() && !storedCluster.equals(known)) {
            throw mismatch("The database given as " + shard + " belongs to another cluster");
          }
          return true;
        });
  }

  private static SQLException mismatch(String problem) {
    return Errors.invalid(
        problem + ". Check the names and URLs of the shards.", SqlStates.CONFIG_FILE_ERROR);
  }

  /**
   * Creates the table of the saga barrier. If a transaction on a shard key writes a barrier row,
   * the row moves with that key's bucket.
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

  /**
   * Rejects a pool that leads to a shard, because rows written directly to it could move to another
   * database.
   */
  public static void requireUnsharded(DataSource database, String remedy) throws SQLException {
    String find = "SELECT WHERE to_regclass('ashlar_sharding.shard') IS NOT NULL";
    if (Jdbc.with(database, connection -> Jdbc.exists(connection, find))) {
      throw Errors.rejected(
          database + " is sharded, so its rows can move to another database", remedy);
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
