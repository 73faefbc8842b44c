package io.ashlar.sharding.plan;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.plan.Plan.Access;
import io.ashlar.sharding.plan.Plan.Kind;
import io.ashlar.sharding.sql.Block;
import io.ashlar.sharding.sql.RowLocks;
import io.ashlar.sharding.sql.Sql;
import io.ashlar.sharding.sql.Token;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns statements into plans for one version of the schema, and caches them. Thread-safe. */
public final class Planner {
  /** Bounds the cache, whose entries take about a hundred bytes for each character. */
  private static final int MAX_CACHED_CHARACTERS = 400_000;

  private static final Set<String> DDL =
      Set.of("create", "alter", "drop", "truncate", "comment", "grant", "revoke");
  private static final Set<String> EVERYWHERE =
      Set.of("set", "reset", "discard", "vacuum", "analyze", "reindex", "cluster");
  private static final Set<String> ON_HOME =
      Set.of("show", "explain", "lock", "listen", "unlisten", "notify", "merge", "values", "table");
  private static final Set<String> ROUTED =
      Set.of("select", "with", "insert", "update", "delete", "(", "");
  private static final Set<String> WRITES = Set.of("insert", "update", "delete", "merge");
  private static final Set<String> BEFORE_TABLE =
      Set.of("from", "join", "into", "update", "table", "using", "only", "lock", ",", "(", ".");
  private static final Set<String> LOCKING = Set.of("listen", "unlisten", "notify", "explain");

  private final Catalog catalog;
  private final Map<String, Plan> plans = new ConcurrentHashMap<>();
  private final AtomicInteger cachedCharacters = new AtomicInteger();

  public Planner(Catalog catalog) {
    this.catalog = catalog;
  }

  public Catalog catalog() {
    return catalog;
  }

  /** Returns the cached plan of a statement, or null. */
  public @Nullable Plan cached(String text) {
    return plans.get(text);
  }

  /** Caches a plan. A full cache starts over, which costs each hot statement one more parse. */
  public void cache(String text, Plan plan) {
    if (text.length() > MAX_CACHED_CHARACTERS / 10) {
      return;
    }
    if (cachedCharacters.addAndGet(text.length()) > MAX_CACHED_CHARACTERS) {
      plans.clear();
      cachedCharacters.set(text.length());
    }
    plans.put(text, plan);
  }

  /** Returns whether a plan could be wrong because of a view or function newer than the catalog. */
  public boolean mayUseNewObjects(Sql sql, Plan plan) {
    return plan.kind() == Kind.HOME || new Calls(catalog, sql).hasUnknownName();
  }

  /** Plans a statement, or rejects it. */
  public Plan plan(Sql script) throws SQLException {
    List<Sql> statements = script.split(";").stream().filter(each -> !each.isEmpty()).toList();
    boolean mayBeScript = statements.size() > 1 && !script.has("concurrently");
    if ((statements.size() == 1 || mayBeScript)
        && statements.stream().allMatch(each -> each.at(0).isAny(DDL))) {
      for (Sql statement : statements) {
        checkDdl(statement);
      }
      return Plan.of(script.has("concurrently") ? Kind.SESSION : Kind.SCHEMA, Access.WRITE);
    }
    if (statements.size() > 1) {
      throw Errors.rejected("The string has several statements", "Execute them one by one");
    }
    Sql sql = statements.isEmpty() ? Sql.EMPTY : statements.get(0);
    Token first = sql.at(0);
    if (first.isAny(EVERYWHERE)) {
      return Plan.of(Kind.SESSION, Access.READ);
    }
    boolean routed = first.isAny(ROUTED) || first.kind() == Token.Kind.SUBQUERY;
    Sql flat = sql.flat();
    boolean distributed = mentionsDistributedTable(flat);
    if (!routed && (distributed || !first.isAny(ON_HOME))) {
      throw Errors.rejected(
          first.text().toUpperCase(Locale.ROOT) + " is not routed",
          Errors.BIND + ", and control transactions through JDBC");
    }
    requireTransparent(flat);
    new Calls(catalog, sql).requireKnown();
    if (catalog.callsDdl().test(sql.toString())) {
      throw Errors.rejected(
          "The statement uses a function that contains DDL, which would not reach every shard",
          "Execute the DDL itself");
    }
    new Calls(catalog, sql).requireNoHiddenSetting();
    if (distributed) {
      return planDistributed(sql, flat);
    }
    if (changesSetting(flat)) {
      if (flat.has("from") || access(flat) != Access.READ) {
        throw Errors.needsKey("A setting that comes from a table would reach only one shard");
      }
      String varying = new Calls(catalog, sql).firstUnrepeatable();
      if (!varying.isEmpty()) {
        throw Errors.rejected(
            "A setting that depends on " + varying + " would differ between shards",
            "Pass its value as a parameter");
      }
      return Plan.of(Kind.SESSION, Access.READ);
    }
    if (first.is("select") && sql.has("into")) {
      throw selectInto();
    }
    return Plan.of(Kind.HOME, access(flat));
  }

