package io.ashlar.sharding.plan;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.sql.Sql;
import io.ashlar.sharding.sql.Token;
import java.sql.SQLException;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;

/** The functions that some SQL calls, at any level. */
final class Calls {
  private static final Set<String> CLOCK_KEYWORDS =
      Set.of("current_timestamp", "current_date", "current_time", "localtime", "localtimestamp");
  private static final Set<String> CLOCKS =
      Set.of("now", "transaction_timestamp", "statement_timestamp", "age");
  private static final Set<String> CLOCK_LITERALS =
      Set.of("'now'", "'today'", "'tomorrow'", "'yesterday'");

  /** Volatile, but equally right on any one shard. */
  private static final Pattern HARMLESS =
      Pattern.compile("random|gen_random_uuid|uuid_generate_v4|uuidv[47]|clock_timestamp|pg_sleep");

  /** Volatile, but their effects depend on neither a commit nor a rollback. */
  private static final Pattern OUTSIDE_THE_TRANSACTION =
      Pattern.compile("(next|curr|last|set)val|set_config|pg_(try_)?advisory_(un)?lock.*");

  private static final Pattern RUNS_SQL = Pattern.compile(".*_to_xml.*|ts_stat|ts_rewrite");
  private static final Pattern ABOUT_THE_SERVER =
      Pattern.compile(
          "(pg|txid|lo|inet_server|inet_client)_.*|to_reg.*|current_database|nextval|currval|lastval|setval|set_config");
  private static final Set<String> SYSTEM_COLUMNS = Set.of("ctid", "tableoid", "current_catalog");
  private static final Set<String> BEFORE_PARENTHESIS =
      Set.of(
          ("all and any array as between by case cast coalesce conflict decimal distinct else"
                  + " exists filter from greatest having in join lateral least limit not nullif"
                  + " offset on or over row select set then trim union using values when where")
              .split(" ", -1));

  private final Catalog catalog;
  private final Sql sql;

  Calls(Catalog catalog, Sql sql) {
    this.catalog = catalog;
    this.sql = sql.flat();
  }

  /** Returns the name of the first function that passes a test, or an empty string. */
  String first(BiPredicate<String, Catalog.Routine> test) {
    for (int i = 0; i < sql.size(); i++) {
      Catalog.Routine routine = catalog.routineAt(sql, i);
      if (routine != null && test.test(sql.at(i).name(), routine)) {
        return sql.at(i).name();
      }
    }
    return "";
  }

  /** Returns the first function or literal whose value differs between calls. */
  String firstUnrepeatable() {
    return sql.tokens().stream()
        .filter(token ->
            token.isAny(CLOCK_KEYWORDS)
                || CLOCK_LITERALS.contains(token.text().toLowerCase(Locale.ROOT)))
        .map(Token::name)
        .findFirst()
        .orElseGet(() ->
            first((name, routine) ->
                (routine.isVolatile() && !name.equals("set_config")) || CLOCKS.contains(name)));
  }

  /** Returns whether a function may write, or take a lock that lasts until the commit. */
  boolean hasSideEffects() {
    return !first((name, routine) ->
            routine.isVolatile()
                && !HARMLESS.matcher(name).matches()
                && !OUTSIDE_THE_TRANSACTION.matcher(name).matches())
        .isEmpty();
  }

  /** Rejects functions that may read a sharded table behind the router's back. */
  void requireKnown() throws SQLException {
    String unknown =
        first((name, routine) -> !routine.trusted() || RUNS_SQL.matcher(name).matches());
    if (!unknown.isEmpty()) {
      throw Errors.rejected(
          "The function " + unknown + " may use tables of other shards",
          Errors.BIND + ", or declare the function with trustedFunction if it uses no table");
    }
  }

  /** Rejects functions of the application that change a setting, such as the current tenant. */
  void requireNoHiddenSetting() throws SQLException {
    String setter = first((name, routine) -> catalog.callsSet().test(name + "("));
    if (!setter.isEmpty()) {
      throw Errors.rejected(
          "The function " + setter + " changes a setting, which would not reach every shard",
          Errors.BIND + ", or execute SET or set_config directly");
    }
  }

  /** Rejects what depends on the database in which it runs. */
  void requireSameOnEachShard() throws SQLException {
    String local =
        sql.tokens().stream()
            .filter(token -> token.isAny(SYSTEM_COLUMNS))
            .map(Token::name)
            .findFirst()
            .orElseGet(() ->
                first((name, routine) ->
                    (ABOUT_THE_SERVER.matcher(name).matches()
                            || (routine.isBuiltIn() && routine.isVolatile()))
                        && !HARMLESS.matcher(name).matches()));
    if (!local.isEmpty()) {
      throw Errors.rejected(
          local + " differs between shards, which have their own sequences, locks and files",
          Errors.BIND + ", or call it in a statement without sharded tables");
    }
  }

  /** Returns whether something is called that may be a function newer than the catalog. */
  boolean hasUnknownName() {
    for (int i = 0; i < sql.size(); i++) {
      Token token = sql.at(i);
      if (token.isName()
          && sql.at(i + 1).is("(")
          && !token.isAny(BEFORE_PARENTHESIS)
          && !catalog.routines().containsKey(token.name())
          && !catalog.tables().containsKey(token.name())) {
        return true;
      }
    }
    return false;
  }
}
