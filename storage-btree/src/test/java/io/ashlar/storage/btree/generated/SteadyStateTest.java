package io.ashlar.storage.btree.generated;

import static io.ashlar.storage.log.StorageCodec.bytes;
import static io.ashlar.storage.log.StorageCodec.ints;
import static io.ashlar.storage.log.StorageCodec.longs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.storage.btree.BTreeMetrics;
import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Snapshot;
import io.ashlar.storage.btree.TreeWriter;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.steady.ResourceUsage;
import io.ashlar.testkit.steady.SteadyState;
import io.ashlar.testkit.steady.VirtualThreads;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What the store costs while writes never pause, and as its data grows. The soak tier has the
 * default sizes, and the long tier divides the memory, the log and the data by the same factor.
 */
@Tag("long")
@Tag("generated")
class SteadyStateTest {
  private static final int DIVISOR = Tier.select(64, 64, 1);
  private static final long MEMORY_BYTES = BTreeOptions.ofDefaults().memoryBytes() / DIVISOR;
  private static final long LOG_BYTES = BTreeOptions.ofDefaults().logBytes() / DIVISOR;
  private static final int VALUE_BYTES = 500;
  private static final int ROWS_PER_COMMIT = 32;

  /** Twice as much data as the memory holds. */
  private static final long LIVE_ROWS = MEMORY_BYTES / 256;

  @TempDir Path directory;

  @Seeds(1)
  void nothingGrowsWhileOldRowsAreReplaced(SeededRandom random) throws Exception {
    try (BTreeStore store = open("store")) {
      assertSteady(store, 0, random);
    }
  }

  @Seeds(1)
  void nothingGrowsWhileAReaderIsFrozen(SeededRandom random) throws Exception {
    try (BTreeStore store = open("store")) {
      write(store, 0, LIVE_ROWS, LIVE_ROWS);
      try (Snapshot frozen = store.snapshot()) {
        assertSteady(store, LIVE_ROWS, random);
        assertThat(store.tree("rows", longs(), bytes()).at(frozen).get(scatter(0)))
            .hasSize(VALUE_BYTES);
      }
    }
  }

  private void assertSteady(BTreeStore store, long firstRow, SeededRandom random) throws Exception {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    new BTreeMetrics(store).bindTo(registry);

    // Between the two periods, the rows that pass through take 24 times the memory.
    SteadyState.ofProcess(MEMORY_BYTES)
        .gauge("disk bytes", () -> ResourceUsage.diskBytes(directory), 4 * MEMORY_BYTES)
        .gauge("meters", () -> registry.getMeters().size(), 0)
        .verify(round -> {
          long from = firstRow + round * LIVE_ROWS / 2;
          ThreadFactory threads = random.nextBoolean() ? Thread.ofVirtual().factory() : Thread::new;
          Thread cancelled =
              threads.newThread(
                  () -> catchThrowable(() -> store.tree("rounds", ints(), ints()).put(0, round)));
          CompletableFuture<Void> writer =
              CompletableFuture.runAsync(
                  () -> write(store, from, from + LIVE_ROWS / 2, LIVE_ROWS),
                  task -> threads.newThread(task).start());
          cancelled.start();
          cancelled.interrupt();
          writer.get();
          cancelled.join();
        });

    assertThat(store.tree("rows", bytes(), bytes()).size()).isEqualTo(LIVE_ROWS);
    VirtualThreads.assertSchedulable();
  }

  @Test
  void operationsCostLittleMoreWithTenTimesTheData() {
    Cost small = costWith(LIVE_ROWS);
    Cost large = costWith(10 * LIVE_ROWS);
    System.out.println(
        "pages read and written: " + small + ", and with ten times the data " + large);

    assertThat(large.toOpen).isLessThanOrEqualTo(small.toOpen + 16);
    // At most one more level misses the cache. The put and the delete each read and write it.
    assertThat(large.perGet).isLessThan(small.perGet + 1);
    assertThat(large.perReplacedRow).isLessThan(small.perReplacedRow + 4);
  }

  /** Pages read and written, including those of checkpoints. */
  private record Cost(long toOpen, double perGet, double perReplacedRow) {}

  private Cost costWith(long rows) {
    try (BTreeStore store = open("rows-" + rows)) {
      write(store, 0, rows, rows);
    }
    try (BTreeStore store = open("rows-" + rows)) {
      long afterOpen = pages(store);
      new SplittableRandom(1)
          .longs(LIVE_ROWS, 0, rows)
          .forEach(row ->
              assertThat(store.tree("rows", longs(), bytes()).get(scatter(row))).isNotNull());
      long afterGets = pages(store);
      write(store, rows, rows + LIVE_ROWS, rows);
      return new Cost(
          afterOpen,
          (double) (afterGets - afterOpen) / LIVE_ROWS,
          (double) (pages(store) - afterGets) / LIVE_ROWS);
    }
  }

  private static long pages(BTreeStore store) {
    return store.stats().pagesRead() + store.stats().pagesWritten();
  }

  private BTreeStore open(String name) {
    return BTreeStore.open(
        directory.resolve(name),
        BTreeOptions.builder().memoryBytes(MEMORY_BYTES).logBytes(LOG_BYTES).build());
  }

  /** Adds rows under scattered keys and to a queue, and deletes all but the newest from both. */
  private static void write(BTreeStore store, long from, long to, long liveRows) {
    for (long next = from; next < to; next += ROWS_PER_COMMIT) {
      long first = next;
      store.useTransaction(tx -> {
        TreeWriter<Long, byte[]> rows = store.tree("rows", longs(), bytes()).in(tx);
        TreeWriter<Long, Long> queue = store.tree("queue", longs(), longs()).in(tx);
        for (long row = first; row < first + ROWS_PER_COMMIT; row++) {
          rows.put(scatter(row), new byte[VALUE_BYTES]);
          queue.put(row, scatter(row));
          if (row >= liveRows) {
            rows.delete(scatter(row - liveRows));
          }
        }
        queue.deleteRange(null, first - liveRows);
      });
    }
  }

  private static long scatter(long row) {
    return new SplittableRandom(row).nextLong();
  }
}
