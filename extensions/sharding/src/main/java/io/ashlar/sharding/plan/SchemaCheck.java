package io.ashlar.sharding.plan;

import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.sql.Lexer;
import io.ashlar.sharding.sql.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds constraints, defaults and triggers that one shard cannot honor for all. */
final class SchemaCheck {
  private static final String UNIQUE_WITHOUT_KEY =
      """
      SELECT c.relname, i.indexrelid::regclass::text FROM pg_index i
      JOIN ashlar_sharding.relation c ON c.oid = i.indrelid JOIN ashlar_sharding.rule r ON r.name = c.relname
      JOIN pg_attribute k ON k.attrelid = c.oid AND k.attname = r.key
      WHERE i.indisunique AND NOT k.attnum = ANY((i.indkey::int2[])[0:i.indnkeyatts - 1])
        OR i.indisexclusion AND NOT EXISTS (
          SELECT FROM pg_constraint x, unnest(x.conkey, x.conexclop) u(attnum, operator), pg_operator o
          WHERE x.conindid = i.indexrelid AND u.attnum = k.attnum AND o.oid = u.operator AND o.oprname = '=')\
      """;

  private static final String INHERITANCE =
      """
      SELECT r.name FROM pg_inherits JOIN pg_class c ON c.oid = inhrelid JOIN pg_class p ON p.oid = inhparent
      JOIN ashlar_sharding.rule r ON r.name = c.relname OR r.name = p.relname AND NOT c.relispartition
      """;
  private static final String DEFAULTS =
      """
      SELECT c.relname, a.attname, coalesce(pg_get_expr(d.adbin, d.adrelid), 'nextval()')
      FROM ashlar_sharding.relation c JOIN ashlar_sharding.rule r ON r.name = c.relname
      JOIN pg_attribute a ON a.attrelid = c.oid AND NOT a.attisdropped
      LEFT JOIN pg_attrdef d ON d.adrelid = c.oid AND d.adnum = a.attnum
      WHERE c.oid >= 16384 AND (a.attidentity <> '' OR d.oid IS NOT NULL)\
      """;

  private static final String FOREIGN_KEYS =
      """
      SELECT c.relname, p.relname, x.conname,
        ARRAY(SELECT attname::text FROM unnest(x.conkey) WITH ORDINALITY u(n, i), pg_attribute
              WHERE attrelid = c.oid AND attnum = n ORDER BY i),
        ARRAY(SELECT attname::text FROM unnest(x.confkey) WITH ORDINALITY u(n, i), pg_attribute
              WHERE attrelid = p.oid AND attnum = n ORDER BY i),
        x.confdeltype IN ('n', 'd'), x.confupdtype IN ('c', 'n', 'd')
      FROM pg_constraint x JOIN ashlar_sharding.relation c ON c.oid = x.conrelid JOIN ashlar_sharding.relation p ON p.oid = x.confrelid
      WHERE x.contype = 'f' AND x.conparentid = 0\
      """;

  /**
   * The last part lists rules and policies, which are SQL that a statement does not show. The last
   * column says whether the code itself can use tables.
   */
  private static final String TRIGGERS =
      """
      SELECT c.relname, 'trigger function ' || p.proname, p.prosrc, true FROM pg_trigger t
      JOIN ashlar_sharding.relation c ON c.oid = t.tgrelid JOIN pg_proc p ON p.oid = t.tgfoid
      WHERE NOT t.tgisinternal AND p.oid >= 16384 AND NOT starts_with(t.tgname, 'ashlar_fence') AND p.proname <> ALL(?)
      UNION ALL SELECT c.relname, 'rule ' || w.rulename, pg_get_ruledef(w.oid), true
      FROM pg_rewrite w JOIN ashlar_sharding.relation c ON c.oid = w.ev_class WHERE w.oid >= 16384 AND c.relkind = 'r'
      UNION ALL SELECT tablename, 'policy ' || policyname, concat(qual, with_check),
        concat(qual, with_check) LIKE '%SELECT %FROM %'
      FROM pg_policies\
      """;

