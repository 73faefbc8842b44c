package io.ashlar.sharding.plan;

import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.sql.Block;
import io.ashlar.sharding.sql.Block.Join;
import io.ashlar.sharding.sql.Sql;
import io.ashlar.sharding.sql.Token;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a query can run on each shard separately.
 *
 * <p>It can if each joined row stems from one row of an <em>anchor</em> table, and all other
 * sharded rows that matter to it have the same key. Then the shards produce disjoint parts of the
 * joined rows, and only the clauses after {@code WHERE} need a second step.
 */
final class ScatterCheck {
  private static final Map<String, String> UNSUPPORTED =
      Map.of(
          "over", "A window function (OVER)",
          "rollup", "ROLLUP",
          "cube", "CUBE",
          "grouping", "GROUPING",
          "within", "WITHIN GROUP",
          "ties", "WITH TIES",
          "only", "FROM ONLY");

  private final Catalog catalog;
  private final Sql sql;
  private final List<Block> blocks;
  private final List<Analysis.Use> uses;

  ScatterCheck(Catalog catalog, Sql sql, List<Block> blocks, Analysis analysis) {
    this.catalog = catalog;
    this.sql = sql;
    this.blocks = blocks;
    this.uses = analysis.uses();
  }

  /**
   * Returns the first sharded table, which is in the outermost query unless the query is rejected.
   */
  Analysis.Use anchor() {
    return uses.stream().filter(Analysis.Use::isSharded).findFirst().orElseThrow();
  }

  /** Returns the rejection, or null if the query can be scattered. */
  @Nullable Rejection rejection() {
    if (blocks.size() != 1
        || !sql.at(0).is("select")
        || Stream.of("union", "intersect", "except")
            .anyMatch(word -> sql.find(word) < sql.size())) {
      return unsupported("WITH, UNION, INTERSECT or EXCEPT", "Run the parts as separate queries");
    }
    for (int i = 0; i < sql.size(); i++) {
      Token token = sql.at(i);
      if (isMisparsedAt(i)) {
        return unsupported(
            "The notation " + sql.slice(i - 1, i + 1), "Use CAST or a function call");
      }
      if (token.isAny(UNSUPPORTED.keySet()) && (!token.is("only") || sql.at(i - 1).is("from"))) {
        return unsupported(
            requireNonNull(UNSUPPORTED.get(token.name())), "Compute it in the application");
      }
    }
    if (sql.at(1).is("distinct") && sql.at(2).is("on")) {
      return unsupported("DISTINCT ON", "Use GROUP BY");
    }
    Rejection ofJoins = checkJoins();
    return ofJoins != null ? ofJoins : checkExpressions();
  }

  /**
   * The parser takes the last word of types such as {@code interval day} and {@code int array} for
   * an alias, and the aggregate {@code o.count} for a column. The escape <code>{fn ...}</code> does
   * not survive rewriting.
   */
  private boolean isMisparsedAt(int index) {
    Token token = sql.at(index);
    Token next = sql.at(index + 1);
    if ((token.is("array") && !next.is("[") && next.kind() != Token.Kind.SUBQUERY)
        || (sql.at(index - 1).is("national") && token.isAny(Set.of("char", "character")))
        || (sql.at(index - 1).is("{") && token.is("fn"))) {
      return true;
    }
    if (sql.at(index - 1).is("interval")) {
      return token.isAny(Set.of("year", "month", "day", "hour", "minute", "second"));
    }
    Catalog.Routine routine =
        sql.at(index - 1).is(".") && !sql.at(index + 1).is("(")
            ? catalog.routines().get(token.name())
            : null;
    return routine != null
        && routine.aggregate()
        && uses.stream().noneMatch(use -> use.columns().contains(token.name()));
  }

