package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.files.OperationKind;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Lookups of large entries cache single rows. A block has five of these entries. */
class RowCacheTest extends InMemoryStoreFixture {
  private static final int ENTRIES = 2_000;

  private LsmStore filledStore() {
    LsmStore store = LsmStore.open(directory, options().tableBytes(4 << 20).build());
    for (int i = 0; i < ENTRIES; i++) {
      store.put(key(i), noise(i, 1000));
    }
    store.compact();
    return store;
  }

  /** The blocks of these 400 keys take 2 MB, and the cache has less than 800 KB. */
  @Test
  void scatteredKeysFitIntoACacheThatTheirBlocksExceed() {
    try (LsmStore store = filledStore()) {
      int[] popular = IntStream.range(0, ENTRIES / 5).map(i -> 5 * i).toArray();
      readsToGet(store, popular);

      assertThat(readsToGet(store, popular)).isZero();
    }
  }

  @Test
  void getsOfAdjacentKeysReadEachBlockOnce() {
    try (LsmStore store = filledStore()) {
      assertThat(readsToGet(store, IntStream.range(0, ENTRIES).toArray()))
          .as("400 blocks, and their indexes and filters")
          .isBetween(400L, 420L);
    }
  }

  @Test
  void theRowsOfReplacedTablesLeaveTheCache() {
    try (LsmStore store = filledStore()) {
      readsToGet(store, IntStream.range(0, ENTRIES / 5).map(i -> 5 * i).toArray());
      assertThat(store.stats().cacheBytes()).isGreaterThan(400_000);

      store.compact();

      assertThat(store.stats().cacheBytes()).isZero();
    }
  }

  @Test
  void aCachedRowIsInvisibleToAnOlderSnapshot() {
    try (LsmStore store = LsmStore.open(directory, options().build());
        Snapshot empty = store.snapshot()) {
      IntStream.range(0, 20).forEach(i -> store.put(key(i), noise(i, 1000)));
      store.flush();

      assertThat(store.get(key(7))).isEqualTo(noise(7, 1000));

      assertThat(empty.get(key(7))).isNull();
    }
  }

  /** Fails if a table with two versions of a key caches rows. */
  @Test
  void theReadOfASnapshotDoesNotCacheAnOldVersion() {
    try (LsmStore store = filledStore();
        Snapshot old = store.snapshot()) {
      store.put(key(7), VALUE);
      store.compact();

      assertThat(old.get(key(7))).isEqualTo(noise(7, 1000));

      assertThat(store.get(key(7))).isEqualTo(VALUE);
    }
  }

  /** Fails if a value refers to the spare block, which the next lookup overwrites. */
  @Test
  void aValueStaysIntactWhileItsReaderLooksUpAnotherKey() {
    try (LsmStore store = filledStore()) {
      Boolean isIntact =
          store.get(
              key(7),
              value -> {
                store.get(key(700));
                return value.equals(ByteBuffer.wrap(noise(7, 1000)));
              });

      assertThat(isIntact).isTrue();
    }
  }

  private long readsToGet(LsmStore store, int[] numbers) {
    long before = disk.operationCount(OperationKind.READ);
    for (int number : numbers) {
      assertThat(store.get(key(number))).isEqualTo(noise(number, 1000));
    }
    return disk.operationCount(OperationKind.READ) - before;
  }
}
