package io.ashlar.benchmarks.storage.lsm;

import io.ashlar.benchmarks.storage.FilledStore;
import io.ashlar.benchmarks.storage.StoreBenchmark;
import io.ashlar.benchmarks.storage.adapter.VersionedStore;
import java.util.SplittableRandom;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/** Increments among 100,000 counters of eight bytes. No store waits for an fsync. */
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class CounterBenchmark extends StoreBenchmark {
  private static final int COUNTERS = 100_000;
  private static final byte[] ONE = VersionedStore.counter(1);

  /** {@code rocksdb} is no default, because it can merge, but has no transaction for an update. */
  @Param({"lsm", "rocksdb-tx"})
  public String library;

  private final SplittableRandom random = new SplittableRandom(1);
  private VersionedStore store;

  @Setup
  public void fill() throws Exception {
    filled = new FilledStore(library, 0, false, 256);
    store = (VersionedStore) filled.store();
    for (int number = 0; number < COUNTERS; number++) {
      store.put(FilledStore.key(number), ONE);
    }
    store.settle();
  }

  /** Raises one counter with a merge, and reads it. */
  @Benchmark
  public byte[] mergeAndGet() throws Exception {
    byte[] key = FilledStore.key(0);
    store.merge(key, ONE);
    return store.get(key);
  }

  /** Atomically reads and writes a random counter. */
  @Benchmark
  public void update() throws Exception {
    store.update(FilledStore.key(random.nextInt(COUNTERS)), ONE);
  }
}
