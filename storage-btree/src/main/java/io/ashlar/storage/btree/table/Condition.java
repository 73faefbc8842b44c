package io.ashlar.storage.btree.table;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A filter for the rows of a {@link Query}. As in SQL, a comparison is not true for a null column.
 * Values have the type of their column, or are integers for any numeric column. Immutable.
 */
public final class Condition {
  /** Binds a condition to the columns of a table. */
  private interface Binding {
    Filter bind(RowType<?> rowType);
  }

  /** The operands of an AND or an OR, linked from the last to the first. */
  private record Chain(String operator, @Nullable Chain before, Condition last) {
    Deque<Condition> operands() {
      Deque<Condition> operands = new ArrayDeque<>();
      for (Chain link = this; link != null; link = link.before) {
        operands.addFirst(link.last);
      }
      return operands;
    }
  }

  private final @Nullable Chain chain;
  private final Binding binding;
  private final Supplier<String> description;

  private Condition(Binding binding, Supplier<String> description, @Nullable Chain chain) {
    this.chain = chain;
    this.binding = binding;
    this.description = description;
  }

  private static Object copyIfMutable(Object value) {
    return value instanceof byte[] bytes ? bytes.clone() : value;
  }

  private static Condition compare(
      String name, String operator, Object value, BiFunction<Column, byte[], Filter> interval) {
    Object copy = copyIfMutable(requireNonNull(value, "value; use isNull"));
    return new Condition(
        rowType -> {
          Column column = rowType.column(name);
          return interval.apply(column, column.key(column.convert(copy)));
        },
        () -> name + " " + operator + " " + value,
        null);
  }

  /**
   * {@return {@code column = value}}
   *
   * @param column the column
   * @param value not null
   */
  public static Condition equal(String column, Object value) {
    return compare(column, "=", value, Filter.Interval::point);
  }

  /**
   * {@return {@code column IN (values)}}
   *
   * @param column the column
   * @param values without nulls, and copied by this method. If it is empty, no row matches
   */
  public static Condition in(String column, Collection<?> values) {
    List<?> copy = List.copyOf(values).stream().map(Condition::copyIfMutable).toList();
    return new Condition(
        rowType -> {
          Column bound = rowType.column(column);
          return Filter.anyOf(
              copy.stream()
                  .<Filter>map(
                      value -> Filter.Interval.point(bound, bound.key(bound.convert(value))))
                  .toList());
        },
        () ->
            copy.stream()
                .map(String::valueOf)
                .collect(Collectors.joining(", ", column + " IN (", ")")),
        null);
  }

  /**
   * {@return {@code column < value}}
   *
   * @param column the column
   * @param value not null
   */
  public static Condition less(String column, Object value) {
    return compare(column, "<", value, Filter.Interval::below);
  }

  /**
   * {@return {@code column <= value}}
   *
   * @param column the column
   * @param value not null
   */
  public static Condition atMost(String column, Object value) {
    return compare(
        column, "<=", value, (bound, key) -> Filter.Interval.below(bound, Index.end(key)));
  }

  /**
   * {@return {@code column > value}}
   *
   * @param column the column
   * @param value not null
   */
  public static Condition greater(String column, Object value) {
    return compare(column, ">", value, (bound, key) -> Filter.Interval.from(bound, Index.end(key)));
  }

  /**
   * {@return {@code column >= value}}
   *
   * @param column the column
   * @param value not null
   */
  public static Condition atLeast(String column, Object value) {
    return compare(column, ">=", value, Filter.Interval::from);
  }

  /**
   * {@return {@code column IS NULL}}
   *
   * @param column the column
   */
  public static Condition isNull(String column) {
    return new Condition(
        rowType -> Filter.Interval.point(rowType.column(column), new byte[] {Column.NULL}),
        () -> column + " IS NULL",
        null);
  }

  /**
   * Returns a condition that matches a row if both this condition and the other one match.
   *
   * @param other the second condition
   * @return the conjunction
   */
  public Condition and(Condition other) {
    return join("AND", other, Filter.And::new);
  }

  /**
   * Returns a condition that matches a row if this condition or the other one matches.
   *
   * @param other the second condition
   * @return the disjunction
   */
  public Condition or(Condition other) {
    return join("OR", other, Filter::anyOf);
  }

  /** A chain of one operator is bound as a flat list, so that its length needs no stack. */
  private Condition join(String operator, Condition other, Function<List<Filter>, Filter> filter) {
    Chain before =
        chain != null && chain.operator.equals(operator) ? chain : new Chain(operator, null, this);
    Chain longer = new Chain(operator, before, requireNonNull(other, "other"));
    return new Condition(
        rowType ->
            filter.apply(longer.operands().stream().map(each -> each.bind(rowType)).toList()),
        () ->
            longer.operands().stream()
                .map(Condition::toString)
                .collect(Collectors.joining(" " + operator + " ", "(", ")")),
        longer);
  }

  Filter bind(RowType<?> rowType) {
    return binding.bind(rowType);
  }

  /** {@return the condition in the notation of SQL, without quotes} */
  @Override
  public String toString() {
    return description.get();
  }
}
