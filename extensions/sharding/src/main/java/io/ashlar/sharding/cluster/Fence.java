package io.ashlar.sharding.cluster;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.SqlStates;
import io.ashlar.sharding.schema.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.BitSet;

/**
 * The checks with which a shard protects itself, whatever map its client has. {@code shard-1.sql}
 * contains them.
 *
 * <p>A transaction holds a shared lock on its bucket, and checks the ownership under that lock. For
 * the rows of all other buckets, a trigger does the same. The switch that ends a bucket move takes
 * these locks exclusively, so no transaction sees the owner change. A query takes no lock. Instead,
 * it checks the version of the shard's map in its own snapshot.
 */
public final class Fence {
  /** A condition that fails the query unless the shard's map has the version in its parameter. */
  public static final String VERSION_GUARD = "(SELECT ashlar_sharding.require_version(?))";

  /**
   * Turns {@code row_security} off, which makes a query fail rather than skip rows that a row-level
   * security policy hides. An empty table is exempt, because it has no rows to hide.
   */
  private static final String SEE_ALL_ROWS =
      """
      SELECT set_config('row_security', (sum(pg_relation_size(relid)) = 0)::text, true)
      FROM (SELECT relid FROM pg_partition_tree(?::regclass) UNION SELECT ?::regclass) parts
      """;

  /** The response to a request for a bucket, with the shard's name and the version of its map. */
  record Hold(boolean isHeld, String shard, long version) {}

  private Fence() {}

  /** Holds a bucket until the connection's transaction ends, if the shard owns it. */
  static Hold hold(Connection connection, int bucket, ShardMap map) throws SQLException {
    return Jdbc.list(
            connection,
            "SELECT * FROM ashlar_sharding.hold(?, ?)",
            row -> new Hold(row.getBoolean(1), row.getString(2), row.getLong(3)),
            bucket,
            map.version())
        .get(0);
  }

  /**
   * Commits a transaction that holds a bucket. The hold is checked in the same round trip as the
   * commit, because the driver's {@code commit()} reports success for a transaction that an error
   * has aborted.
   */
  static void commit(Connection connection, String shard) throws SQLException {
    try {
      Jdbc.update(connection, "SELECT ashlar_sharding.require_hold(); COMMIT");
    } catch (SQLException e) {
      throw Errors.ofCommit("shard " + shard, e);
    }
  }

  /** Waits for the transactions on some buckets, and blocks new ones until this one ends. */
  public static void pause(Connection connection, BitSet buckets) throws SQLException {
    Jdbc.update(connection, "SELECT ashlar_sharding.pause(?::text::int[])", buckets.toString());
  }

  /** Returns whether a query has failed its {@link #VERSION_GUARD}. */
  public static boolean hasOtherVersion(SQLException failure) {
    return Errors.state(failure).equals(SqlStates.OTHER_MAP_VERSION);
  }

  /**
   * Makes all connections compile the triggers again. Each connection caches the type of the key,
   * and would fail after a migration has widened it.
   */
  public static boolean recompile(Connection connection) throws SQLException {
    String changes =
        """
        SELECT format('ALTER FUNCTION %s VOLATILE', oid::regprocedure) FROM pg_proc
        WHERE oid IN (SELECT tgfoid FROM pg_trigger WHERE tgname = 'ashlar_fence') AND pg_has_role(proowner, 'USAGE')
        """;
    for (String change : Jdbc.list(connection, changes, row -> row.getString(1))) {
      Jdbc.execute(connection, change);
    }
    return true;
  }

  /** Adds the trigger to a table in the caller's transaction, unless its rows are misplaced. */
  static void install(Table table, String shard, Connection connection) throws SQLException {
    String name = table.qualifiedName();
    String trigger =
        """
        CREATE OR REPLACE FUNCTION ashlar_sharding.%1$s() RETURNS trigger LANGUAGE plpgsql AS $fence$
        BEGIN
          IF TG_OP <> 'INSERT' THEN PERFORM ashlar_sharding.require_bucket(%2$s); END IF;
          IF TG_OP <> 'DELETE' THEN PERFORM ashlar_sharding.require_bucket(%3$s); END IF;
          RETURN NULL;
        END $fence$;
        CREATE TRIGGER ashlar_fence AFTER INSERT OR UPDATE OR DELETE ON %4$s
        FOR EACH ROW EXECUTE FUNCTION ashlar_sharding.%1$s()
        """
            .formatted(
                table.expectedFence(), table.bucketSql("OLD."), table.bucketSql("NEW."), name);
    // This waits for open writers, whose rows the check below could not see.
    Jdbc.execute(connection, trigger);
    Jdbc.update(connection, SEE_ALL_ROWS, name, name);
    String owned = table.inBuckets(ShardMap.read(connection).bucketsOf(shard));
    if (Jdbc.exists(
        connection, "SELECT FROM %s WHERE (%s) IS NOT TRUE LIMIT 1".formatted(name, owned))) {
      throw Errors.rejected(
          "On shard %s, table %s has rows that belong elsewhere".formatted(shard, table.name()),
          "Delete them there, and add them with insert(...) or transaction(key, ...)");
    }
  }
}
