package io.ashlar.storage.btree.table;

import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.ReadView;
import io.ashlar.storage.btree.Transaction;
import io.ashlar.storage.btree.Tree;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stored definitions of the tables, in the tree {@code $tables}, and their migration.
 *
 * <p>Each table has its last complete definition, and a generation number. Every operation of a
 * {@link Table} compares that number with its own, so an object with an old definition cannot skip
 * an index. A migration removes the number, checks and indexes the rows in small transactions, and
 * stores a new one. If it is interrupted, the next opening begins again.
 */
final class Catalog {
  private static final Logger LOG = LoggerFactory.getLogger(Table.class);
  private static final String TREE = "$tables";
  private static final StorageCodec<String> STRINGS = StorageCodec.strings();
  private static final int BATCH_ROWS = 500;
  private static final int BATCH_BYTES = 64 << 10;

  /** One process has a store at a time, so this excludes all other migrations. */
  private static final ReentrantLock MIGRATING = new ReentrantLock();

  /** A foreign key as its parent sees it. */
  record Reference(String table, String constraint, String tree) {}

  private Catalog() {}

  private static Tree<String, String> catalog(Transaction tx) {
    return tx.tree(TREE, STRINGS, STRINGS);
  }

  static byte[] generationKey(String table) {
    return STRINGS.encode("generation/" + table);
  }

  static byte @Nullable [] generation(ReadView view, byte[] key) {
    return view instanceof Transaction tx
        ? tx.tree(TREE).getForUpdate(key)
        : view.tree(TREE).get(key);
  }

  static List<Reference> referencesTo(Transaction tx, String parent) {
    String from = "reference/" + parent + "/";
    String to = "reference/" + parent + "0"; // The character after the slash.
    List<Reference> references = new ArrayList<>();
    if (catalog(tx).countRangeForUpdate(from, to) > 0) {
      for (Map.Entry<String, String> entry : catalog(tx).entries(from, to)) {
        String[] parts = entry.getKey().split("/", -1);
        String tree = catalog(tx).getForUpdate(entry.getKey());
        references.add(
            new Reference(parts[2], parts[3], Objects.requireNonNullElse(tree, entry.getValue())));
      }
    }
    return references;
  }

  static void drop(Transaction tx, String table) {
    List<Reference> references = referencesTo(tx, table);
    if (!references.isEmpty()) {
      Reference child = references.get(0);
      throw ConstraintViolationException.of(
          ConstraintViolationException.Kind.FOREIGN_KEY,
          child.constraint(),
          table,
          "drop table " + child.table() + " first");
    }
    // A commit of rows since the snapshot could have begun an index that this does not see.
    long unused = tx.tree(TableDefinition.treeOf(table)).countRangeForUpdate(null, null);
    tx.tree(TableDefinition.treeOf(table)).deleteRange(null, null);
    finish(tx, table, List.of(), Map.of());
    catalog(tx).delete("definition/" + table);
    tx.tree(TREE).delete(generationKey(table));
  }

  /** Creates or migrates a table, and returns its generation. */
  static <R> byte[] open(BTreeStore store, TableDefinition<R> table) {
    MIGRATING.lock();
    try {
      byte[] key = generationKey(table.name());
      byte[] generation = store.read(view -> generation(view, key));
      String stored =
          store.read(view -> view.tree(TREE, STRINGS, STRINGS).get("definition/" + table.name()));
      List<String> old = stored == null ? List.of() : stored.lines().toList();
      if (generation != null && old.equals(table.lines())) {
        return generation;
      }
      if (old.isEmpty() && store.read(view -> view.tree(table.primary().tree).size() > 0)) {
        throw new CorruptionException(
            "table %s has rows, but no definition in the tree %s; restore a backup"
                .formatted(table.name(), TREE));
      }
      requireCompatible(table, old);
      byte[] next = migrate(store, table, old, generation);
      logChanges(table, old);
      return next;
    } finally {
      MIGRATING.unlock();
    }
  }

  private static void logChanges(TableDefinition<?> table, List<String> old) {
    List<String> lines = table.lines();
    LOG.atInfo()
        .addKeyValue("table", table.name())
        .log("Table {} has gained {}", table.name(), without(lines, old));
    if (!lines.containsAll(old)) {
      LOG.atWarn()
          .addKeyValue("table", table.name())
          .log(
              "Table {} has lost {}, which this release does not declare",
              table.name(),
              without(old, lines));
    }
  }

  private static List<String> without(List<String> lines, List<String> others) {
    return lines.stream().filter(line -> !others.contains(line)).toList();
  }

