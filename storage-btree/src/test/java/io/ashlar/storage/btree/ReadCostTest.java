package io.ashlar.storage.btree;

import static io.ashlar.storage.btree.Stores.tree;
import static io.ashlar.storage.log.StorageCodec.bytes;
import static io.ashlar.storage.log.StorageCodec.ints;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.OperationKind;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A read does not pay for values that it does not return, or for its transaction's earlier writes.
 */
class ReadCostTest {
  private static final int FILE_BYTES = 400_000;

  private final CrashFileSystem disk = CrashFileSystem.create();
  private final Path directory = Stores.directory(disk);

  private static Tree<Integer, byte[]> files(BTreeStore store) {
    return store.tree("files", ints(), bytes());
  }

  /** Returns a store with an empty cache, which has room for two of its six values. */
  private BTreeStore storeOfFiles() {
    try (BTreeStore store = BTreeStore.open(directory)) {
      IntStream.range(0, 6).forEach(key -> files(store).put(key, new byte[FILE_BYTES]));
    }
    return BTreeStore.open(directory, BTreeOptions.builder().memoryBytes(1 << 20).build());
  }

  @Test
  void askingForAKeyOrALengthDoesNotReadTheValue() {
    try (BTreeStore store = storeOfFiles()) {
      Tree<Integer, byte[]> files = files(store);

      assertThat(files.containsKey(0)).isTrue();
      assertThat(files.putIfAbsent(1, new byte[0])).isFalse();
      store.useTransaction(tx -> {
        assertThat(files.in(tx).containsKey(2)).isTrue();
        Cursor<Integer, byte[]> cursor = files.in(tx).cursor(3, null);
        cursor.seekToFirst();
        assertThat(cursor.value(new byte[0])).isEqualTo(FILE_BYTES);
      });

      assertThat(store.stats().pagesRead()).isLessThan(10);
    }
  }

  @Test
  void largeValueIsReadInRunsAndCachedIfItIsReadOften() {
    try (BTreeStore store = storeOfFiles()) {
      long before = disk.operationCount(OperationKind.READ);
      IntStream.range(0, 6).forEach(files(store)::get);
      assertThat(disk.operationCount(OperationKind.READ) - before)
          .as("for 600 pages")
          .isLessThan(60);

      IntStream.range(0, 200).forEach(i -> files(store).get(5));
      before = store.stats().pagesRead();
      files(store).get(5);
      assertThat(store.stats().pagesRead()).isEqualTo(before);
    }
  }

  @ParameterizedTest
  @EnumSource
  void countDoesNotVisitEarlierWritesAgain(Isolation isolation) {
    bytesPerCountedWrite(isolation, 10); // Loads the classes.

    assertThat(bytesPerCountedWrite(isolation, 4_000))
        .isLessThan(2 * bytesPerCountedWrite(isolation, 400));
  }

  private static long bytesPerCountedWrite(Isolation isolation, int writes) {
    try (BTreeStore store = BTreeStore.open(Stores.directory(CrashFileSystem.create()));
        Transaction tx = store.begin(isolation)) {
      TreeWriter<Integer, String> tree = tree(tx);
      return bytesPerCall(
          writes,
          row -> {
            tree.put(3 * row, "");
            tree.deleteRange(3 * row + 1, 3 * row + 2);
            assertThat(tree.size()).isEqualTo(row + 1);
            assertThat(tree.countRange(0, 3 * row)).isEqualTo(row);
          });
    }
  }

  @Test
  void scanInATransactionThatHasWrittenAllocatesLittleForEachEntry() {
    try (BTreeStore store = BTreeStore.open(directory)) {
      Stores.put(store, 0, 20_000, "");
      store.useTransaction(tx -> {
        tree(tx).put(10_000, "new");
        Cursor<Integer, String> cursor = tree(tx).cursor(null, null);
        cursor.seekToFirst();

        assertThat(bytesPerCall(20_000, step -> cursor.next())).isLessThan(20);
      });
    }
  }

  private static long bytesPerCall(int calls, IntConsumer call) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    IntStream.range(0, calls).forEach(call);
    return (threads.getCurrentThreadAllocatedBytes() - before) / calls;
  }
}
