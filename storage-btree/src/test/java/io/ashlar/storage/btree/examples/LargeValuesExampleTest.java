package io.ashlar.storage.btree.examples;

import static io.ashlar.storage.log.StorageCodec.bytes;
import static io.ashlar.storage.log.StorageCodec.longs;
import static io.ashlar.storage.log.StorageCodec.strings;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.ReadView;
import io.ashlar.storage.btree.Snapshot;
import io.ashlar.storage.btree.Transaction;
import io.ashlar.storage.btree.Tree;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.OperationKind;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Large values are appended to one tree, and a second tree maps their random keys to them. */
class LargeValuesExampleTest {
  // snippet: large values
  static class Documents {
    private final Tree<Long, byte[]> bodies;
    private final Tree<String, Long> ids;
    private final AtomicLong lastId;

    Documents(BTreeStore store) {
      bodies = store.tree("documents", longs(), bytes());
      ids = store.tree("document ids", strings(), longs());
      var newest = bodies.entries().descending().stream().findFirst();
      lastId = new AtomicLong(newest.map(Map.Entry::getKey).orElse(0L));
    }

    void put(Transaction tx, String key, byte[] body) {
      Long id = ids.in(tx).update(key, old -> old != null ? old : lastId.incrementAndGet());
      bodies.in(tx).put(id, body);
    }

    byte[] get(ReadView view, String key) {
      Long id = ids.at(view).get(key);
      return id == null ? null : bodies.at(view).get(id);
    }
  }

  // end

  @Test
  void documentsKeepTheirKeysAcrossARestart(@TempDir Path directory) {
    try (BTreeStore store = BTreeStore.open(directory)) {
      Documents documents = new Documents(store);
      store.useTransaction(tx -> documents.put(tx, "f3a9", new byte[] {1}));
    }

    try (BTreeStore store = BTreeStore.open(directory)) {
      Documents documents = new Documents(store);
      store.useTransaction(tx -> documents.put(tx, "07c2", new byte[] {2}));

      try (Snapshot snapshot = store.snapshot()) {
        assertThat(documents.get(snapshot, "f3a9")).containsExactly(1);
        assertThat(documents.get(snapshot, "07c2")).containsExactly(2);
      }
    }
  }

  @Test
  void twoTreesReadFarFewerPagesThanOne() {
    long oneTree =
        readsOfALoad(store -> {
          Tree<String, byte[]> tree = store.tree("documents", strings(), bytes());
          return (tx, key) -> tree.in(tx).put(key, new byte[900]);
        });
    long twoTrees =
        readsOfALoad(store -> {
          Documents documents = new Documents(store);
          return (tx, key) -> documents.put(tx, key, new byte[900]);
        });

    assertThat(twoTrees).isLessThan(oneTree / 5);
  }

  /** Inserts 3,000 random keys into a store with 1 MiB of memory, and counts its disk reads. */
  private static long readsOfALoad(Function<BTreeStore, BiConsumer<Transaction, String>> layout) {
    CrashFileSystem disk = CrashFileSystem.create();
    BTreeOptions options =
        BTreeOptions.builder().memoryBytes(1 << 20).executor(Runnable::run).build();
    try (BTreeStore store = BTreeStore.open(disk.getPath("/store"), options)) {
      BiConsumer<Transaction, String> insert = layout.apply(store);
      new Random(1)
          .longs(3_000)
          .forEach(key -> store.useTransaction(tx -> insert.accept(tx, Long.toHexString(key))));
      return disk.operationCount(OperationKind.READ);
    }
  }
}
