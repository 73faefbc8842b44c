package io.ashlar.benchmarks.storage.btree;

import io.ashlar.benchmarks.storage.FilledStore;
import io.ashlar.benchmarks.storage.StoreBenchmark;
import io.ashlar.benchmarks.storage.adapter.TransactionalStore;
import io.ashlar.benchmarks.storage.adapter.TreeStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/**
 * Transactions with many operations, on 100,000 entries of 16 + 100 bytes that fit into memory. No
 * store waits for an fsync. Times are for one entry.
 */
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class LargeTransactionBenchmark extends StoreBenchmark {
  private static final int ENTRIES = 100_000;
  private static final int ROWS = 10_000;
  private static final int LOADED_ENTRIES = 1_000_000;

  @Param({"btree", "lmdb"})
  public String library;

  private final List<byte[]> shuffledKeys = new ArrayList<>();
  private final byte[] value = FilledStore.newValue();
  private TreeStore store;

  @Setup
  public void fill() throws Exception {
    filled = new FilledStore(library, ENTRIES, false, 256);
    store = (TreeStore) filled.store();
    IntStream.range(0, ENTRIES).mapToObj(FilledStore::key).forEach(shuffledKeys::add);
    Collections.shuffle(shuffledKeys, new Random(1));
  }

  /** An import that numbers each new row with the size of the tree, and is rolled back. */
  @Benchmark
  @OperationsPerInvocation(ROWS)
  public void sizeAndPut() {
    try (TreeStore.Writer writer = store.begin()) {
      for (int row = 0; row < ROWS; row++) {
        writer.put(FilledStore.key((int) writer.size()), value);
      }
    }
  }

  /** Overwrites ten random entries, and then scans all. */
  @Benchmark
  @OperationsPerInvocation(ENTRIES)
  public long scanAfterWrites() {
    try (TreeStore.Writer writer = store.begin()) {
      for (int i = 0; i < 10; i++) {
        writer.put(FilledStore.key(filled.randomEntry()), value);
      }
      long entries = writer.scan();
      writer.commit();
      return entries;
    }
  }

  /**
   * Increments each entry, in random order. From the first call on, the values have eight bytes.
   */
  @Benchmark
  @OperationsPerInvocation(ENTRIES)
  public void getAndPut() {
    try (TreeStore.Writer writer = store.begin()) {
      for (byte[] key : shuffledKeys) {
        writer.put(key, TransactionalStore.plus(writer.get(key), 1));
      }
      writer.commit();
    }
  }

  /** Loads a million ascending keys into a new store, in transactions of 10,000, and closes it. */
  @Benchmark
  @OperationsPerInvocation(LOADED_ENTRIES)
  public void ascendingLoad() throws Exception {
    try (FilledStore empty = new FilledStore(library, 0, false, 256)) {
      for (int first = 0; first < LOADED_ENTRIES; first += ROWS) {
        try (TreeStore.Writer writer = ((TreeStore) empty.store()).begin()) {
          for (int number = first; number < first + ROWS; number++) {
            writer.put(FilledStore.key(number), value);
          }
          writer.commit();
        }
      }
    }
  }
}
