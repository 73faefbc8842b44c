package io.ashlar.sharding.plan;

import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.sql.Block;
import io.ashlar.sharding.sql.Block.Join;
import io.ashlar.sharding.sql.Parser;
import io.ashlar.sharding.sql.Sql;
import io.ashlar.sharding.sql.Token;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds every use of a table in a statement, and what its conditions prove about the shard keys.
 *
 * <p>A fact has the form "only rows of this use whose key is among these values matter", or "...
 * whose key equals that of another use". Facts have a direction. {@code a LEFT JOIN b ON a.id =
 * b.id} restricts {@code b} by {@code a}, but not {@code a} by {@code b}; a correlated subquery is
 * restricted by its outer query, but does not restrict it. A condition that is not understood
 * yields no fact, which can only widen the set of shards or reject the statement.
 */
final class Analysis {
  /** One use of a table or subquery in a {@code FROM}. */
  static final class Use {
    final Block.Source source;
    final @Nullable Table table;

    /** The uses whose key restricts this one. */
    final List<Use> restrictedBy = new ArrayList<>();

    @Nullable List<Pin.Value> values;

    Use(Block.Source source, @Nullable Table table) {
      this.source = source;
      this.table = table;
    }

    boolean isSharded() {
      return table != null && table.isSharded();
    }

    Table table() {
      return requireNonNull(table);
    }

    /** Returns the columns, or none if they are unknown. */
    List<String> columns() {
      return table == null || source.renamed() ? List.of() : table.columns();
    }
  }

  /** The names that an expression can see. */
  private record Scope(List<Use> uses, @Nullable Scope outer) {}

  private final Catalog catalog;
  private final Set<String> commonTables = new HashSet<>();
  private final List<Use> uses = new ArrayList<>();

  Analysis(Catalog catalog) {
    this.catalog = catalog;
  }

  /** Returns all uses, those of the first block first. */
  List<Use> uses() {
    return uses;
  }

  /** Returns a table that is only on the home shard, or an empty string. */
  String firstUnsharded() {
    return uses.stream()
        .filter(use -> use.table == null || use.table.rule() == null)
        .map(use -> use.source.table())
        .filter(name -> !name.isEmpty() && !commonTables.contains(name))
        .findFirst()
        .orElse("");
  }

  /** Analyzes a statement with its subqueries, and returns the blocks of its first level. */
  List<Block> add(Sql sql) throws SQLException {
    List<Block> blocks = add(sql, null);
    boolean changed = true;
    while (changed) {
      changed = false;
      for (Use use : uses) {
        for (Use other : use.restrictedBy) {
          if (use.values == null && other.values != null) {
            use.values = other.values;
            changed = true;
          }
        }
      }
    }
    return blocks;
  }

  private List<Block> add(Sql sql, @Nullable Scope outer) throws SQLException {
    noteCommonTables(sql);
    List<Block> blocks = Parser.parse(sql);
    Map<Token, Scope> scopes = new HashMap<>();
    for (Block block : blocks) {
      addBlock(block, outer, scopes);
    }
    // Equal subqueries in two clauses look alike, so neither may use the scope of the other.
    List<Token> subqueries = sql.subqueries();
    for (Token subquery : subqueries) {
      boolean unique = Collections.frequency(subqueries, subquery) == 1;
      add(new Sql(subquery.inner()), unique ? scopes.get(subquery) : null);
    }
    return blocks;
  }

  private void noteCommonTables(Sql sql) throws SQLException {
    if (!sql.at(0).is("with")) {
      return;
    }
    int end = Math.min(sql.find("select"), Math.min(sql.find("update"), sql.find("delete")));
    for (Sql definition : sql.slice(sql.at(1).is("recursive") ? 2 : 1, end).split(",")) {
      String name = definition.at(0).name();
      if (catalog.tables().containsKey(name)) {
        throw Errors.rejected("WITH " + name + " hides a table", "Choose another name");
      }
      commonTables.add(name);
    }
  }

  private void addBlock(Block block, @Nullable Scope outer, Map<Token, Scope> scopes)
      throws SQLException {
    List<Use> own = new ArrayList<>();
    int chain = 0;
    for (Block.Source source : block.sources()) {
      if (source.text().at(0).is("lateral")) {
        Scope before = new Scope(List.copyOf(own), outer);
        source.text().subqueries().forEach(subquery -> scopes.put(subquery, before));
      }
      chain = source.join() == Join.FIRST ? own.size() : chain;
      Use use = new Use(source, catalog.table(source.table()));
      List<Use> left = List.copyOf(own.subList(chain, own.size()));
      own.add(use);
      if (source.join() != Join.OUTER) {
        List<Use> joined = List.copyOf(own.subList(chain, own.size()));
        List<Use> restricted = source.join() == Join.LEFT ? List.of(use) : joined;
        learn(source.on(), new Scope(joined, outer), restricted);
        for (String column : source.using()) {
          Use partner = unqualified(column, new Scope(left, null));
          link(keyOf(use, column), keyOf(partner, column), restricted);
        }
      }
    }
    uses.addAll(own);
    Scope scope = new Scope(own, outer);
    learn(block.where(), scope, own);
    block.where().subqueries().forEach(subquery -> scopes.put(subquery, scope));
    if (block.clauses() != null) {
      for (Block.Item item : block.clauses().items()) {
        item.expression().subqueries().forEach(subquery -> scopes.put(subquery, scope));
      }
    }
  }

