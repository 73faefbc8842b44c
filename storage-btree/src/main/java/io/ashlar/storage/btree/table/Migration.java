package io.ashlar.storage.btree.table;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Isolation;
import io.ashlar.storage.btree.Snapshot;
import io.ashlar.storage.btree.Transaction;
import io.ashlar.storage.btree.TreeReader;
import io.ashlar.storage.log.Durability;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one {@link Schema} migration. Valid only inside the function that receives it, and
 * only on that thread.
 *
 * <p>A changed table is copied to new trees in small transactions, so it need not fit into memory,
 * but the disk must have space for both copies. One last transaction switches the catalog to the
 * new trees and deletes the old ones. Foreign keys are checked just before that, so you can change
 * parent and child tables in any order.
 */
public final class Migration {
  private static final int BATCH_BYTES = 64 << 10;

  /** About the memory that a write takes in a transaction beyond its key and value. */
  private static final int WRITE_OVERHEAD_BYTES = 128;

  private final BTreeStore store;
  private final Catalog catalog;
  private final List<Catalog.Entry> replaced = new ArrayList<>();

  /** The version of the store after this migration's last commit. */
  private long storeVersion;

  /** False during a change, after a failed one, and after the end. */
  private boolean isReady = true;

  private Migration(BTreeStore store) {
    this.store = store;
    catalog = store.read(Catalog::read);
    storeVersion = store.read(Snapshot::version);
  }

  /** Runs a migration. The caller has exclusive access to the store. */
  static void run(BTreeStore store, List<String> history, Consumer<Migration> changes) {
    Migration migration = new Migration(store);
    try {
      changes.accept(migration);
      migration.finish(history);
    } catch (Throwable e) {
      migration.isReady = false;
      try {
        deleteLeftovers(store);
      } catch (RuntimeException also) {
        e.addSuppressed(also);
      }
      throw e;
    }
  }

  static void deleteLeftovers(BTreeStore store) {
    store.update(tx -> Catalog.read(tx).deleteLeftovers(tx));
  }

  /**
   * Creates an empty table.
   *
   * @param table the definition
   * @throws IllegalStateException if a table has that name
   */
  public void create(TableDefinition<?> table) {
    change(() -> add(table));
  }

  /**
   * Changes the definition of a table, and passes each row through a conversion function. This can
   * add, rename, widen and drop columns, change the primary key, indexes and constraints, and
   * rename the table.
   *
   * @param from the definition that the table has now
   * @param to the new definition. If its name or the types of its primary key differ, alter the
   *     tables with foreign keys to it in the same migration
   * @param convert is called once for each row, and must not return null. If only indexes or
   *     constraints change, pass {@code row -> row}
   * @param <A> the old row type
   * @param <B> the new row type
   * @throws IllegalStateException if the stored table differs from {@code from}, or another table
   *     has the new name
   * @throws ConstraintViolationException if a converted row violates a constraint
   */
  public <A extends Record, B extends Record> void alter(
      TableDefinition<A> from, TableDefinition<B> to, Function<? super A, ? extends B> convert) {
    requireNonNull(convert, "convert");
    change(() -> {
      StoredTable<A> source =
          from.layout.in(catalog.require(from.name(), from.layout.lines()).tree());
      remove(from.name());
      copy(source, add(to), convert);
    });
  }

  /**
   * Deletes a table with its rows and indexes. Tables with foreign keys to it must be dropped or
   * altered in the same migration.
   *
   * @param table the name
   * @throws IllegalStateException if there is no such table
   */
  public void drop(String table) {
    change(() -> remove(table));
  }

  private void change(Runnable change) {
    begin();
    change.run();
    isReady = true;
  }

  private void begin() {
    if (!isReady) {
      throw new IllegalStateException("the migration has ended, or one of its changes has failed");
    }
    isReady = false;
  }

  private <R extends Record> StoredTable<R> add(TableDefinition<R> table) {
    Catalog.Entry entry = new Catalog.Entry(catalog.newTree(), table.layout.lines());
    if (catalog.tables.putIfAbsent(table.name(), entry) != null) {
      throw new IllegalStateException(
          "table " + table.name() + " already exists; alter or drop it");
    }
    return table.layout.in(entry.tree());
  }

  private void remove(String table) {
    replaced.add(catalog.require(table));
    catalog.tables.remove(table);
  }

  private <A, B> void copy(
      StoredTable<A> source, StoredTable<B> target, Function<? super A, ? extends B> convert) {
    try (Snapshot view = store.snapshot()) {
      Iterator<Map.Entry<byte[], byte[]>> rows =
          view.tree(source.primary().tree).entries(null, null).iterator();
      while (rows.hasNext()) {
        commit(
            Durability.OS_BUFFERED,
            tx -> {
              long bytes = 0;
              while (bytes < BATCH_BYTES && rows.hasNext()) {
                Map.Entry<byte[], byte[]> row = rows.next();
                A old = source.rowType().create(source.decode(row.getKey(), row.getValue()));
                bytes +=
                    insert(
                        tx,
                        target,
                        requireNonNull(
                            convert.apply(old), "the conversion of a row has returned null"));
              }
            });
      }
    }
  }

  /** Adds a row without checking its foreign keys, and returns the size of its writes. */
  private static <R> long insert(Transaction tx, StoredTable<R> table, R record) {
    @Nullable Object[] row = table.rowType().values(record);
    table.checkRow(record, row);
    long bytes = 0;
    for (Index index : table.indexes()) {
      table.checkUnique(tx, index, row);
      byte[] key = index.key(row);
      byte[] value = index.value(row);
      tx.tree(index.tree).put(key, value);
      bytes += WRITE_OVERHEAD_BYTES + key.length + value.length;
    }
    return bytes;
  }

  private void finish(List<String> history) {
    begin();
    try (Snapshot view = store.snapshot()) {
      Collection<Catalog.Entry> unchanged = Catalog.read(view).tables.values();
      catalog.tables.forEach((name, table) -> {
        for (ForeignKey key : ForeignKey.parse(table.lines())) {
          Catalog.Entry parent = requireParent(name, key);
          if (!unchanged.contains(table) || !unchanged.contains(parent)) {
            TreeReader<byte[], byte[]> parents = view.tree(parent.tree());
            view.tree(table.tree() + key.indexSuffix())
                .entries(null, null)
                .forEach(entry -> key.checkParent(name, entry.getKey(), parents));
          }
        }
      });
    }
    // This fsync also makes the copies durable, because they precede it in the log.
    commit(
        Durability.SYNC,
        tx -> {
          replaced.forEach(table -> Catalog.deleteTrees(tx, table));
          catalog.write(tx, history);
        });
  }

  private Catalog.Entry requireParent(String table, ForeignKey key) {
    Catalog.Entry parent = catalog.tables.get(key.parent());
    if (parent == null || !parent.hasPrimaryKeyOf(key.types())) {
      throw key.violation(
          table,
          "the new schema has no table %s with a primary key of the types %s; change both tables in one migration"
              .formatted(key.parent(), key.types()));
    }
    return parent;
  }

  private void commit(Durability durability, Consumer<Transaction> writes) {
    try (Transaction tx = store.begin(Isolation.SERIALIZABLE)) {
      tx.setDurability(durability);
      writes.accept(tx);
      if (store.read(Snapshot::version) != storeVersion) {
        throw new IllegalStateException(
            "the store was written during its migration, and the copied tables could miss that write; write before or after the migration");
      }
      storeVersion = tx.commit();
    }
  }
}
