package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.FileFault;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
  private static final int BYTES = 2 << 20;

  private final CrashFileSystem disk = CrashFileSystem.create();
  private final AtomicLong nanos = new AtomicLong();
  private final MemoryBudget memory = MemoryBudget.ofBytes(BYTES);
  private final LsmOptions options =
      Buffered.options()
          .memory(memory)
          .memTableBytes(64 << 10)
          .compression(Compression.none())
          .executor(Runnable::run)
          .build();

  private LsmStore open(String name) {
    return LsmStore.open(disk.getPath("/" + name), options);
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  /** Writes and reads the given number of bytes. */
  private static void use(LsmStore store, int bytes) {
    int entries = bytes / 1000;
    IntStream.range(0, entries).forEach(i -> store.put(key(i), new byte[1000]));
    store.flush();
    IntStream.range(0, entries).forEach(i -> assertThat(store.get(key(i))).hasSize(1000));
  }

  private static long ownBytes(LsmStats stats) {
    return stats.memTableBytes() + stats.indexBytes();
  }

  @Test
  void twoStoresTakeNoMoreThanOneBudget() {
    try (LsmStore one = open("one");
        LsmStore other = open("other")) {
      use(one, 2 * BYTES);
      use(other, BYTES / 4);

      long all = ownBytes(one.stats()) + ownBytes(other.stats()) + one.stats().cacheBytes();
      assertThat(all).isBetween(BYTES / 2L, (long) BYTES);
      assertThat(other.stats().cacheBytes()).isEqualTo(one.stats().cacheBytes());
      assertThat(other.stats().cacheMisses()).isEqualTo(one.stats().cacheMisses());
    }
  }

  @Test
  void aClosedStoreReturnsItsShareOfTheBudget() {
    try (LsmStore one = open("one")) {
      long alone = one.stats().cacheCapacityBytes();
      LsmStore other = open("other");
      use(other, BYTES);
      assertThat(one.stats().cacheCapacityBytes()).isLessThan(alone);
      assertThat(one.stats().cacheBytes()).isPositive();

      other.close();

      assertThat(one.stats().cacheCapacityBytes()).isEqualTo(alone);
      assertThat(one.stats().cacheBytes()).as("nothing of the other one is left").isZero();
    }
  }

  @Test
  void theCacheShrinksForOpenIterators() {
    try (LsmStore store = open("one")) {
      use(store, BYTES);
      IntStream.range(0, 50).forEach(i -> store.put(key(i), new byte[1000]));
      assertThat(store.stats().iteratorBytes()).isZero();

      LsmIterator iterator = store.iterator(ReadOptions.ofDefaults().fillCache(false));
      for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {}
      LsmStats before = store.stats();
      assertThat(before.iteratorBytes()).isPositive();
      store.flush();

      LsmStats open = store.stats();
      assertThat(open.iteratorBytes())
          .isGreaterThanOrEqualTo(before.iteratorBytes() + before.memTableBytes());
      assertThat(open.cacheCapacityBytes())
          .isEqualTo(BYTES - 4 * (64 << 10) - open.indexBytes() - open.iteratorBytes());

      iterator.close();
      assertThat(store.stats().iteratorBytes()).isZero();
    }
  }

  private List<LsmStore> open(int count, LsmOptionsBuilder builder) {
    LsmOptions shared = builder.memory(memory).build();
    return IntStream.range(0, count)
        .mapToObj(i -> LsmStore.open(disk.getPath("/store" + i + "/db"), shared))
        .toList();
  }

  /** The largest memtables that the budget allows, flushed by the writer. */
  private LsmOptionsBuilder largeMemTables() {
    return Buffered.options()
        .memTableBytes(BYTES / 8)
        .executor(Runnable::run)
        .ticker(() -> nanos.addAndGet(100_000));
  }

  private static void write(LsmStore store, int entries) {
    IntStream.range(0, entries).forEach(i -> store.put(key(i), new byte[1000]));
  }

  private long countedBytes() {
    try (MemoryBudget.Share share = memory.take(0)) {
      return share.quota().usedBytes();
    }
  }

  /**
   * A stream processor cannot know how many partitions it will get. Fails if the ninth does not
   * open.
   */
  @Test
  void anyNumberOfStoresOpenAndHoldAlmostNothingWhileIdle() {
    List<LsmStore> stores = open(40, Buffered.options().executor(Runnable::run));
    for (LsmStore store : stores) {
      write(store, 50);
      store.flush();
    }

    assertThat(countedBytes()).isLessThan(40 * 256);

    stores.forEach(LsmStore::close);
    assertThat(countedBytes()).isZero();
  }

  @Test
  void largestMemTableIsFlushedWhenTheirHalfRunsShort() {
    List<LsmStore> stores = open(8, largeMemTables());
    write(stores.get(3), 120);

    for (int i = 0; stores.stream().allMatch(store -> store.stats().tableBytes() == 0); i++) {
      stores.get(i % 8).put(key(1_000 + i), new byte[1000]);
      assertThat(countedBytes()).isLessThanOrEqualTo(BYTES * 3 / 8);
    }

    assertThat(stores)
        .filteredOn(store -> store.stats().tableBytes() > 0)
        .containsExactly(stores.get(3));
    stores.forEach(LsmStore::close);
  }

  /** Makes the tables of a store fail, and fills its memtables until it rejects a write. */
  private void makeStuck(LsmStore store, int number) {
    disk.inject(
        FileFault.tooManyOpenFiles(),
        operation -> operation.path().matches("/store" + number + "/.*sst"));
    assertThatThrownBy(() -> write(store, 5_000)).hasMessageContaining("cannot flush now");
  }

  @Test
  void storeThatCannotFlushLeavesHalfOfTheMemTablesToTheOthers() {
    List<LsmStore> stores = open(3, largeMemTables());
    makeStuck(stores.get(0), 0);

    write(stores.get(1), 2_000);
    write(stores.get(2), 2_000);

    assertThat(stores.get(0).stats().memTableBytes()).isLessThan(BYTES / 4 + 2_000);
    disk.clearFaults();
    stores.forEach(LsmStore::close);
  }

  @Test
  void writersWaitWhileSeveralStuckStoresUseUpTheBudget() {
    List<LsmStore> stores = open(3, largeMemTables());
    LsmStore healthy = stores.get(2);
    WriteBatch batch = new WriteBatch().put(key(1), key(1));
    makeStuck(stores.get(0), 0);
    makeStuck(stores.get(1), 1);

    assertThatThrownBy(() -> healthy.write(batch, Buffered.WRITES.with(StallPolicy.failFast())))
        .isInstanceOf(WriteStallException.class)
        .hasMessageContaining("memory budget");
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> healthy.write(batch)).hasMessageContaining("interrupted");
    assertThat(Thread.interrupted()).isTrue();
    assertThat(healthy.get(key(1))).isNull();

    disk.clearFaults();
    nanos.addAndGet(Duration.ofMinutes(1).toNanos());
    healthy.write(batch); // The waiting writer makes the stuck stores retry.

    assertThat(healthy.stats().delayedWrites()).isPositive();
    stores.forEach(LsmStore::close);
  }

  @Test
  void closingAStoreEndsTheWaitOfItsWriter() {
    List<LsmStore> stores = open(3, largeMemTables());
    makeStuck(stores.get(0), 0);
    makeStuck(stores.get(1), 1);
    FutureTask<Object> write = new FutureTask<>(() -> write(stores.get(2), 1), "written");
    Thread writer = new Thread(write);
    writer.start();
    await().until(() -> writer.getState() == Thread.State.TIMED_WAITING);

    stores.get(2).close();

    assertThatThrownBy(write::get).hasCauseInstanceOf(IllegalStateException.class);
    stores.forEach(LsmStore::close);
  }

  @Test
  void cacheShrinksForTheWritesThatAReadOnlyStoreHasReplayed() {
    try (LsmStore store = open("one")) {
      write(store, 50);
    }

    try (LsmStore store =
        LsmStore.open(
            disk.getPath("/one"), Buffered.options().memory(memory).readOnly(true).build())) {
      assertThat(store.stats().cacheCapacityBytes()).isLessThan(BYTES - 50_000);
    }
  }

  @Test
  void hasASizeOfAtLeastOneMegabyte() {
    assertThatIllegalArgumentException().isThrownBy(() -> MemoryBudget.ofBytes(5));
    assertThat(memory).hasToString("MemoryBudget[2097152 bytes]");
    assertThat(memory.bytes()).isEqualTo(BYTES);
  }
}