  /**
   * Lists the types that a table is made of, and the functions and sequences that its defaults,
   * constraints and domains use.
   */
  private static final String DEPENDENCIES =
      """
      WITH RECURSIVE used (name, type) AS (
        SELECT relname, reltype FROM ashlar_sharding.relation
        WHERE relkind IN ('r', 'p') AND relnamespace <> 'ashlar_sharding'::regnamespace
        UNION SELECT name, part FROM used JOIN pg_type t ON t.oid = type, LATERAL (
          VALUES (typbasetype), (CASE typcategory WHEN 'A' THEN typelem END)
          UNION SELECT atttypid FROM pg_attribute WHERE attrelid = typrelid AND attnum > 0) parts (part))
      SELECT name, 'type', typname, '' FROM used JOIN pg_type t ON t.oid = type
      WHERE typtype = 'b' AND typcategory <> 'A'
      UNION SELECT name, CASE WHEN p.oid IS NULL THEN 'sequence' ELSE 'function' END, coalesce(proname, s.relname),
        coalesce(pg_get_function_sqlbody(p.oid), prosrc)
      FROM used JOIN pg_type t ON t.oid = type, LATERAL (
          SELECT t.tableoid, t.oid WHERE typdefault IS NOT NULL
          UNION SELECT tableoid, oid FROM pg_attrdef WHERE adrelid = typrelid
          UNION SELECT tableoid, oid FROM pg_constraint
            WHERE contype = 'c' AND (contypid = t.oid OR conrelid = nullif(typrelid, 0))) code (class, id)
        JOIN pg_depend d ON d.classid = class AND d.objid = id
        LEFT JOIN pg_proc p ON d.refclassid = p.tableoid AND d.refobjid = p.oid
        LEFT JOIN pg_class s ON d.refclassid = s.tableoid AND d.refobjid = s.oid AND s.relkind = 'S'
      WHERE p.oid IS NOT NULL OR s.oid IS NOT NULL
      """;

  /** The base types whose values mean the same in every database. */
  private static final Pattern PORTABLE_TYPES =
      Pattern.compile(
          "bool|int[248]|float[48]|numeric|money|text|(var|bp)?char|name|bytea|uuid|jsonb?|jsonpath|xml"
              + "|date|time(stamp)?(tz)?|interval|inet|cidr|macaddr8?|(var)?bit|tsvector|tsquery"
              + "|point|line|lseg|box|path|polygon|circle"
              + "|citext|hstore|ltree|cube|vector|halfvec|sparsevec|geometry|geography");

  private static final Pattern CALL = Pattern.compile("(?U)([\\w$]+)\"?\\s*\\(");

  private final Catalog catalog;
  private final List<String> functions;

  SchemaCheck(Catalog catalog, List<String> functions) {
    this.catalog = catalog;
    this.functions = functions;
  }

  void run(Connection connection) throws SQLException {
    Jdbc.list(
        connection,
        UNIQUE_WITHOUT_KEY,
        row ->
            report(
                row,
                "has the unique constraint "
                    + row.getString(2)
                    + " without the shard key, so each shard would check only its own rows. Add the key to it"));
    Jdbc.list(
        connection,
        INHERITANCE,
        row ->
            report(
                row,
                "has a parent table or an inheriting child table, which would bypass the routing. Declare the parent of a partition instead, or remove the inheritance"));
    Jdbc.list(connection, DEFAULTS, this::checkDefault);
    Jdbc.list(connection, DEPENDENCIES, this::checkDependency);
    Jdbc.list(connection, FOREIGN_KEYS, this::checkForeignKey);
    Jdbc.list(connection, TRIGGERS, this::checkTrigger, functions);
  }

