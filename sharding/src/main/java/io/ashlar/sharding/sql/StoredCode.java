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
 * Searches the source of a database's functions, procedures and views for operations that a
 * statement does not show. It cannot see code in C, or SQL that a function receives as data.
 */
public final class StoredCode {
  private static final String SOURCES =
      """
      SELECT proname, true, coalesce(pg_get_function_sqlbody(p.oid), prosrc)
      FROM pg_proc p JOIN pg_namespace n ON n.oid = pronamespace
      WHERE p.oid >= 16384 AND nspname <> 'ashlar_sharding'
      UNION ALL
      -- Unlike pg_get_viewdef, this does not wait for the locks of a migration.
      SELECT v.relname, false, concat_ws(' ',
        (SELECT string_agg(id[1]::oid::regproc || '()', ' ')
         FROM regexp_matches(ev_action::text, ':funcid ([0-9]+)', 'g') id),
        (SELECT string_agg(refobjid::regclass::text, ' ') FROM pg_depend
         WHERE classid = r.tableoid AND objid = r.oid AND refclassid = v.tableoid))
      FROM pg_rewrite r JOIN pg_class v ON v.oid = ev_class WHERE r.oid >= 16384 AND relkind = 'v'
      """;

  private static final String FINGERPRINT =
      """
      SELECT concat((SELECT sum(xmin::text::bigint) FROM pg_proc WHERE oid >= 16384), ' ',
        (SELECT sum(xmin::text::bigint) FROM pg_rewrite WHERE oid >= 16384))
      """;

  private record Definition(String name, boolean isFunction, String source) {
    String usageRegex() {
      return Pattern.quote(name) + (isFunction ? "\"?\\s*\\(" : "\\b");
    }
  }

  private StoredCode() {}

  /** Returns a string that changes whenever a function or a view changes. */
  public static String fingerprint(Connection connection) throws SQLException {
    return Jdbc.string(connection, FINGERPRINT);
  }

  /** Returns a test for SQL that reaches an operation through any depth of functions and views. */
  public static Predicate<String> usersOf(Pattern operation, Connection connection)
      throws SQLException {
    List<Definition> definitions =
        Jdbc.list(
            connection,
            SOURCES,
            row -> new Definition(row.getString(1), row.getBoolean(2), row.getString(3)));
    Set<String> usages = new HashSet<>();
    Predicate<String> usesOperation = sql -> false;
    while (true) {
      Predicate<String> isAffected = usesOperation.or(operation.asPredicate());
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
