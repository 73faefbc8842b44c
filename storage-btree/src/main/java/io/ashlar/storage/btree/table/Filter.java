package io.ashlar.storage.btree.table;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A condition on the columns of one table. Each comparison is an interval of encoded values, so
 * testing a row and scanning an index cannot disagree.
 */
sealed interface Filter {
  /** The number of branches above which an AND is not multiplied out. */
  int MAX_BRANCHES = 256;

  /** Accepts every row. */
  Filter ALL = new And(List.of());

  boolean test(@Nullable Object[] row);

  void addColumns(Collection<Column> columns);

  /**
   * Returns the disjunctive normal form: a matching row lies in all intervals of some branch. It
   * may admit further rows.
   */
  List<List<Interval>> branches();

  /**
   * Matches the encoded values of a column between {@code from}, inclusive, and {@code to},
   * exclusive.
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Interval(Column column, byte[] from, byte[] to, boolean isPoint) implements Filter {
    static Interval point(Column column, byte[] value) {
      return new Interval(column, value, Index.end(value), true);
    }

    static Interval below(Column column, byte[] to) {
      return new Interval(column, new byte[] {Column.PRESENT}, to, false);
    }

    static Interval from(Column column, byte[] from) {
      return new Interval(column, from, new byte[] {Column.NULL}, false);
    }

    /** The result can be empty. If it is not, and one of both is a point, it is that point. */
    Interval intersection(Interval other) {
      return new Interval(
          column,
          Arrays.compareUnsigned(from, other.from) < 0 ? other.from : from,
          Arrays.compareUnsigned(to, other.to) < 0 ? to : other.to,
          isPoint || other.isPoint);
    }

    boolean isEmpty() {
      return Arrays.compareUnsigned(from, to) >= 0;
    }

    @Override
    public boolean test(@Nullable Object[] row) {
      byte[] value = column.key(row[column.position()]);
      return Arrays.compareUnsigned(from, value) <= 0 && Arrays.compareUnsigned(value, to) < 0;
    }

    @Override
    public void addColumns(Collection<Column> columns) {
      columns.add(column);
    }

    @Override
    public List<List<Interval>> branches() {
      return List.of(List.of(this));
    }
  }

  /**
   * Returns the disjunction of some filters. Equalities on one column become a set, so that testing
   * a row does not take linear time.
   */
  static Filter anyOf(List<Filter> operands) {
    Map<Column, In> sets = new LinkedHashMap<>();
    List<Filter> others = new ArrayList<>();
    for (Filter operand : operands) {
      if (operand instanceof Interval interval && interval.isPoint) {
        sets.computeIfAbsent(
                interval.column, column -> new In(column, new TreeSet<>(Arrays::compareUnsigned)))
            .values
            .add(interval.from);
      } else {
        others.add(operand);
      }
    }
    others.addAll(sets.values());
    return new Or(others);
  }

  /** A set of encoded values of a column. */
  record In(Column column, NavigableSet<byte[]> values) implements Filter {
    @Override
    public boolean test(@Nullable Object[] row) {
      return values.contains(column.key(row[column.position()]));
    }

    @Override
    public void addColumns(Collection<Column> columns) {
      columns.add(column);
    }

    @Override
    public List<List<Interval>> branches() {
      return values.stream().map(value -> List.of(Interval.point(column, value))).toList();
    }
  }

  record And(List<Filter> operands) implements Filter {
    @Override
    public boolean test(@Nullable Object[] row) {
      return operands.stream().allMatch(operand -> operand.test(row));
    }

    @Override
    public void addColumns(Collection<Column> columns) {
      operands.forEach(operand -> operand.addColumns(columns));
    }

    @Override
    public List<List<Interval>> branches() {
      List<List<Interval>> branches = List.of(List.of());
      for (Filter operand : operands) {
        List<List<Interval>> factor = operand.branches();
        long size = (long) branches.size() * factor.size();
        if (size <= Math.max(MAX_BRANCHES, Math.max(branches.size(), factor.size()))) {
          branches = product(branches, factor);
        }
      }
      return branches;
    }

    private static List<List<Interval>> product(
        List<List<Interval>> left, List<List<Interval>> right) {
      List<List<Interval>> product = new ArrayList<>();
      for (List<Interval> one : left) {
        for (List<Interval> other : right) {
          product.add(Stream.concat(one.stream(), other.stream()).toList());
        }
      }
      return product;
    }
  }

  record Or(List<Filter> operands) implements Filter {
    @Override
    public boolean test(@Nullable Object[] row) {
      return operands.stream().anyMatch(operand -> operand.test(row));
    }

    @Override
    public void addColumns(Collection<Column> columns) {
      operands.forEach(operand -> operand.addColumns(columns));
    }

    @Override
    public List<List<Interval>> branches() {
      return operands.stream().flatMap(operand -> operand.branches().stream()).toList();
    }
  }
}
