package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.OperationKind;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Operations on many entries or trees do no work for each that they can do once. */
class BulkCostTest {
  private final CrashFileSystem disk = CrashFileSystem.create();

  private static BTreeStore open(CrashFileSystem disk) {
    return BTreeStore.open(
        Stores.directory(disk),
        BTreeOptions.builder().durability(Durability.OS_BUFFERED).executor(Runnable::run).build());
  }

  private static long bytesAllocatedBy(Runnable action) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    action.run();
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  @Test
  void clearCopiesNoPathForEachLargeValue() {
    try (BTreeStore store = open(disk)) {
      Tree<Integer, String> other = store.tree("u", StorageCodec.ints(), StorageCodec.strings());
      Stores.put(store, 0, 300, "x".repeat(10_000));
      other.put(0, "y".repeat(10_000));
      Stores.put(store, 300, 600, "x".repeat(10_000));

      long allocated = bytesAllocatedBy(Stores.handle(store)::clear);

      assertThat(allocated / 600).as("for each value").isLessThan(3_000);
      assertThat(other.get(0)).isEqualTo("y".repeat(10_000));
      assertThat(store.verify().entries()).isEqualTo(1);
    }
  }

  @Test
  void recoveryCopiesNoPathForEachCommit() {
    BTreeStore store = open(disk);
    new SplittableRandom(1)
        .ints(10_000, 0, 5_000)
        .forEach(key -> Stores.handle(store).put(key, "value " + key));
    CrashFileSystem killed = disk.crash(CrashPolicy.PROCESS_KILL, new SplittableRandom(1));
    BTreeOptions reading = BTreeOptions.builder().readOnly(true).build();

    long allocated =
        bytesAllocatedBy(() -> BTreeStore.open(Stores.directory(killed), reading).close());

    assertThat(allocated / 10_000).as("for each commit").isLessThan(2_000);
  }

  @Test
  void backupReadsRunsOfPagesAndWritesEachOnce() {
    try (BTreeStore store = open(disk)) {
      Stores.put(store, 0, 20_000, "x".repeat(100));
    }
    try (BTreeStore store = open(disk)) {
      long reads = disk.operationCount(OperationKind.READ);
      AtomicLong written = new AtomicLong();
      disk.onOperation(operation -> {
        if (operation.kind() == OperationKind.WRITE) {
          written.addAndGet(operation.length());
        }
      });

      store.backup(disk.getPath("/backup"));

      assertThat(disk.operationCount(OperationKind.READ) - reads).isLessThan(100);
      assertThat(written.get()).isLessThan(3_000_000);
    }
  }

  @Test
  void readAmongThousandsOfTreesChecksNoKeyCodec() {
    AtomicInteger decoded = new AtomicInteger();
    StorageCodec<Integer> keys =
        StorageCodec.of(
            StorageCodec.ints()::encode,
            bytes -> {
              decoded.incrementAndGet();
              return StorageCodec.ints().decode(bytes);
            });
    try (BTreeStore store = open(disk)) {
      List<Tree<Integer, String>> trees =
          IntStream.range(0, 5_000)
              .mapToObj(i -> store.tree("tenant-" + i, keys, StorageCodec.strings()))
              .toList();
      store.useTransaction(tx -> trees.forEach(tree -> tree.in(tx).put(1, "one")));
      trees.forEach(tree -> tree.get(1));
      decoded.set(0);

      trees.forEach(tree -> assertThat(tree.get(1)).isEqualTo("one"));

      assertThat(decoded).hasValue(0);
    }
  }
}
