package io.ashlar.benchmarks.storage;

import io.ashlar.benchmarks.storage.adapter.DeletingStore;
import io.ashlar.benchmarks.storage.adapter.MeasuredStore;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.WriteOptions;
import io.ashlar.testkit.steady.ResourceUsage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Prints, as CSV, the size of the table files of Ashlar's LSM store and of RocksDB while one thread
 * writes without a pause. Both have 16 MiB of memory, and incompressible values of 1,000 bytes.
 *
 * <pre>
 * java -cp benchmarks/target/benchmarks.jar io.ashlar.benchmarks.storage.DiskSpaceSeries
 * </pre>
 */
public final class DiskSpaceSeries {
  static final long MEMORY_BYTES = 16 << 20;
  static final int VALUE_BYTES = 1000;
  private static final int PERIODS = 20;
  private static final int WRITES_PER_LINE = 10_000;

  private final SplittableRandom random = new SplittableRandom(1);
  private final String label;
  private final Path folder;
  private final NavigableMap<Double, Double> tableMegabytes = new TreeMap<>();
  private long writes;

  private DiskSpaceSeries(String label, Path folder) {
    this.label = label;
    this.folder = folder;
  }

  /**
   * Runs the workloads.
   *
   * @param arguments some of {@code series}, {@code delete}, {@code deleteRange} and {@code
   *     expiry}, or none for all
   * @throws Exception if a store fails
   */
  public static void main(String[] arguments) throws Exception {
    List<String> all = List.of("series", "delete", "deleteRange", "expiry");
    System.out.println("workload,library,written MB,live MB,table MB,tables");
    for (String workload : arguments.length == 0 ? all : List.of(arguments)) {
      // RocksDB has no time to live for single values.
      for (String library :
          workload.equals("expiry") ? List.of("Ashlar") : List.of("Ashlar", "RocksDB")) {
        measure(workload, library);
      }
    }
  }

  /**
   * Runs one workload, and returns a map from the megabytes written so far to the size of the
   * tables in megabytes.
   */
  static NavigableMap<Double, Double> measure(String workload, String library) throws Exception {
    try (TemporaryFolder folder = new TemporaryFolder()) {
      DiskSpaceSeries series = new DiskSpaceSeries(workload + "," + library, folder.path());
      series.run(workload, library);
      return series.tableMegabytes;
    }
  }

  private void run(String workload, String library) throws Exception {
    if (workload.equals("expiry")) {
      expire(6_000);
      return;
    }
    DeletingStore store =
        (DeletingStore)
            MeasuredStore.open(
                library.equals("Ashlar") ? "lsm" : "rocksdb", folder, false, MEMORY_BYTES);
    try {
      switch (workload) {
        case "series" -> retain(store, 100_000);
        case "delete", "deleteRange" -> deleteNineTenths(store, 400_000, workload);
        default -> throw new IllegalArgumentException("there is no workload " + workload);
      }
    } finally {
      store.close();
    }
  }

  /** Writes ascending keys, and deletes the old ones twice in each retention period. */
  private void retain(DeletingStore store, long retained) throws Exception {
    long oldest = 0;
    for (long time = 0; time < PERIODS * retained; time++) {
      if (time > retained && time % (retained / 2) == 0) {
        oldest = time - retained;
        store.deleteRange(key(0), key(oldest));
      }
      store.put(key(time), value());
      countWrite(time + 1 - oldest);
    }
  }

  /** Fills the store, deletes most of it, and then overwrites a few other keys at random. */
  private void deleteNineTenths(DeletingStore store, long count, String operation)
      throws Exception {
    for (long i = 0; i < count; i++) {
      store.put(key(i), value());
      countWrite(i + 1);
    }
    if (operation.equals("deleteRange")) {
      store.deleteRange(key(0), key(count / 10 * 9));
    } else {
      for (long i = 0; i < count / 10 * 9; i++) {
        store.delete(key(i));
      }
    }
    Set<Long> others = new HashSet<>();
    for (long i = 0; i < count / 2; i++) {
      long other = count + random.nextLong(count / 20);
      others.add(other);
      store.put(key(other), value());
      countWrite(count / 10 + others.size());
    }
  }

  /** Writes ascending keys with a time to live. Each write advances the clock by a millisecond. */
  private void expire(long lifetimeMillis) throws IOException {
    AtomicLong now = new AtomicLong();
    LsmOptions options =
        LsmOptions.builder()
            .writeOptions(WriteOptions.ofDefaults().with(Durability.OS_BUFFERED))
            .memoryBytes(MEMORY_BYTES)
            .clock(() -> Instant.ofEpochMilli(now.get()))
            .build();
    try (LsmStore store = LsmStore.open(folder, options)) {
      while (now.incrementAndGet() <= PERIODS * lifetimeMillis) {
        store.put(key(now.get()), value(), Duration.ofMillis(lifetimeMillis));
        if (++writes % lifetimeMillis == 0) {
          print(lifetimeMillis);
        }
      }
    }
  }

  private void countWrite(long liveEntries) throws IOException {
    if (++writes % WRITES_PER_LINE == 0) {
      print(liveEntries);
    }
  }

  private void print(long liveEntries) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      LongSummaryStatistics tables =
          files
              .filter(file -> file.toString().endsWith(".sst"))
              .mapToLong(ResourceUsage::diskBytes)
              .summaryStatistics();
      tableMegabytes.put(writes * VALUE_BYTES / 1e6, tables.getSum() / 1e6);
      System.out.printf(
          Locale.ROOT,
          "%s,%.0f,%.0f,%.0f,%d%n",
          label,
          writes * VALUE_BYTES / 1e6,
          liveEntries * VALUE_BYTES / 1e6,
          tables.getSum() / 1e6,
          tables.getCount());
    }
  }

  static byte[] key(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  private byte[] value() {
    byte[] value = new byte[VALUE_BYTES];
    random.nextBytes(value);
    return value;
  }
}
