package io.ashlar.storage.btree;

import static io.ashlar.storage.log.StorageCodec.doubles;
import static io.ashlar.storage.log.StorageCodec.ints;
import static io.ashlar.storage.log.StorageCodec.longs;
import static io.ashlar.storage.log.StorageCodec.recordKeys;
import static io.ashlar.storage.log.StorageCodec.recordValues;
import static io.ashlar.storage.log.StorageCodec.strings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.ashlar.conventions.FormatSample;
import io.ashlar.network.codec.Default;
import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
class FormatSamplesTest {
  private static final String TREES = "trees-cb6c7eed1.zip";

  record OrderKey(String customer, long number) {}

  record Order(String item, int count) {}

  record NewerOrder(String item, int count, @Default("1") int boxes) {}

  @TempDir Path directory;

  @Test
  void readsThePagesAndReplaysTheLog() throws Exception {
    FormatSample.extract("store-0.1.zip", directory, this::record);

    try (BTreeStore store = BTreeStore.open(directory);
        Snapshot snapshot = store.snapshot()) {
      TreeReader<Integer, String> texts = store.tree("texts", ints(), strings()).at(snapshot);
      for (int i = 0; i < 1_000; i++) {
        assertThat(texts.get(i)).isEqualTo("text " + i);
      }
      assertThat(texts.get(-1)).isEqualTo("overflow".repeat(10_000));
      assertThat(texts.get(-2)).isEqualTo("only in the log");
      assertThat(store.stats().recoveredCommits()).isOne();
    }
  }

  @Test
  void rejectsANewerFormatByName() throws Exception {
    FormatSample.extract("store-0.1.zip", directory, this::record);
    Path pages = directory.resolve("pages");
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(pages));
    CRC32C checksum = new CRC32C();
    checksum.update(bytes.putInt(8, 3).array(), 0, 508);
    Files.write(pages, bytes.putInt(508, (int) checksum.getValue()).array());

