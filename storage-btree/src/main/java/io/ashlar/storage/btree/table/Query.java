package io.ashlar.storage.btree.table;

import io.ashlar.storage.btree.ReadView;
import io.ashlar.storage.btree.Transaction;
import io.ashlar.storage.btree.TreeReader;
import io.ashlar.storage.log.CorruptionException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A query on one table. Immutable and thread-safe: each method that refines it returns a new query.
 * It is planned at each execution. An unknown column, or a value of another type, causes an {@link
 * IllegalArgumentException}.
 *
 * @param <R> the record type of the results
 */
public final class Query<R extends Record> {
  /** A result with its position in the order. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Sorted(byte[] key, @Nullable Object[] row) {}

  private final Table<?> table;
  private final RowType<R> resultType;

  /** The table's column for each component of a result. */
  private final List<Column> selected;

  private final Filter filter;
  private final List<Ordering> order;
  private final long limit;

  private Query(
      Table<?> table,
      RowType<R> resultType,
      List<Column> selected,
      Filter filter,
      List<Ordering> order,
      long limit) {
    this.table = table;
    this.resultType = resultType;
    this.selected = selected;
    this.filter = filter;
    this.order = order;
    this.limit = limit;
  }

  static <R extends Record> Query<R> of(Table<R> table) {
    RowType<R> rowType = table.definition.rowType();
    return new Query<>(table, rowType, rowType.columns, Filter.ALL, List.of(), Long.MAX_VALUE);
  }

  /**
   * Adds a condition. A row must match this condition and all earlier ones.
   *
   * @param condition the condition
   * @return the new query
   */
  public Query<R> where(Condition condition) {
    return where(condition.bind(table.definition.rowType()));
  }

  private Query<R> where(Filter added) {
    Filter both = filter.equals(Filter.ALL) ? added : new Filter.And(List.of(filter, added));
    return new Query<>(table, resultType, selected, both, order, limit);
  }

  /**
   * Sorts by a column, ascending with nulls last. Columns from earlier calls take precedence.
   *
   * @param column the column
   * @return the new query
   */
  public Query<R> orderBy(String column) {
    return orderBy(new Ordering(table.definition.rowType().column(column), false));
  }

  private Query<R> orderBy(Ordering next) {
    List<Ordering> longer = Stream.concat(order.stream(), Stream.of(next)).toList();
    return new Query<>(table, resultType, selected, filter, longer, limit);
  }

  /**
   * Sorts by a column, descending with nulls first. Columns from earlier calls take precedence.
   *
   * @param column the column
   * @return the new query
   */
  public Query<R> orderByDescending(String column) {
    return orderBy(new Ordering(table.definition.rowType().column(column), true));
  }

  /**
   * Returns a query that starts after the given result (keyset pagination). With an index that
   * provides the order, every page costs as much as the first. Rows that are inserted or deleted
   * between two pages do not shift the others.
   *
   * @param last the last result of the previous page. Only its sort columns matter, and the row
   *     need not exist any more
   * @return the query for the next page. Call this method on the original query for each page
   * @throws IllegalArgumentException unless the order includes the primary key, which breaks ties,
   *     and the results include the sort columns
   */
  public Query<R> after(R last) {
    List<Column> sorted = order.stream().map(Ordering::column).toList();
    List<Column> primaryKey = table.definition.primary().columns;
    if (!sorted.containsAll(primaryKey) || !selected.containsAll(sorted)) {
      throw new IllegalArgumentException(
          "cannot continue the order (%s): it must include the primary key (%s), and its columns must be selected"
              .formatted(Column.names(sorted), Column.names(primaryKey)));
    }
    @Nullable Object[] values = resultType.values(last);
    @Nullable Object[] row = new Object[table.definition.rowType().columns.size()];
    for (int i = 0; i < values.length; i++) {
      row[selected.get(i).position()] = values[i];
    }
    return where(Ordering.after(order, row));
  }

  /**
   * Limits the number of results. A sort then keeps only that many rows in memory.
   *
   * @param rows at least 0
   * @return the new query
   */
  public Query<R> limit(long rows) {
    if (rows < 0) {
      throw new IllegalArgumentException("limit=" + rows + ", must be at least 0");
    }
    return new Query<>(table, resultType, selected, filter, order, rows);
  }

