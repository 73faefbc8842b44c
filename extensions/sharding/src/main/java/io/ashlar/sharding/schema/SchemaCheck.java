package io.ashlar.sharding.schema;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Rejects tables that would behave differently than in an unsharded database, or whose rows could
 * not be found.
 */
public final class SchemaCheck {
  /**
   * The {@code WITH} clause that precedes several of the queries below. It defines the relation
   * {@code part}, which has one row for each sharded table and for each of its PostgreSQL
   * partitions. In each row, {@code root} is the declared table, and {@code key} is the column
   * number of the shard key.
   *
   * <p>The two parameters are the names of the sharded tables and the names of their shard keys.
   */
  private static final String WITH_SHARDED_TABLES =
      """
      WITH part AS (
        SELECT c.oid, c.relispartition, root, k.attnum AS key
        FROM unnest(?::text[]::regclass[], ?::text[]) declared (root, key_name)
        JOIN pg_class c ON c.oid = root OR c.relkind IN ('r', 'p') AND c.relispartition AND pg_partition_root(c.oid) = root
        JOIN pg_attribute k ON k.attrelid = c.oid AND k.attname = key_name)
      """;

  private static final String UNIQUE_WITHOUT_KEY =
      """
      SELECT format('%s has the constraint %s without the shard key', root, indexrelid::regclass)
      FROM part JOIN pg_index i ON i.indrelid = part.oid
      WHERE indisunique AND NOT key = ANY((indkey::int2[])[0:indnkeyatts - 1])
        OR indisexclusion AND NOT EXISTS (
          SELECT FROM pg_constraint x, unnest(x.conkey, x.conexclop) u (attnum, operator), pg_operator o
          WHERE x.conindid = i.indexrelid AND u.attnum = key AND o.oid = u.operator AND o.oprname = '=')
      """;

  /**
   * Finds foreign keys that involve a sharded table, but do not link two shard keys.
   *
   * <p>Each sharded table has a <i>fence</i>: the trigger {@code ashlar_fence}, which rejects
   * writes of rows that belong to another shard. If a table has this trigger although it is not
   * declared here, a newer release of the application has declared and checked it. The query
   * therefore ignores foreign keys from and to such a table.
   */
  private static final String FOREIGN_KEY_WITHOUT_KEY =
      """
      SELECT format('%s has the foreign key %s, which could cross shards', conrelid::regclass, conname)
      FROM pg_constraint LEFT JOIN part child ON child.oid = conrelid LEFT JOIN part parent ON parent.oid = confrelid
      WHERE contype = 'f' AND coalesce(child.oid, parent.oid) IS NOT NULL AND NOT EXISTS (
        SELECT FROM unnest(conkey, confkey) pair (c, p) WHERE pair.c = child.key AND pair.p = parent.key)
        AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgname = 'ashlar_fence'
                        AND tgrelid IN (conrelid, confrelid) AND tgrelid NOT IN (SELECT oid FROM part))
      """;

  private static final String SEQUENCE =
      """
      SELECT format('%s fills %s from a sequence', root, attname)
      FROM part JOIN pg_attribute ON attrelid = part.oid AND NOT attisdropped
      WHERE attidentity <> '' OR EXISTS (
        SELECT FROM pg_attrdef a JOIN pg_depend d ON d.classid = a.tableoid AND d.objid = a.oid
        JOIN pg_class s ON d.refclassid = s.tableoid AND d.refobjid = s.oid AND s.relkind = 'S'
        WHERE adrelid = attrelid AND adnum = attnum)
      """;

  private static final String INHERITANCE =
      """
      SELECT format('%s is a partition, or takes part in inheritance', root)
      FROM part, pg_inherits JOIN pg_class child ON child.oid = inhrelid
      WHERE inhrelid = root OR inhparent = root AND NOT child.relispartition
      """;

