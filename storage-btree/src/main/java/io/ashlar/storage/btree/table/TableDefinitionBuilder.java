package io.ashlar.storage.btree.table;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Builds a {@link TableDefinition}. Columns are named like the components of its record; an unknown
 * name causes an {@link IllegalArgumentException}. Indexes and constraints are named as in
 * PostgreSQL. Not thread-safe.
 *
 * @param <R> the record type of the rows
 */
public final class TableDefinitionBuilder<R extends Record> {
  private record Secondary(List<Column> columns, List<Column> included, boolean unique) {}

  private record Reference(List<Column> columns, TableDefinition<?> parent) {}

  private final String name;
  private final RowType<R> rowType;
  private final Set<Secondary> secondaries = new LinkedHashSet<>();
  private final Set<Column> notNull = new TreeSet<>(Comparator.comparingInt(Column::position));
  private final Map<String, Predicate<? super R>> checks = new TreeMap<>();
  private final List<Reference> references = new ArrayList<>();
  private List<Column> primaryKey = List.of();

  TableDefinitionBuilder(String name, Class<R> rowType) {
    this.name = requireIdentifier(name);
    this.rowType = new RowType<>(rowType);
  }

  private static String requireIdentifier(String name) {
    if (!name.matches("\\w+")) {
      throw new IllegalArgumentException("name '" + name + "' must be letters, digits and _");
    }
    return name;
  }

  private List<Column> columns(String... names) {
    List<Column> columns = Stream.of(names).map(rowType::column).distinct().toList();
    if (columns.isEmpty() || columns.size() < names.length) {
      throw new IllegalArgumentException(
          "columns " + List.of(names) + " must be one or more, and distinct");
    }
    return columns;
  }

  /**
   * Sets the primary key, by which the rows are clustered. Required.
   *
   * @param columns one or more column names. These columns must not contain null
   * @return this builder
   */
  public TableDefinitionBuilder<R> primaryKey(String... columns) {
    primaryKey = columns(columns);
    return this;
  }

  /**
   * Forbids null in some columns.
   *
   * @param columns one or more
   * @return this builder
   */
  public TableDefinitionBuilder<R> notNull(String... columns) {
    notNull.addAll(columns(columns));
    return this;
  }

  /**
   * Adds a secondary index.
   *
   * @param columns one or more. A query can use any leftmost prefix of them
   * @return this builder
   */
  public TableDefinitionBuilder<R> index(String... columns) {
    secondaries.add(new Secondary(columns(columns), List.of(), false));
    return this;
  }

  /**
   * Adds a covering index: a secondary index that also stores copies of other columns. A query that
   * uses only the columns in the index does not have to fetch the rows.
   *
   * @param columns the columns of the index key
   * @param included the additional columns to store
   * @return this builder
   */
  public TableDefinitionBuilder<R> coveringIndex(List<String> columns, String... included) {
    secondaries.add(
        new Secondary(columns(columns.toArray(String[]::new)), columns(included), false));
    return this;
  }

  /**
   * Adds a unique index. Rows with a null in one of its columns never collide, as in SQL.
   *
   * @param columns one or more
   * @return this builder
   */
  public TableDefinitionBuilder<R> unique(String... columns) {
    secondaries.add(new Secondary(columns(columns), List.of(), true));
    return this;
  }

  /**
   * Adds a condition that each row must meet.
   *
   * @param name letters, digits and underscores. Only the name is stored, so give a changed check a
   *     new name and migrate the table
   * @param condition a predicate whose result must depend only on the row
   * @return this builder
   */
  public TableDefinitionBuilder<R> check(String name, Predicate<? super R> condition) {
    if (checks.putIfAbsent(requireIdentifier(name), requireNonNull(condition, "condition"))
        != null) {
      throw new IllegalArgumentException("there are two checks named " + name);
    }
    return this;
  }

  /**
   * Adds a foreign key. This also adds an index on its columns, unless an existing index begins
   * with them. Each row must refer to an existing parent row unless one of these columns is null,
   * and a parent row cannot be deleted while it is referenced.
   *
   * @param parent another table
   * @param columns the referencing columns, whose types must match the parent's primary key
   * @return this builder
   */
  public TableDefinitionBuilder<R> foreignKey(TableDefinition<?> parent, String... columns) {
    if (parent.name().equals(name)) {
      throw new IllegalArgumentException(
          "a foreign key of table " + name + " cannot refer to the table itself");
    }
    List<Column> own = columns(columns);
    List<Column> theirs = parent.layout.primary().columns;
    if (!types(own).equals(types(theirs))) {
      throw new IllegalArgumentException(
          "foreign key (%s) has the types %s, but the primary key of %s has %s"
              .formatted(Column.names(own), types(own), parent.name(), types(theirs)));
    }
    references.add(new Reference(own, parent));
    return this;
  }

  private static List<ColumnType> types(List<Column> columns) {
    return columns.stream().map(Column::type).toList();
  }

  /**
   * {@return the definition}
   *
   * @throws IllegalArgumentException if there is no primary key, or two foreign keys would get the
   *     same name
   */
  public TableDefinition<R> build() {
    if (primaryKey.isEmpty()) {
      throw new IllegalArgumentException("table " + name + " needs a primaryKey");
    }
    notNull.addAll(primaryKey);
    List<Index> indexes = new ArrayList<>();
    indexes.add(new Index(name + "_pkey", "", primaryKey, List.of(), rowType.columns, true));
    secondaries.forEach(secondary -> indexes.add(index(secondary)));
    Map<ForeignKey, List<Column>> foreignKeys = new LinkedHashMap<>();
    for (Reference reference : references) {
      String keyName = nameOf(reference.columns, "fkey");
      if (foreignKeys.entrySet().stream()
          .anyMatch(other ->
              other.getKey().name().equals(keyName)
                  && !other.getValue().equals(reference.columns))) {
        throw new IllegalArgumentException(
            "two foreign keys would be named " + keyName + "; rename one of their columns");
      }
      foreignKeys.put(
          new ForeignKey(
              keyName,
              reference.parent.name(),
              types(reference.columns),
              indexFor(reference.columns, indexes).tree),
          reference.columns);
    }
    return new TableDefinition<>(
        new StoredTable<>(
            name,
            rowType,
            List.copyOf(indexes),
            List.copyOf(notNull),
            new TreeMap<>(checks),
            foreignKeys));
  }

  private Index indexFor(List<Column> columns, List<Index> indexes) {
    for (Index index : indexes) {
      if (Collections.indexOfSubList(index.columns, columns) == 0) {
        return index;
      }
    }
    Index added = index(new Secondary(columns, List.of(), false));
    indexes.add(added);
    return added;
  }

  private Index index(Secondary index) {
    String included = index.included.isEmpty() ? "" : "+" + Column.names(index.included);
    String tree = "/" + Column.names(index.columns) + included + (index.unique ? "!" : "");
    List<Column> all = Stream.concat(index.columns.stream(), index.included.stream()).toList();
    return new Index(
        nameOf(all, index.unique ? "key" : "idx"),
        tree,
        index.columns,
        primaryKey,
        index.included,
        index.unique);
  }

  private String nameOf(List<Column> columns, String suffix) {
    return name + "_" + Column.names(columns).replace(',', '_') + "_" + suffix;
  }
}
