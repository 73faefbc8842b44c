package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.files.OperationKind;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Short reads do not pay for the read-ahead of long ones. */
class ReadCostTest extends InMemoryStoreFixture {
  private static final int ENTRIES = 2_000;
  private static final int BLOCK_BYTES = 5_100;

  private LsmStore filledStore() {
    LsmStore store = LsmStore.open(directory, options().tableBytes(4 << 20).build());
    for (int i = 0; i < ENTRIES; i++) {
      store.put(key(i << 16), noise(i, 1000));
    }
    store.compact();
    return store;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSeekReadsOneDataBlockEvenBetweenTwoBlocks(boolean fillCache) {
    try (LsmStore store = filledStore()) {
      AtomicLong bytes = new AtomicLong();
      disk.onOperation(operation ->
          bytes.addAndGet(operation.kind() == OperationKind.READ ? operation.length() : 0));
      for (int i = 0; i < 250; i += 11) {
        bytes.set(0);

        try (LsmIterator iterator = store.iterator(ReadOptions.ofDefaults().fillCache(fillCache))) {
          iterator.seek(key((i << 16) + 30_000));
        }

        assertThat(bytes.get())
            .as("a block and an index partition")
            .isBetween(1L, BLOCK_BYTES + 1_500L);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLongScanReadsManyBlocksAtATime(boolean fillCache) {
    try (LsmStore store = filledStore();
        LsmIterator iterator = store.iterator(ReadOptions.ofDefaults().fillCache(fillCache))) {
      long before = disk.operationCount(OperationKind.READ);

      iterator.seekToFirst();
      while (iterator.isValid()) {
        iterator.next();
      }

      assertThat(disk.operationCount(OperationKind.READ) - before)
          .as("reads for 400 blocks")
          .isLessThan(40);
    }
  }

  @Test
  void theFirstAbsentKeyAfterManyHitsBringsTheFiltersBack() {
    try (LsmStore store = filledStore()) {
      for (int i = 0; i < 100; i++) {
        assertThat(store.get(key(i << 16))).isNotNull();
      }

      for (int i = 0; i < 1000; i++) {
        assertThat(store.get(key((i << 16) + 1))).isNull();
      }

      assertThat(store.stats().filterFalsePositives()).isBetween(1L, 30L);
    }
  }
}
