package io.ashlar.sharding.plan;

import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.sql.RowLocks;
import io.ashlar.sharding.sql.Sql;
import io.ashlar.sharding.sql.StoredCode;
import io.ashlar.sharding.sql.Token;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The planner's view of the schema. Immutable.
 *
 * @param fingerprint changes with each DDL statement on the shard that was read
 * @param rules of all instances, as stored in the shard
 * @param opaque views, foreign tables and partitions, which may hide a sharded table
 * @param problems by table, why it would not behave as in one database
 * @param callsDdl tests whether a statement uses a function that changes the schema
 * @param callsSet tests whether a statement uses a function that changes a setting
 * @param setsSequence tests whether a statement or a function that it uses calls {@code setval}
 * @param locksCopy tests whether a statement or a function that it uses locks reference rows
 */
public record Catalog(
    String fingerprint,
    Map<String, Rule> rules,
    Map<String, Table> tables,
    Set<String> opaque,
    Map<String, Routine> routines,
    Map<String, String> problems,
    Predicate<String> callsDdl,
    Predicate<String> callsSet,
    Predicate<String> setsSequence,
    Predicate<String> locksCopy) {

  /** The properties of all functions with one name. */
  public record Routine(
      boolean trusted,
      boolean aggregate,
      boolean isVolatile,
      boolean returnsSet,
      boolean isBuiltIn) {}

  /** Finds DDL in a function's source, unless it concerns a temporary object. */
  private static final Pattern DDL =
      Pattern.compile(
          "(?i)\\b((create|alter|drop)\\s+((or|replace|unique|unlogged|materialized|foreign|constraint)\\s+)*"
              + "(table|index|view|sequence|function|procedure|trigger|type|domain|schema|policy|rule|extension)"
              + "|(grant|revoke)\\s[^;]*\\son\\s[^;]*\\s(to|from))\\s(?![^;]*pg_temp\\.)");

  /** Finds a change of a setting in a function's source. An update's {@code SET} follows a name. */
  private static final Pattern SET =
      Pattern.compile(
          "(?i)\\bset_config\"?\\s*\\(|\\bset\\s+(local|session)\\s+[\\w\"]"
              + "|(^|[;']|\\b(begin|then|else|loop)\\s)(\\s|--.*+)*+(re)?set\\s");

  private static final Predicate<String> SETVAL =
      Pattern.compile("(?i)\\bsetval\"?\\s*(\\(|--|/\\*)").asPredicate();

  /** Lists the reference tables, their partitions, and the views that read them. */
  private static final String COPIES =
      """
      WITH RECURSIVE copy(oid) AS (
        SELECT oid FROM ashlar_sharding.relation JOIN ashlar_sharding.rule ON name = relname
        WHERE strategy = 'REFERENCE' AND relkind IN ('r', 'p')
        UNION
        SELECT ev_class FROM copy
        JOIN pg_depend ON refclassid = 'pg_class'::regclass AND refobjid = copy.oid
        JOIN pg_rewrite r ON r.tableoid = classid AND r.oid = objid AND ev_type = '1')
      SELECT relname FROM copy JOIN pg_class USING (oid)\
      """;

  private static final String FINGERPRINT =
      """
      SELECT concat_ws(' ',
        (SELECT sum(xmin::text::bigint) FROM pg_class WHERE oid >= 16384 AND relpersistence <> 't'),
        (SELECT sum(xmin::text::bigint) FROM pg_attribute WHERE attrelid >= 16384),
        (SELECT sum(xmin::text::bigint) FROM pg_proc WHERE oid >= 16384),
        (SELECT sum(oid::bigint) FROM pg_trigger),
        (SELECT sum(xmin::text::bigint) FROM pg_policy),
        (SELECT count(*) FROM ashlar_sharding.rule))\
      """;

  private static final String RELATIONS =
      """
      SELECT c.relname, format('%I.%I', n.nspname, c.relname), c.relkind IN ('r', 'p'),
        ARRAY(SELECT attname::text FROM pg_attribute
              WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped ORDER BY attnum),
        CASE WHEN l.collisdeterministic IS NOT false THEN t.typname END, k.atttypmod - 4,
        EXISTS (SELECT FROM pg_inherits i JOIN pg_class p ON p.oid = i.inhparent
                WHERE i.inhrelid = c.oid AND (p.relispartition OR p.relname IN (SELECT name FROM ashlar_sharding.rule)))
      FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
      LEFT JOIN ashlar_sharding.rule r ON r.name = c.relname
      LEFT JOIN pg_attribute k ON k.attrelid = c.oid AND k.attname = r.key
      LEFT JOIN pg_type t ON t.oid = k.atttypid
      LEFT JOIN pg_collation l ON l.oid = k.attcollation
      WHERE c.oid >= 16384 AND c.relkind IN ('r', 'p', 'v', 'm', 'f') AND n.nspname <> 'ashlar_sharding'
        AND (c.relpersistence <> 't' OR n.oid = pg_my_temp_schema())\
      """;

  /** Built-in functions are trusted, and so are those of extensions that are not volatile. */
  private static final String ROUTINES =
      """
      SELECT proname, bool_and(p.oid < 16384 OR proname = ANY(?) OR proname IN ('gen_random_uuid', 'uuid_generate_v4')
          OR (provolatile = 'i' AND prolang IN (SELECT oid FROM pg_language WHERE lanname IN ('c', 'internal')))),
        bool_or(prokind = 'a'), bool_or(provolatile = 'v'), bool_or(proretset), bool_or(p.oid < 16384)
      FROM pg_proc p WHERE pronamespace <> 'ashlar_sharding'::regnamespace GROUP BY proname\
      """;

  /** Returns the fingerprint of a shard's schema. */
  public static String fingerprint(Connection connection) throws SQLException {
    return Jdbc.string(connection, FINGERPRINT);
  }

  /** Returns the rules that are stored in a shard. */
  public static Map<String, Rule> rules(Connection connection) throws SQLException {
    Map<String, Rule> rules = new HashMap<>();
    Jdbc.list(
            connection,
            "SELECT name, strategy, key, arguments::text[] FROM ashlar_sharding.rule",
            row ->
                Map.entry(
                    row.getString(1),
                    new Rule(
                        Rule.Strategy.valueOf(row.getString(2)),
                        row.getString(3),
                        Jdbc.array(row, 4).stream().map(Long::valueOf).toList())))
        .forEach(entry -> rules.put(entry.getKey(), entry.getValue()));
    return rules;
  }

  /** Reads the schema of a shard. The functions are those that the user vouches for. */
  public static Catalog load(Connection connection, List<String> functions) throws SQLException {
    String fingerprint = fingerprint(connection);
    Predicate<String> locksCopy = new RowLocks(Jdbc.strings(connection, COPIES))::occurIn;
    Catalog catalog =
        new Catalog(
            fingerprint,
            rules(connection),
            new TreeMap<>(),
            new HashSet<>(),
            new HashMap<>(),
            new TreeMap<>(),
            StoredCode.usersOf(DDL.asPredicate(), connection),
            StoredCode.usersOf(SET.asPredicate(), connection),
            SETVAL.or(StoredCode.usersOf(SETVAL, connection)),
            locksCopy.or(StoredCode.usersOf(locksCopy, connection)));
    Jdbc.list(connection, RELATIONS, catalog::addRelation);
    Jdbc.list(connection, ROUTINES, catalog::addRoutine, functions);
    new SchemaCheck(catalog, functions).run(connection);
    return catalog;
  }

  private boolean addRoutine(ResultSet row) throws SQLException {
    routines.put(
        row.getString(1),
        new Routine(
            row.getBoolean(2),
            row.getBoolean(3),
            row.getBoolean(4),
            row.getBoolean(5),
            row.getBoolean(6)));
    return true;
  }

  private boolean addRelation(ResultSet row) throws SQLException {
    String name = row.getString(1);
    if (!row.getBoolean(3) || row.getBoolean(7)) {
      return opaque.add(name);
    }
    Rule rule = rules.get(name);
    KeyType type = KeyType.of(String.valueOf(row.getString(5)));
    int length = row.getInt(6) > 0 ? row.getInt(6) : Integer.MAX_VALUE;
    Table table = new Table(name, row.getString(2), Jdbc.array(row, 4), rule, type, length);
    if (tables.put(name, table) != null) {
      if (rule == null) {
        tables.put(name, new Table(name, table.qualifiedName(), List.of(), null, null, length));
      } else {
        problems.put(name, "exists in two schemas, but is routed by its name. Rename one");
      }
    }
    if (table.isSharded()
        && (type == null
            || (type != KeyType.INTEGER
                && requireNonNull(rule).strategy() != Rule.Strategy.HASH))) {
      problems.put(
          name,
          "has no usable key "
              + table.key()
              + ". Use an integer column; hashing also takes uuid, and text with a deterministic collation");
    }
    return true;
  }

  /** Returns a table that has no problem; null for other names, such as those of system tables. */
  public @Nullable Table table(String name) throws SQLException {
    String problem = problems.get(name);
    if (problem != null) {
      throw problem(name, problem);
    }
    if (rules.containsKey(name) && !tables.containsKey(name)) {
      throw Errors.invalid("ERROR: relation \"" + name + "\" does not exist", "42P01");
    }
    return tables.get(name);
  }

  /** Returns the bucket of a key in a table, or in all sharded tables if the name is null. */
  public int bucketOf(@Nullable String name, Object key) throws SQLException {
    requireNoProblemsExcept(Map.of());
    Table first = null;
    for (Table table : tables.values()) {
      if (table.isSharded() && (name == null || name.equals(table.name()))) {
        if (first != null && !first.isColocatedWith(table)) {
          throw Errors.invalid(
              "The key %s is ambiguous, because %s and %s are sharded differently. Name the table, as in forKey(table, key)."
                  .formatted(key, first.name(), table.name()),
              "22023");
        }
        first = table;
      }
    }
    int bucket = first == null ? -1 : first.bucket(key);
    if (bucket < 0) {
      throw Errors.invalid(
          "The %s %s is not a key of %s. The rules are %s."
              .formatted(
                  key.getClass().getSimpleName(),
                  key,
                  name == null ? "an existing sharded table" : name,
                  rules),
          "22023");
    }
    return bucket;
  }

  /** Rejects {@code setval}, which would revive a sequence that the fence has exhausted. */
  public void requireNoSetval(String sql) throws SQLException {
    if (setsSequence.test(sql)) {
      throw Errors.rejected(
          "The statement uses setval, which could make a shard repeat the home shard's numbers",
          "Call it without a shard key, in a statement without sharded tables");
    }
  }

  /** Rejects a row lock on one copy of a reference table, which the other shards would ignore. */
  public void requireNoLockOnACopy(String sql) throws SQLException {
    if (locksCopy.test(sql)) {
      throw Errors.rejected(
          "The statement would lock the rows of a reference table on only one shard",
          "Name only the sharded tables, as in FOR UPDATE OF orders");
    }
  }

  /** Rejects the result of DDL if it has a new problem, or would look for rows in other buckets. */
  public void requireCompatibleWith(Catalog before) throws SQLException {
    requireNoProblemsExcept(before.problems);
    for (Table old : before.tables.values()) {
      Table table = tables.get(old.name());
      if (table != null && old.keyType() != null && table.keyType() != old.keyType()) {
        throw problem(old.name(), "would hash its key differently. Copy its rows to a new table");
      }
    }
  }

  /** Throws the first problem that is not among some known ones. */
  public void requireNoProblemsExcept(Map<String, String> known) throws SQLException {
    for (Map.Entry<String, String> entry : problems.entrySet()) {
      if (!entry.getValue().equals(known.get(entry.getKey()))) {
        throw problem(entry.getKey(), entry.getValue());
      }
    }
  }

  private static SQLException problem(String table, String problem) {
    int split = problem.lastIndexOf(". ");
    return Errors.rejected(
        "Table " + table + " " + problem.substring(0, split), problem.substring(split + 2));
  }

  /** Returns what is called at an index of some SQL, or null if that is no call of a function. */
  @Nullable Routine routineAt(Sql sql, int index) {
    boolean isCall =
        sql.at(index).isName()
            && (sql.at(index + 1).is("(") || sql.at(index + 1).kind() == Token.Kind.SUBQUERY)
            && !sql.at(index - 1).is("into");
    String name = sql.at(index).name();
    Routine routine = routines.get(name);
    // PostgreSQL reads row.name as name(row), unless the row has such a column.
    boolean isInColumnNotation =
        routine != null
            && !routine.trusted()
            && sql.at(index - 1).is(".")
            && !tables.containsKey(name)
            && tables.values().stream()
                .noneMatch(table ->
                    table.columns().contains(name)
                        && sql.tokens().stream().anyMatch(token -> token.names(table.name())));
    return isCall || isInColumnNotation ? routine : null;
  }
}
