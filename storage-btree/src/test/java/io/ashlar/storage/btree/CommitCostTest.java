package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.ThreadMXBean;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageCodec;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The work of a commit does not grow with data that it does not change. Each test runs at two
 * sizes.
 */
@Timeout(120)
class CommitCostTest {
  private final BTreeStore store = Stores.inMemory();

  @AfterEach
  void close() {
    store.close();
  }

  private void fill(int entries) {
    Stores.put(store, 0, entries, "x".repeat(20));
    store.checkpoint();
  }

  private long pagesReadBy(Runnable action) {
    long before = store.stats().pagesRead();
    action.run();
    return store.stats().pagesRead() - before;
  }

  /** A split must not decode all separators of its parent. */
  @Test
  void randomInsertAllocatesLittleMoreThanItsPages(@TempDir Path directory) {
    BTreeOptions options = BTreeOptions.builder().durability(Durability.OS_BUFFERED).build();
    SplittableRandom random = new SplittableRandom(1);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    byte[] value = new byte[1_000];
    try (BTreeStore large = BTreeStore.open(directory, options)) {
      IntConsumer commitAHundred =
          commit ->
              large.useTransaction(tx -> {
                TreeWriter<Long, byte[]> tree =
                    large.tree("t", StorageCodec.longs(), StorageCodec.bytes()).in(tx);
                random.longs(100).forEach(key -> tree.put(key, value));
              });
      IntStream.range(0, 180).forEach(commitAHundred);

      long before = threads.getCurrentThreadAllocatedBytes();
      IntStream.range(0, 20).forEach(commitAHundred);

      assertThat((threads.getCurrentThreadAllocatedBytes() - before) / 2_000).isLessThan(12_000);
    }
  }

  @Test
  void singlePutCopiesALargeValueOnlyIntoItsPages(@TempDir Path directory) {
    BTreeOptions options = BTreeOptions.builder().durability(Durability.OS_BUFFERED).build();
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    byte[] value = new byte[100_000];
    try (BTreeStore large = BTreeStore.open(directory, options)) {
      Tree<Integer, byte[]> tree = large.tree("t", StorageCodec.ints(), StorageCodec.bytes());
      IntStream.range(0, 10).forEach(key -> tree.put(key, value));

      long before = threads.getCurrentThreadAllocatedBytes();
      IntStream.range(0, 10).forEach(key -> tree.put(key, value));
      long allocated = threads.getCurrentThreadAllocatedBytes() - before;
      value[0] = 1;

      assertThat(allocated / 10).isLessThan(220_000);
      assertThat(tree.get(9)).containsOnly(0);
    }
  }

  /** A commit splices its changes into a leaf, instead of decoding each entry. */
  @Test
  void smallCommitAllocatesLittleMoreThanItsLeaf(@TempDir Path directory) {
    BTreeOptions options = BTreeOptions.builder().durability(Durability.OS_BUFFERED).build();
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    try (BTreeStore small = BTreeStore.open(directory, options)) {
      Tree<Integer, String> tree = Stores.handle(small);
      Stores.put(small, 0, 300, "");
      IntConsumer deleteOverwriteAndInsert =
          first ->
              small.useTransaction(tx -> {
                tree.in(tx).delete(first);
                tree.in(tx).put(first + 1, "x");
                tree.in(tx).put(first + 300, "");
              });
      IntStream.range(0, 100).forEach(deleteOverwriteAndInsert);

      long before = threads.getCurrentThreadAllocatedBytes();
      IntStream.range(100, 200).forEach(deleteOverwriteAndInsert);

      assertThat((threads.getCurrentThreadAllocatedBytes() - before) / 100).isLessThan(12_000);
    }
  }

  /** All other writers wait during a validation, so it must not load every scanned leaf again. */
  @ParameterizedTest
  @ValueSource(ints = {1_000, 10_000})
  void validationSkipsTheUnchangedPartsOfAScan(int entries) {
    fill(entries);
    Transaction report = store.begin(Isolation.SERIALIZABLE);
    Stores.tree(report).put(-1, "rows: " + Stores.toMap(Stores.tree(report)).size());
    Stores.raw(store, "u").put(new byte[1], new byte[1]);
    store.checkpoint();

    assertThat(pagesReadBy(report::commit)).isLessThan(25);
  }

  @ParameterizedTest
  @ValueSource(ints = {1_000, 10_000})
  void deletedRangeIsReadBeforeTheCommitLockIsTaken(int entries) {
    fill(entries);
    Stores.put(store, 500, 501, "large".repeat(100));
    store.checkpoint();
    Thread deleting =
        new Thread(() -> store.useTransaction(tx -> Stores.tree(tx).deleteRange(10, entries - 10)));
    AtomicLong readBeforeLock = new AtomicLong();

    holdCommitLock(() -> {
      deleting.start();
      await().until(() -> deleting.getState() == Thread.State.TIMED_WAITING);
      readBeforeLock.set(store.stats().pagesRead());
    });
    await().until(() -> !deleting.isAlive());

    assertThat(store.stats().pagesRead() - readBeforeLock.get()).isLessThan(35);
    assertThat(store.verify().entries()).isEqualTo(20 + 1);
  }

  /** Provokes three conflicts, after which an update runs alone. Leaves one more entry. */
  private void holdCommitLock(Runnable action) {
    AtomicInteger attempts = new AtomicInteger();
    store.useTransaction(tx -> {
      int attempt = attempts.incrementAndGet();
      if (attempt > 3) {
        action.run();
      } else {
        Stores.tree(tx).put(-1, "after " + Stores.tree(tx).get(-1));
        Stores.inThread(() -> Stores.put(store, -1, 0, "rival " + attempt)).join();
      }
    });
  }

  /** A cursor must not pass all entries that its transaction has already deleted. */
  @ParameterizedTest
  @ValueSource(ints = {500, 5_000})
  void takingEntriesFromBothEndsInOneTransactionIsLinear(int entries) {
    fill(entries);
    long pages =
        pagesReadBy(() ->
            store.useTransaction(tx -> {
              TreeWriter<Integer, String> queue = Stores.tree(tx);
              Cursor<Integer, String> cursor = queue.cursor(null, null);
              for (int i = 0; i < entries / 2; i++) {
                cursor.seekToFirst();
                queue.delete(cursor.key());
                cursor.seekToLast();
                queue.delete(cursor.key());
              }
              queue.put(7, "back");
              assertThat(Stores.toMap(queue)).containsOnlyKeys(7);
            }));

    assertThat(pages).isLessThan(3L * entries);
  }
}
