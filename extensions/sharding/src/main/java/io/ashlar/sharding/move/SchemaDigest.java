package io.ashlar.sharding.move;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;

/** A shard's schema as one line for each object, so that a difference can be named. */
public record SchemaDigest(String shard, int majorVersion, Set<String> lines) {
  private static final int REPORTED_LINES = 5;

  private static final String ADVICE_ACROSS_VERSIONS =
      ". These shards run different versions of PostgreSQL, which may print an equal view"
          + " differently; drop such a view for the move";

  /**
   * Lists the schema, except for objects that may differ between shards: Ashlar's own objects and
   * the history tables of migration tools. User-defined objects have OIDs of at least 16384.
   *
   * <p>Names that PostgreSQL chooses are left out where they depend on its version or on a table's
   * history: those of {@code NOT NULL} constraints, and of the constraints that it derives for
   * partitions.
   */
  private static final String QUERY =
      """
      WITH foreign_object AS (SELECT objid FROM pg_depend WHERE deptype = 'e'),
      space AS (SELECT oid FROM pg_namespace WHERE nspname !~ '^(pg_|information_schema$|ashlar_sharding$)'),
      relation AS (
        SELECT *, oid::regclass::text AS name FROM pg_class
        WHERE relnamespace IN (TABLE space) AND relkind IN ('r', 'p', 'v', 'm', 'c')
          AND relname !~ '^(ashlar_|flyway_schema_history$|databasechangelog)' AND oid NOT IN (TABLE foreign_object))
      SELECT concat_ws(' ', 'relation', name, relkind, relpersistence, relrowsecurity, relforcerowsecurity,
        pg_get_expr(relpartbound, oid), md5(pg_get_viewdef(oid))) FROM relation
      UNION ALL SELECT concat_ws(' ', 'column', name, row_number() OVER (PARTITION BY r.oid ORDER BY attnum), attname,
          format_type(atttypid, atttypmod), attcollation::regcollation, attnotnull, pg_get_expr(adbin, adrelid))
        FROM relation r JOIN pg_attribute ON attrelid = r.oid AND attnum > 0 AND NOT attisdropped
        LEFT JOIN pg_attrdef ON adrelid = r.oid AND adnum = attnum
      UNION ALL SELECT concat_ws(' ', 'constraint', nullif(conrelid, 0)::regclass,
          CASE WHEN contype <> 'n' THEN conname END, pg_get_constraintdef(oid))
        FROM pg_constraint WHERE (conrelid IN (SELECT oid FROM relation) OR contypid >= 16384)
          AND conparentid = 0 AND (contype <> 'n' OR NOT convalidated)
      UNION ALL SELECT concat_ws(' ', 'domain', oid::regtype, 'not null') FROM pg_type
        WHERE typnotnull AND typnamespace IN (TABLE space)
      UNION ALL SELECT concat_ws(' ', pg_get_indexdef(indexrelid), indisvalid)
        FROM pg_index WHERE indrelid IN (SELECT oid FROM relation)
      UNION ALL SELECT concat_ws(' ', pg_get_triggerdef(oid), tgenabled) FROM pg_trigger
        WHERE tgrelid IN (SELECT oid FROM relation) AND NOT tgisinternal AND tgname !~ '^ashlar_fence'
      UNION ALL SELECT concat_ws(' ', 'grant', privilege_type, 'on', name, 'to', grantee::regrole)
        FROM (SELECT name, relowner, relacl FROM relation
          UNION ALL SELECT name || '.' || attname, relowner, attacl
            FROM relation r JOIN pg_attribute ON attrelid = r.oid AND NOT attisdropped
          UNION ALL SELECT nspname, nspowner, nspacl FROM pg_namespace WHERE oid IN (TABLE space)) granted,
        aclexplode(relacl) WHERE grantee <> relowner
      UNION ALL SELECT 'large objects' WHERE EXISTS (SELECT FROM pg_largeobject_metadata)
      UNION ALL SELECT 'policy ' || p::text FROM pg_policies p
      UNION ALL SELECT concat_ws(' ', 'function', oid::regprocedure, md5(pg_get_functiondef(oid))) FROM pg_proc
        WHERE oid >= 16384 AND pronamespace IN (TABLE space) AND prokind <> 'a' AND proname !~ '^ashlar_'
          AND oid NOT IN (TABLE foreign_object)
      UNION ALL SELECT concat_ws(' ', 'enum', enumtypid::regtype, array_agg(enumlabel ORDER BY enumsortorder))
        FROM pg_enum GROUP BY enumtypid
      """;

  public static SchemaDigest read(String shard, Connection connection) throws SQLException {
    return new SchemaDigest(
        shard,
        connection.getMetaData().getDatabaseMajorVersion(),
        Set.copyOf(Jdbc.strings(connection, QUERY)));
  }

  /** Rejects a move unless a shard has this schema. */
  void requireOn(String otherShard, Connection connection) throws SQLException {
    SchemaDigest other = read(otherShard, connection);
    if (!other.lines.equals(lines)) {
      throw Errors.rejected(
          "The schema of shard %s differs from the one that %s had when the move began. It lacks %s, and has in addition %s"
              .formatted(otherShard, shard, without(other), other.without(this)),
          "Run the missing migrations with migrate(...), and try again"
              + (other.majorVersion == majorVersion ? "" : ADVICE_ACROSS_VERSIONS));
    }
  }

  private List<String> without(SchemaDigest other) {
    return lines.stream()
        .filter(line -> !other.lines.contains(line))
        .sorted()
        .limit(REPORTED_LINES)
        .toList();
  }
}
