package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.steady.ResourceUsage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The heap, the files and the cost of a read stay bounded while a store grows in a heap of 64 MiB.
 * Prints the series as CSV. The full size takes 20 GB of disk space:
 *
 * <pre>./test-module storage-lsm LargeStoreTest -Psoak -Dashlar.lsm.budgets=1000</pre>
 */
@Tag("long")
@EnabledOnOs(value = OS.LINUX, disabledReason = "it counts reads in /proc")
class LargeStoreTest {
  /** A data block ends with the first entry that exceeds this size. */
  private static final int BLOCK_BYTES = 4096;

  @TempDir Path directory;

  @Test
  void aScaleModelStaysWithinItsBudget() {
    grow("ascending", 1024, 2, 100);
  }

  @Tag("soak")
  @ParameterizedTest
  @CsvSource({"ascending, 1024, 16", "random, 1024, 4", "ascending, 32, 4", "random, 32, 4"})
  void aStoreStaysWithinItsBudget(String order, int entryBytes, int budgetMiB) {
    grow(order, entryBytes, budgetMiB, Integer.getInteger("ashlar.lsm.budgets", 100));
  }

  private void grow(String order, int entryBytes, int budgetMiB, int budgets) {
    try (ChildJvm child =
        ChildJvm.builder(Growth.class)
            .jvmArguments("-Xmx64m", "-XX:+UseSerialGC", "-XX:MarkSweepDeadRatio=0")
            .arguments(directory.toString(), order, "" + entryBytes, "" + budgetMiB, "" + budgets)
            .timeLimit(Duration.ofHours(2))
            .start()) {
      child.awaitExit();
      child.acknowledged().forEach(System.out::println);
      child.awaitSuccess();
    }
  }

  /** The read calls of this thread so far, and their bytes. */
  private record ReadCount(long calls, long bytes) {
    static ReadCount now() throws IOException {
      List<String> lines = Files.readAllLines(Path.of("/proc/thread-self/io"));
      return new ReadCount(
          Long.parseLong(lines.get(2).split(" ")[1]), Long.parseLong(lines.get(0).split(" ")[1]));
    }

    static ReadCount during(Runnable work) throws IOException {
      ReadCount before = now();
      work.run();
      ReadCount after = now();
      return new ReadCount(after.calls - before.calls, after.bytes - before.bytes);
    }
  }

  static final class Growth {
    private static final int GETS = 20_000;

    private final SplittableRandom random = new SplittableRandom(1);
    private final Path directory;
    private final String order;
    private final int entryBytes;
    private final long budget;
    private LsmStore store;
    private long entries;

    Growth(String[] arguments) {
      directory = Path.of(arguments[0]);
      order = arguments[1];
      entryBytes = Integer.parseInt(arguments[2]);
      budget = Long.parseLong(arguments[3]) << 20;
    }

    public static void main(String[] arguments) throws IOException {
      new Growth(arguments).run(Integer.parseInt(arguments[4]));
    }

    private void run(int maxBudgets) throws IOException {
      System.out.println(
          "keys,entry bytes,budget bytes,budgets,heap bytes,tables,table bytes,reads per get,bytes per get,bytes per hot get,bytes to open");
      open(); // Loads the classes and starts the logging, which are not the store's memory.
      store.close();
      long baseline = ResourceUsage.retainedHeapBytes();
      open();
      for (int budgets : new int[] {10, 30, 100, 300, 600, 1000}) {
        if (budgets <= maxBudgets) {
          fill(budgets * budget / entryBytes);
          measure(budgets, baseline);
        }
      }
      store.close();
    }

    private void open() {
      store = LsmStore.open(directory, Buffered.options().memoryBytes(budget).build());
    }

    /** Incompressible values need the most files. Random keys get cheaper ones, to save time. */
    private void fill(long total) {
      byte[] noise = new byte[(entryBytes - 2 * Long.BYTES) / (order.equals("random") ? 4 : 1)];
      ByteBuffer value = ByteBuffer.allocate(entryBytes - Long.BYTES);
      for (; entries < total; entries++) {
        random.nextBytes(noise);
        store.put(key(entries), value.clear().putLong(entries).put(noise).array());
      }
    }

    private void measure(int budgets, long baseline) throws IOException {
      getRandomKeys(); // Fills the cache, while compactions are still running.
      long heap = ResourceUsage.retainedHeapBytes() - baseline;
      LsmStats stats = store.stats();
      int tables = stats.levels().stream().mapToInt(LsmStats.Level::tables).sum();
      ReadCount cold = ReadCount.during(this::getRandomKeys);
      while (store.stats().backgroundTasks() > 0) { // A new table is not in the cache.
        getRandomKeys();
      }
      long[] hotKeys = random.longs(100, 0, entries).toArray();
      Runnable getHotKeys = () -> IntStream.range(0, GETS).forEach(i -> get(hotKeys[i % 100]));
      getHotKeys.run();
      ReadCount hot = ReadCount.during(getHotKeys);
      store.close();
      ReadCount opening = ReadCount.during(this::open);

      System.out.printf(
          Locale.ROOT,
          "%s,%d,%d,%d,%d,%d,%d,%.1f,%d,%d,%d%n",
          order,
          entryBytes,
          budget,
          budgets,
          heap,
          tables,
          stats.tableBytes(),
          (double) cold.calls / GETS,
          cold.bytes / GETS,
          hot.bytes / GETS,
          opening.bytes);
      assertThat(heap).as("heap").isLessThan((long) (1.3 * budget) + (4 << 20));
      assertThat(tables).as("tables").isLessThan(1000);
      assertThat(cold.calls).as("reads").isLessThan(8L * GETS);
      assertThat(cold.bytes).as("bytes read").isLessThan(8L * BLOCK_BYTES * GETS);
      assertThat(hot.calls).as("reads for hot keys").isLessThan(GETS / 100);
    }

    private void getRandomKeys() {
      random.longs(GETS, 0, entries).forEach(this::get);
    }

    private void get(long number) {
      if (ByteBuffer.wrap(store.get(key(number))).getLong() != number) {
        throw new AssertionError("wrong value for entry " + number);
      }
    }

    private byte[] key(long number) {
      long key = order.equals("random") ? new SplittableRandom(number).nextLong() : number;
      return ByteBuffer.allocate(Long.BYTES).putLong(key).array();
    }
  }
}