  private static void learn(Sql condition, Scope scope, List<Use> restricted) {
    for (Sql conjunct : condition.conjuncts()) {
      int equals = conjunct.find("=");
      int in = conjunct.find("in");
      if (equals < conjunct.size()) {
        Sql left = conjunct.slice(0, equals);
        Sql right = conjunct.from(equals + 1);
        link(key(left, scope), key(right, scope), restricted);
        pinRow(left, List.of(right), scope, restricted);
        pin(key(right, scope), List.of(left), restricted);
      } else if (conjunct.at(in + 1).is("(") && conjunct.skip(in + 1) == conjunct.size()) {
        Sql values = conjunct.slice(in + 2, conjunct.size() - 1);
        pinRow(conjunct.slice(0, in), values.split(","), scope, restricted);
      }
    }
  }

  /**
   * Compares field by field, because Hibernate writes a composite id as {@code (a, b) = (?, ?)}.
   */
  private static void pinRow(Sql row, List<Sql> candidates, Scope scope, List<Use> restricted) {
    List<Sql> columns = fieldsOf(row);
    List<List<Sql>> values = candidates.stream().map(Analysis::fieldsOf).toList();
    if (values.stream().allMatch(fields -> fields.size() == columns.size())) {
      for (int i = 0; i < columns.size(); i++) {
        int position = i;
        pin(
            key(columns.get(i), scope),
            values.stream().map(fields -> fields.get(position)).toList(),
            restricted);
      }
    }
  }

  private static List<Sql> fieldsOf(Sql expression) {
    Sql row = expression.bare();
    return row.at(0).is("(") && row.skip(0) == row.size()
        ? row.slice(1, row.size() - 1).split(",")
        : List.of(row);
  }

  private static void link(@Nullable Use one, @Nullable Use other, List<Use> restricted) {
    if (one == null || other == null || one.table().keyType() != other.table().keyType()) {
      return;
    }
    if (restricted.contains(one)) {
      one.restrictedBy.add(other);
    }
    if (restricted.contains(other)) {
      other.restrictedBy.add(one);
    }
  }

  private static void pin(@Nullable Use use, List<Sql> expressions, List<Use> restricted) {
    if (use == null || !restricted.contains(use)) {
      return;
    }
    List<Pin.Value> values = new ArrayList<>();
    for (Sql expression : expressions) {
      boolean isArray =
          expression.size() == 4 && expression.at(0).is("any") && expression.at(2).index() > 0;
      Pin.Value value =
          isArray
              ? new Pin.Value(null, expression.at(2).index(), true)
              : Pin.Value.of(expression, use.table());
      if (value == null) {
        return;
      }
      values.add(value);
    }
    if (use.values == null || values.size() < use.values.size()) {
      use.values = values;
    }
  }

  /** Returns the use whose shard key an expression is, or null. */
  private static @Nullable Use key(Sql expression, Scope scope) {
    Sql sql = expression.bare();
    if (sql.size() == 1 && sql.at(0).isName()) {
      return keyOf(unqualified(sql.at(0).name(), scope), sql.at(0).name());
    }
    if (sql.size() == 5 && sql.at(1).is(".")) {
      sql = sql.from(2); // jOOQ adds the schema, and a sharded table exists in only one.
    }
    if (sql.size() != 3 || !sql.at(1).is(".") || !sql.at(2).isName()) {
      return null;
    }
    for (Scope level = scope; level != null; level = level.outer()) {
      for (Use use : level.uses()) {
        if (sql.at(0).names(use.source.alias())) {
          return keyOf(use, sql.at(2).name());
        }
      }
    }
    return null;
  }

  /** Of the columns that {@code USING} merges, the first counts, unless an outer join follows. */
  private static @Nullable Use unqualified(String column, Scope scope) {
    for (Scope level = scope; level != null; level = level.outer()) {
      for (Use use : level.uses()) {
        if (use.columns().isEmpty()) {
          return null;
        }
        if (use.columns().contains(column)) {
          return level.uses().stream().anyMatch(each -> each.source.join() == Join.OUTER)
              ? null
              : use;
        }
      }
    }
    return null;
  }

  private static @Nullable Use keyOf(@Nullable Use use, String column) {
    return use != null
            && use.isSharded()
            && !use.source.renamed()
            && use.table().key().equals(column)
        ? use
        : null;
  }
}
