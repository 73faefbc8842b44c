package io.ashlar.benchmarks.suites.btreestore;

import io.ashlar.benchmarks.harness.fork.Conformance;
import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.fork.SharedFolder;
import io.ashlar.benchmarks.harness.fork.TemporaryFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A measurement in a fork, with several results from one filled store. It checks each read. */
public abstract class Workload implements Counting, Conformance {
  static final int BATCH = 1_000;

  final int entries;
  private final long phaseNanos;

  Workload() {
    entries = Integer.getInteger("ashlar.bench.entries", 1_000_000);
    phaseNanos = TimeUnit.MILLISECONDS.toNanos(Long.getLong("ashlar.bench.phaseMillis", 500));
  }

  abstract Map<String, Double> measure(String adapter, Path folder) throws IOException;

  @Override
  public final Map<String, Double> count(String adapter) throws IOException {
    try (TemporaryFolder folder = TemporaryFolder.create()) {
      return measure(adapter, folder.path());
    }
  }

  @Override
  public final void check(String adapter) {}

  /** Fills a folder. The first fork of a run does the work, and the others copy its files. */
  final void fill(String adapter, Path folder, Consumer<Path> load) throws IOException {
    Path shared = SharedFolder.path();
    if (shared == null) {
      load.accept(folder);
      return;
    }
    Path filled = shared.resolve(adapter);
    if (!Files.exists(filled)) {
      Path unfinished = Files.createTempDirectory(shared, "unfinished");
      load.accept(unfinished);
      Files.move(unfinished, filled);
    }
    try (Stream<Path> tree = Files.walk(filled)) {
      for (Path path : tree.skip(1).toList()) {
        Path copy = Files.copy(path, folder.resolve(filled.relativize(path)));
        try (FileChannel file = FileChannel.open(copy)) {
          file.force(true); // Or the first measured fsync would write the whole copy.
        }
      }
    }
  }

  /** Opens a store with all entries, which were loaded in ascending order. */
  final Store filled(String adapter, Path folder, boolean sync, long cacheBytes)
      throws IOException {
    fill(
        adapter,
        folder,
        target -> {
          try (Store store = Store.open(adapter, target, false, Store.AMPLE_BYTES)) {
            for (int from = 0; from < entries; from += BATCH) {
              put(store, from, BATCH);
            }
            store.settle();
          }
        });
    Store store = Store.open(adapter, folder, sync, cacheBytes);
    if (cacheBytes == Store.AMPLE_BYTES) {
      try (Store.Reader reader = store.reader()) {
        expect(entries, reader.scan(key(0), entries)); // Fills the cache.
      }
      promoteCache();
    }
    return store;
  }

  /** Otherwise a young collection that copies the whole cache falls into some measured phase. */
  static void promoteCache() {
    System.gc();
  }

  static byte[] key(long number) {
    return ByteBuffer.allocate(Store.KEY_BYTES).putLong(number).array();
  }

  /** Commits consecutive keys. A value is its key's number and random bytes. */
  static void put(Store store, int from, int count) {
    byte[][] keys = new byte[count][];
    byte[][] values = new byte[count][Store.VALUE_BYTES];
    for (int i = 0; i < count; i++) {
      keys[i] = key(from + i);
      ThreadLocalRandom.current().nextBytes(values[i]);
      ByteBuffer.wrap(values[i]).putInt(from + i);
    }
    store.commit(keys, values);
  }

  static void get(Store.Reader reader, int number) {
    expect(number, ByteBuffer.wrap(reader.get(key(number))).getInt());
  }

  static void expect(long expected, long actual) {
    if (actual != expected) {
      throw new IllegalStateException("expected " + expected + ", but got " + actual);
    }
  }

  static int random(int bound) {
    return ThreadLocalRandom.current().nextInt(bound);
  }

  /** Returns the operations a second in one phase, after some phases of warm-up. */
  final double rate(int threads, int warmUpPhases, Runnable operation) {
    return rate(threads, warmUpPhases, 1, operation);
  }

  /** Returns the operations a second over several phases, after some phases of warm-up. */
  final double rate(int threads, int warmUpPhases, int phases, Runnable operation) {
    double unused = rate(threads, warmUpPhases * phaseNanos, operation);
    return rate(threads, phases * phaseNanos, operation);
  }

  private static double rate(int threads, long nanos, Runnable operation) {
    long start = System.nanoTime();
    Supplier<Long> loop =
        () -> {
          long operations = 0;
          do {
            for (int i = 0; i < 16; i++) {
              operation.run();
            }
            operations += 16;
          } while (System.nanoTime() - start < nanos);
          return operations;
        };
    List<CompletableFuture<Long>> others =
        Stream.generate(() -> CompletableFuture.supplyAsync(loop, task -> new Thread(task).start()))
            .limit(threads - 1)
            .toList();
    long operations = loop.get() + others.stream().mapToLong(CompletableFuture::join).sum();
    return operations * 1e9 / (double) (System.nanoTime() - start);
  }
}
