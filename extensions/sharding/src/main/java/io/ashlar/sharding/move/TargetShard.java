package io.ashlar.sharding.move;

import io.ashlar.sharding.cluster.Cluster;
import io.ashlar.sharding.cluster.Installation;
import io.ashlar.sharding.cluster.ShardMap;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.plan.Catalog;
import io.ashlar.sharding.plan.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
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

  private static final String OWN_GRANTS =
      """
      SELECT format('GRANT %s ON %s TO %s', privilege_type, oid::regclass,
        coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC'))
      FROM pg_class, aclexplode(relacl)
      WHERE relnamespace = 'ashlar_sharding'::regnamespace AND relname IN ('change', 'pending', 'barrier') AND grantee <> relowner
      """;

  private final Cluster cluster;
  private final Catalog catalog;
  private final String target;
  private final List<Table> tables;

  public TargetShard(Cluster cluster, Catalog catalog, String target) {
    this.cluster = cluster;
    this.catalog = catalog;
    this.target = target;
    this.tables = catalog.tables().values().stream().filter(table -> table.rule() != null).toList();
  }

  /** Rejects a move that would fail or do harm, before anything is changed. */
  public void check(List<String> sources, SchemaDigest schema) throws SQLException {
    catalog.requireNoProblemsExcept(Map.of());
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
    // With such a row filter in a publication, PostgreSQL rejects every UPDATE and DELETE.
    if (table.isSharded() && Jdbc.exists(from, UNMOVABLE_PARTS, table.key(), name)) {
      throw Errors.rejected(
          "The shard key of " + name + " is outside its replica identity, or the table is unlogged",
          "Give a logged table a primary key that is not deferrable, or REPLICA IDENTITY FULL");
    }
    if (table.isSharded() && isNew() && Jdbc.exists(to, "SELECT FROM " + name + " LIMIT 1")) {
      throw Errors.rejected("The new shard " + target + " has rows in " + name, "Empty the table");
    }
  }

  private boolean isNew() {
    return !cluster.map().shards().contains(target);
  }

  /**
   * Copies the reference tables while their writers wait, and publishes a map with the new shard.
   */
  public void join(MoveRecovery recovery) throws SQLException {
    if (!isNew()) {
      return;
    }
    ShardMap old = cluster.map();
    List<String> shards = Stream.concat(old.shards().stream(), Stream.of(target)).toList();
    ShardMap next = new ShardMap(old.version() + 1, shards, old.owners(), null);
    DataSource home = cluster.pool(old.home());
    Installation.enroll(target, cluster.pool(target), home);
    List<Table> references = tables.stream().filter(Table::isReference).toList();
    Jdbc.transaction(
        home,
        from -> {
          // The copy fails rather than omit the rows that a policy hides.
          Jdbc.update(from, "SET LOCAL lock_timeout = '5s'; SET LOCAL row_security = off");
          String changes =
              Jdbc.string(from, "SELECT number FROM ashlar_sharding.change FOR UPDATE");
          Jdbc.transaction(
              cluster.pool(target),
              to -> {
                Jdbc.update(to, "SET LOCAL session_replication_role = replica");
                Installation.store(to, catalog.rules());
                Jdbc.execute(to, String.join(";", Jdbc.strings(from, OWN_GRANTS)));
                for (Table table : references) {
                  copy(table, from, to);
                }
                Jdbc.update(to, "UPDATE ashlar_sharding.change SET number = ?::bigint", changes);
                return old.write(to);
              });
          return next.write(from);
        });
    recovery.publish(next);
  }

  private static void copy(Table table, Connection from, Connection to) throws SQLException {
    String name = table.qualifiedName();
    String columns =
        Jdbc.string(
            from,
            "SELECT string_agg(quote_ident(attname), ', ') FROM pg_attribute WHERE attrelid = ?::regclass AND attnum > 0 AND NOT attisdropped AND attgenerated = ''",
            name);
    Jdbc.update(to, "DELETE FROM " + name);
    Jdbc.update(
        to,
        "INSERT INTO %1$s (%2$s) SELECT %2$s FROM unnest(?::text[]::%1$s[])"
            .formatted(name, columns),
        Jdbc.strings(from, "SELECT ROW(t.*)::text FROM " + name + " t"));
  }
}
