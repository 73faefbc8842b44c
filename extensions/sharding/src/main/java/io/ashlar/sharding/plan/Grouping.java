package io.ashlar.sharding.plan;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.sql.Block;
import io.ashlar.sharding.sql.Sql;
import io.ashlar.sharding.sql.Token;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Splits aggregation into a partial step on each shard and a final one.
 *
 * <table>
 *   <caption>The two steps</caption>
 *   <tr><th>query<th>on each shard<th>last step
 *   <tr><td>count(x)<td>count(x)<td>the sum, or 0
 *   <tr><td>sum, min, max, bool_and ...<td>the same<td>the same
 *   <tr><td>avg(x)<td>sum(x), count(x)<td>the quotient of the sums
 *   <tr><td>f(DISTINCT x)<td>x, as a further key of GROUP BY<td>f(DISTINCT x)
 * </table>
 */
final class Grouping {
  static final List<String> MERGEABLE =
      List.of(
          "count", "sum", "avg", "min", "max", "bool_and", "bool_or", "every", "bit_and", "bit_or");

  private static final Set<String> EXACT = Set.of("smallint", "integer", "bigint", "numeric");

  /** A part of the last step, which is written once the types of the partial rows are known. */
  private interface Piece {
    Object write(Partials partials) throws SQLException;
  }

  private final Catalog catalog;
  private final Block.Clauses clauses;
  private final List<Analysis.Use> sources;
  private final List<Sql> columns = new ArrayList<>();
  private final List<Sql> keys = new ArrayList<>();
  private final Set<Integer> partialKeys = new TreeSet<>();

  /** The keys, and the other partial columns that must have one value in each group. */
  private final Set<Integer> groupColumns = new TreeSet<>();

  private final List<Piece> outputs = new ArrayList<>();
  private final Piece having;

  Grouping(Catalog catalog, Block.Clauses clauses, List<Analysis.Use> sources, List<Sql> hidden)
      throws SQLException {
    this.catalog = catalog;
    this.clauses = clauses;
    this.sources = sources;
    for (Sql item : clauses.groupBy()) {
      Sql key = resolve(item.bare());
      if (!key.isEmpty()) { // GROUP BY ()
        keys.add(key);
        partialKeys.add(column(key) + 1);
        groupColumns.add(column(key));
      }
    }
    for (Block.Item item : clauses.items()) {
      outputs.add(rewrite(item.expression()));
    }
    for (Sql expression : hidden) {
      outputs.add(rewrite(expression));
    }
    having = rewrite(clauses.having());
    if (columns.isEmpty()) {
      column(Sql.of("count(*)"));
    }
  }

  static boolean hasAggregate(Catalog catalog, Sql sql) {
    return IntStream.range(0, sql.size()).anyMatch(i -> isAggregateAt(catalog, sql, i));
  }

  private static boolean isAggregateAt(Catalog catalog, Sql sql, int index) {
    Catalog.Routine routine = catalog.routineAt(sql, index);
    return routine != null && routine.aggregate();
  }

  /** Returns the position that an item of {@code GROUP BY} or {@code ORDER BY} is, or 0. */
  static int ordinal(Sql item) throws SQLException {
    // PostgreSQL folds -(-2) into the position 2.
    Sql number = item;
    while (number.at(0).is("-")) {
      number = number.from(1).bare();
    }
    if (number.size() != 1 || number.at(0).kind() != Token.Kind.NUMBER) {
      return 0;
    }
    if (!item.at(0).text().matches("\\d{1,4}")) {
      throw Errors.rejected("The position " + item + " is not understood", "Use decimal digits");
    }
    return Integer.parseInt(item.at(0).text());
  }

  /** In {@code GROUP BY}, unlike in {@code ORDER BY}, a column of a table wins over an alias. */
  private Sql resolve(Sql item) throws SQLException {
    if (ordinal(item) > 0) {
      return clauses.items().get(ordinal(item) - 1).expression().bare();
    }
    if (item.size() == 1 && item.at(0).isName() && !isColumn(item.at(0))) {
      for (Block.Item output : clauses.items()) {
        if (item.at(0).names(output.alias())
            && sources.stream().noneMatch(source -> source.columns().isEmpty())) {
          return output.expression().bare();
        }
      }
    }
    return item;
  }

  private boolean isColumn(Token token) {
    return token.isName() && sources.stream().anyMatch(use -> use.columns().contains(token.name()));
  }

  /** Returns the index of a partial column, and adds it if it is new. */
  private int column(Sql expression) {
    for (int i = 0; i < columns.size(); i++) {
      if (columns.get(i).size() == expression.size() && columns.get(i).hasAt(0, expression)) {
        return i;
      }
    }
    columns.add(expression);
    return columns.size() - 1;
  }

  private Piece rewrite(Sql expression) throws SQLException {
    if (!keys.isEmpty() && !expression.isEmpty() && !hasAggregate(catalog, expression)) {
      return ofGroup(expression.bare());
    }
    List<Piece> pieces = new ArrayList<>();
    int next = 0;
    while (next < expression.size()) {
      int start = next;
      if (expression.at(start + 1).is(".") && isAggregateAt(catalog, expression, start + 2)) {
        next += 2; // pg_catalog.count
      } else if (isAggregateAt(catalog, expression, start)) {
        int call = expression.skip(start + 1);
        next = expression.at(call).is("filter") ? expression.skip(call + 1) : call;
        pieces.add(aggregate(expression.slice(start, call), expression.slice(call, next)));
      } else {
        int length = groupedLength(expression, start);
        next += Math.max(length, 1);
        Sql part = expression.slice(start, next);
        pieces.add(length > 0 ? ofGroup(part) : partials -> part);
      }
    }
    return partials -> Sql.of(write(pieces, partials).toArray());
  }

