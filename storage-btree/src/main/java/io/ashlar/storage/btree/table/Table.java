package io.ashlar.storage.btree.table;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.ReadView;
import io.ashlar.storage.btree.Snapshot;
import io.ashlar.storage.btree.Transaction;
import io.ashlar.storage.btree.Tree;
import io.ashlar.storage.btree.picture.TreeShape;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A table of Java records in a {@link BTreeStore}, clustered by their primary key. {@link
 * TableDefinition#open} returns a table. Its constraints hold at every isolation level. A table is
 * thread-safe. Each operation takes the transaction or snapshot to run in, which must belong to the
 * table's store.
 *
 * <p>Columns can be {@code boolean}, {@code int}, {@code long}, {@code double}, their wrappers,
 * {@code BigDecimal}, {@code String}, {@code byte[]}, enums, {@code UUID}, {@code Instant} and
 * {@code LocalDate}. Strings sort by code point. Enums are stored and sorted by name. Null sorts
 * last.
 *
 * @param <R> the record type of the rows
 */
public final class Table<R extends Record> {

  final StoredTable<R> definition;
  private final byte[] generationKey;
  private final byte[] generation;

  /** A snapshot that has this generation, and always will. A race only repeats the check. */
  private @Nullable Snapshot checked;

  Table(StoredTable<R> definition, byte[] generation) {

    this.definition = definition;
    this.generationKey = Catalog.generationKey(definition.name());
    this.generation = generation;
  }

  /**
   * Returns a row by its primary key.
   *
   * @param view a snapshot or a transaction
   * @param key one value for each column of the primary key
   * @return the row, or null
   */
  public @Nullable R get(ReadView view, Object... key) {
    requireCurrent(view);
    byte[] encoded = encodeKey(key);
    return record(encoded, view.tree(definition.primary().tree).get(encoded));
  }

  /**
   * Returns a row, and validates this read at commit time at any isolation level. If another
   * transaction has changed the row by then, the commit fails with a conflict, unless this
   * transaction wrote nothing.
   *
   * @param tx the transaction
   * @param key one value for each column of the primary key
   * @return the row, or null
   */
  public @Nullable R getForUpdate(Transaction tx, Object... key) {
    requireCurrent(tx);
    byte[] encoded = encodeKey(key);
    return record(encoded, tx.tree(definition.primary().tree).getForUpdate(encoded));
  }

  private @Nullable R record(byte[] key, byte @Nullable [] value) {
    return value == null ? null : definition.rowType().createExact(definition.decode(key, value));
  }

  /**
   * Adds a row.
   *
   * @param tx the transaction
   * @param record the row
   * @throws ConstraintViolationException if the row violates a constraint
   */
  public void insert(Transaction tx, R record) {
    requireCurrent(tx);
    @Nullable Object[] row = definition.rowType().values(record);
    definition.checkRow(record, row);
    write(tx, null, row);
  }

  /**
   * Replaces the row with the same primary key.
   *
   * @param tx the transaction
   * @param record the new row
   * @return false if there is no such row, and nothing was written
   * @throws ConstraintViolationException if the new row violates a constraint
   */
  public boolean update(Transaction tx, R record) {
    requireCurrent(tx);
    @Nullable Object[] row = definition.rowType().values(record);
    @Nullable Object @Nullable [] old = rowForUpdate(tx, definition.primary().key(row));
    if (old != null) {
      definition.checkRow(record, row);
      write(tx, old, row);
    }
    return old != null;
  }

  /**
   * Adds a row, or replaces the row with the same primary key.
   *
   * @param tx the transaction
   * @param record the row
   * @throws ConstraintViolationException if the row violates a constraint. Another row with the
   *     same unique values is never replaced
   */
  public void upsert(Transaction tx, R record) {
    if (!update(tx, record)) {
      insert(tx, record);
    }
  }

  /**
   * Deletes a row.
   *
   * @param tx the transaction
   * @param key one value for each column of the primary key
   * @return false if there is no such row
   * @throws ConstraintViolationException if a foreign key refers to the row
   */
  public boolean delete(Transaction tx, Object... key) {
    requireCurrent(tx);
    @Nullable Object @Nullable [] old = rowForUpdate(tx, encodeKey(key));
    if (old == null) {
      return false;
    }
    definition.checkNoChildren(tx, old);
    for (Index index : definition.indexes()) {
      tx.tree(index.tree).delete(index.key(old));
    }
    return true;
  }

  /** The old row says which index entries to delete, so it must be current at any level. */
  private @Nullable Object @Nullable [] rowForUpdate(Transaction tx, byte[] key) {
    byte[] value = tx.tree(definition.primary().tree).getForUpdate(key);
    return value == null ? null : definition.decode(key, value);
  }

  /** Checks and encodes everything before the first write, so that a failure changes nothing. */
  private void write(Transaction tx, @Nullable Object @Nullable [] old, @Nullable Object[] row) {
    List<Runnable> writes = new ArrayList<>();
    for (Index index : definition.indexes()) {
      Tree<byte[], byte[]> tree = tx.tree(index.tree);
      byte[] key = index.key(row);
      byte[] value = index.value(row);
      byte[] oldKey = old == null ? null : index.key(old);
      if (!Arrays.equals(key, oldKey)) {
        definition.checkUnique(tx, index, row);
        if (oldKey != null) {
          writes.add(() -> tree.delete(oldKey));
        }
      } else if (Arrays.equals(value, index.value(requireNonNull(old)))) {
        continue;
      }
      writes.add(() -> tree.put(key, value));
    }
    definition.checkParents(tx, row);
    writes.forEach(Runnable::run);
  }

  /** {@return a query for all rows, in no particular order} */
  public Query<R> query() {
    return Query.of(this);
  }

  /**
   * Describes the pages of an index, for drawing a small table.
   *
   * @param view a snapshot or a transaction
   * @param index its name, as {@link Query#explain} shows it
   * @return the pages with their keys
   * @throws IllegalArgumentException if there is no such index
   */
  public TreeShape shape(ReadView view, String index) {
    for (Index each : definition.indexes()) {
      if (each.name.equals(index)) {
        return view.tree(each.tree).shape(each::label);
      }
    }
    throw new IllegalArgumentException(
        this
            + " has no index "
            + index
            + ", only "
            + definition.indexes().stream().map(each -> each.name).toList());
  }

  /** {@return the name of this table} */
  public String name() {
    return definition.name();
  }

  private byte[] encodeKey(Object[] key) {
    List<Column> columns = definition.primary().columns;
    if (key.length != columns.size()) {
      throw new IllegalArgumentException(
          "the primary key of %s is (%s), but %s values were given"
              .formatted(name(), Column.names(columns), key.length));
    }
    Encoder out = new Encoder();
    for (int i = 0; i < key.length; i++) {
      columns.get(i).writeKey(out, columns.get(i).convert(key[i]));
    }
    return out.toArray();
  }

  void requireCurrent(ReadView view) {
    if (view.equals(checked)) {
      return;
    }
    if (!Arrays.equals(generation, Catalog.generation(view, generationKey))) {
      throw new IllegalStateException(
          "%s does not have this definition in %s: the table has been migrated or dropped, or the view is older than the table or of another store"
              .formatted(this, view));
    }
    if (view instanceof Snapshot snapshot) {
      checked = snapshot;
    }
  }

  @Override
  public String toString() {
    return "Table[" + name() + "]";
  }
}