  /** The names may be quoted, as in the SQL that jOOQ generates. */
  private static boolean changesSetting(Sql flat) {
    return flat.tokens().stream()
        .anyMatch(token ->
            token.names("set_config") || (token.names("pg_settings") && flat.at(0).is("update")));
  }

  private boolean mentionsDistributedTable(Sql flat) {
    return flat.tokens().stream()
        .anyMatch(token -> token.isName() && catalog.rules().containsKey(token.name()));
  }

  private void requireTransparent(Sql flat) throws SQLException {
    for (int i = 1; i < flat.size(); i++) {
      Token token = flat.at(i);
      if (token.isName() && flat.at(i - 1).isAny(BEFORE_TABLE)) {
        if (catalog.opaque().contains(token.name())) {
          throw Errors.rejected(
              token.name()
                  + " is a view, a foreign table or a partition, and may hide sharded rows",
              Errors.BIND);
        }
        if (catalog.problems().containsKey(token.name())) {
          catalog.table(token.name());
        }
      }
    }
  }

  /**
   * Whatever a transaction holds or causes besides rows, such as a notification, counts as a lock.
   */
  private Access access(Sql flat) {
    if (flat.at(0).is("lock")) {
      return Access.TABLE_LOCK;
    }
    boolean locks = flat.at(0).isAny(LOCKING) || new Calls(catalog, flat).hasSideEffects();
    Access access = locks ? Access.LOCK : Access.READ;
    for (int i = 0; i < flat.size(); i++) {
      if (RowLocks.beginsAt(flat, i)) {
        access = Access.LOCK;
      } else if (isWriteAt(flat, i)) {
        return Access.WRITE;
      }
    }
    return access;
  }

  private static boolean isWriteAt(Sql flat, int index) {
    Token before = flat.at(index - 1);
    return flat.at(index).isAny(WRITES)
        && flat.at(index + 1).isName()
        && (index == 0 || before.is("(") || before.is(")"));
  }

  private Plan planDistributed(Sql sql, Sql flat) throws SQLException {
    for (int i = 1; i < flat.size(); i++) {
      if (isWriteAt(flat, i) || flat.at(i).is("table") || flat.at(i).is("tablesample")) {
        throw Errors.rejected(
            flat.at(i).text().toUpperCase(Locale.ROOT) + " inside a statement is not analyzed",
            Errors.BIND);
      }
    }
    Access access = access(flat);
    Analysis analysis = new Analysis(catalog);
    List<Block> blocks = List.of();
    Insert insert = null;
    Table target = null;
    if (sql.at(0).is("insert")) {
      int name = sql.at(3).is(".") ? (sql.at(5).is(".") ? 6 : 4) : 2;
      target = catalog.table(sql.at(name).name());
      insert = target != null && target.isSharded() ? Insert.of(sql, target, name + 1) : null;
      analyzeInsertSource(sql, analysis);
    } else {
      if (sql.has("into")) {
        throw selectInto();
      }
      blocks = analysis.add(sql);
      target = access == Access.WRITE ? analysis.uses().get(0).table : null;
    }
    List<Analysis.Use> sharded = analysis.uses().stream().filter(Analysis.Use::isSharded).toList();
    boolean writesCopy = target != null && target.isReference();
    if (sharded.isEmpty() && insert == null && !writesCopy && !changesSetting(flat)) {
      return Plan.of(Kind.HOME, access);
    }
    new Calls(catalog, sql).requireSameOnEachShard();
    catalog.requireNoSetval(sql.toString());
    String unsharded = analysis.firstUnsharded();
    if (!unsharded.isEmpty()
        || (access == Access.WRITE && (target == null || target.rule() == null))) {
      throw Errors.rejected(
          "The statement combines a distributed table with "
              + (unsharded.isEmpty() ? "a table" : unsharded)
              + ", which is only on the home shard",
          "Declare it with referenceTable, or use two statements");
    }
    if (writesCopy) {
      return planReferenceWrite(sql, sharded);
    }
    catalog.requireNoLockOnACopy(sql.toString());
    if (target != null) {
      requireKeyUnchanged(sql, target);
    }
    return planSharded(sql, access, blocks, analysis, insert);
  }

