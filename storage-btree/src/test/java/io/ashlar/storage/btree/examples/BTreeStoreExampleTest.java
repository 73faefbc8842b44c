package io.ashlar.storage.btree.examples;

import static io.ashlar.storage.log.StorageCodec.ints;
import static io.ashlar.storage.log.StorageCodec.strings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Cursor;
import io.ashlar.storage.btree.Snapshot;
import io.ashlar.storage.btree.Tree;
import io.ashlar.storage.log.StorageCodec;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The five most common uses of the store. */
class BTreeStoreExampleTest {
  @TempDir Path directory;

  record StockKey(String warehouse, String item) {}

  record Stock(int count, String shelf) {}

  @Test
  void commitSurvivesARestart() {
    StorageCodec<StockKey> keys = StorageCodec.recordKeys(StockKey.class);
    StorageCodec<Stock> values = StorageCodec.recordValues(Stock.class);
    StockKey apples = new StockKey("Oslo", "apple");
    try (BTreeStore store = BTreeStore.open(directory)) {
      store.useTransaction(tx -> tx.tree("stock", keys, values).put(apples, new Stock(3, "A7")));
    }

    try (BTreeStore store = BTreeStore.open(directory);
        Snapshot snapshot = store.snapshot()) {
      assertThat(snapshot.tree("stock", keys, values).get(apples)).isEqualTo(new Stock(3, "A7"));
    }
  }

  @Test
  void exceptionRollsBackAllTrees() {
    try (BTreeStore store = BTreeStore.open(directory)) {
      assertThatThrownBy(() ->
              store.useTransaction(tx -> {
                tx.tree("orders", ints(), strings()).put(1, "apple");
                tx.tree("stock", strings(), ints()).put("apple", -1);
                throw new IllegalStateException("sold out");
              }))
          .hasMessage("sold out");

      assertThat(store.read(Snapshot::treeNames)).isEmpty();
    }
  }

  @Test
  void rangesAreScannedAndCounted() {
    try (BTreeStore store = BTreeStore.open(directory)) {
      store.useTransaction(tx -> {
        // snippet: ranges
        Tree<Integer, String> finishers = tx.tree("finishers", ints(), strings());
        finishers.put(310, "Ann"); // seconds
        finishers.put(290, "Bob");
        finishers.put(450, "Cem");

        long before400 = finishers.countRange(0, 400); // 2, without reading the entries
        for (Map.Entry<Integer, String> finisher : finishers.entries(300, 500)) {
          System.out.println(finisher); // 310=Ann, 450=Cem
        }
        Cursor<Integer, String> cursor = finishers.cursor(null, null);
        cursor.seekToLast(); // Cem
        cursor.prev(); // Ann
        // end

        assertThat(before400).isEqualTo(2);
        assertThat(cursor.value()).isEqualTo("Ann");
      });
    }
  }

  @Test
  void concurrentIncrementsAreRetriedAndNeverLost() {
    try (BTreeStore store = BTreeStore.open(directory)) {
      IntStream.range(0, 100)
          .parallel()
          .forEach(i ->
              store.useTransaction(tx -> {
                Tree<String, Integer> counters = tx.tree("counters", strings(), ints());
                counters.put("visits", counters.getOrDefault("visits", 0) + 1);
              }));

      Integer visits = store.read(view -> view.tree("counters", strings(), ints()).get("visits"));
      assertThat(visits).isEqualTo(100);
    }
  }

  @Test
  void backupRestoresAnEarlierState(@TempDir Path backup) {
    try (BTreeStore store = BTreeStore.open(directory)) {
      store.useTransaction(tx -> tx.tree("stock", strings(), ints()).put("apple", 3));
      store.backup(backup);
      store.useTransaction(tx -> tx.tree("stock").clear());
    }

    BTreeStore.restore(backup, directory); // The store must be closed.

    try (BTreeStore store = BTreeStore.open(directory);
        Snapshot snapshot = store.snapshot()) {
      assertThat(snapshot.tree("stock", strings(), ints()).get("apple")).isEqualTo(3);
    }
  }
}
