package io.ashlar.benchmarks.storage;

import io.ashlar.benchmarks.runner.Charts;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.WriteOptions;
import io.ashlar.testkit.steady.ResourceUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Measures and draws the front page's chart: the LSM store's disk space under continuous writes
 * compared with RocksDB's, and its heap as the data grows. It needs about 6 GB of free disk space.
 */
public final class LongRunChart {
  private static final int ENTRIES = 4_800_000;
  private static final int ENTRIES_PER_SAMPLE = 100_000;

  private LongRunChart() {}

  /** Writes the chart to the file that the only argument names, by default {@code long-run.svg}. */
  public static void main(String[] arguments) throws Exception {
    NavigableMap<Double, Double> heap = heapMegabytes();
    NavigableMap<Double, Double> budget = new TreeMap<>(heap);
    budget.replaceAll((stored, used) -> DiskSpaceSeries.MEMORY_BYTES / 1e6);
    String chart =
        Charts.lines(
            new Charts.LinePanel(
                "MB of tables, for a time series that keeps 100 to 150 MB",
                "MB written, without a pause",
                List.of(
                    Map.entry("Ashlar", DiskSpaceSeries.measure("series", "Ashlar")),
                    Map.entry("RocksDB", DiskSpaceSeries.measure("series", "RocksDB")))),
            new Charts.LinePanel(
                "MB of retained heap, while the store is written and read",
                "MB stored",
                List.of(Map.entry("Ashlar", heap), Map.entry("its budget of 16 MiB", budget))));
    Path file = Path.of(arguments.length == 0 ? "long-run.svg" : arguments[0]);
    System.out.println("Chart: " + Files.writeString(file, chart));
  }

  /** Writes ascending keys. Random reads before each sample fill the block cache. */
  private static NavigableMap<Double, Double> heapMegabytes() throws IOException {
    NavigableMap<Double, Double> samples = new TreeMap<>();
    SplittableRandom random = new SplittableRandom(1);
    byte[] value = new byte[DiskSpaceSeries.VALUE_BYTES];
    long emptyHeap = ResourceUsage.retainedHeapBytes();
    try (TemporaryFolder folder = new TemporaryFolder();
        LsmStore store =
            LsmStore.open(
                folder.path(),
                LsmOptions.builder()
                    .writeOptions(WriteOptions.ofDefaults().with(Durability.OS_BUFFERED))
                    .memoryBytes(DiskSpaceSeries.MEMORY_BYTES)
                    .build())) {
      for (long count = 1; count <= ENTRIES; count++) {
        random.nextBytes(value);
        store.put(DiskSpaceSeries.key(count), value);
        if (count % ENTRIES_PER_SAMPLE == 0) {
          random.longs(10_000, 1, count).forEach(key -> store.get(DiskSpaceSeries.key(key)));
          double stored = count * value.length / 1e6;
          samples.put(stored, (ResourceUsage.retainedHeapBytes() - emptyHeap) / 1e6);
          System.out.printf(
              Locale.ROOT, "%.0f MB stored, %.1f MB of heap%n", stored, samples.get(stored));
        }
      }
    }
    return samples;
  }
}
