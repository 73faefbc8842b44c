package io.ashlar.storage.btree.table;

import io.ashlar.storage.btree.BTreeStore;

/**
 * The columns, indexes and constraints of a table. Immutable and independent of any store, so it
 * can be a constant. A {@link Migration} creates the table, and {@link #open} gives access to it.
 *
 * <pre>{@code
 * static final TableDefinition<User> USERS =
 *     TableDefinition.builder("users", User.class).primaryKey("id").unique("email").build();
 *
 * Schema.of("create tables", migration -> migration.create(USERS)).migrate(store);
 * Table<User> users = USERS.open(store);
 * }</pre>
 *
 * @param <R> the record type of the rows
 */
public final class TableDefinition<R extends Record> {
  /** The table before it has a place in a store. */
  final StoredTable<R> layout;

  TableDefinition(StoredTable<R> layout) {
    this.layout = layout;
  }

  /**
   * Returns a builder for a table definition.
   *
   * @param name letters, digits and underscores
   * @param rowType a record whose components are the columns. Its constructor may validate and
   *     normalize values, but must leave stored values as they are
   * @param <R> the record type of the rows
   * @return a builder
   * @throws IllegalArgumentException if a component has an unsupported type
   */
  public static <R extends Record> TableDefinitionBuilder<R> builder(
      String name, Class<R> rowType) {
    return new TableDefinitionBuilder<>(name, rowType);
  }

  /**
   * Opens the table, after verifying that the stored table has exactly this definition. This reads
   * no rows and changes nothing.
   *
   * @param store the store
   * @return the table, which is valid until a migration alters or drops it
   * @throws IllegalStateException if the table is missing or differs in its columns, nullability,
   *     enum constants, indexes or constraints. The message lists the differences
   */
  public Table<R> open(BTreeStore store) {
    Catalog.Entry entry = store.read(Catalog::read).requireIntact(name(), layout.lines());
    return new Table<>(layout.in(entry.tree()), entry.generation());
  }

  /** {@return the name of the table} */
  public String name() {
    return layout.name();
  }

  @Override
  public String toString() {
    return name() + layout.lines();
  }
}