  private static void requireCompatible(TableDefinition<?> table, List<String> old) {
    List<String> before = starting("column ", old);
    List<String> after = starting("column ", table.lines());
    boolean compatible =
        before.equals(after.subList(0, Math.min(before.size(), after.size())))
            && table.lines().containsAll(starting("primary key ", old));
    if (!compatible) {
      throw new IllegalArgumentException(
          "table %s is stored with %s and %s, but declared with %s and %s. Columns can only be appended; for other changes, copy the rows to a new table"
              .formatted(
                  table.name(),
                  before,
                  starting("primary key ", old),
                  after,
                  starting("primary key ", table.lines())));
    }
  }

  private static List<String> starting(String prefix, List<String> lines) {
    return lines.stream().filter(line -> line.startsWith(prefix)).toList();
  }

  private static <R> byte[] migrate(
      BTreeStore store, TableDefinition<R> table, List<String> old, byte @Nullable [] generation) {
    byte[] key = generationKey(table.name());
    Map<String, String> oldReferences = store.updateAndGet(tx -> referencesFrom(tx, table.name()));
    List<Index> added =
        table.indexes().stream()
            .skip(1)
            .filter(index -> !old.contains(TableDefinition.line(index)))
            .toList();
    store.update(tx -> {
      tx.tree(TREE).delete(key);
      dropIndexesExcept(tx, table.name(), old);
      references(table).forEach(catalog(tx)::put); // From now on, parents keep their children.
    });
    try {
      byte[] next = new byte[0];
      while (next != null) {
        byte[] from = next;
        next = store.updateAndGet(tx -> migrateBatch(tx, table, added, from));
      }
    } catch (RuntimeException e) {
      try {
        store.update(tx -> {
          finish(tx, table.name(), old, oldReferences);
          if (generation != null) {
            tx.tree(TREE).put(key, generation);
          }
        });
      } catch (RuntimeException also) {
        e.addSuppressed(also);
      }
      throw e;
    }
    byte[] next = StorageCodec.longs().encode(ThreadLocalRandom.current().nextLong());
    store.update(tx -> {
      finish(tx, table.name(), table.lines(), references(table));
      tx.tree(TREE).put(key, next);
    });
    return next;
  }

  /** Checks and indexes some rows. Returns the key of the next row, or null after the last. */
  private static <R> byte @Nullable [] migrateBatch(
      Transaction tx, TableDefinition<R> table, List<Index> added, byte[] from) {
    tx.setDurability(Durability.OS_BUFFERED); // The last commit of the migration syncs them all.
    int rows = 0;
    int bytes = 0;
    for (Map.Entry<byte[], byte[]> entry : tx.tree(table.primary().tree).entries(from, null)) {
      if (++rows > BATCH_ROWS || bytes > BATCH_BYTES) {
        return entry.getKey();
      }
      bytes += entry.getValue().length;
      @Nullable Object[] row = table.decode(entry.getKey(), entry.getValue());
      table.checkRow(table.rowType().create(row), row);
      table.foreignKeys().forEach(key -> table.checkParent(tx, key, row));
      for (Index index : added) {
        table.checkUnique(tx, index, row);
        tx.tree(index.tree).put(index.key(row), index.value(row));
      }
    }
    return null;
  }

  private static void finish(
      Transaction tx, String table, List<String> lines, Map<String, String> references) {
    dropIndexesExcept(tx, table, lines);
    referencesFrom(tx, table).keySet().forEach(catalog(tx)::delete);
    references.forEach(catalog(tx)::put);
    catalog(tx).put("definition/" + table, String.join("\n", lines));
  }

  private static void dropIndexesExcept(Transaction tx, String table, List<String> lines) {
    for (String tree : tx.treeNames()) {
      if (tree.startsWith(TableDefinition.treeOf(table) + "/")
          && lines.stream().noneMatch(line -> line.endsWith(" " + tree))) {
        tx.tree(tree).deleteRange(null, null);
      }
    }
  }

  /** A key has the index, so that a migration to another index keeps both until it ends. */
  private static Map<String, String> references(TableDefinition<?> table) {
    Map<String, String> references = new TreeMap<>();
    for (TableDefinition.ForeignKey key : table.foreignKeys()) {
      references.put(
          String.join("/", "reference", key.parent(), table.name(), key.name(), key.index().name),
          key.index().tree);
    }
    return references;
  }

  private static Map<String, String> referencesFrom(Transaction tx, String table) {
    Map<String, String> references = new TreeMap<>();
    for (Map.Entry<String, String> entry : catalog(tx).entries("reference/", "reference0")) {
      if (entry.getKey().split("/", -1)[2].equals(table)) {
        references.put(entry.getKey(), entry.getValue());
      }
    }
    return references;
  }
}
