package io.ashlar.kv.replica;

import static io.ashlar.kv.replica.CellTableTest.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.kv.clock.HybridLogicalClock;
import io.ashlar.storage.lsm.LsmStore;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A closed store rejects every call, which shows whether a read has reached it. */
class DiskCellsTest {
  private final Queue<Runnable> syncs = new ArrayDeque<>();
  private final LsmStore store;
  private final DiskCells cells;

  DiskCellsTest(@TempDir Path directory) {
    store = LsmStore.open(directory);
    HybridLogicalClock clock = new HybridLogicalClock(InstantSource.system(), Duration.ofHours(1));
    cells =
        new DiskCells(
            store, 1 << 20, clock, Runnable::run, syncs::add, () -> {}, (key, cell) -> {});
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void write(int value, boolean sync) {
    cells.put(key(1), new byte[] {(byte) value}, sync);
    cells.endTurn();
  }

  @Test
  void recentlyWrittenCellIsReadWithoutTheStore() {
    write(1, false);

    store.close();

    assertThat(cells.get(key(1))).containsExactly(1);
  }

  /** The store has the second cell, which was never cached because the third was waiting. */
  @Test
  void failedWriteLeavesNoOlderCellInTheCache() {
    write(1, false);
    write(2, true);
    write(3, true);
    syncs.remove().run();
    cells.endTurn();

    store.close();
    syncs.remove().run();

    assertThatThrownBy(() -> cells.get(key(1))).isInstanceOf(IllegalStateException.class);
  }
}