  private static void analyzeInsertSource(Sql sql, Analysis analysis) throws SQLException {
    int start = Math.min(sql.find("select"), sql.find("with"));
    int end = start;
    while (end < sql.size()
        && !sql.at(end).is("returning")
        && !(sql.at(end).is("on") && sql.at(end + 1).is("conflict"))) {
      end = sql.skip(end);
    }
    if (start < end) {
      analysis.add(sql.slice(start, end));
    }
    Sql rest = Sql.of(sql.slice(0, start), sql.from(end));
    if (rest.has("select")) {
      throw Errors.rejected("The source of the INSERT is not analyzed", "Remove its parentheses");
    }
    for (Token subquery : rest.subqueries()) {
      analysis.add(new Sql(subquery.inner()));
    }
  }

  private Plan planReferenceWrite(Sql sql, List<Analysis.Use> sharded) throws SQLException {
    String varying = new Calls(catalog, sql).firstUnrepeatable();
    if (!sharded.isEmpty()) {
      varying = "the sharded table " + sharded.get(0).table().name();
    } else if (Stream.of("limit", "offset", "fetch", "over", "skip").anyMatch(sql.flat()::has)) {
      varying = "the order of rows";
    }
    if (!varying.isEmpty()) {
      throw Errors.rejected(
          "The write to a reference table depends on " + varying + ", so the copies would differ",
          "Pass the values as parameters");
    }
    return Plan.of(Kind.REFERENCE, Access.WRITE);
  }

  private static void requireKeyUnchanged(Sql sql, Table table) throws SQLException {
    String key = table.key();
    for (Sql assignment : sql.slice(sql.find("set") + 1, sql.find("returning")).split(",")) {
      Sql columns = assignment.slice(0, assignment.skip(0));
      Sql value = assignment.slice(2, assignment.find("where"));
      // A conflicting row has the same key, because every unique constraint contains it.
      boolean same = value.size() == 3 && value.at(0).is("excluded") && value.at(2).names(key);
      if (columns.tokens().stream().anyMatch(column -> column.names(key))
          && !(same && sql.at(0).is("insert"))) {
        throw Errors.rejected(
            "SET " + key + " changes the shard key, so the row would belong to another shard",
            "Delete the row and insert a new one; with JPA, map the column with updatable = false");
      }
    }
  }

  private Plan planSharded(
      Sql sql, Access access, List<Block> blocks, Analysis analysis, @Nullable Insert insert)
      throws SQLException {
    List<Pin> pins = new ArrayList<>();
    Table free = null;
    for (Analysis.Use use : analysis.uses()) {
      if (use.values != null) {
        pins.add(new Pin(use.table(), use.values));
      } else if (use.isSharded() && free == null) {
        free = use.table();
      }
    }
    Table example = free != null ? free : insert != null ? insert.table() : pins.get(0).table();
    String fix =
        "ix "
            + example.name()
            + "."
            + example.key()
            + " to one value with = in WHERE, or bind it with dataSource.forKey(key)";
    Scatter scatter = null;
    Rejection rejection;
    if (access == Access.WRITE) {
      rejection =
          new Rejection(
              "The " + sql.at(0).name().toUpperCase(Locale.ROOT) + " is not confined to one shard",
              insert != null
                  ? Errors.BIND
                  : "F" + fix + ". For a backfill, use dataSource.forMigrations()");
    } else if (access == Access.LOCK) {
      rejection =
          new Rejection(
              "FOR UPDATE, FOR SHARE or a volatile function across shards can deadlock undetected",
              "F" + fix);
    } else {
      ScatterCheck check = new ScatterCheck(catalog, sql, blocks, analysis);
      rejection = check.rejection();
      if (rejection == null) {
        scatter = new Scatter(catalog, sql, blocks.get(0), analysis.uses(), check.anchor());
      } else {
        rejection = new Rejection(rejection.reason(), rejection.remedy() + ", or f" + fix);
      }
    }
    Plan plan =
        new Plan(
            Kind.SHARDED,
            access,
            free == null ? pins : List.of(),
            insert,
            scatter,
            rejection,
            access == Access.WRITE && insert == null && isBackfill(sql, analysis));
    if (free != null && scatter == null && !plan.isBackfill()) {
      throw plan.rejected();
    }
    return plan;
  }

