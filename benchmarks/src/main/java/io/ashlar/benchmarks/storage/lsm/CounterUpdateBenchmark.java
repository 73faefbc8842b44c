package io.ashlar.benchmarks.storage.lsm;

import io.ashlar.benchmarks.storage.FilledStore;
import java.util.SplittableRandom;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/** Atomically reads and writes a random counter. RocksDB needs a transaction for that. */
@SuppressWarnings("NullAway.Init") // JMH sets the parameters.
public class CounterUpdateBenchmark extends CounterBenchmark {
  @Param({"lsm", "rocksdb-tx"})
  public String library;

  private final SplittableRandom random = new SplittableRandom(1);

  @Setup
  public void open() throws Exception {
    fill(library);
  }

  @Benchmark
  public void update() throws Exception {
    store.update(FilledStore.key(random.nextInt(COUNTERS)), ONE);
  }
}
