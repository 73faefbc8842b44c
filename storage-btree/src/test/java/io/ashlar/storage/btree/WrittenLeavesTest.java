package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.OperationKind;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which leaves stay in a cache of 4 MiB after a checkpoint has written them. */
class WrittenLeavesTest {
  private static final String VALUE = "v".repeat(900);

  private final CrashFileSystem disk = CrashFileSystem.create();
  private final BTreeStore store =
      BTreeStore.open(
          Stores.directory(disk),
          BTreeOptions.builder().memoryBytes(4 << 20).executor(Runnable::run).build());
  private final Tree<Integer, String> tree = Stores.handle(store);

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void storeThatFitsIntoMemoryKeepsAllOfThem() {
    load(0, 3_000);

    assertThat(readsOfLookups(0, 3_000)).isZero();
  }

  @Test
  void largeStoreDoesNotDisplaceItsReadLeavesWithThoseThatWereOnlyWritten() {
    load(0, 10_000);
    readsOfLookups(0, 100);

    load(10_000, 25_000);

    assertThat(readsOfLookups(0, 100)).isZero();
  }

  @Test
  void largeStoreKeepsThemIfTheApplicationReadsSomeOfItsRecentWrites() {
    load(0, 10_000);

    for (int from = 10_000; from < 13_000; from += 100) {
      Stores.put(store, from, from + 100, VALUE);
      tree.get(from + 5);
    }
    store.checkpoint();

    assertThat(readsOfLookups(11_000, 13_000)).isZero();
  }

  private void load(int from, int to) {
    for (int first = from; first < to; first += 100) {
      Stores.put(store, first, first + 100, VALUE);
    }
    store.checkpoint();
  }

  private long readsOfLookups(int from, int to) {
    long before = disk.operationCount(OperationKind.READ);
    IntStream.range(from, to).forEach(key -> assertThat(tree.get(key)).isEqualTo(VALUE));
    return disk.operationCount(OperationKind.READ) - before;
  }
}