  /** Returns whether an update or a delete needs only rows with the key of the changed row. */
  private static boolean isBackfill(Sql sql, Analysis analysis) {
    Analysis.Use target = analysis.uses().get(0);
    return !sql.has("returning")
        && analysis.uses().stream()
            .skip(1)
            .filter(Analysis.Use::isSharded)
            .allMatch(use ->
                use.restrictedBy.contains(target) && use.table().isColocatedWith(target.table()));
  }

  /** Rejects DDL that moves rows or keys. {@link SchemaCheck} judges the rest by its result. */
  private void checkDdl(Sql sql) throws SQLException {
    Sql flat = sql.flat();
    if (sql.at(1).is("temp") || sql.at(1).is("temporary")) {
      throw Errors.needsKey("A temporary table exists on only one connection");
    }
    boolean stores = sql.slice(0, Math.min(5, sql.size())).has("table") || sql.has("materialized");
    if (sql.at(0).is("create") && stores && sql.find("as") < sql.size()) {
      throw selectInto();
    }
    for (Token token : flat.tokens()) {
      if (catalog.opaque().contains(token.name()) && sql.has("unique") && sql.has("concurrently")) {
        throw Errors.rejected(
            "A unique index on the partition " + token.name() + " cannot be checked in advance",
            "Create it without CONCURRENTLY");
      }
      Rule rule = token.isName() ? catalog.rules().get(token.name()) : null;
      if (rule == null) {
        continue;
      }
      String unsafe = "";
      for (int i = 0; i < sql.size() && sql.at(0).is("alter") && sql.at(1).is("table"); i++) {
        boolean onKey = sql.at(i).names(rule.key());
        if (sql.at(i).is("rename") && sql.at(i + 1).is("to")) {
          unsafe = "renames a distributed table";
        } else if (sql.at(i).is("attach") || sql.at(i).is("detach")) {
          unsafe = "moves rows into or out of a distributed table";
        } else if (onKey && (sql.at(i + 1).is("to") || sql.at(i - 1).is("to"))) {
          unsafe = "renames the shard key";
        } else if (onKey && sql.has("type") && sql.has("using")) {
          unsafe = "rewrites the shard key";
        } else if (onKey && isDropped(sql, i)) {
          unsafe = "drops the shard key";
        }
      }
      if (sql.has("unique")
          && sql.has("concurrently")
          && rule.isSharded()
          && !indexesColumn(sql, rule.key())) {
        unsafe = "creates a unique index without the shard key";
      }
      if (!unsafe.isEmpty()) {
        throw Errors.rejected(
            "The statement " + unsafe + " (" + token.name() + ")",
            "Create a new table, and copy the rows through this data source");
      }
    }
  }

  /** Ignores expressions, {@code INCLUDE} and {@code WHERE}, which do not make rows distinct. */
  private static boolean indexesColumn(Sql createIndex, String column) {
    for (int i = 0; i < createIndex.size(); i++) {
      if (createIndex.at(i).is("(")) {
        return createIndex.slice(i + 1, createIndex.skip(i) - 1).split(",").stream()
            .anyMatch(element -> element.at(0).names(column) && !element.has("("));
      }
    }
    return false;
  }

  private static boolean isDropped(Sql alterTable, int column) {
    int verb = column - 1;
    while (alterTable.at(verb).isAny(Set.of("column", "if", "exists"))) {
      verb--;
    }
    return alterTable.at(verb).is("drop");
  }

  private static SQLException selectInto() {
    return Errors.rejected(
        "CREATE ... AS and SELECT INTO would store different rows on each shard",
        "Create the table, and then insert the rows");
  }
}
