package io.ashlar.sharding.sql;

import io.ashlar.sharding.jdbc.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Searches the source of a database's functions, procedures, views, triggers and policies for
 * operations that a statement does not show. It cannot see code in C, or SQL that a function
 * receives as data.
 */
public final class StoredCode {
  private static final String SOURCES =
      """
      SELECT proname, 'CALL', coalesce(pg_get_function_sqlbody(p.oid), prosrc)
      FROM pg_proc p JOIN pg_namespace n ON n.oid = pronamespace
      WHERE p.oid >= 16384 AND nspname <> 'ashlar_sharding'
      UNION ALL
      SELECT relname, 'WRITE', tgfoid::regproc || '()'
      FROM pg_trigger JOIN pg_class t ON t.oid = tgrelid WHERE NOT tgisinternal
      UNION ALL
      -- A write reaches further tables through cascades, partitions and views.
      SELECT relname, 'WRITE', 'INTO ' || target::regclass
      FROM (
        SELECT confrelid, conrelid FROM pg_constraint
        WHERE contype = 'f' AND (confdeltype NOT IN ('a', 'r') OR confupdtype NOT IN ('a', 'r'))
        UNION SELECT inhparent, inhrelid FROM pg_inherits
        UNION SELECT ev_class, refobjid FROM pg_rewrite r JOIN pg_depend
          ON classid = r.tableoid AND objid = r.oid AND refclassid = 'pg_class'::regclass
        WHERE r.oid >= 16384
      ) edge(origin, target) JOIN pg_class ON oid = origin
      UNION ALL
      SELECT relname, 'WRITE', refobjid::regproc || '()'
      FROM (
        SELECT tableoid, oid, conrelid FROM pg_constraint
        UNION ALL SELECT tableoid, oid, adrelid FROM pg_attrdef
      ) e(class, id, relation) JOIN pg_class t ON t.oid = relation
      JOIN pg_depend ON classid = class AND objid = id AND refclassid = 'pg_proc'::regclass
      UNION ALL
      -- Unlike pg_get_viewdef and pg_get_expr, this does not wait for the locks of a migration.
      SELECT v.relname, 'ACCESS', concat_ws(' ',
        (SELECT string_agg(id[1]::oid::regproc || '()', ' ')
         FROM regexp_matches(tree, ':funcid ([0-9]+)', 'g') id),
        (SELECT 'FROM ' || string_agg(refobjid::regclass::text, ', ') FROM pg_depend
         WHERE classid = r.class AND objid = r.id AND refclassid = v.tableoid),
        CASE WHEN tree LIKE '%:hasForUpdate true%' THEN 'FOR UPDATE' END)
      FROM (
        SELECT tableoid, oid, ev_class, ev_action::text FROM pg_rewrite WHERE oid >= 16384
        UNION ALL
        SELECT tableoid, oid, polrelid, concat(polqual, polwithcheck) FROM pg_policy
      ) r(class, id, relation, tree) JOIN pg_class v ON v.oid = relation WHERE relkind <> 'm'
      """;

  private static final String FINGERPRINT =
      """
      SELECT concat((SELECT sum(xmin::text::bigint) FROM pg_proc WHERE oid >= 16384), ' ',
        (SELECT sum(xmin::text::bigint) FROM pg_rewrite WHERE oid >= 16384), ' ',
        (SELECT sum(oid::bigint) FROM pg_trigger), ' ',
        (SELECT sum(xmin::text::bigint) FROM pg_policy))
      """;

  /** The kind of use that runs a definition: a function call, a write, or any access. */
  private enum Usage {
    CALL,
    WRITE,
    ACCESS
  }

  private record Definition(String name, Usage usage, String source) {
    String usageRegex() {
      String quoted = Pattern.quote(name);
      return switch (usage) {
        // JDBC's escape {call name} needs no parentheses, and a comment can precede them.
        case CALL -> quoted + "\"?\\s*([(}]|--|/\\*)";
        case WRITE ->
            "(into|update|delete\\s+from|copy|truncate)\\s+((table|only)\\s+)*(\\S+\\.)?\"?"
                + quoted
                + "\\b";
        case ACCESS -> quoted + "\\b";
      };
    }
  }

  private StoredCode() {}

  /** Returns a string that changes whenever stored code changes. */
  public static String fingerprint(Connection connection) throws SQLException {
    return Jdbc.string(connection, FINGERPRINT);
  }

  /** Returns a test for SQL that reaches an operation through any depth of stored code. */
  public static Predicate<String> usersOf(Predicate<String> operation, Connection connection)
      throws SQLException {
    List<Definition> definitions =
        Jdbc.list(
            connection,
            SOURCES,
            row ->
                new Definition(
                    row.getString(1), Usage.valueOf(row.getString(2)), row.getString(3)));
    Set<String> usages = new HashSet<>();
    Predicate<String> usesOperation = sql -> false;
    while (true) {
      Predicate<String> isAffected = usesOperation.or(operation);
      List<String> found =
          definitions.stream()
              .filter(definition -> isAffected.test(definition.source()))
              .map(Definition::usageRegex)
              .toList();
      if (!usages.addAll(found)) {
        return usesOperation;
      }
      usesOperation = Pattern.compile("(?iU)\\b(" + String.join("|", usages) + ")").asPredicate();
    }
  }
}
