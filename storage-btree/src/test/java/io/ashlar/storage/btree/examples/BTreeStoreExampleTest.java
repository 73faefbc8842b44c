package io.ashlar.storage.btree.examples;

import static io.ashlar.storage.log.StorageCodec.ints;
import static io.ashlar.storage.log.StorageCodec.strings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Snapshot;
import io.ashlar.storage.btree.Tree;
import io.ashlar.storage.log.StorageCodec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The most common uses of the store. */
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
      store.tree("stock", keys, values).put(apples, new Stock(3, "A7"));
    }

    try (BTreeStore store = BTreeStore.open(directory)) {
      assertThat(store.tree("stock", keys, values).get(apples)).isEqualTo(new Stock(3, "A7"));
    }
  }

  @Test
  void exceptionRollsBackAllTrees() {
    try (BTreeStore store = BTreeStore.open(directory)) {
      Tree<Integer, String> orders = store.tree("orders", ints(), strings());
      Tree<String, Integer> stock = store.tree("stock", strings(), ints());

      assertThatThrownBy(() ->
              store.useTransaction(tx -> {
                orders.in(tx).put(1, "apple");
                stock.in(tx).put("apple", -1);
                throw new IllegalStateException("sold out");
              }))
          .hasMessage("sold out");

      assertThat(store.read(Snapshot::treeNames)).isEmpty();
    }
  }

  @Test
  void rangesAreScannedAndCounted() {
    try (BTreeStore store = BTreeStore.open(directory)) {
      // snippet: ranges
      Tree<Integer, String> finishers = store.tree("finishers", ints(), strings());
      finishers.put(310, "Ann"); // seconds
      finishers.put(290, "Bob");
      finishers.put(450, "Cem");

      long before400 = finishers.countRange(0, 400); // 2, without reading the entries
      finishers.entries(300, 500).forEach(System.out::println); // 310=Ann, 450=Cem
      var slowest = finishers.entries().descending().stream().findFirst(); // 450=Cem
      // end

      assertThat(before400).isEqualTo(2);
      assertThat(finishers.entries(300, 500).stream())
          .containsExactly(Map.entry(310, "Ann"), Map.entry(450, "Cem"));
      assertThat(slowest).contains(Map.entry(450, "Cem"));
    }
  }

  @Test
  void transactionRunsAgainAfterAConflict() {
    try (BTreeStore store = BTreeStore.open(directory)) {
      Tree<String, Integer> counters = store.tree("counters", strings(), ints());
      counters.put("visits", 0);
      List<Integer> reads = new ArrayList<>();

      store.useTransaction(tx -> {
        int visits = counters.in(tx).get("visits");
        reads.add(visits);
        if (reads.size() == 1) { // Another thread commits before this attempt does.
          CompletableFuture.runAsync(() -> counters.put("visits", 10)).join();
        }
        counters.in(tx).put("visits", visits + 1);
      });

      assertThat(reads).containsExactly(0, 10);
      assertThat(counters.get("visits")).isEqualTo(11);
    }
  }

  @Test
  void concurrentUpdatesAreNeverLost() {
    try (BTreeStore store = BTreeStore.open(directory)) {
      Tree<String, Integer> counters = store.tree("counters", strings(), ints());
      counters.put("visits", 0);

      IntStream.range(0, 100).parallel().forEach(i -> counters.update("visits", old -> old + 1));

      assertThat(counters.get("visits")).isEqualTo(100);
    }
  }

  @Test
  void backupRestoresAnEarlierState(@TempDir Path backup) {
    try (BTreeStore store = BTreeStore.open(directory)) {
      Tree<String, Integer> stock = store.tree("stock", strings(), ints());
      stock.put("apple", 3);
      store.backup(backup);
      stock.clear();
    }

    BTreeStore.restore(backup, directory); // The store must be closed.

    try (BTreeStore store = BTreeStore.open(directory)) {
      assertThat(store.tree("stock", strings(), ints()).get("apple")).isEqualTo(3);
    }
  }
}
