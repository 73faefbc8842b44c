package io.ashlar.storage.btree.table;

import io.ashlar.storage.btree.Transaction;
import io.ashlar.storage.btree.table.ConstraintViolationException.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Maps the rows of a table to trees, and checks its constraints. Immutable.
 *
 * <p>A constraint that involves other rows is checked by counting rows with {@code
 * countRangeForUpdate}: the rows with the same unique values, the parent row, or the child rows.
 * The commit validates that count at every isolation level, so if two transactions would break a
 * constraint together, the second conflicts, and its retry reports the violation.
 *
 * @param indexes the primary index first
 */
record StoredTable<R>(
    String name,
    RowType<R> rowType,
    List<Index> indexes,
    List<Column> notNull,
    Map<String, Predicate<? super R>> checks,
    Map<ForeignKey, List<Column>> foreignKeys) {

  /** Returns the table of a definition as it lies in a tree. */
  StoredTable<R> in(String tree) {
    return new StoredTable<>(
        name,
        rowType,
        indexes.stream().map(index -> index.in(tree)).toList(),
        notNull,
        checks,
        foreignKeys);
  }

  Index primary() {
    return indexes.get(0);
  }

  @Nullable Object[] decode(byte[] key, byte[] value) {
    @Nullable Object[] row = new Object[rowType.columns.size()];
    primary().decode(key, value, row);
    return row;
  }

  /** Checks the constraints that concern only the row itself. */
  void checkRow(R record, @Nullable Object[] row) {
    for (Column column : notNull) {
      if (row[column.position()] == null) {
        throw violation(
            Kind.NOT_NULL,
            name + "_" + column.name() + "_not_null",
            column.name() + " is null in the row " + describe(row));
      }
    }
    R unused = rowType.createExact(row); // Otherwise the row could be written, but never read.
    checks.forEach((check, predicate) -> {
      if (!predicate.test(record)) {
        throw violation(Kind.CHECK, check, "it is false for the row " + describe(row));
      }
    });
  }

  /** Checks that an index has no entry with a row's values. Nulls are distinct, as in SQL. */
  void checkUnique(Transaction tx, Index index, @Nullable Object[] row) {
    if (index.unique
        && !hasNull(index.columns, row)
        && countForUpdate(tx, index.tree, Index.encode(index.columns, row)) > 0) {
      throw violation(
          index.equals(primary()) ? Kind.PRIMARY_KEY : Kind.UNIQUE,
          index.name,
          "the key " + Column.describe(index.columns, row) + " already exists");
    }
  }

  void checkParents(Transaction tx, @Nullable Object[] row) {
    foreignKeys.forEach((key, columns) -> {
      if (!hasNull(columns, row)
          && countForUpdate(tx, Catalog.treeOf(tx, key.parent()), Index.encode(columns, row))
              == 0) {
        throw key.violation(
            name, "the key " + Column.describe(columns, row) + " is not in table " + key.parent());
      }
    });
  }

  /** Checks the foreign keys of all tables, including those that this process has not opened. */
  void checkNoChildren(Transaction tx, @Nullable Object[] row) {
    for (Catalog.Reference reference : Catalog.referencesTo(tx, name)) {
      if (countForUpdate(tx, reference.tree(), primary().key(row)) > 0) {
        throw violation(
            Kind.FOREIGN_KEY,
            reference.constraint(),
            "the key " + describe(row) + " is still referenced from table " + reference.table());
      }
    }
  }

  private static long countForUpdate(Transaction tx, String tree, byte[] prefix) {
    return tx.tree(tree).countRangeForUpdate(prefix, Index.end(prefix));
  }

  private static boolean hasNull(List<Column> columns, @Nullable Object[] row) {
    return columns.stream().anyMatch(column -> row[column.position()] == null);
  }

  private String describe(@Nullable Object[] row) {
    return Column.describe(primary().columns, row);
  }

  private ConstraintViolationException violation(Kind kind, String constraint, String finding) {
    return ConstraintViolationException.of(kind, constraint, name, finding);
  }

  /** Returns one line for each part, as the catalog stores them. */
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    for (Column column : rowType.columns) {
      boolean isRequired = column.javaType().isPrimitive() || notNull.contains(column);
      lines.add(
          "column "
              + (column.position() + 1)
              + " "
              + column.name()
              + " "
              + column.storedType()
              + (isRequired ? " not null" : ""));
    }
    lines.add(
        Catalog.PRIMARY_KEY
            + Column.names(primary().columns)
            + " "
            + ForeignKey.format(primary().columns.stream().map(Column::type).toList()));
    indexes.stream()
        .skip(1)
        .map(index ->
            (index.unique ? "unique " : "index ") + index.tree.substring(primary().tree.length()))
        .sorted()
        .forEach(lines::add);
    checks.keySet().forEach(check -> lines.add("check " + check));
    foreignKeys.keySet().stream().map(ForeignKey::line).sorted().forEach(lines::add);
    return lines;
  }
}