  private @Nullable Rejection checkJoins() {
    List<Block.Source> sources = blocks.get(0).sources();
    Analysis.Use anchor = anchor();
    if (uses.indexOf(anchor) >= sources.size()) {
      return unsupported(
          "A subquery over " + anchor.table().name(), "Move the table to the outermost FROM");
    }
    if (anchor.source.join() == Join.LEFT
        || anchor.source.renamed()
        || sources.stream().anyMatch(source -> source.join() == Join.OUTER)) {
      return unsupported(
          "This outer JOIN or column alias", "Begin with the sharded table, and use LEFT JOIN");
    }
    Set<Analysis.Use> local = new HashSet<>(Set.of(anchor));
    for (int round = 0; round < uses.size(); round++) {
      for (Analysis.Use use : uses) {
        if (use.restrictedBy.stream().anyMatch(local::contains)
            && use.table().isColocatedWith(anchor.table())) {
          local.add(use);
        }
      }
    }
    for (Analysis.Use use : uses) {
      if (use.isSharded() && !local.contains(use)) {
        return unsupported(
            (uses.indexOf(use) < sources.size() ? "A JOIN with " : "A subquery over ")
                + use.table().name()
                + " without equal shard keys",
            "Compare the keys of tables that are sharded alike with =, in a JOIN or EXISTS");
      }
    }
    return null;
  }

  private @Nullable Rejection checkExpressions() {
    Block.Clauses clauses = requireNonNull(blocks.get(0).clauses());
    Sql output = Scatter.afterWhere(clauses);
    String varying = new Calls(catalog, output).firstUnrepeatable();
    if (varying.isEmpty()) {
      varying =
          new Calls(catalog, sql)
              .first((name, routine) -> routine.isVolatile() && !name.equals("pg_sleep"));
    }
    if (!varying.isEmpty()) {
      return unsupported(
          varying + ", which is volatile or reads the clock,", "Pass its value as a parameter");
    }
    for (int i = 0; i < output.size(); i++) {
      Catalog.Routine routine = catalog.routineAt(output, i);
      String name = output.at(i).name();
      if (routine != null && routine.aggregate() && !Grouping.MERGEABLE.contains(name)) {
        return unsupported("The aggregate " + name, "Use " + String.join(", ", Grouping.MERGEABLE));
      }
    }
    if (output.flat().has("json_arrayagg") || output.flat().has("json_objectagg")) {
      return unsupported(
          "The aggregate json_arrayagg or json_objectagg", "Aggregate in the application");
    }
    // The parser takes the string in name 'x', or the second line of a string, for an alias.
    if (clauses.items().stream()
        .anyMatch(item ->
            !item.alias().isEmpty()
                && sql.tokens().stream().noneMatch(token -> token.names(item.alias())))) {
      return unsupported("This notation of a constant", "Use CAST, or ||");
    }
    boolean grouped = Scatter.isGrouped(catalog, clauses);
    if (grouped
        && (clauses.items().stream().anyMatch(Scatter::isStar)
            || !new Calls(catalog, output)
                .first((name, routine) -> routine.returnsSet())
                .isEmpty())) {
      return unsupported("* or a set-returning function with GROUP BY", "List the columns");
    }
    for (Token subquery : output.subqueries()) {
      // In (SELECT sum(o.amount)), the aggregate belongs to the outer query.
      Sql inner = new Sql(subquery.inner());
      boolean mayAggregateOuterRows = false;
      Sql flat = inner.flat();
      for (int i = 0; i < flat.size(); i++) {
        Catalog.Routine routine = catalog.routineAt(flat, i);
        mayAggregateOuterRows |=
            routine != null
                && routine.aggregate()
                && (!flat.at(i + 2).is("*") || flat.has("filter"));
      }
      if (grouped || mayAggregateOuterRows) {
        return unsupported("A subquery together with aggregates outside WHERE", "Use a JOIN");
      }
    }
    return null;
  }

  private static Rejection unsupported(String what, String remedy) {
    return new Rejection(what + " is not supported across shards", remedy);
  }
}
