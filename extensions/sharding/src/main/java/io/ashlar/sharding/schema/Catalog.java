package io.ashlar.sharding.schema;

import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.jdbc.Jdbc;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The sharded tables that exist on one shard. Immutable. */
public final class Catalog {
  /**
   * The tables and the strategy that were declared in the builder.
   *
   * @param keys the shard key of each sharded table
   */
  public record Declarations(
      Partitioning partitioning, Map<String, String> keys, Set<String> localTables) {}

  private static final String TABLES =
      """
      SELECT c.relname, format('%I.%I', n.nspname, c.relname), columns.*,
        (SELECT proname FROM pg_trigger JOIN pg_proc p ON p.oid = tgfoid WHERE tgrelid = c.oid AND tgname = 'ashlar_fence')
      FROM unnest(?::text[]) declared
      JOIN pg_class c ON c.oid = to_regclass(quote_ident(declared)) AND c.relkind IN ('r', 'p')
      JOIN pg_namespace n ON n.oid = c.relnamespace, LATERAL (
        SELECT array_agg(attname::text),
          array_agg(CASE typnamespace WHEN 'pg_catalog'::regnamespace THEN typname::text
                    ELSE typnamespace::regnamespace || '.' || typname END),
          array_agg(coalesce(collnamespace::regnamespace || '.' || quote_ident(collname), '')),
          coalesce(array_agg(attname::text) FILTER (WHERE NOT collisdeterministic OR attgenerated <> ''), '{}')
        FROM pg_attribute JOIN pg_type t ON t.oid = atttypid
        LEFT JOIN pg_collation l ON l.oid = attcollation AND collprovider <> 'd'
        WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped) columns
      ORDER BY 1
      """;

  private final List<Table> tables;
  private final Map<String, Table> fenced = new TreeMap<>();

  private Catalog(List<Table> tables) {
    this.tables = List.copyOf(tables);
    tables.stream().filter(Table::isFenced).forEach(table -> fenced.put(table.name(), table));
  }

  /** Reads the declared sharded tables of a shard. Those that do not exist yet are left out. */
  public static Catalog load(Connection connection, Declarations declarations) throws SQLException {
    List<String> names = List.copyOf(declarations.keys().keySet());
    return new Catalog(Jdbc.list(connection, TABLES, row -> read(row, declarations), names));
  }

  private static Table read(ResultSet row, Declarations declarations) throws SQLException {
    List<String> names = Jdbc.array(row, 3);
    List<String> types = Jdbc.array(row, 4);
    List<String> collations = Jdbc.array(row, 5);
    Map<String, Table.Column> columns = new HashMap<>();
    for (int i = 0; i < names.size(); i++) {
      String collation = collations.get(i).isEmpty() ? null : collations.get(i);
      columns.put(names.get(i), new Table.Column(names.get(i), types.get(i), collation));
    }
    String name = row.getString(1);
    String key = requireNonNull(declarations.keys().get(name));
    Partitioning partitioning = declarations.partitioning();
    boolean isPlainColumn = names.contains(key) && !Jdbc.array(row, 6).contains(key);
    KeyType type = isPlainColumn ? KeyType.of(types.get(names.indexOf(key))) : null;
    boolean fitsStrategy = type == KeyType.INTEGER || partitioning instanceof Partitioning.Hash;
    return new Table(
        name,
        row.getString(2),
        columns,
        partitioning,
        key,
        fitsStrategy ? type : null,
        row.getString(7));
  }

  /** Returns all sharded tables, including those that have not been checked and fenced yet. */
  public List<Table> tables() {
    return tables;
  }

  /** Returns a table that is ready for use, or null. */
  public @Nullable Table fenced(String name) {
    return fenced.get(name);
  }

  /** Returns any table that is ready for use, or null. All of them agree on each key's bucket. */
  public @Nullable Table anyFenced() {
    return fenced.isEmpty() ? null : fenced.values().iterator().next();
  }
}