  /**
   * Selects a subset of the columns, so that a covering index can serve the query.
   *
   * @param projection a record whose components have the names and types of columns
   * @param <P> the record type of the results
   * @return the new query
   */
  public <P extends Record> Query<P> select(Class<P> projection) {
    RowType<P> type = new RowType<>(projection);
    List<Column> columns = new ArrayList<>();
    for (Column component : type.columns) {
      Column column = table.definition.rowType().column(component.name());
      if (column.type() != component.type()
          || (column.type() == ColumnType.ENUM && column.javaType() != component.javaType())) {
        throw new IllegalArgumentException(
            "column %s is a %s, not a %s"
                .formatted(
                    column.name(),
                    column.javaType().getSimpleName(),
                    component.javaType().getSimpleName()));
      }
      columns.add(column);
    }
    return new Query<>(table, type, columns, filter, order, limit);
  }

  /**
   * Returns the results.
   *
   * @param view a snapshot or a transaction
   * @return a new list
   */
  public List<R> list(ReadView view) {
    List<R> results = new ArrayList<>();
    run(view, results::add);
    return results;
  }

  /**
   * Passes the results to an action. A snapshot streams them unless they need a sort. A transaction
   * reads them all first, so that the action can change rows without meeting them again in an index
   * (the Halloween problem).
   *
   * @param view a snapshot or a transaction
   * @param action gets each result
   */
  public void forEach(ReadView view, Consumer<? super R> action) {
    if (view instanceof Transaction) {
      list(view).forEach(action);
    } else {
      run(view, action);
    }
  }

  private void run(ReadView view, Consumer<? super R> action) {
    Planner.Plan plan = planner(view, selected, order).choose(view);
    Consumer<@Nullable Object[]> sink = row -> action.accept(project(row));
    if (plan.sorts()) {
      sort(view, plan, sink);
    } else {
      scan(view, plan, limit, sink);
    }
  }

  /**
   * Counts the results by reading them, from an index if one covers the condition.
   *
   * @param view a snapshot or a transaction
   * @return their number, at most the limit
   */
  public long count(ReadView view) {
    return scan(view, planner(view, List.of(), List.of()).choose(view), limit, row -> {});
  }

  /**
   * Returns the plan without running the query.
   *
   * @param view a snapshot or a transaction
   * @return the plan for the rows that are committed in the view
   */
  public Explanation explain(ReadView view) {
    return planner(view, selected, order).explain(view);
  }

  private Planner planner(ReadView view, List<Column> results, List<Ordering> ordering) {
    table.requireCurrent(view);
    List<Column> needed = new ArrayList<>(results);
    filter.addColumns(needed);
    ordering.forEach(each -> needed.add(each.column()));
    return new Planner(table.definition.indexes(), filter, ordering, limit, needed);
  }

  /** Passes matching rows to a sink, and returns their number. */
  private long scan(
      ReadView view, Planner.Plan plan, long maxRows, Consumer<@Nullable Object[]> sink) {
    if (maxRows == 0) {
      return 0;
    }
    StoredTable<?> definition = table.definition;
    Index index = plan.path().index();
    TreeReader<byte[], byte[]> rows = view.tree(definition.primary().tree);
    long[] count = {0};
    plan.path()
        .scan(
            view,
            plan.path().isDescending(order),
            (key, value) -> {
              @Nullable Object[] row;
              if (plan.looksUp()) {
                byte[] primaryKey = index.primaryKey(key);
                byte[] stored = rows.get(primaryKey);
                if (stored == null) {
                  throw new CorruptionException(
                      "index "
                          + index.name
                          + " refers to a missing row; rebuild it with Migration.alter");
                }
                row = definition.decode(primaryKey, stored);
              } else {
                row = new Object[definition.rowType().columns.size()];
                index.decode(key, value, row);
              }
              if (filter.test(row)) {
                sink.accept(row);
                count[0]++;
              }
              return count[0] < maxRows;
            });
    return count[0];
  }

  /** Keeps the first rows in a heap whose top is the last of them. */
  private void sort(ReadView view, Planner.Plan plan, Consumer<@Nullable Object[]> sink) {
    Comparator<Sorted> ascending = Comparator.comparing(Sorted::key, Arrays::compareUnsigned);
    PriorityQueue<Sorted> first = new PriorityQueue<>(ascending.reversed());
    scan(
        view,
        plan,
        Long.MAX_VALUE,
        row -> {
          first.add(new Sorted(Ordering.sortKey(order, row), row));
          if (first.size() > limit) {
            first.remove();
          }
        });
    first.stream().sorted(ascending).forEachOrdered(sorted -> sink.accept(sorted.row));
  }

  private R project(@Nullable Object[] row) {
    @Nullable Object[] values = new Object[selected.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = row[selected.get(i).position()];
    }
    return resultType.createExact(values);
  }

  @Override
  public String toString() {
    return "Query[" + Column.names(selected) + " of " + table.name() + "]";
  }
}
