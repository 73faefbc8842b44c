package io.ashlar.sharding.sql;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.ashlar.sharding.cluster.Cluster;
import io.ashlar.sharding.cluster.Fence;
import io.ashlar.sharding.cluster.ShardMap;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.schema.Table;
import io.ashlar.sharding.sql.Select.Item;
import io.ashlar.sharding.sql.Select.Test;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Generates the SQL for the shards of a query from its parsed parts. Immutable.
 *
 * <p>A query for one shard runs there as a whole. On several shards, each returns <em>partial
 * rows</em>: its first {@code LIMIT} rows, or all of its groups, because any group can have more
 * rows elsewhere. An average travels as a sum and a count. The partial rows are then sent to one
 * shard as arrays of text, where they get their types and collations back, and SQL finishes the
 * query. Java never compares or adds values, so it cannot differ from PostgreSQL in the order of
 * nulls, in a collation, or in the scale of a quotient.
 *
 * <pre>
 * SELECT city, avg(cents) FROM orders GROUP BY city LIMIT 3
 *
 * each shard:  SELECT city, sum(cents), count(cents) FROM orders GROUP BY city
 * one shard:   SELECT c1, sum(c2) / sum(c3) FROM unnest(?, ?, ?) GROUP BY c1 LIMIT 3
 * </pre>
 */
final class QueryPlan {
  private final Select select;
  private final Scope scope;

  /** The distinct columns of the partial rows. */
  private final List<Partial> partials = new ArrayList<>();

  /** The clauses of the merge query, which refer to the partial columns. */
  private final String mergedItems;

  private final String mergedGroups;
  private final String mergedOrder;

  /** An expression that each shard evaluates, and the type with which the merge query reads it. */
  private record Partial(String expression, String type) {}

  QueryPlan(Select select, Scope scope) {
    this.select = select;
    this.scope = scope;
    mergedItems = clause("SELECT ", select.items(), this::merged);
    mergedGroups = groupBy(this::partialOf);
    mergedOrder = orderBy(this::partialOf);
  }

  Routing route(ShardMap map) {
    return new Routing(select.tests(), scope.table(), map);
  }

  /** Returns the whole query, for a single shard. */
  Command whole(Cluster.View view) {
    Command command = new Command().add(clause("SELECT ", select.items(), QueryPlan::original));
    addSource(command, view, select.tests());
    return addLimit(command.add(orderBy(QueryPlan::reference)));
  }

  /** Returns the query for the partial rows of one of several shards, with its own tests. */
  Command partial(Cluster.View view, List<Test> tests) {
    Command command =
        new Command().add(clause("SELECT ", partials, partial -> partial.expression() + "::text"));
    addSource(command, view, tests);
    boolean hasFirstRows = !select.isAggregated() && select.limit() != null;
    return hasFirstRows ? addLimit(command.add(orderBy(QueryPlan::reference))) : command;
  }

  /** Returns the merge query, which combines the partial rows of all shards. */
  Command merge(List<List<@Nullable String>> rows) {
    List<Integer> columns = IntStream.range(0, partials.size()).boxed().toList();
    Command command = new Command().add(mergedItems);
    command.add(
        clause(
            " FROM (SELECT ",
            columns,
            i -> "c%1$s::%2$s AS c%1$s".formatted(i + 1, partials.get(i).type())));
    for (int column : columns) {
      command.addWithParameter(
          column == 0 ? " FROM unnest(?::text[]" : ", ?::text[]",
          rows.stream().map(row -> row.get(column)).toArray(String[]::new));
    }
    command.add(clause(") u (", columns, i -> "c" + (i + 1))).add(")) p");
    return addLimit(command.add(mergedGroups).add(mergedOrder));
  }

  /** Adds FROM, WHERE and GROUP BY. Only the rows that the shard owns in the view pass. */
  private void addSource(Command command, Cluster.View view, List<Test> tests) {
    command.add(" FROM " + scope.table().qualifiedName() + " t WHERE ");
    command.addWithParameter(Fence.VERSION_GUARD, view.version());
    if (!view.copies().isEmpty()) {
      command.add(" AND NOT " + scope.table().inBuckets(view.copies()));
    }
    for (Test test : tests) {
      command.add(" AND " + reference(test.column()) + test.operator().before);
      if (test.value() != null) {
        command.add(test.value(), scope.column(test.column()).type());
      }
      command.add(test.operator().after);
    }
    command.add(groupBy(QueryPlan::reference));
  }

  private Command addLimit(Command command) {
    return select.limit() == null ? command : command.add(" LIMIT ").add(select.limit(), "int8");
  }

  private String groupBy(Function<Token, String> column) {
    return clause(" GROUP BY ", select.groups(), column);
  }

  private String orderBy(Function<Token, String> column) {
    return clause(
        " ORDER BY ",
        select.order(),
        order -> column.apply(order.column()) + (order.isDescending() ? " DESC" : ""));
  }

  private static String original(Item item) {
    String argument = item.column() == null ? "*" : reference(item.column());
    return item.aggregate() == null ? argument : item.aggregate() + "(" + argument + ")";
  }

  /**
   * Returns an item of the merge query, with the label and type that an unsharded database would
   * give it.
   */
  private String merged(Item item) {
    String aggregate = item.aggregate();
    if (aggregate == null) {
      Token column = requireNonNull(item.column());
      return partialOf(column) + " AS " + Jdbc.identifier(column.text());
    } else if (aggregate.equals("count")) {
      return total(item) + "::int8 AS count";
    }
    Token column = requireNonNull(item.column());
    // PostgreSQL sums smallint and integer as bigint, and the larger types as numeric.
    boolean isSmallInteger = Set.of("int2", "int4").contains(scope.column(column).type());
    String expression =
        switch (aggregate) {
          case "sum" -> total(item) + (isSmallInteger ? "::int8" : "");
          case "avg" -> total(new Item("sum", column)) + " / " + total(new Item("count", column));
          default -> aggregate + "(" + partialOf(original(item), typeOf(column)) + ")";
        };
    return expression + " AS " + aggregate;
  }

  /** Returns the sum of a count or a sum over all shards. */
  private String total(Item item) {
    return "sum(" + partialOf(original(item), "numeric") + ")";
  }

  private String partialOf(Token column) {
    return partialOf(reference(column), typeOf(column));
  }

  /** Adds a column to the partial rows unless they have it, and returns its name. */
  private String partialOf(String expression, String type) {
    Partial partial = new Partial(expression, type);
    if (!partials.contains(partial)) {
      partials.add(partial);
    }
    return "p.c" + (partials.indexOf(partial) + 1);
  }

  private String typeOf(Token name) {
    Table.Column column = scope.column(name);
    return column.type() + (column.collation() == null ? "" : " COLLATE " + column.collation());
  }

  /**
   * Returns a qualified column name, which always means the table's column, and never a label of
   * the select list.
   */
  private static String reference(Token column) {
    return "t." + Jdbc.identifier(column.text());
  }

  private static <T> String clause(String keyword, List<T> entries, Function<T, String> toSql) {
    return entries.isEmpty() ? "" : entries.stream().map(toSql).collect(joining(", ", keyword, ""));
  }
}