  private static final String SHARDED_AS_LOCAL =
      """
      SELECT tgrelid::regclass || ' is declared as local, but its rows are sharded'
      FROM unnest(?::text[]) declared
      JOIN pg_trigger ON tgrelid = to_regclass(quote_ident(declared)) AND tgname = 'ashlar_fence'
      """;

  private static final String UNDECLARED =
      """
      SELECT c.oid::regclass || ' is not declared, so its rows would not move'
      FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
      WHERE relkind IN ('r', 'p') AND NOT relispartition
        AND nspname !~ '^(pg_|information_schema$|ashlar_sharding$)'
        AND relname !~ '^(ashlar_|flyway_schema_history$|databasechangelog(lock)?$)'
        AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = c.tableoid AND objid = c.oid AND deptype = 'e')
        AND NOT EXISTS (SELECT FROM unnest(?::text[]) declared WHERE to_regclass(quote_ident(declared)) = c.oid)
      """;

  private final String shard;
  private final Connection connection;
  private final Catalog.Declarations declarations;

  public SchemaCheck(String shard, Connection connection, Catalog.Declarations declarations) {
    this.shard = shard;
    this.connection = connection;
    this.declarations = declarations;
  }

  /** Returns the shard's sharded tables, unless one of the declared tables has a problem. */
  public List<Table> checkedTables() throws SQLException {
    List<Table> tables = Catalog.load(connection, declarations).tables();
    for (Table table : tables) {
      checkKey(table, tables.get(0));
    }
    Object[] tablesAndKeys = {
      tables.stream().map(Table::qualifiedName).toList(), tables.stream().map(Table::key).toList()
    };
    requireNone(
        WITH_SHARDED_TABLES + INHERITANCE,
        "Declare a partition's parent, and do not use INHERITS",
        tablesAndKeys);
    requireNone(
        WITH_SHARDED_TABLES + UNIQUE_WITHOUT_KEY,
        "Add the key, or drop the constraint",
        tablesAndKeys);
    requireNone(
        WITH_SHARDED_TABLES + FOREIGN_KEY_WITHOUT_KEY,
        "Let it match the shard keys of two sharded tables, or drop it",
        tablesAndKeys);
    requireNone(
        WITH_SHARDED_TABLES + SEQUENCE,
        "Shards would repeat numbers, so use UUIDs or Snowflake ids",
        tablesAndKeys);
    requireNone(SHARDED_AS_LOCAL, "Declare its key", List.copyOf(declarations.localTables()));
    return tables;
  }

  /** Rejects a shard that has a table which is neither sharded nor local. */
  public void requireAllDeclared() throws SQLException {
    List<String> declared = new ArrayList<>(declarations.keys().keySet());
    declared.addAll(declarations.localTables());
    requireNone(UNDECLARED, "Declare it with table or localTable", declared);
  }

  private void checkKey(Table table, Table first) throws SQLException {
    if (table.keyType() == null) {
      throw problem(
          table.name() + " has no usable shard key " + table.key(),
          "Use an integer column that is not generated. Hashing also accepts uuid, and text with a"
              + " deterministic collation");
    }
    if (table.fence() != null && !table.isFenced()) {
      throw problem(
          table.name() + " was sharded by another key, key type or strategy",
          "Restore these, or copy the rows to a new table");
    }
    if (table.keyType() != first.keyType()) {
      throw problem(
          table.name() + " has another type of shard key than " + first.name(),
          "Give all tables the same key, or keep this table in other databases");
    }
  }

  /** Runs a query whose rows describe problems, and throws for the first row, if there is one. */
  private void requireNone(String query, String remedy, Object... values) throws SQLException {
    List<String> problems = Jdbc.strings(connection, query, values);
    if (!problems.isEmpty()) {
      throw problem(problems.get(0), remedy);
    }
  }

  private SQLException problem(String problem, String remedy) {
    return Errors.rejected("On shard " + shard + ", table " + problem, remedy);
  }
}