  private boolean checkDefault(ResultSet row) throws SQLException {
    Sql expression = Lexer.lex(row.getString(3));
    if (expression.has("nextval")) {
      return report(
          row,
          "fills "
              + row.getString(2)
              + " from a sequence, so shards would repeat each other's numbers. Fetch ids with"
              + " SELECT nextval(...), or use UUIDs");
    }
    Rule rule = requireNonNull(catalog.rules().get(row.getString(1)));
    return !rule.isSharded()
        && !new Calls(catalog, expression).firstUnrepeatable().isEmpty()
        && report(
            row,
            "is a reference table, and the default of "
                + row.getString(2)
                + " would differ between the copies. Pass the value as a parameter");
  }

  private boolean checkDependency(ResultSet row) throws SQLException {
    String name = row.getString(3);
    boolean isDistributed = catalog.rules().containsKey(row.getString(1));
    if (row.getString(2).equals("type")) {
      return isDistributed
          && !PORTABLE_TYPES.matcher(name).matches()
          && report(
              row,
              "has a column of type "
                  + name
                  + ", whose values may be valid in only one database. Use text or bytea, without @Lob");
    }
    Catalog.Routine routine =
        row.getString(2).equals("function") ? catalog.routines().get(name) : null;
    if (!isDistributed) {
      return routine != null
          && !routine.trusted()
          && (mayNameDistributedTable(row.getString(4)) || callsUnknown(row.getString(4)))
          && report(
              row,
              "has a default or constraint with the function "
                  + name
                  + ", which may touch rows of other shards. Remove it, or declare a function that does not with trustedFunction");
    }
    return (routine == null || !routine.trusted())
        && report(
            row,
            "has a default or constraint with the "
                + row.getString(2)
                + " "
                + name
                + ", which each shard would evaluate on its own. Pass the value as a parameter,"
                + " or declare a function that uses no table or sequence with trustedFunction");
  }

  private boolean checkForeignKey(ResultSet row) throws SQLException {
    Table child = catalog.tables().get(row.getString(1));
    Table parent = catalog.tables().get(row.getString(2));
    if (child == null || parent == null) {
      return false;
    }
    int key = child.isSharded() ? Jdbc.array(row, 4).indexOf(child.key()) : -1;
    boolean local;
    if (parent.isSharded()) {
      local =
          key >= 0
              && Jdbc.array(row, 5).get(key).equals(parent.key())
              && child.isColocatedWith(parent);
    } else {
      local = parent.isReference() || child.rule() == null;
    }
    boolean changesKey =
        key >= 0 && (row.getBoolean(6) || (row.getBoolean(7) && parent.isReference()));
    return (!local || changesKey)
        && report(
            row,
            "has the foreign key "
                + row.getString(3)
                + (local ? ", whose action changes the shard key" : ", which crosses shards")
                + ". Reference a reference table, or the key of a table that is sharded alike, without"
                + " an action on the key");
  }

  private boolean checkTrigger(ResultSet row) throws SQLException {
    String source = row.getString(3);
    boolean suspect =
        catalog.rules().containsKey(row.getString(1)) || mayNameDistributedTable(source);
    return ((row.getBoolean(4) && suspect) || callsUnknown(source))
        && report(
            row,
            "has the "
                + row.getString(2)
                + ", which may touch rows of other shards. Remove it, or declare a function that"
                + " does not with trustedFunction");
  }

  /** A view or a partition counts, too, because it may hide a sharded table. */
  private boolean mayNameDistributedTable(String source) {
    String lowerCase = source.toLowerCase(Locale.ROOT);
    return catalog.rules().keySet().stream()
            .anyMatch(table -> lowerCase.contains(table.toLowerCase(Locale.ROOT)))
        || catalog.opaque().stream()
            .anyMatch(name ->
                Pattern.compile("(?iU)\\b" + Pattern.quote(name) + "\\b").matcher(source).find());
  }

  private boolean callsUnknown(String source) {
    return CALL.matcher(source)
        .results()
        .flatMap(call -> Stream.of(call.group(1), Lexer.fold(call.group(1))))
        .map(catalog.routines()::get)
        .anyMatch(routine -> routine != null && !routine.trusted());
  }

  private boolean report(ResultSet row, String problem) throws SQLException {
    catalog.problems().putIfAbsent(row.getString(1), problem);
    return true;
  }
}
