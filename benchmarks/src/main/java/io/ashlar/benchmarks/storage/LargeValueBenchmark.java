package io.ashlar.benchmarks.storage;

import io.ashlar.benchmarks.storage.adapter.TreeStore;
import io.ashlar.benchmarks.storage.adapter.YcsbStore;
import java.util.SplittableRandom;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/**
 * Random values that take 200 MB together. The stores have 32 MiB of memory, so most reads go to
 * the operating system's page cache. No store waits for an fsync.
 */
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class LargeValueBenchmark extends StoreBenchmark {
  private static final int DATA_BYTES = 200_000_000;

  @Param({"btree", "lmdb", "lsm", "rocksdb"})
  public String library;

  @Param("100000")
  public int valueBytes;

  private final SplittableRandom random = new SplittableRandom(1);
  private byte[] value;

  @Setup
  public void fill() throws Exception {
    filled = new FilledStore(library, 0, false, 32);
    value = new byte[valueBytes];
    for (int number = 0; number < DATA_BYTES / valueBytes; number++) {
      random.nextBytes(value);
      filled.store().commit(new byte[][] {FilledStore.key(number)}, new byte[][] {value});
    }
    filled.store().settle();
  }

  private byte[] randomKey() {
    return FilledStore.key(random.nextInt(DATA_BYTES / valueBytes));
  }

  /** Returns a value as a new array. */
  @Benchmark
  public byte[] get() throws Exception {
    return filled.store() instanceof TreeStore tree
        ? tree.get(randomKey())
        : ((YcsbStore) filled.store()).get(randomKey());
  }

  @Benchmark
  public boolean containsKey() {
    return ((TreeStore) filled.store()).contains(randomKey());
  }

  /** Overwrites a value. */
  @Benchmark
  public void put() {
    ((TreeStore) filled.store()).put(randomKey(), value);
  }
}
