package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ashlar.testkit.files.CrashFileSystem;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
  private static final int BYTES = 2 << 20;

  private final CrashFileSystem disk = CrashFileSystem.create();
  private final MemoryBudget memory = MemoryBudget.ofBytes(BYTES);
  private final LsmOptions options =
      LsmOptions.builder()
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

  /** Writes and reads so many bytes. */
  private static void use(LsmStore store, int bytes) {
    int entries = bytes / 1000;
    IntStream.range(0, entries).forEach(i -> store.put(key(i), new byte[1000]));
    store.flush();
    IntStream.range(0, entries).forEach(i -> assertThat(store.get(key(i))).hasSize(1000));
  }

  private static long ownBytes(LsmStats stats) {
    return stats.memTableBytes() + stats.indexBytes();
  }

  /** Red when each store makes a cache of its own. */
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

  /** Red when what iterators keep is not counted: a flushed memtable, and what they read ahead. */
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

  @Test
  void hasRoomForEightStoresByDefault() {
    LsmOptions defaults = LsmOptions.builder().memory(MemoryBudget.ofBytes(16 << 20)).build();
    List<LsmStore> stores = new ArrayList<>();

    for (int i = 0; i < 8; i++) {
      stores.add(LsmStore.open(disk.getPath("/" + i), defaults));
    }

    stores.forEach(LsmStore::close);
  }

  @Test
  void rejectsAStoreThatLeavesNothingToTheCache() {
    LsmOptions greedy =
        LsmOptions.builder()
            .memory(memory)
            .memTableBytes(BYTES / 16)
            .executor(Runnable::run)
            .build();
    try (LsmStore one = LsmStore.open(disk.getPath("/one"), greedy);
        LsmStore other = LsmStore.open(disk.getPath("/other"), greedy)) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> open("third"))
          .withMessageContaining("memTableBytes=65536, must be at most 0");
      assertThat(one.stats().cacheCapacityBytes()).isEqualTo(BYTES / 2);
      assertThat(other.stats().cacheCapacityBytes()).isEqualTo(BYTES / 2);
    }
    open("third").close();
    assertThatIllegalArgumentException().isThrownBy(() -> MemoryBudget.ofBytes(5));
    assertThat(memory).hasToString("MemoryBudget[2097152 bytes]");
    assertThat(memory.bytes()).isEqualTo(BYTES);
  }
}
