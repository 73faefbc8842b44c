package io.ashlar.sharding.move;

import io.ashlar.sharding.cluster.Cluster;
import io.ashlar.sharding.cluster.Installation;
import io.ashlar.sharding.cluster.ShardMap;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.schema.Catalog;
import io.ashlar.sharding.schema.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** Checks that buckets can move to a shard, and adds that shard to the map if it is new. */
public final class TargetShard {
  private static final String UNMOVABLE_PARTS =
      """
      SELECT FROM pg_class c JOIN pg_attribute k ON k.attrelid = c.oid AND k.attname = ?
      WHERE coalesce(pg_partition_root(c.oid), c.oid) = ?::regclass AND c.relkind = 'r'
        AND NOT (c.relpersistence = 'p' AND (c.relreplident = 'f' OR EXISTS (
        SELECT FROM pg_index i WHERE i.indrelid = c.oid AND i.indimmediate AND k.attnum = ANY(i.indkey)
          AND (c.relreplident = 'd' AND i.indisprimary OR c.relreplident = 'i' AND i.indisreplident))))\
      """;

  /** From PostgreSQL 18 on, a published table with such an identity cannot be updated. */
  private static final String GENERATED_IDENTITY =
      """
      SELECT FROM pg_class c JOIN pg_attribute g ON g.attrelid = c.oid AND g.attgenerated <> '' AND NOT g.attisdropped
      WHERE coalesce(pg_partition_root(c.oid), c.oid) = ?::regclass AND c.relkind = 'r'
        AND current_setting('server_version_num')::int >= 180000 AND (c.relreplident = 'f' OR EXISTS (
        SELECT FROM pg_index i WHERE i.indrelid = c.oid AND g.attnum = ANY(i.indkey[:i.indnkeyatts - 1])
          AND (c.relreplident = 'd' AND i.indisprimary OR c.relreplident = 'i' AND i.indisreplident)))\
      """;

  private static final String BARRIER_GRANTS =
      """
      SELECT format('GRANT %s ON %s TO %s', privilege_type, oid::regclass,
        coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC'))
      FROM pg_class, aclexplode(relacl)
      WHERE relnamespace = 'ashlar_sharding'::regnamespace AND relname = 'barrier' AND grantee <> relowner
      """;

  private final Cluster cluster;
  private final String target;
  private final List<Table> tables;

  public TargetShard(Cluster cluster, Catalog catalog, String target) {
    this.cluster = cluster;
    this.target = target;
    this.tables = catalog.tables();
  }

  /** Rejects a move that would fail or do harm, before anything is changed. */
  public void check(List<String> sources, SchemaDigest schema) throws SQLException {
    for (String source : sources) {
      try (Connection from = Jdbc.open(cluster.pool(source));
          Connection to = Jdbc.open(cluster.pool(target))) {
        if (!Jdbc.string(from, "SHOW wal_level").equals("logical")) {
          throw Errors.rejected(
              "Shard " + source + " cannot replicate logically",
              "Restart it with wal_level = logical");
        }
        if (Jdbc.exists(from, "SELECT FROM pg_largeobject_metadata LIMIT 1")) {
          throw Errors.rejected(
              "Shard " + source + " has large objects, which cannot move",
              "Store their content as text or bytea, and delete them with lo_unlink");
        }
        schema.requireOn(source, from);
        schema.requireOn(target, to);
        for (Table table : tables) {
          check(table, from, to);
        }
      }
    }
  }

  private void check(Table table, Connection from, Connection to) throws SQLException {
    String name = table.qualifiedName();
    // The publication filters rows by the shard key. If that key is not part of the replica
    // identity, PostgreSQL rejects every UPDATE and DELETE on the table.
    if (Jdbc.exists(from, UNMOVABLE_PARTS, table.key(), name)) {
      throw Errors.rejected(
          "The shard key of " + name + " is outside its replica identity, or the table is unlogged",
          "Give a logged table a primary key that is not deferrable, or REPLICA IDENTITY FULL");
    }
    if (Jdbc.exists(from, GENERATED_IDENTITY, name)) {
      throw Errors.rejected(
          "The replica identity of " + name + " contains a generated column",
          "Make a primary key or a unique index without such a column its replica identity");
    }
    if (isNew() && Jdbc.exists(to, "SELECT FROM " + name + " LIMIT 1")) {
      throw Errors.rejected("The new shard " + target + " has rows in " + name, "Empty the table");
    }
  }

  private boolean isNew() {
    return !cluster.map().shards().contains(target);
  }

  /** Adds the target to the map unless it is there, and fences its tables. */
  public void join(MoveRecovery recovery) throws SQLException {
    if (isNew()) {
      ShardMap old = cluster.map();
      DataSource member = cluster.pool(old.shards().get(0));
      Installation.enroll(target, cluster.pool(target), member);
      List<String> grants = Jdbc.with(member, from -> Jdbc.strings(from, BARRIER_GRANTS));
      Jdbc.transaction(
          cluster.pool(target),
          to -> {
            Jdbc.execute(to, String.join(";", grants));
            return old.write(to);
          });
      List<String> shards = Stream.concat(old.shards().stream(), Stream.of(target)).toList();
      recovery.publish(new ShardMap(old.version() + 1, shards, old.owners(), null));
    }
    cluster.checkAndFence(target);
  }
}