  /** Returns the length of a column or a grouped call at an index, or 0 if there is none. */
  private int groupedLength(Sql sql, int index) {
    Token token = sql.at(index);
    Token before = sql.at(index - 1);
    if (keys.isEmpty() || !token.isName() || before.is("::") || before.is("as") || before.is(".")) {
      return 0;
    }
    if (sql.at(index + 1).is("(")) {
      Sql call = sql.slice(index, sql.skip(index + 1));
      return keys.stream().anyMatch(key -> key.size() == call.size() && key.hasAt(0, call))
          ? call.size()
          : 0;
    }
    if (sql.at(index + 1).is(".")) {
      return sql.at(index + 3).is("(") ? 0 : 3;
    }
    boolean isKeyword =
        sql.at(index + 1).kind() == Token.Kind.STRING // date '2026-01-01'
            || sql.at(index - 2).is("extract");
    return isColumn(token) && !isKeyword ? 1 : 0;
  }

  private Piece ofGroup(Sql expression) {
    int column = column(expression);
    groupColumns.add(column);
    return partials -> partials.valueOfGroup(column);
  }

  private Piece aggregate(Sql call, Sql filter) throws SQLException {
    String name = call.at(0).name();
    Sql argument = call.slice(2, call.size() - 1);
    if (argument.isEmpty() || argument.find("order") < argument.size()) {
      throw Errors.rejected(
          "The arguments of " + call + " are not supported across shards", "Pass one expression");
    }
    if (argument.at(0).is("distinct")) {
      Sql value = argument.from(1).bare();
      if (!filter.isEmpty()) {
        value = Sql.of("CASE WHEN", filter.slice(3, filter.size() - 1), "THEN", value, "END");
      }
      int column = column(value);
      partialKeys.add(column + 1);
      return partials -> {
        requireExact(call, partials.type(column));
        return name + "(DISTINCT " + partials.value(column) + ")";
      };
    }
    if (name.equals("avg")) {
      int sum = column(Sql.of("sum(", argument, ")", filter));
      int count = column(Sql.of("count(", argument, ")", filter));
      return partials -> {
        requireExact(call, partials.type(sum));
        return "(sum(" + partials.value(sum) + ") / sum(" + partials.value(count) + "))";
      };
    }
    int column = column(Sql.of(call, filter));
    return partials -> {
      requireExact(call, partials.type(column));
      String value = partials.value(column);
      return switch (name) {
        case "count" -> "(coalesce(sum(" + value + "), 0)::bigint)";
        case "sum" -> "(sum(" + value + ")::" + partials.type(column) + ")";
        default -> name + "(" + value + ")";
      };
    };
  }

  /** A sum of floating-point numbers depends on the order in which they are added. */
  private static void requireExact(Sql call, String type) throws SQLException {
    boolean exact =
        switch (call.at(0).name()) {
          case "sum" -> EXACT.contains(type) || type.equals("interval") || type.equals("money");
          case "avg" -> EXACT.contains(type);
          default -> true;
        };
    if (!exact) {
      throw Errors.rejected(
          call + " of type " + type + " would be rounded differently across shards",
          "Cast the argument to numeric");
    }
  }

  int width() {
    return columns.size();
  }

  /**
   * Rejects a column that is not constant within the query's own groups. The query of a shard can
   * hide such a column, because it also groups by the arguments of {@code DISTINCT} aggregates.
   */
  void requireConstantInGroups(Sql fromWhere, Scatter.Database database) throws SQLException {
    List<Integer> positions = keys.stream().map(key -> column(key) + 1).distinct().toList();
    if (positions.size() < Math.min(partialKeys.size(), groupColumns.size())) {
      Sql values = Sql.list(groupColumns.stream().map(columns::get).toList());
      Sql query = Sql.of("SELECT", values, fromWhere, "GROUP BY", Sql.list(positions));
      Partials.describe(query, groupColumns.size(), database);
    }
  }

  /** Returns the query of a shard. */
  Sql partial(Sql fromWhere) {
    return Sql.of(
        "SELECT",
        Sql.list(columns),
        fromWhere,
        Sql.list(List.copyOf(partialKeys)).after("GROUP BY"));
  }

  /** Returns the query that merges the groups of the shards. */
  Sql merged(String select, Partials partials) throws SQLException {
    List<String> groups = keys.stream().map(key -> partials.value(column(key))).toList();
    return Sql.of(
        select,
        Sql.list(write(outputs, partials)),
        partials.from(),
        groups.isEmpty() ? "GROUP BY ()" : Sql.list(groups).after("GROUP BY"),
        Sql.of(having.write(partials)).after("HAVING"));
  }

  private static List<Object> write(List<Piece> pieces, Partials partials) throws SQLException {
    List<Object> written = new ArrayList<>();
    for (Piece piece : pieces) {
      written.add(piece.write(partials));
    }
    return written;
  }
}