    assertThatThrownBy(() -> BTreeStore.open(directory))
        .isExactlyInstanceOf(StorageException.class)
        .hasMessageContaining("has format 3, and this release reads formats up to 2");
  }

  @Test
  void replaysEveryKindOfChangeOntoSeveralTrees() throws Exception {
    FormatSample.extract(TREES, directory, this::recordTrees);

    assertTrees(directory.resolve("crashed"));
  }

  @Test
  void replaysTheLogFromTheSegmentThatTheMetaPageNames() throws Exception {
    FormatSample.extract("trees-format-2.zip", directory, this::recordTrees);

    assertThat(directory.resolve("crashed/log/OLDEST")).doesNotExist();
    assertTrees(directory.resolve("crashed"));
  }

  @Test
  void restoresABackup() throws Exception {
    FormatSample.extract(TREES, directory, this::recordTrees);

    BTreeStore.restore(directory.resolve("backup"), directory.resolve("restored"));

    assertTrees(directory.resolve("restored"));
  }

  @Test
  void treesAcceptOnlyTheCodecsInTheirNotes() throws Exception {
    record SwappedKey(String number, long customer) {}
    FormatSample.extract("codec-notes-aa005f1c8.zip", directory, this::recordNotes);

    try (BTreeStore store = BTreeStore.open(directory)) {
      assertThat(store.tree("counts", ints(), longs()).get(1)).isEqualTo(2);
      assertThat(store.tree("names", doubles(), strings()).get(0.5)).isEqualTo("half");
      assertThat(orders(store).get(new OrderKey("ann", 1))).isEqualTo(new Order("tea", 2));
      assertThat(store.read(ReadView::treeNames))
          .containsExactlyInAnyOrder("counts", "names", "orders");
      assertThatIllegalArgumentException()
          .isThrownBy(() -> store.tree("counts", ints(), doubles()).get(1))
          .withMessageContaining("as longs, not as doubles");
      assertThatIllegalArgumentException()
          .isThrownBy(() -> store.tree("orders", recordKeys(SwappedKey.class), strings()).isEmpty())
          .withMessageContaining("'number' as component 2");
    }
  }

  private static void assertTrees(Path folder) {
    try (BTreeStore store = BTreeStore.open(folder)) {
      assertEntries(store);

      // New pages go where the space map says that the file is free.
      store.tree("later", ints(), strings()).put(0, "later".repeat(20_000));
      store.checkpoint();
    }
    try (BTreeStore store = BTreeStore.open(folder)) {
      store.verify();
      assertEntries(store);
    }
  }

  private static void assertEntries(BTreeStore store) {
    Tree<Long, String> rows = rows(store);
    for (long i = 0; i < 600; i++) {
      boolean isDeleted = i == 7 || (i >= 100 && i < 300) || (i >= 400 && i < 410 && i != 405);
      assertThat(rows.get(i)).isEqualTo(isDeleted ? null : i == 405 ? "" : "row " + i);
    }
    assertThat(rows.get(-1L)).isEqualTo("in the pages".repeat(1_000));
    assertThat(rows.get(-2L)).isEqualTo("in the log".repeat(4_000));
    assertThat(rows.size()).isEqualTo(392);
    assertThat(rows.countRange(50L, 550L)).isEqualTo(291);
    assertThat(orders(store).entriesWithPrefix("ann").stream())
        .containsExactly(
            entry(new OrderKey("ann", -1), new Order("nuts", 5)),
            entry(new OrderKey("ann", 1), new Order("tea", 2)));
  }

  private void record() throws Exception {
    CrashFileSystem disk = CrashFileSystem.create();
    try (BTreeStore store = BTreeStore.open(disk.getPath("/store"))) {
      store.useTransaction(
          tx -> IntStream.range(0, 1_000).forEach(i -> texts(tx).put(i, "text " + i)));
      store.useTransaction(tx -> texts(tx).put(-1, "overflow".repeat(10_000)));
      store.checkpoint();
      store.useTransaction(tx -> texts(tx).put(-2, "only in the log"));

      // Closing the store would empty its log, so the sample is taken after a power loss.
      Path image = disk.crash(CrashPolicy.LOSE_UNSYNCED, new SplittableRandom(1)).getPath("/store");
      FormatSample.copy(image, directory);
    }
  }

  private static TreeWriter<Integer, String> texts(Transaction tx) {
    return Stores.storeOf(tx).tree("texts", ints(), strings()).in(tx);
  }

  private void recordTrees() throws Exception {
    CrashFileSystem disk = CrashFileSystem.create();
    BTreeOptions options = BTreeOptions.builder().pageBytes(1_024).reserveBytes(0).build();
    try (BTreeStore store = BTreeStore.open(disk.getPath("/store"), options)) {
      Tree<Long, String> rows = rows(store);
      store.useTransaction(
          tx -> LongStream.range(0, 600).forEach(i -> rows.in(tx).put(i, "row " + i)));
      rows.put(-1L, "in the pages".repeat(1_000));
      orders(store).put(new OrderKey("ann", 1), new Order("tea", 2));
      orders(store).put(new OrderKey("anna", 0), new Order("jam", 1));
      store.checkpoint();
      rows.deleteRange(100L, 300L); // It leaves free pages between the used ones.
      store.checkpoint();
      store.useTransaction(tx -> {
        rows.in(tx).delete(7L);
        rows.in(tx).deleteRange(400L, 410L);
        rows.in(tx).put(405L, "");
        orders(store).in(tx).put(new OrderKey("ann", -1), new Order("nuts", 5));
      });
      rows.put(-2L, "in the log".repeat(4_000));

      Path image = disk.crash(CrashPolicy.LOSE_UNSYNCED, new SplittableRandom(1)).getPath("/store");
      FormatSample.copy(image, Files.createDirectory(directory.resolve("crashed")));
      store.backup(directory.resolve("backup"));
    }
  }

  @Test
  void notedVersionProtectsAFieldThatDiffersFromItsDefault() throws Exception {
    FormatSample.extract("type-versions-0214a2c48.zip", directory, this::recordVersions);

    try (BTreeStore store = BTreeStore.open(directory)) {
      var orders = store.tree("orders", strings(), recordValues(Order.class));

      orders.put("default", new Order("tea", 3));
      assertThatIllegalStateException()
          .isThrownBy(() -> orders.put("other", new Order("tea", 3)))
          .withMessageContaining("erase boxes");
    }
  }

  private void recordVersions() {
    try (BTreeStore store = BTreeStore.open(directory)) {
      var orders = store.tree("orders", strings(), recordValues(NewerOrder.class));
      orders.put("default", new NewerOrder("tea", 2, 1));
      orders.put("other", new NewerOrder("tea", 2, 0));
    }
  }

  private void recordNotes() {
    try (BTreeStore store =
        BTreeStore.open(directory, BTreeOptions.builder().reserveBytes(0).build())) {
      store.tree("counts", ints(), longs()).put(1, 2L);
      store.tree("names", doubles(), strings()).put(0.5, "half");
      orders(store).put(new OrderKey("ann", 1), new Order("tea", 2));
    }
  }

  private static Tree<Long, String> rows(BTreeStore store) {
    return store.tree("rows", longs(), strings());
  }

  private static Tree<OrderKey, Order> orders(BTreeStore store) {
    return store.tree("orders", recordKeys(OrderKey.class), recordValues(Order.class));
  }
}
